// Beat: when the brokers of a cluster close their flushes, on a store that charges for requests.
//
// Flushes that close together share their uploads and their entry. A broker that has records asks
// for the next beat, and says what it has flushed since it last asked. The length of a beat follows
// from the sum of these loads; docs/adr/0013-flush-policy.md has the arithmetic. After a pause the
// beat comes at once. A pure machine.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <set>

#include "base/ids.h"
#include "base/time.h"
#include "engine/options.h"

namespace weir::engine {

/// The load of the brokers that share a beat.
struct BeatLoad {
  double raw_bytes_per_second = 0;
  double stored_bytes_per_second = 0;
  /// So many of them upload a segment at each beat, unless records travel inline.
  std::size_t uploaders = 0;
  /// So many other brokers write entries of their own, each to a beat of its own.
  std::size_t rivals = 0;
};

/// Tells whether this load is cheaper inside the entries than in segments. Once it is not, it has
/// to fall a little further to come back.
bool travels_inline(const Options& options, const BeatLoad& load, bool did_so_far);
Duration beat_length(const Options& options, const BeatLoad& load, bool is_inline);

/// What a broker has flushed since it last asked for a beat.
struct Flushed {
  std::uint64_t raw_bytes = 0;
  std::uint64_t stored_bytes = 0;
  /// This broker uploads its records when they do not travel inline: itself, or its packer.
  Incarnation uploader;

  friend bool operator==(const Flushed&, const Flushed&) = default;
};

class Beat {
 public:
  explicit Beat(const Options& options);

  void ask(Incarnation broker, const Flushed& flushed, MonoTime now);
  /// Returns when those who have asked get their beat, which may be in the past.
  MonoTime due() const { return last_ ? *last_ + length_ : MonoTime{}; }
  void strike(MonoTime now, std::size_t rivals);

  std::uint64_t count() const { return count_; }
  Duration length() const { return length_; }
  bool is_inline() const { return inline_; }
  /// These brokers got the last beat, so their records are on the way.
  const std::set<Incarnation>& takers() const { return takers_; }

 private:
  void age(MonoTime now);

  const Options& options_;
  BeatLoad load_;
  MonoTime aged_{};
  std::set<Incarnation> askers_;
  std::set<Incarnation> uploaders_;
  std::set<Incarnation> takers_;
  std::optional<MonoTime> last_;
  std::uint64_t count_ = 0;
  bool inline_ = true;
  Duration length_;
};

}  // namespace weir::engine
