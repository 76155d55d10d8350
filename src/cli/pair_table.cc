// The tables of `weir mirror` and `weir diff`.
#include "cli/pair_commands.h"

namespace weir::cli {
namespace {

constexpr OptionSpec kTopic = {.name = "topic",
                               .value_name = "PATTERN",
                               .help = "A topic, or several with * for any text.",
                               .fallback_note = "all that do not begin with __",
                               .repeat = Repeat::list,
                               .least = 1};
constexpr OptionSpec kExcludeTopic = {.name = "exclude-topic",
                                      .value_name = "PATTERN",
                                      .help = "Leave these topics out.",
                                      .repeat = Repeat::list,
                                      .least = 1};
constexpr OptionSpec kOutput = {.name = "output",
                                .kind = OptionKind::choice,
                                .value_name = "text|json",
                                .help = "For people, or one JSON value per line for programs.",
                                .fallback = "text",
                                .choices = "text|json",
                                .from_environment = true,
                                .letter = 'o'};

constexpr OptionSpec kMirrorOptions[] = {
    kTopic,
    kExcludeTopic,
    {.name = "group",
     .value_name = "PATTERN",
     .help = "A group whose offsets are copied, or several with * for any text.",
     .fallback_note = "all that the source lists",
     .repeat = Repeat::list,
     .least = 1},
    {.name = "exclude-group",
     .value_name = "PATTERN",
     .help = "Leave these groups out.",
     .repeat = Repeat::list,
     .least = 1},
    {.name = "no-groups", .kind = OptionKind::flag, .help = "Copy no offsets of groups."},
    {.name = "no-rights", .kind = OptionKind::flag, .help = "Copy no ACLs."},
    {.name = "until-caught-up",
     .kind = OptionKind::flag,
     .help = "End when everything is copied that the source holds now."},
    {.name = "allow-deleted",
     .kind = OptionKind::choice,
     .value_name = "target",
     .help = "It is no failure if the target deletes copied records that the source still holds.",
     .choices = "target"},
    {.name = "append",
     .kind = OptionKind::flag,
     .help = "Go on behind records that others have written to the target so far."},
    {.name = "name",
     .value_name = "NAME",
     .help = "Tells mirrors into one cluster apart. Of two with the same name, the newer goes on.",
     .fallback = "main",
     .least = 1},
    kOutput,
    {.name = "timeout",
     .kind = OptionKind::duration,
     .value_name = "DURATION",
     .help = "How long an outage may last with --until-caught-up. Otherwise there is no limit.",
     .fallback = "2m",
     .from_environment = true}};

constexpr OptionSpec kDiffOptions[] = {
    kTopic,
    kExcludeTopic,
    {.name = "wait",
     .kind = OptionKind::duration,
     .value_name = "DURATION",
     .help = "How long to wait for a side that is behind and does not move.",
     .fallback = "5s"},
    {.name = "allow-behind",
     .kind = OptionKind::flag,
     .help = "Records that one side lacks at the end of a partition are no difference."},
    {.name = "allow-deleted",
     .kind = OptionKind::choice,
     .value_name = "source|target|both",
     .help = "Old records that this side has deleted and the other holds are no difference.",
     .choices = "source|target|both"},
    {.name = "restored-copy",
     .kind = OptionKind::flag,
     .help =
         "One side was restored from a backup of the other, so their topics have the same ids."},
    {.name = "ignore-timestamps",
     .kind = OptionKind::flag,
     .help = "Compare only keys, values and headers."},
    {.name = "ignore-order",
     .kind = OptionKind::flag,
     .help = "Records of a partition may come in any order."},
    {.name = "limit",
     .kind = OptionKind::integer,
     .value_name = "N",
     .help = "Show this many records; all are counted.",
     .fallback = "50",
     .least = 0},
    {.name = "window",
     .kind = OptionKind::integer,
     .value_name = "N",
     .help = "Remember this many records that have no partner yet, at about 400 bytes each.",
     .fallback = "250000",
     .least = 100,
     .most = 100'000'000},
    kOutput,
    {.name = "timeout",
     .kind = OptionKind::duration,
     .value_name = "DURATION",
     .help = "How long an outage may last.",
     .fallback = "30s",
     .from_environment = true}};

constexpr CommandSpec kMirror = {
    .path = "mirror",
    .summary = "Copy topics, offsets of groups and ACLs to another cluster.",
    .description =
        "SOURCE and TARGET are brokers, as HOST:PORT[,…]. Each committed record is copied once, "
        "with\n"
        "its partition, key, value, headers and timestamp. New topics and partitions are picked "
        "up.\n\n"
        "The mirror keeps its progress in the topic _weir-mirror-NAME on the target, and goes on\n"
        "there after any kind of stop. With SOURCE and TARGET swapped, it copies back only what "
        "was\n"
        "written since. The status is 1 if something could not be copied. With --until-caught-up "
        "it\n"
        "is also 1 if a --topic or --group selects nothing, or the target has deleted copied "
        "records.",
    .positionals = "SOURCE TARGET",
    .positionals_min = 2,
    .positionals_max = 2,
    .options = kMirrorOptions,
    .examples =
        "weir mirror kafka:9092 weir:9092\n"
        "weir mirror kafka:9092 weir:9092 --topic 'shop.*' --until-caught-up\n"
        "weir mirror kafka:9093 weir:9092 --source-command-config client.properties"};

constexpr CommandSpec kDiff = {
    .path = "diff",
    .summary = "Compare the records of two clusters.",
    .description =
        "SOURCE and TARGET are brokers, as HOST:PORT[,…]. The committed records that they hold "
        "now\n"
        "are compared by content, partition by partition, while applications may go on writing.\n"
        "Offsets may differ, and so may what compaction has removed.\n\n"
        "The status is 0 if they are the same, 1 if they differ, and 2 if there was trouble.",
    .positionals = "SOURCE TARGET",
    .positionals_min = 2,
    .positionals_max = 2,
    .options = kDiffOptions,
    .examples =
        "weir diff kafka:9092 weir:9092\n"
        "weir diff kafka:9092 weir:9092 --topic orders --ignore-timestamps --ignore-order"};

}  // namespace

std::vector<PairCommand> pair_commands() {
  std::vector<PairCommand> all = {{kMirror, &mirror_clusters, true}, {kDiff, &diff_clusters}};
  for (PairCommand& each : all) each.spec.common = pair_options();
  return all;
}

}  // namespace weir::cli
