// The tables of `weir produce` and `weir consume`.
#include "cli/command_tables.h"
#include "cli/stream_commands.h"

namespace weir::cli {
namespace {

constexpr OptionSpec kProduceOptions[] = {
    {.name = "input",
     .kind = OptionKind::choice,
     .value_name = "raw|text|json",
     .help = "raw sends every byte of every line. text is for files from editors and spreadsheets: "
             "any line ends, no byte order mark, no blank lines. json reads what `weir consume "
             "--output json` writes: keys, values, headers and timestamps.",
     .fallback_note = "raw",
     .choices = "raw|text|json"},
    {.name = "key-separator",
     .value_name = "TEXT",
     .help = "What stands before its first occurrence in a line is the key.",
     .fallback_note = "lines have no keys",
     .least = 1,
     .letter = 'K'},
    {.name = "tombstones",
     .kind = OptionKind::flag,
     .help =
         "A key with nothing after it gets a null value, which deletes it from a compacted topic."},
    {.name = "header",
     .value_name = "KEY=VALUE",
     .help = "A header for every record.",
     .repeat = Repeat::list,
     .letter = 'H'},
    {.name = "partition",
     .kind = OptionKind::integer,
     .value_name = "N",
     .help = "Send everything there.",
     .fallback_note = "by the key, else any",
     .least = 0,
     .most = INT32_MAX,
     .letter = 'p'},
    {.name = "keep-partitions",
     .kind = OptionKind::flag,
     .help = "With --input json: send each record to the partition that its line names."},
    {.name = "from-line",
     .kind = OptionKind::integer,
     .value_name = "N",
     .help = "Pass over the lines before this one, to go on after a failure.",
     .fallback = "1",
     .least = 1},
    {.name = "skip-bad-lines",
     .kind = OptionKind::flag,
     .help = "Name each line that can be no record, and send the rest. The exit status is 1 if "
             "there was any."},
    {.name = "codec",
     .kind = OptionKind::choice,
     .value_name = "CODEC",
     .help = "Compression: none, gzip, snappy, lz4 or zstd.",
     .fallback = "none",
     .choices = "none|gzip|snappy|lz4|zstd"},
    {.name = "acks",
     .kind = OptionKind::choice,
     .value_name = "all|1|0",
     .help = "What to wait for; weir treats 1 like all. 0 waits for nothing and may lose records.",
     .fallback = "all",
     .choices = "all|1|0"},
    {.name = "linger",
     .kind = OptionKind::duration,
     .value_name = "DURATION",
     .help = "How long a record may wait for others to be sent with.",
     .fallback = "5ms"},
};

constexpr OptionSpec kConsumeOptions[] = {
    {.name = "from",
     .value_name = "PLACE",
     .help = "Where to begin: beginning, end, an offset, -N for the last N records of each "
             "partition, or a time, as -1h, @1700000000000, 2026-01-31T12:00:00Z or "
             "2026-01-31T14:00:00+02:00.",
     .fallback = "beginning"},
    {.name = "to",
     .value_name = "PLACE",
     .help = "Where to stop; the record there is not printed.",
     .fallback_note = "the end at the moment of the start"},
    {.name = "group",
     .value_name = "NAME",
     .help = "Share the topic with the other members of this consumer group, go on where it has "
             "committed (--from counts where it has not), and commit what was printed.",
     .least = 1,
     .letter = 'g'},
    {.name = "follow",
     .kind = OptionKind::flag,
     .help = "Do not stop at the end; print new records until Ctrl-C.",
     .letter = 'f'},
    {.name = "partition",
     .kind = OptionKind::integer,
     .value_name = "N",
     .help = "Only this partition.",
     .fallback_note = "all",
     .repeat = Repeat::list,
     .least = 0,
     .most = INT32_MAX,
     .letter = 'p'},
    {.name = "count",
     .kind = OptionKind::integer,
     .value_name = "N",
     .help = "Stop after so many records.",
     .fallback_note = "no limit",
     .least = 0,
     .letter = 'n'},
    {.name = "print",
     .value_name = "FIELD[,…]",
     .help = "Before each value, with tabs between: key, offset, timestamp (in milliseconds), time "
             "(in UTC), headers, partition."},
    {.name = "isolation",
     .kind = OptionKind::choice,
     .value_name = "LEVEL",
     .help = "committed leaves out records of open and aborted transactions.",
     .fallback = "uncommitted",
     .choices = "uncommitted|committed"},
};

constexpr CommandSpec kProduce = with_one(
    "TOPIC",
    {.path = "produce",
     .summary = "Send the lines of standard input as records.",
     .description =
         "Every line is one record. The topic must exist. Sending is idempotent: retries make no\n"
         "duplicates. A line that is too large for the topic, or lacks a key that it needs, ends\n"
         "the command: all lines before it are delivered, and none after it.\n\n"
         "Ctrl-C ends the input; what was read is still sent. A second one gives up.",
     .options = kProduceOptions,
     .examples = "echo hello | weir produce orders\n"
                 "weir produce orders --key-separator : --codec zstd < orders.txt\n"
                 "echo user1: | weir produce users --key-separator : --tombstones\n"
                 "weir consume orders --output json | weir produce copy --input json"});
constexpr CommandSpec kConsume = with_one(
    "TOPIC",
    {.path = "consume",
     .summary = "Print the records of a topic.",
     .description = "Stops at the end of the topic, unless --follow is given.\n"
                    "With --group, Ctrl-C commits what was printed and leaves the group.",
     .options = kConsumeOptions,
     .examples = "weir consume orders --print partition,offset,key\n"
                 "weir consume orders --from=-10 --follow\n"
                 "weir consume orders --from -1h --print time\n"
                 "weir consume orders --group billing --follow\n"
                 "weir consume orders --from 2026-01-31T00:00:00Z --to 2026-02-01T00:00:00Z\n"
                 "weir consume orders --output json | jq .value"});

}  // namespace

std::vector<Command> stream_table() {
  return {command(kProduce, &produce, true), command(kConsume, &consume, true)};
}

}  // namespace weir::cli
