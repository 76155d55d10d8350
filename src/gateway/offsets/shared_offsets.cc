#include "gateway/offsets/shared_offsets.h"

#include <algorithm>

#include "base/units.h"
#include "engine/cluster/cluster_core.h"
#include "gateway/limits.h"
#include "gateway/side_by_side.h"
#include "state/groups/group_table.h"

namespace weir::gateway {
namespace {

/// Overrides are read right after their refresh, so they are kept no longer than a request lasts.
constexpr Duration kOverridesKept = 1min;
constexpr Duration kWarningPause = 10s;

api::GroupListing empty_group(const std::string& group) {
  return {.group = group, .protocol_type = "", .state = "Empty"};
}

}  // namespace

// --- keys and values ---

void SharedOffsets::warn(std::string_view event, std::initializer_list<LogField> fields) {
  const auto [quiet, is_first] = quiet_until_.try_emplace(event);
  if (!is_first && parts_.loop.now() < quiet->second) return;
  quiet->second = parts_.loop.now() + kWarningPause;
  parts_.logger.warn(event, fields);
}

/// Whatever is wrong with the bucket, clients should try again.
std::unexpected<Error> SharedOffsets::bucket_failed(const Error& error) {
  warn("offsets_bucket_failed", {{"error", error.message}});
  return fail(ErrorCode::unavailable, error.message);
}

std::optional<SharedOffsets::Item> SharedOffsets::item_of(const std::string& group,
                                                          api::PartitionRef at) const {
  const api::TopicInfo* topic = parts_.core.state().topic(at.topic);
  if (topic == nullptr || at.partition.value < 0 || at.partition.value >= topic->partitions ||
      !fits_a_key(group) || !fits_a_key(topic->name))
    return std::nullopt;
  return Item{offset_key(group, topic->name, at.partition), {{group, topic->name, at}}};
}

/// The reading with the shortest topic comes first.
std::vector<SharedOffsets::Reading> SharedOffsets::readings_of(
    std::string_view key, const std::set<std::string>& gone) const {
  std::vector<Reading> readings;
  const std::size_t end = key.rfind('.');
  if (end == key.npos || end == 0) return readings;
  const std::int64_t number = parse_integer(key.substr(end + 1)).value_or(-1);
  if (number < 0 || number > INT32_MAX || std::to_string(number) != key.substr(end + 1))
    return readings;
  const PartitionIndex partition(static_cast<std::int32_t>(number));
  for (std::size_t dot = key.rfind('.', end - 1); dot != key.npos && dot != 0;
       dot = key.rfind('.', dot - 1)) {
    std::string name(key.substr(dot + 1, end - dot - 1));
    const api::TopicInfo* topic = parts_.core.state().topic(name);
    if ((topic == nullptr || number >= topic->partitions) && !gone.contains(name)) continue;
    if (!fits_a_key(key.substr(0, dot))) continue;
    readings.push_back({std::string(key.substr(0, dot)),
                        std::move(name),
                        {topic == nullptr ? TopicId() : topic->id, partition}});
  }
  return readings;
}

rt::Task<Result<SharedOffsets::Items>> SharedOffsets::read(Items items, MonoTime deadline) {
  std::vector<std::string> keys;
  keys.reserve(items.size());
  for (const Item& item : items) keys.push_back(item.key);
  const auto values = co_await parts_.bucket.read(std::move(keys), deadline);
  if (!values) co_return bucket_failed(values.error());
  bool behind = false;
  for (std::size_t i = 0; i < items.size(); ++i) {
    Item& item = items[i];
    item.value = (*values)[i];
    behind |= item.value.entry && *item.value.entry > parts_.core.folded();
    if (item.value.garbled) warn("offset_is_no_number", {{"key", item.key}});
    const auto named = std::ranges::find_if(item.readings, [&](const Reading& reading) {
      return !item.value.topic.is_nil() && reading.at.topic == item.value.topic;
    });
    if (named != item.readings.end()) item.readings = {Reading(*named)};
  }
  // Such a commit may have replaced the value of an old gateway, which was newer than our state.
  if (behind) WEIR_CO_TRY(co_await parts_.core.barrier(deadline));
  co_return items;
}

rt::Task<Result<SharedOffsets::Items>> SharedOffsets::find(Search search, MonoTime deadline) {
  auto keys = co_await parts_.bucket.keys(search.group, deadline);
  if (!keys) co_return bucket_failed(keys.error());
  Items items;
  for (std::string& key : *keys) {
    std::vector<Reading> readings = readings_of(key, search.gone);
    if (std::ranges::any_of(readings, search.wanted))
      items.push_back({std::move(key), std::move(readings)});
  }
  co_return co_await read(std::move(items), deadline);
}

rt::Task<Result<SharedOffsets::Items>> SharedOffsets::find_group(std::string group,
                                                                 MonoTime deadline) {
  if (!fits_a_key(group)) co_return Items();
  const auto is_ours = [&](const Reading& reading) { return reading.group == group; };
  auto items = co_await find({group, is_ours}, deadline);
  if (items)
    std::erase_if(*items, [&](const Item& item) {
      return !item.value.offset || !is_ours(item.readings.front());
    });
  co_return items;
}

rt::Task<Result<void>> SharedOffsets::write(Items items, MonoTime deadline) {
  const auto work = [&](std::size_t i) {
    items[i].value.entry = parts_.core.folded();
    items[i].value.topic = items[i].readings.front().at.topic;
    return parts_.bucket.write(items[i].key, items[i].value, deadline);
  };
  const Result<void> done = co_await side_by_side(parts_.loop, {items.size(), kKeysAtOnce, work});
  if (!done) co_return bucket_failed(done.error());
  co_return done;
}

rt::Task<Result<void>> SharedOffsets::erase(Items items, MonoTime deadline) {
  for (Item& item : items) item.value.offset.reset();
  return write(std::move(items), deadline);
}

bool SharedOffsets::overrules(const BucketValue& value) const {
  if (value.sequence == 0 || value.garbled) return false;
  return !value.entry || (value.offset && parts_.core.state().topic(value.topic) == nullptr);
}

bool SharedOffsets::any_overrules(const Items& items) const {
  return std::ranges::any_of(items, [&](const Item& item) { return overrules(item.value); });
}

// --- offsets ---

rt::Task<std::vector<api::Outcome>> SharedOffsets::commit_offsets(
    api::MemberId from, std::vector<api::OffsetToCommit> offsets, MonoTime deadline) {
  std::vector<api::Outcome> outcomes =
      co_await parts_.core.groups().offsets().commit_offsets(from, offsets, deadline);
  Items items;
  for (std::size_t i = 0; i < offsets.size(); ++i) {
    std::optional<Item> item = outcomes[i].ok() ? item_of(from.group, offsets[i].at) : std::nullopt;
    if (!item) continue;
    if (offsets[i].offset >= 0) item->value.offset = offsets[i].offset;
    items.push_back(std::move(*item));
  }
  const Result<void> written =
      co_await write(std::move(items), std::min(deadline, parts_.loop.now() + kBucketWriteWait));
  for (api::Outcome& outcome : outcomes)
    if (!written && outcome.ok()) outcome.failure = written.error();
  co_return outcomes;
}

rt::Task<Result<void>> SharedOffsets::refresh_offsets(api::OffsetsQuery query, MonoTime deadline) {
  if (!fits_a_key(query.group)) co_return Result<void>{};
  const auto is_ours = [&](const Reading& reading) { return reading.group == query.group; };
  Result<Items> items;
  if (query.partitions) {
    for (const api::PartitionRef& at : *query.partitions)
      if (std::optional<Item> item = item_of(query.group, at)) items->push_back(std::move(*item));
    items = co_await read(std::move(*items), deadline);
  } else {
    items = co_await find({query.group, is_ours}, deadline);
  }
  if (!items) co_return std::unexpected(items.error());

  const MonoTime now = parts_.loop.now();
  if (now >= sweep_due_) {
    sweep_due_ = now + kOverridesKept;
    std::erase_if(overrides_,
                  [&](const auto& group) { return now - group.second.refreshed > kOverridesKept; });
  }
  Overrides& overrides = overrides_[query.group];
  overrides.refreshed = now;
  if (!query.partitions) overrides.offsets.clear();
  for (const Item& item : *items) {
    const auto reading = std::ranges::find_if(item.readings, is_ours);
    if (reading == item.readings.end()) continue;
    overrides.offsets.erase(reading->at);
    if (!overrules(item.value)) continue;
    overrides.offsets.emplace(reading->at, item.value.offset.value_or(-1));
    if (item.readings.size() > 1)
      warn("offset_key_is_ambiguous", {{"key", item.key},
                                       {"group", item.readings[0].group},
                                       {"or_group", item.readings[1].group}});
  }
  if (overrides.offsets.empty()) overrides_.erase(query.group);
  co_return Result<void>{};
}

api::FetchedOffsets SharedOffsets::read_offsets(const api::OffsetsQuery& query) const {
  api::FetchedOffsets found = parts_.core.groups().offsets().read_offsets(query);
  const auto group = overrides_.find(query.group);
  if (!found.ok() || group == overrides_.end()) return found;
  const auto& overrides = group->second.offsets;
  if (query.partitions) {
    for (api::CommittedOffset& offset : found.offsets)
      if (const auto other = overrides.find(offset.at); other != overrides.end())
        offset = {.at = other->first, .offset = other->second};
    return found;
  }
  std::erase_if(found.offsets,
                [&](const api::CommittedOffset& offset) { return overrides.contains(offset.at); });
  for (const auto& [at, offset] : overrides)
    if (offset >= 0) found.offsets.push_back({.at = at, .offset = offset});
  std::ranges::sort(found.offsets, {}, &api::CommittedOffset::at);
  return found;
}

std::size_t SharedOffsets::offsets_bytes(const api::OffsetsQuery& query) const {
  const auto group = overrides_.find(query.group);
  const std::size_t more =
      query.partitions || group == overrides_.end() ? 0 : group->second.offsets.size();
  return parts_.core.groups().offsets().offsets_bytes(query) +
         more * 3 * sizeof(api::CommittedOffset);
}

rt::Task<std::vector<api::Outcome>> SharedOffsets::delete_offsets(
    std::string group, std::vector<api::PartitionRef> partitions, MonoTime deadline) {
  // The keys are read first, so that a commit which follows the deletion is left alone.
  auto items = co_await find_group(group, deadline);
  if (!items) co_return std::vector<api::Outcome>(partitions.size(), {.failure = items.error()});
  std::vector<api::Outcome> outcomes =
      co_await parts_.core.groups().offsets().delete_offsets(group, partitions, deadline);
  const bool in_bucket = any_overrules(*items);
  std::set<api::PartitionRef> deleted;
  for (std::size_t i = 0; i < outcomes.size(); ++i) {
    if (outcomes[i].refusal == api::Refusal::group_not_found && in_bucket) outcomes[i] = {};
    if (outcomes[i].ok()) deleted.insert(partitions[i]);
  }
  std::erase_if(*items, [&](const Item& item) { return !deleted.contains(item.readings[0].at); });
  if (const Result<void> done = co_await erase(std::move(*items), deadline); !done)
    std::ranges::fill(outcomes, api::Outcome{.failure = done.error()});
  co_return outcomes;
}

rt::Task<Result<void>> SharedOffsets::forget_topics(std::set<std::string> topics,
                                                    MonoTime deadline) {
  if (topics.empty()) co_return Result<void>{};
  const auto is_gone = [&](const Reading& reading) { return topics.contains(reading.topic); };
  auto items = co_await find({"", is_gone, topics}, deadline);
  if (!items) co_return std::unexpected(items.error());
  std::erase_if(*items, [&](const Item& item) {
    return !item.value.offset || !is_gone(item.readings.front());
  });
  co_return co_await erase(std::move(*items), deadline);
}

// --- groups ---

rt::Task<std::vector<api::Outcome>> SharedOffsets::delete_groups(std::vector<std::string> groups,
                                                                 MonoTime deadline) {
  std::vector<Items> found;
  found.reserve(groups.size());
  Result<void> ready = co_await parts_.core.barrier(deadline);
  for (std::size_t i = 0; ready && i < groups.size(); ++i) {
    if (auto items = co_await find_group(groups[i], deadline))
      found.push_back(std::move(*items));
    else
      ready = std::unexpected(items.error());
  }
  if (!ready) co_return std::vector<api::Outcome>(groups.size(), {.failure = ready.error()});
  std::vector<api::Outcome> outcomes =
      co_await parts_.core.groups().directory().delete_groups(groups, deadline);
  for (std::size_t i = 0; i < groups.size(); ++i) {
    if (!outcomes[i].ok() && outcomes[i].refusal != api::Refusal::group_not_found) continue;
    if (any_overrules(found[i])) outcomes[i] = {};
    if (const Result<void> done = co_await erase(std::move(found[i]), deadline); !done)
      outcomes[i] = {.failure = done.error()};
  }
  co_return outcomes;
}

rt::Task<std::vector<api::DescribedGroup>> SharedOffsets::describe_groups(
    std::vector<std::string> groups, MonoTime deadline) {
  auto described = co_await parts_.core.groups().directory().describe_groups(groups, deadline);
  for (std::size_t i = 0; i < groups.size(); ++i) {
    if (described[i].refusal != api::Refusal::group_not_found ||
        parts_.core.state().groups().find(groups[i]) != nullptr)
      continue;
    const auto items = co_await find_group(groups[i], deadline);
    if (items && !any_overrules(*items)) continue;
    described[i].refusal = api::Refusal::none;
    described[i].listing = empty_group(groups[i]);
    if (!items) described[i].failure = items.error();
  }
  co_return described;
}

rt::Task<Result<std::vector<api::GroupListing>>> SharedOffsets::list_groups(MonoTime deadline) {
  auto listed = co_await parts_.core.groups().directory().list_groups(deadline);
  if (!listed) co_return listed;
  std::set<std::string> seen;
  for (const api::GroupListing& group : *listed) seen.insert(group.group);
  const auto is_new = [&](const Reading& reading) { return !seen.contains(reading.group); };
  const auto items = co_await find({"", is_new}, deadline);
  if (!items) co_return std::unexpected(items.error());
  for (const Item& item : *items)
    if (item.value.offset && overrules(item.value) && seen.insert(item.readings[0].group).second)
      listed->push_back(empty_group(item.readings[0].group));
  std::ranges::sort(*listed, {}, &api::GroupListing::group);
  co_return listed;
}

}  // namespace weir::gateway
