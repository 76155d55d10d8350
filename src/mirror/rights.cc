#include "mirror/rights.h"

namespace weir::mirror {

bool bears_on(const auth::Acl& acl, const std::set<std::string>& names) {
  if (acl.pattern == auth::Pattern::literal)
    return acl.name == auth::kWildcard ? !names.empty() : names.contains(acl.name);
  const auto first = names.lower_bound(acl.name);
  return first != names.end() && first->starts_with(acl.name);
}

rt::Task<void> Rights::refresh(const std::set<std::string>& groups) {
  if (!copy_.options.rights) co_return;
  const auto all = co_await client::describe_acls(copy_.source.cluster, copy_.source.deadline());
  if (!all && is_momentary(all.error()))
    co_return copy_.hold_up(copy_.source.blame(all.error()).error());
  if (!all) {
    const std::string& message = all.error().message;
    if (!all.error().is(ErrorCode::unsupported) && !message.starts_with("SECURITY_DISABLED"))
      copy_.note("the source does not tell its ACLs, so they are not copied: " + message);
    co_return;
  }
  std::set<std::string> topics;
  for (const auto& [at, partition] : copy_.partitions)
    if (partition.present) topics.insert(at.topic);
  std::set<std::string> present;
  Acls fresh;
  for (const auth::Acl& acl : *all) {
    const std::string& key = *present.insert(auth::key_of(acl)).first;
    const bool is_wanted = copy_.options.topics.is_everything() ||
                           (acl.type == auth::ResourceType::topic && bears_on(acl, topics)) ||
                           (acl.type == auth::ResourceType::group && bears_on(acl, groups));
    if (is_wanted && !seen_.contains(key)) fresh[key] = acl;
  }
  std::erase_if(seen_, [&](const std::string& key) { return !present.contains(key); });
  std::vector<auth::Acl> revoked;
  for (const auto& [key, acl] : created_)
    if (!present.contains(key)) revoked.push_back(acl);
  failures_ = 0;
  const std::size_t changes = fresh.size() + revoked.size();
  if (changes == 0) co_return;
  const Result<void> applied = co_await apply(std::move(fresh), std::move(revoked));
  if (applied) co_return;
  if (is_momentary(applied.error()))
    co_return copy_.hold_up(copy_.target.blame(applied.error()).error());
  failures_ = changes;
  copy_.note("the target refuses the source's ACLs, which --no-rights would leave out: " +
             applied.error().message);
}

rt::Task<Result<void>> Rights::apply(Acls fresh, std::vector<auth::Acl> revoked) {
  client::Cluster& target = copy_.target.cluster;
  WEIR_CO_TRY(co_await client::delete_acls(target, revoked, copy_.target.deadline()));
  for (const auth::Acl& acl : revoked) {
    created_.erase(auth::key_of(acl));
    copy_.observer.note("deleted on the target, as on the source: " + auth::to_string(acl));
  }
  const auto theirs = co_await client::describe_acls(target, copy_.target.deadline());
  if (!theirs) co_return std::unexpected(theirs.error());
  for (const auth::Acl& acl : *theirs)
    if (const std::string key = auth::key_of(acl); fresh.erase(key) != 0) seen_.insert(key);
  std::vector<auth::Acl> missing;
  missing.reserve(fresh.size());
  for (const auto& [key, acl] : fresh) missing.push_back(acl);
  WEIR_CO_TRY(co_await client::create_acls(target, std::move(missing), copy_.target.deadline()));
  for (const auto& [key, acl] : fresh) seen_.insert(key);
  if (!fresh.empty())
    copy_.observer.note("copied " + std::to_string(fresh.size()) + " of the source's ACLs");
  created_.merge(fresh);
  co_return Result<void>();
}

}  // namespace weir::mirror
