// Compares the filters of `strata trace` with the APIs, operations and errors that exist.
#include "strata/cli/trace_filters.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>

#include "common/auth/access/pattern.h"
#include "common/base/parse.h"
#include "common/base/strings.h"
#include "common/base/user_input.h"
#include "common/gateway/faults/dead_rules.h"
#include "common/gateway/faults/routes.h"
#include "strata/base/control_client.h"
#include "strata/base/terminal.h"

namespace strata::app {
namespace {

// What requests are recorded as whose operation is in no table.
constexpr std::string_view kUnlistedOperations =
    "refused,unknown,JsonCall,QueryCall,ServiceCall,S3Control,MinioAdmin,LocalStackInfo,"
    "QueueStorage,TableStorage,Get Cloud Metadata";
// These select an error in a fault rule, but are no cloud's code.
constexpr std::string_view kErrorMeanings =
    "throttle internal timeout denied expired not-found precondition";

Error dead_filter(std::string message) {
  return {Code::kInvalidArgument, std::move(message)};
}

// The APIs that the pattern selects; all if it is empty.
Result<std::vector<std::string_view>> traced_apis(const std::string& pattern) {
  std::vector<std::string_view> apis = gateway::api_names();
  if (pattern.empty()) return apis;
  std::erase_if(apis, [&](std::string_view api) { return !access::glob_matches(pattern, api); });
  if (!apis.empty()) return apis;
  return dead_filter(fmt::format("there is no API '{}'; --api takes one of {}", pattern,
                                 fmt::join(gateway::api_names(), ", ")));
}

Result<std::string> traced_operation(const std::string& data, const std::string& pattern,
                                     const std::vector<std::string_view>& apis) {
  TRY_ASSIGN(faults::OperationsByApi by_api, call_route(data, faults::kListOperations));
  std::vector<std::string> names;
  for (const std::string_view api : apis) {
    const std::set<std::string>& of_api = by_api[std::string(api)];
    names.insert(names.end(), of_api.begin(), of_api.end());
  }
  for (const std::string_view name : split(kUnlistedOperations, ',')) names.emplace_back(name);
  const auto matches = [&](const std::string& name) { return access::glob_matches(pattern, name); };
  if (std::ranges::any_of(names, matches)) return pattern;
  const auto respelled =
      std::ranges::find(names, faults::normalized_name(pattern), faults::normalized_name);
  if (respelled != names.end()) return *respelled;
  const std::optional<std::string> near = nearest_name(pattern, names);
  return dead_filter(fmt::format(
      "no operation of {} is like '{}'; {}", apis.size() == 1 ? apis.front() : "these APIs",
      pattern, near ? "did you mean " + *near + "?" : "`strata operations` lists them"));
}

Status check_traced_error(const std::string& error) {
  if (parse_u64(error)) return dead_filter("--error takes a code; write --status " + error);
  if (!has_word(kErrorMeanings, error)) return {};
  return dead_filter("--error takes the code that the client got, as in SlowDown, not " + error);
}

}  // namespace

Status settle_trace_filters(const std::string& data, GivenOptions& filters) {
  TRY(read_bucket_and_key(filters));
  const auto given = [&filters](const char* name) {
    const auto found = filters.find(name);
    return found == filters.end() ? std::string() : found->second;
  };
  if (filters.contains("api")) filters["api"] = ascii_lower(given("api"));
  TRY_ASSIGN(const auto apis, traced_apis(given("api")));
  if (const std::string operation = given("operation"); !operation.empty()) {
    TRY_ASSIGN(filters["operation"], traced_operation(data, operation, apis));
  }
  TRY(check_traced_error(given("error")));
  for (const auto& [name, value] : filters) {
    if (value.empty()) print_note(fmt::format("--{} is empty: only requests without one", name));
  }
  // The rest is not refused: requests for names that are not valid are recorded too.
  if (apis.size() == gateway::kCloudApis.size() ||
      is_one_of(apis.front(), gateway::api_names(&gateway::Api::has_buckets))) {
    const Status valid = faults::check_bucket_pattern(given("bucket"));
    if (!valid.ok()) print_note(valid.error().message);
  } else if (!given("key").empty() && apis.size() == 1) {
    return dead_filter(fmt::format("the requests of {} have no key", apis.front()));
  }
  if (const std::string rule = given("rule");
      !rule.empty() && std::ranges::all_of(rule, is_letter)) {
    print_note("--rule takes a rule's id, as `strata fault list` shows it");
  }
  return {};
}

}  // namespace strata::app
