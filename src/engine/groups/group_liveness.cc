#include "engine/groups/group_liveness.h"

#include <algorithm>
#include <utility>

#include "engine/limits.h"
#include "state/commands/expire_members.h"
#include "state/commands/vouch_members.h"
#include "state/consumer_groups/consumer_group.h"
#include "state/limits.h"

namespace weir::engine {

namespace {
/// A proposal that had no effect is made again after this.
constexpr Duration kProposeAgain = 5s;
constexpr Duration kProofWait = 10s;
constexpr Duration kStepMin = 10ms;
/// After an outage, held-up heartbeats get so long to arrive, and the vouchers of others to land.
constexpr Duration kGraceAlone = 2s;
constexpr Duration kGraceWithPeers = 5s;
/// How often a member is looked at that has not been heard since an outage.
constexpr Duration kLookAgain = 500ms;

/// So many members fit into one command, whatever their names.
std::size_t members_at_once(const Proposer& proposer) {
  return std::min(kMembersPerCommandMax,
                  proposer.command_bytes_max() / (2 * state::kGroupTextBytesMax + 32));
}

bool holds_up_rebalance(const state::GroupTable& table, const std::string& id,
                        const std::string& member) {
  const state::Group* group = table.find(id);
  if (group == nullptr) return false;
  if (group->consumer() != nullptr)
    return group->consumer()->state() != state::ConsumerGroupState::stable;
  const state::GroupMember* found = table.find_member(*group, member);
  return (*group)->phase != state::GroupPhase::stable || (found != nullptr && !found->synced());
}

}  // namespace

GroupLiveness::GroupLiveness(Parts parts)
    : parts_(parts),
      peers_since_(parts.clock.now()),
      vouchers_(parts.metrics.counter("weir_group_vouchers_total",
                                      "Members of groups that this broker has vouched for")),
      expired_(parts.metrics.counter("weir_group_expiries_total",
                                     "Members of groups whose expiry this broker proposed")) {}

void GroupLiveness::on_folded(const state::EntryView& entry) {
  // In an entry of several brokers a sign counts as another's, which expires no one too early.
  folding_own_entry_ = std::ranges::all_of(entry.groups, [&](const state::CommandGroup& group) {
    return group.incarnation == parts_.proposer.incarnation();
  });
}

std::optional<Duration> GroupLiveness::session_timeout(std::string_view group,
                                                       std::string_view member) {
  const Watch* watch = find(group, member);
  return watch == nullptr ? std::nullopt : std::optional(watch->timeout);
}

void GroupLiveness::note_sign(Watch& watch, Position sign) const {
  watch.sign = sign;
  watch.sign_seen = parts_.clock.now();
  if (!folding_own_entry_) watch.asked.reset();
}

GroupLiveness::Watch* GroupLiveness::find(std::string_view group, std::string_view member) {
  const auto at = groups_.find(group);
  if (at == groups_.end()) return nullptr;
  const auto found = at->second.members.find(member);
  return found == at->second.members.end() ? nullptr : &found->second;
}

void GroupLiveness::heard(std::string_view group, std::string_view member) {
  const auto at = groups_.find(group);
  if (at == groups_.end()) return;
  const auto found = at->second.members.find(member);
  if (found == at->second.members.end()) return;
  Watch& watch = found->second;
  parts_.clock.advance();
  watch.heard = parts_.clock.now();
  watch.asked = parts_.loop.now();
  if (alone_ || is_vouched(watch)) return;
  const MonoTime due = watch.sign_seen + watch.timeout / 3;
  if (due < at->second.due) schedule(at, due);
}

void GroupLiveness::park(const std::string& group, const std::string& member) {
  heard(group, member);
  if (Watch* watch = find(group, member)) ++watch->parked;
}

void GroupLiveness::unpark(const std::string& group, const std::string& member) {
  heard(group, member);
  Watch* watch = find(group, member);
  if (watch != nullptr && watch->parked > 0) --watch->parked;
}

void GroupLiveness::schedule(Groups::iterator at, MonoTime due) {
  due_.erase({at->second.due, at->first});
  at->second.due = due;
  due_.insert({due, at->first});
}

void GroupLiveness::watch(Watched& group, const std::string& id, Position sign, Duration timeout,
                          std::set<std::string_view>& seen) {
  const auto [at, fresh] = group.members.try_emplace(id);
  Watch& watch = at->second;
  if (fresh || watch.sign != sign) note_sign(watch, sign);
  watch.timeout = timeout;
  seen.insert(at->first);
}

void GroupLiveness::refresh_group(const std::string& id) {
  const state::GroupTable& table = parts_.follower.state().groups();
  const state::Group* group = table.find(id);
  std::set<std::string_view> seen;
  const auto [at, fresh] = groups_.try_emplace(id);
  if (fresh) at->second.due = parts_.clock.now();
  if (group != nullptr && group->consumer() != nullptr) {
    for (const auto& [name, member] : group->consumer()->members())
      watch(at->second, name, member.last_sign, member.session_timeout_ms * 1ms, seen);
  } else if (group != nullptr) {
    for (state::Slot slot : group->members) {
      const state::GroupMember& member = table.member(slot);
      watch(at->second, member->id, member.last_sign(), member->session_timeout_ms * 1ms, seen);
    }
  }
  std::erase_if(at->second.members, [&](const auto& item) { return !seen.contains(item.first); });
  if (!at->second.members.empty()) return schedule(at, parts_.clock.now());
  due_.erase({at->second.due, at->first});
  groups_.erase(at);
}

void GroupLiveness::refresh_all() {
  std::vector<std::string> gone;
  for (const auto& [id, group] : groups_) gone.push_back(id);
  for (const std::string& id : gone) refresh_group(id);
  parts_.follower.state().groups().visit("", [&](const state::Group& group) {
    refresh_group(group->id);
    return true;
  });
}

void GroupLiveness::on_changed(const state::ChangedGroups& changed) {
  if (changed.all) return refresh_all();
  for (const std::string& id : changed.groups) refresh_group(id);
  const state::GroupTable& table = parts_.follower.state().groups();
  for (const auto& [group, member] : changed.signs) {
    Watch* watch = find(group, member);
    const state::Group* unit = table.find(group);
    if (watch == nullptr || unit == nullptr) continue;
    if (unit->consumer() != nullptr) {
      const state::ConsumerMember* found = unit->consumer()->find(member);
      if (found != nullptr) note_sign(*watch, found->last_sign);
    } else if (const state::GroupMember* found = table.find_member(*unit, member)) {
      note_sign(*watch, found->last_sign());
    }
  }
}

/// Whoever was alone until now has written no vouchers: begin with them, and give others the time
/// to. While this broker was not registered, another one may have been alone.
void GroupLiveness::notice_peers() {
  const bool alone = parts_.membership.alone();
  if (alone == alone_ && incarnation_ == parts_.proposer.incarnation()) return;
  incarnation_ = parts_.proposer.incarnation();
  alone_ = alone;
  peers_since_ = parts_.clock.now();
  for (auto at = groups_.begin(); at != groups_.end(); ++at) schedule(at, parts_.clock.now());
}

/// A store that has throttled lets some brokers write much later than others. So a member that
/// depends on the vouchers of a peer has a whole session after an outage.
MonoTime GroupLiveness::last_life(const Watch& watch) const {
  const MonoTime life = std::max({watch.sign_seen, watch.heard, peers_since_});
  const std::optional<MonoTime> outage = parts_.clock.last_outage();
  if (alone_ || watch.asked || !outage) return life;
  const MonoTime now = parts_.clock.now();
  return std::max(life, now - (parts_.clock.on_loop(now) - *outage));
}

bool GroupLiveness::is_vouched(const Watch& watch) const {
  return watch.vouched == watch.sign && parts_.clock.now() - watch.vouched_at < watch.timeout / 3;
}

bool GroupLiveness::outage_is_recent() const {
  const std::optional<MonoTime> outage = parts_.clock.last_outage();
  return outage && parts_.loop.now() - *outage < (alone_ ? kGraceAlone : kGraceWithPeers);
}

bool GroupLiveness::unheard_since_outage(const Watch& watch) const {
  return watch.asked && watch.asked <= parts_.clock.last_outage() && watch.heard >= peers_since_;
}

bool GroupLiveness::is_silent(const std::string& group, const std::string& member,
                              const Watch& watch, bool preferred) const {
  if (watch.parked > 0 || outage_is_recent()) return false;
  if (unheard_since_outage(watch) && parts_.loop.now() - *watch.asked >= watch.timeout &&
      holds_up_rebalance(parts_.follower.state().groups(), group, member))
    return true;
  const Duration patience = preferred ? watch.timeout : watch.timeout + kOthersLater;
  return parts_.clock.now() - last_life(watch) >= patience;
}

MonoTime GroupLiveness::visit(const std::string& id, Watched& group, std::vector<Suspect>& vouched,
                              std::vector<Suspect>& silent) {
  const MonoTime now = parts_.clock.now();
  const bool preferred = is_preferred(parts_.follower.state(), parts_.proposer.incarnation(), id);
  MonoTime next = now + 1h;
  for (auto& [name, watch] : group.members) {
    if (watch.parked > 0) watch.heard = now;
    if (!alone_ && watch.heard > watch.sign_seen && !is_vouched(watch)) {
      const MonoTime due = watch.sign_seen + watch.timeout / 3;
      if (due <= now) {
        watch.vouched = watch.sign;
        watch.vouched_at = now;
        vouched.push_back({id, name, watch.sign});
      } else {
        next = std::min(next, due);
      }
    }
    if (is_silent(id, name, watch, preferred) && now >= watch.quiet_until)
      silent.push_back({id, name, watch.sign});
    const Duration patience = preferred ? watch.timeout : watch.timeout + kOthersLater;
    const MonoTime end = watch.parked > 0 ? now + watch.timeout / 3 : last_life(watch) + patience;
    next = std::min(next, std::max(end, watch.quiet_until));
    if (unheard_since_outage(watch)) next = std::min(next, now + kLookAgain);
  }
  return std::max(next, now + kStepMin);
}

rt::Task<void> GroupLiveness::vouch_and_expire() {
  notice_peers();
  if (std::exchange(in_outage_, outage_is_recent()) && !in_outage_)
    for (auto at = groups_.begin(); at != groups_.end(); ++at) schedule(at, parts_.clock.now());
  std::vector<Suspect> vouched;
  std::vector<Suspect> silent;
  while (!due_.empty() && due_.begin()->first <= parts_.clock.now()) {
    const auto at = groups_.find(due_.begin()->second);
    schedule(at, visit(at->first, at->second, vouched, silent));
  }
  vouch(vouched);
  co_await expire_after_proof(std::move(silent));
}

rt::Task<void> GroupLiveness::expire_silent(std::vector<std::string> groups) {
  parts_.clock.advance();
  std::vector<Suspect> silent;
  // A request may name one large group very many times.
  for (const std::string& id : std::set<std::string>(groups.begin(), groups.end())) {
    const auto at = groups_.find(id);
    if (at == groups_.end()) continue;
    const bool preferred = is_preferred(parts_.follower.state(), parts_.proposer.incarnation(), id);
    for (const auto& [name, watch] : at->second.members)
      if (is_silent(id, name, watch, preferred)) silent.push_back({id, name, watch.sign});
  }
  co_await expire_after_proof(std::move(silent));
}

/// Without the proof of being at the tail, silence may be our own. Where others vouch, it may also
/// be that the store takes no writes, which only a write shows.
rt::Task<bool> GroupLiveness::prove_silence() {
  const MonoTime deadline = parts_.loop.now() + kProofWait;
  if (alone_) co_return (co_await parts_.follower.barrier(deadline)).has_value();
  Proposal nobody = make_proposal(state::command::VouchMembers());
  co_return (co_await parts_.proposer.propose(std::move(nobody), deadline)).has_value();
}

rt::Task<void> GroupLiveness::expire_after_proof(std::vector<Suspect> silent) {
  if (silent.empty()) co_return;
  if (!co_await prove_silence()) co_return;
  std::erase_if(silent, [&](const Suspect& suspect) {
    const Watch* watch = find(suspect.group, suspect.member);
    const bool preferred =
        is_preferred(parts_.follower.state(), parts_.proposer.incarnation(), suspect.group);
    return watch == nullptr || watch->sign != suspect.sign ||
           !is_silent(suspect.group, suspect.member, *watch, preferred) ||
           parts_.clock.now() < watch->quiet_until;
  });
  expire(silent);
}

void GroupLiveness::vouch(const std::vector<Suspect>& members) {
  const std::size_t at_once = members_at_once(parts_.proposer);
  for (std::size_t first = 0; first < members.size(); first += at_once) {
    const std::size_t end = std::min(members.size(), first + at_once);
    state::command::VouchMembers command;
    for (std::size_t i = first; i < end; ++i) {
      if (command.groups.empty() || command.groups.back().group_id != members[i].group)
        command.groups.push_back({members[i].group, {}});
      command.groups.back().member_ids.push_back(members[i].member);
    }
    vouchers_.add(end - first);
    parts_.proposer.submit(make_proposal(command), nullptr);
  }
}

void GroupLiveness::expire(const std::vector<Suspect>& members) {
  const std::size_t at_once = members_at_once(parts_.proposer);
  for (std::size_t first = 0; first < members.size(); first += at_once) {
    const std::size_t end = std::min(members.size(), first + at_once);
    state::command::ExpireMembers command;
    for (std::size_t i = first; i < end; ++i) {
      const Suspect& member = members[i];
      command.members.push_back({member.group, member.member, member.sign.value});
      if (Watch* watch = find(member.group, member.member))
        watch->quiet_until = parts_.clock.now() + kProposeAgain;
      parts_.logger.info("expiring_member", {{"group", member.group}, {"member", member.member}});
    }
    expired_.add(end - first);
    parts_.proposer.submit(make_proposal(command), nullptr);
  }
}

MonoTime GroupLiveness::next_due() const {
  return due_.empty() ? parts_.loop.now() + 1h : parts_.clock.on_loop(due_.begin()->first);
}

}  // namespace weir::engine
