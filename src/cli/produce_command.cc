// weir produce: one record per line of standard input.
//
// A line is checked against the topic's rules before it is queued. So a bad one ends the command at
// an exact place: all lines before it are delivered, and none after it.
#include <boost/json/object.hpp>

#include "base/narrow.h"
#include "base/units.h"
#include "cli/json_line.h"
#include "cli/limits.h"
#include "cli/line_splitter.h"
#include "cli/record_parser.h"
#include "cli/stream_commands.h"
#include "cli/table.h"
#include "client/admin_client.h"

namespace weir::cli {
namespace {

using Format = RecordParser::Format;

Result<client::ProducerOptions> producer_options(const Settings& settings) {
  client::ProducerOptions options;
  const std::string& acks = settings.text("acks");
  options.acks = acks == "all" ? std::int16_t{-1} : acks == "1" ? std::int16_t{1} : std::int16_t{0};
  std::optional<codec::Codec> codec = codec::codec_of_name(settings.text("codec"));
  ENSURE(codec.has_value());
  options.codec = *codec;
  std::optional<Duration> linger = settings.duration("linger");
  if (!linger)
    return fail(ErrorCode::invalid_argument, "--linger forever would never send anything");
  options.linger = *linger;
  if (std::optional<Duration> timeout = settings.duration("timeout"))
    options.delivery_timeout = *timeout;
  return options;
}

/// What the options ask for.
struct ProducePlan {
  client::ProducerOptions producer;
  RecordParser parser;
  std::vector<std::pair<std::string, std::string>> headers;
  std::optional<PartitionIndex> partition;
  std::uint64_t first_line = 1;
};

Result<ProducePlan> plan_of(const Settings& settings) {
  Result<client::ProducerOptions> options = producer_options(settings);
  if (!options) return std::unexpected(options.error());
  ProducePlan plan{.producer = *options,
                   .first_line = narrow<std::uint64_t>(settings.integer("from-line"))};
  for (const Setting& setting : settings.all("header")) {
    auto pair = parse_pair(setting);
    if (!pair) return std::unexpected(pair.error());
    plan.headers.push_back(std::move(*pair));
  }
  if (settings.has("partition"))
    plan.partition = PartitionIndex(narrow<std::int32_t>(settings.integer("partition")));
  RecordParser& parser = plan.parser;
  if (settings.has("input") && settings.text("input") != "raw")
    parser.format = settings.text("input") == "json" ? Format::json : Format::text;
  if (settings.has("key-separator")) parser.key_separator = settings.text("key-separator");
  parser.tombstones = settings.flag("tombstones");
  parser.keep_partitions = settings.flag("keep-partitions");
  if (parser.format == Format::json && (settings.has("key-separator") || parser.tombstones))
    return fail(ErrorCode::invalid_argument,
                "--input json has keys and null values of its own, so it does not go with "
                "--key-separator or --tombstones");
  if (parser.tombstones && !settings.has("key-separator"))
    return fail(ErrorCode::invalid_argument, "--tombstones needs keys: give --key-separator");
  if (parser.keep_partitions && (parser.format != Format::json || plan.partition))
    return fail(ErrorCode::invalid_argument,
                "--keep-partitions needs --input json, and does not go with --partition");
  return plan;
}

rt::Task<Result<void>> add_topic_rules(Session& session, client::ProducerOptions& options) {
  const MonoTime deadline = session.deadline();
  WEIR_CO_TRY(co_await session.cluster.topic(session.names.front(), deadline));
  client::AdminClient admin(session.cluster);
  auto configs = co_await admin.describe_configs({.name = session.names.front()}, deadline);
  if (!configs && client::is_retriable(configs.error())) co_return std::unexpected(configs.error());
  // A user may be allowed to write but not to read the settings; then only the broker checks.
  if (!configs) co_return Result<void>();
  for (const client::ConfigEntry& config : *configs) {
    if (!config.value) continue;
    if (config.name == "cleanup.policy") options.keys_required = config.value->contains("compact");
    if (config.name == "max.message.bytes")
      options.message_bytes_max = parse_size(*config.value).value_or(SIZE_MAX);
  }
  co_return Result<void>();
}

class LineSender {
 public:
  LineSender(Session& session, ProducePlan plan)
      : session_(session), plan_(std::move(plan)), warns_(!session.settings.has("input")) {}

  rt::Task<ExitStatus> run() {
    if (session_.console.is_interactive())
      session_.note("each line that you type becomes a record; Ctrl-D ends the input");
    Result<void> sent = co_await send_all();
    if (producer_) {
      // Also after an error: what was accepted before is delivered.
      Result<void> flushed = co_await producer_->flush();
      if (!flushed) sent = flushed;
      co_await producer_->close();
    }
    print_counts(sent);
    if (sent) co_return skipped_ == 0 ? ExitStatus::success : ExitStatus::failed;
    const ExitStatus status = session_.fail(sent.error(), topic_advice(session_));
    say_how_to_go_on();
    co_return status;
  }

