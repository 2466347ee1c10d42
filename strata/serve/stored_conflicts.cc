// Compares --buckets, --account and the owner's keys with the store.
#include "strata/serve/stored_conflicts.h"

#include <fmt/format.h>

#include <algorithm>
#include <map>

#include "common/base/log.h"
#include "strata/control/public_bucket.h"

namespace strata::app {
namespace {

void warn_about_public_buckets(const ServeOptions& options, const AccessDeps& access) {
  for (const auto& [name, wanted] : options.public_buckets) {
    const Result<object::BucketInfo> bucket = access.loops.run(access.objects.bucket(name));
    if (!bucket.ok() || public_access_of(*bucket) == wanted) continue;
    log_option_warning({"--buckets", fmt::format("the bucket {} exists with other access, and "
                                                 "keeps it; `strata bucket public` changes it",
                                                 name)});
  }
  for (const std::string& name : options.buckets) {
    if (options.public_buckets.contains(name)) continue;
    const Result<object::BucketInfo> bucket = access.loops.run(access.objects.bucket(name));
    if (!bucket.ok()) continue;
    if (public_access_of(*bucket).value_or(PublicAccess::kNone) == PublicAccess::kNone) continue;
    log_option_warning({"--buckets", fmt::format("the bucket {0} is public, and stays so; write "
                                                 "{0}:public, or close it with `strata bucket "
                                                 "private {0}`",
                                                 name)});
  }
}

// The owner's account has no row of its own, so its users stay behind when its number changes.
void warn_about_users(const Credentials& credentials, const iam::Directory& directory) {
  const std::shared_ptr<const iam::State> state = directory.state();
  std::map<std::string, size_t> left_behind;
  for (const auto& row : state->users) {
    const iam::User& user = *row.second;
    if (!iam::account_of_root(user).empty()) continue;
    if (user.account != directory.owner_account() && state->account(user.account) == nullptr) {
      ++left_behind[user.account];
    }
    if (std::ranges::count(user.keys, credentials.user, &iam::AccessKey::id) == 0) continue;
    log_option_warning(
        {std::string(credentials.source),
         fmt::format("the owner's access key is also that of the user {}, who cannot "
                     "use it now; choose another",
                     user.name)});
  }
  for (const auto& [account, users] : left_behind) {
    log_option_warning({"--account", fmt::format("the server had the account {0} before, and its "
                                                 "users ({1}) stay there; --account {0} brings "
                                                 "them back",
                                                 account, users)});
  }
}

}  // namespace

void warn_about_stored_conflicts(const ServeOptions& options, const Credentials& credentials,
                                 const AccessDeps& access) {
  warn_about_public_buckets(options, access);
  warn_about_users(credentials, access.directory);
}

}  // namespace strata::app
