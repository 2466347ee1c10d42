// Collects the names of callers and regions, and words the notes about those that match none.
#include "strata/cli/rule_callers.h"

#include <fmt/format.h>

#include <algorithm>

#include "common/auth/access/pattern.h"
#include "common/base/parse.h"
#include "common/base/strings.h"
#include "common/base/user_input.h"
#include "common/gateway/faults/name_patterns.h"
#include "objstore/api/s3/request/regions.h"
#include "strata/base/control_client.h"
#include "strata/routes/access.h"
#include "strata/routes/launchers.h"

namespace strata::app {
namespace {

struct KnownCallers {
  std::vector<routes::Account> accounts;
  std::vector<std::string> names;  // of users, and the numbers of accounts and access keys
  std::vector<std::string> arns;
};

Result<KnownCallers> list_callers(const std::string& data, const routes::ClientSettings& server) {
  TRY_ASSIGN(routes::AccountList list, call_route(data, routes::kListAccounts));
  KnownCallers known{std::move(list.accounts), {"anonymous", server.access_key}, {}};
  for (const routes::Account& account : known.accounts) {
    known.names.push_back(account.id);
    known.arns.push_back(fmt::format("arn:aws:iam::{}:root", account.id));
    TRY_ASSIGN(const routes::UserList of_account,
               call_route(data, routes::kListUsers, {account.id}));
    for (const routes::User& user : of_account.users) {
      known.names.push_back(user.name);
      known.names.insert(known.names.end(), user.access_keys.begin(), user.access_keys.end());
      known.arns.push_back(user.arn);
    }
  }
  return known;
}

std::string nearest_as_question(std::string_view word, const std::vector<std::string>& names) {
  const std::optional<std::string> near = nearest_name(word, names);
  return near ? fmt::format("; did you mean {}?", *near) : "";
}

// Returns the note, or nothing. A user wins over an account of the same name.
std::string settle_caller(const KnownCallers& known, std::string& caller) {
  const auto is_name = [&](const std::string& name) { return access::glob_matches(caller, name); };
  const auto is_arn = [&](const std::string& arn) { return faults::arn_matches(caller, arn); };
  if (std::ranges::any_of(known.names, is_name) || std::ranges::any_of(known.arns, is_arn)) {
    return {};
  }
  const auto account = std::ranges::find(known.accounts, caller, &routes::Account::name);
  if (account != known.accounts.end()) {
    caller = account->id;
    return {};
  }
  // The control API lists no roles and no sessions.
  const bool of_session = caller.find("role/") != std::string::npos ||
                          caller.find("federated-user/") != std::string::npos;
  if (of_session || caller == "nobody") return {};
  std::vector<std::string> meant = known.names;
  meant.emplace_back("root");
  for (const routes::Account& one : known.accounts) meant.push_back(one.name);
  for (const std::string& arn : known.arns) meant.push_back(arn.substr(arn.rfind(':') + 1));
  return fmt::format(
      "no user or account is like --caller {}, so the rule hits only a later one, or a request "
      "with such an access key{}",
      caller, nearest_as_question(caller, meant));
}

std::string note_on_region(const routes::ClientSettings& server, const std::string& region) {
  const auto matches = [&](std::string_view name) {
    return access::glob_matches(region, name, access::CaseMatch::kAnyCase);
  };
  // SDKs sign for "aws-global" at a global endpoint, and for "auto" at Google's.
  if (matches(server.region) || matches("aws-global") || matches("auto")) return {};
  if (!server.any_region) {
    return fmt::format(
        "the server's region is {}, and AWS's APIs refuse a request for {} before "
        "any rule hits it",
        server.region, region);
  }
  std::vector<std::string> regions(s3::aws_regions().begin(), s3::aws_regions().end());
  if (std::ranges::any_of(regions, matches)) return {};
  regions.insert(regions.begin(), server.region);
  return fmt::format(
      "no region of AWS is like --region {}, so the rule hits only a client that signs for it{}",
      region, nearest_as_question(ascii_lower(region), regions));
}

}  // namespace

std::vector<std::string> settle_caller_and_region(const std::string& data, GivenOptions& given) {
  if (!given.contains("caller") && !given.contains("region")) return {};
  const auto server = call_route(data, routes::kGetClientSettings);
  if (!server.ok()) return {};  // adding the rule reports a server that does not respond
  std::vector<std::string> notes;
  if (given.contains("caller")) {
    const Result<KnownCallers> known = list_callers(data, *server);
    if (known.ok()) notes.push_back(settle_caller(*known, given["caller"]));
  }
  if (given.contains("region")) notes.push_back(note_on_region(*server, given["region"]));
  std::erase(notes, "");
  return notes;
}

}  // namespace strata::app