 private:
  rt::Task<Result<void>> send_all() {
    using Breaks = LineSplitter::Breaks;
    LineSplitter lines(kLineBytesMax,
                       plan_.parser.format == Format::raw ? Breaks::line_feed : Breaks::any);
    Buffer buffer = Buffer::make(kInputReadBytes);
    // After a failure that `flush` will name, each further line could only become a duplicate.
    for (bool more = true; more && failed() == 0;) {
      Result<std::size_t> size = co_await session_.console.read_some(buffer.data());
      // Ctrl-C ends the input; what was read is still sent.
      if (!size && !size.error().is(ErrorCode::cancelled)) co_return std::unexpected(size.error());
      more = size && *size != 0;
      if (more)
        lines.feed(buffer.data().first(*size));
      else if (size)
        lines.end();
      for (; failed() == 0; ++line_) {
        Result<std::optional<std::string>> line = lines.next();
        if (line && !*line) break;
        if (line) WEIR_CO_TRY(check_form(**line));
        if (line_ < plan_.first_line) continue;
        if (line)
          WEIR_CO_TRY(co_await send(std::move(**line)));
        else
          WEIR_CO_TRY(reject(line.error()));
      }
    }
    co_return Result<void>();
  }

  /// Warns once of bytes that were probably not intended, unless --input raw asks for them.
  Result<void> check_form(std::string_view line) {
    if (line_ == 1 && is_utf16(line)) {
      const std::string sentence =
          "the input looks like UTF-16; `iconv -f UTF-16 -t UTF-8` converts it";
      if (plan_.parser.format != Format::raw) return fail(ErrorCode::invalid_argument, sentence);
      if (std::exchange(warns_, false)) session_.note(sentence);
    }
    if (!warns_ || line_ < plan_.first_line || editor_trace(line).empty()) return {};
    warns_ = false;
    session_.note("line " + std::to_string(line_) + " " + std::string(editor_trace(line)) +
                  " and is sent as it is; --input text leaves such things out, --input raw keeps "
                  "them without this note");
    return {};
  }

  rt::Task<Result<void>> send(std::string line) {
    auto parsed = plan_.parser.parse(std::move(line));
    if (!parsed) co_return reject(parsed.error());
    if (!*parsed) co_return Result<void>();
    client::OutgoingRecord& record = **parsed;
    record.headers.insert(record.headers.end(), plan_.headers.begin(), plan_.headers.end());
    if (plan_.partition) record.partition = plan_.partition;
    record.tag = line_;
    if (!producer_) {
      WEIR_CO_TRY(co_await add_topic_rules(session_, plan_.producer));
      producer_.emplace(session_.cluster, session_.random, plan_.producer);
    }
    if (Result<void> fits = producer_->check(record); !fits) co_return reject(fits.error());
    co_return co_await producer_->send(session_.names.front(), std::move(record));
  }

  /// Rejects the current line, which cannot become a record.
  Result<void> reject(const Error& why) {
    const std::string place = "line " + std::to_string(line_);
    stopped_at_bad_line_ = !session_.settings.flag("skip-bad-lines");
    if (stopped_at_bad_line_) return with_context(why, place);
    ++skipped_;
    session_.note(place + " is skipped: " + why.message);
    return {};
  }

  std::uint64_t delivered() const { return producer_ ? producer_->records_delivered() : 0; }
  std::uint64_t failed() const { return producer_ ? producer_->records_failed() : 0; }
  /// The first line that is not known to be delivered.
  std::uint64_t next_line() const {
    return failed() != 0 ? *producer_->first_failed_tag() : std::max(line_, plan_.first_line);
  }

  void print_counts(const Result<void>& sent) {
    if (session_.json()) {
      boost::json::object object{{"delivered", delivered()},
                                 {"failed", failed() + skipped_ + (stopped_at_bad_line_ ? 1 : 0)}};
      if (!sent) object["next_line"] = next_line();
      (void)print_json(session_, object);
    } else if (!sent || skipped_ != 0) {
      session_.console.err("delivered " + std::to_string(delivered()) + " records\n");
    } else if (session_.console.is_watched()) {
      session_.console.err("delivered " + counted(delivered(), "record") + "\n");
    }
    if (skipped_ != 0) session_.note("skipped " + counted(skipped_, "line"));
  }

  void say_how_to_go_on() {
    if (delivered() == 0) return;
    const std::string line = std::to_string(next_line());
    std::string text = "the records before line " + line + " are delivered, ";
    text += failed() == 0 ? "and none from there on" : "and some of the later ones may be";
    text += "; --from-line " + line + " goes on there";
    if (stopped_at_bad_line_ && failed() == 0) text += ", --skip-bad-lines passes over such lines";
    session_.note(text);
  }

  Session& session_;
  ProducePlan plan_;
  /// Made for the first record: an empty input needs no cluster.
  std::optional<client::Producer> producer_;
  /// The number of the current line, from 1.
  std::uint64_t line_ = 1;
  std::uint64_t skipped_ = 0;
  bool warns_;
  bool stopped_at_bad_line_ = false;
};

}  // namespace

rt::Task<ExitStatus> produce(Session& session) {
  Result<ProducePlan> plan = plan_of(session.settings);
  if (!plan) co_return session.refuse(plan.error());
  LineSender sender(session, std::move(*plan));
  co_return co_await sender.run();
}

}  // namespace weir::cli
