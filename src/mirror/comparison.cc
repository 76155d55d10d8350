#include "mirror/comparison.h"

#include <algorithm>

#include "base/hash.h"
#include "mirror/limits.h"

namespace weir::mirror {
namespace {

std::uint64_t mix(std::uint64_t seed, std::uint64_t word) {
  return hash64(std::as_bytes(std::span(&word, 1)), seed);
}

/// Null and empty get different hashes.
std::uint64_t hash_of(std::optional<Bytes> bytes, std::uint64_t seed = 0) {
  return bytes ? hash64(*bytes, mix(seed, bytes->size() + 1)) : mix(seed, 0);
}

Excerpt excerpt_of(std::optional<Bytes> bytes) {
  if (!bytes) return {hash_of(bytes)};
  return {hash_of(bytes), std::ssize(*bytes),
          std::string(as_text(*bytes).substr(0, kExcerptBytesMax))};
}

/// Whether two records in the same place have enough in common to be called one that differs.
bool resembles(const Digest& a, const Digest& b) {
  return a.key.hash == b.key.hash || a.value.hash == b.value.hash;
}

}  // namespace

Digest Digest::of(const record::RecordView& record) {
  Digest out{record.offset, record.timestamp, excerpt_of(record.key), excerpt_of(record.value)};
  for (record::HeadersView headers = record.headers; const auto header = headers.next();)
    out.headers = hash_of(header->value, hash_of(as_bytes(header->key), out.headers));
  return out;
}

std::uint64_t Comparison::content_of(const Digest& record) const {
  const std::array words = {
      record.key.hash, record.value.hash, record.headers,
      rules_.timestamps ? static_cast<std::uint64_t>(record.timestamp.value) : std::uint64_t{0}};
  return hash64(std::as_bytes(std::span(words)));
}

Comparison::Waiting Comparison::take(std::size_t side, Queue::iterator at) {
  Records& own = sides_[side];
  Waiting item = std::move(at->second);
  own.waiting.erase(at);
  own.by_content.erase({item.content, item.record.offset});
  own.by_key.erase(item.record.key.hash);
  if (item.record.offset > own.last_match) --own.lead;
  return item;
}

bool Comparison::add(std::size_t side, Digest record) {
  Records& own = sides_[side];
  Records& other = sides_[1 - side];
  const bool has_key = rules_.compacted && record.key.bytes >= 0;
  if (const auto earlier = own.by_key.find(record.key.hash); has_key && earlier != own.by_key.end())
    if (is_due(side, take(side, own.waiting.find(earlier->second)).record)) ++counts_.compacted;
  const std::uint64_t content = content_of(record);
  // The best partner among equal records is one that keeps the order.
  auto partner = other.by_content.lower_bound({content, other.last_match});
  if (!rules_.order || partner == other.by_content.end() || partner->first != content)
    partner = other.by_content.lower_bound({content, Offset(INT64_MIN)});
  if (partner == other.by_content.end() || partner->first != content) {
    const Offset offset = record.offset;
    own.by_content.emplace(content, offset);
    if (has_key) own.by_key[record.key.hash] = offset;
    own.waiting.emplace_hint(own.waiting.end(), offset, Waiting{std::move(record), content});
    ++own.lead;
    return false;
  }
  std::array<Digest, 2> pair;
  pair[side] = std::move(record);
  pair[1 - side] = take(1 - side, other.waiting.find(partner->second)).record;
  match(pair, content);
  return is_due(kA, pair[kA]) != is_due(kB, pair[kB]);
}

void Comparison::match(const std::array<Digest, 2>& pair, std::uint64_t content) {
  const bool is_in_order =
      pair[kA].offset > sides_[kA].last_match && pair[kB].offset > sides_[kB].last_match;
  if (is_due(kA, pair[kA]) || is_due(kB, pair[kB])) {
    if (is_in_order || !rules_.order)
      ++counts_.equal;
    else
      report_({Finding::Kind::moved, {pair[kA], pair[kB]}});
  }
  if (!is_in_order) return;
  if (gaps_ == 0) first_content_ = content;
  for (const std::size_t side : {kA, kB}) {
    Records& own = sides_[side];
    for (auto at = own.waiting.upper_bound(own.last_match);
         at != own.waiting.end() && at->first < pair[side].offset; ++at, --own.lead)
      at->second.gap = gaps_;
    own.last_match = pair[side].offset;
  }
  ++gaps_;
}

bool Comparison::has_open_questions() const {
  return std::ranges::any_of(std::array{kA, kB}, [this](std::size_t side) {
    const Queue& waiting = sides_[side].waiting;
    return !waiting.empty() && is_due(side, waiting.begin()->second.record);
  });
}

/// Only one side can have older records where the two began at different places. If the other's
/// start lies among equal records, some of these are left over behind the first match.
bool Comparison::count_if_removed(std::size_t side, const Waiting& item) {
  if (rules_.compacted && item.record.value.bytes < 0 && item.gap != UINT64_MAX) {
    ++counts_.compacted;
    return true;
  }
  const auto beginning =
      beginnings_.find(item.content == first_content_ ? 0 : std::min(item.gap, gaps_));
  if (beginning == beginnings_.end() || beginning->second == 1 - side ||
      sides_[side].older >= rules_.starts[1 - side].value)
    return false;
  beginning->second = side;
  ++sides_[side].older;
  ++counts_.deleted[1 - side];
  return true;
}

void Comparison::skip(std::size_t side, Offset start) {
  rules_.starts[side] = start;
  beginnings_.try_emplace(gaps_);
}

void Comparison::give_up_one(std::array<bool, 2> ended) {
  const Queue& a = sides_[kA].waiting;
  const Queue& b = sides_[kB].waiting;
  const auto age = [](const Queue& queue) {
    return std::pair(queue.begin()->second.gap, queue.begin()->second.record.timestamp);
  };
  const std::size_t side = b.empty() || (!a.empty() && age(a) <= age(b)) ? kA : kB;
  Waiting item = take(side, sides_[side].waiting.begin());
  if (!is_due(side, item.record)) return;
  Queue& others = sides_[1 - side].waiting;
  const bool faces_one = !others.empty() && others.begin()->second.gap == item.gap;
  // Before the first match, a record that both sides have in different forms is not an older one.
  const bool faces_itself = faces_one && resembles(item.record, others.begin()->second.record) &&
                            item.record.timestamp == others.begin()->second.record.timestamp;
  if (!faces_itself && count_if_removed(side, item)) return;
  Finding finding;
  if (faces_one && resembles(item.record, others.begin()->second.record)) {
    finding.kind = Finding::Kind::different;
    finding.records[1 - side] = take(1 - side, others.begin()).record;
  } else if (item.gap == UINT64_MAX && !faces_one && ended[1 - side]) {
    finding.kind = Finding::Kind::behind;
  }
  finding.records[side] = std::move(item.record);
  report_(finding);
}

}  // namespace weir::mirror
