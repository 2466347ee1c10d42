// Checks fault-test's options against their limits and each other.
#include "strata/fault_test/fault_test_settings.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>

#include "common/auth/access/pattern.h"
#include "common/base/parse.h"
#include "common/base/strings.h"
#include "common/runtime/harness/number_options.h"

namespace strata::app {
namespace {

using harness::option_in_range;
using harness::whole_number;

constexpr uint64_t kFaultJobsMax = 64;
constexpr size_t kFaultPatternBytesMax = 1024;
constexpr uint64_t kDayMs = 86'400'000;

// A key may contain commas, so a name reaches to the end of the list.
std::vector<std::string_view> patterns_in(std::string_view list) {
  const size_t colon = list.find(':');
  if (colon == std::string_view::npos) return split(list, ',');
  const size_t comma = list.rfind(',', colon);
  if (comma == std::string_view::npos || list.starts_with('*')) return {list};
  std::vector<std::string_view> patterns = split(list.substr(0, comma), ',');
  patterns.push_back(list.substr(comma + 1));
  return patterns;
}

// A typo must not let a test pass without its fault.
Result<std::vector<std::string>> read_fault_patterns(std::string_view option,
                                                     const std::vector<std::string>& given) {
  const auto kinds = json_names(fault_test::FaultKind());
  std::vector<std::string> patterns;
  for (const std::string_view text : given) {
    if (text.size() > kFaultPatternBytesMax) {
      return Error(Code::kInvalidArgument,
                   fmt::format("{} has at most {} bytes", option, kFaultPatternBytesMax));
    }
    for (const std::string_view pattern : patterns_in(text)) {
      const std::string_view kind = pattern.substr(0, pattern.find(':'));
      const auto is_meant = [kind](std::string_view one) {
        return access::glob_matches(kind, one);
      };
      if (!kind.starts_with('*') && std::ranges::none_of(kinds, is_meant)) {
        return Error(Code::kInvalidArgument, fmt::format("{}: there is no fault '{}'; there are {}",
                                                         option, kind, fmt::join(kinds, ", ")));
      }
      patterns.emplace_back(pattern);
    }
  }
  return patterns;
}

Result<std::optional<std::chrono::milliseconds>> read_time_option(std::string_view option,
                                                                  const std::string& text) {
  if (text.empty()) return std::optional<std::chrono::milliseconds>();
  TRY_ASSIGN(const uint64_t ms,
             option_in_range(option, parse_duration_ms(text), 1, kDayMs, "from 1ms to 24h"));
  return std::optional(std::chrono::milliseconds(ms));
}

Status check_fault_test_commands(const FaultTestArguments& arguments) {
  const auto refuse = [](std::string why) { return Error(Code::kInvalidArgument, std::move(why)); };
  if (arguments.words.empty() && trim(arguments.run).empty() && arguments.service.empty()) {
    return refuse("the program to test is missing, as in: strata fault-test -- python3 job.py");
  }
  if (!arguments.words.empty() && !arguments.run.empty()) {
    return refuse("give the program either with --run or after --");
  }
  if (!arguments.check.empty() && trim(arguments.check).empty() && !arguments.must_succeed &&
      !arguments.list) {
    return refuse("--check is blank; leave it out to compare with a run without faults");
  }
  if (!arguments.ignore.empty() && !arguments.compares()) {
    return refuse(
        "--ignore has no effect: nothing is compared with --check, or with --run and "
        "--must-succeed");
  }
  for (const std::string& glob : arguments.ignore) {
    if (glob.size() > kFaultPatternBytesMax) {
      return refuse(fmt::format("--ignore has at most {} bytes", kFaultPatternBytesMax));
    }
  }
  return {};
}

}  // namespace

Result<FaultTestSettings> parse_fault_test_settings(const FaultTestArguments& arguments) {
  const bool is_pytest = arguments.runner_fd.has_value();
  if (!is_pytest) TRY(check_fault_test_commands(arguments));
  FaultTestSettings out;
  fault_test::SearchSettings& search = out.search;
  TRY_ASSIGN(search.selection.only, read_fault_patterns("--only", arguments.only));
  TRY_ASSIGN(search.selection.skip, read_fault_patterns("--skip", arguments.skip));
  search.selection.all_requests = arguments.all_requests;
  search.selection.can_kill = !is_pytest;
  TRY_ASSIGN(const uint64_t copies,
             option_in_range("--copies", whole_number(arguments.copies), 1, 2, "1 or 2"));
  search.two_copies = copies == 2;
  if (!search.two_copies && is_one_of("interleave", search.selection.only)) {
    return Error(Code::kInvalidArgument, "interleave needs `strata fault-test --copies 2`");
  }
  TRY_ASSIGN(out.jobs, option_in_range("--jobs", whole_number(arguments.jobs), 1, kFaultJobsMax,
                                       fmt::format("from 1 to {}", kFaultJobsMax)));
  if (!arguments.runs.empty()) {
    TRY_ASSIGN(search.faults_max, option_in_range("--runs", whole_number(arguments.runs), 1,
                                                  UINT64_MAX, "at least 1"));
  }
  TRY_ASSIGN(out.time, read_time_option("--time", arguments.time));
  // In pytest nothing stalls by default, and a suite skips its back-offs.
  if (!is_pytest) search.selection.time = out.time;
  TRY_ASSIGN(search.timeout, read_time_option("--timeout", arguments.timeout));
  TRY_ASSIGN(search.outage, read_time_option("--outage", arguments.outage));
  search.has_service = !arguments.service.empty();
  if (!search.has_service && !arguments.ready.empty()) {
    return Error(Code::kInvalidArgument, "--ready needs --service");
  }
  search.must_succeed = arguments.must_succeed;
  search.keep_going = arguments.keep_going;
  search.only_plan = arguments.list;
  search.is_pytest = is_pytest;
  search.again = arguments.again;
  return out;
}

}  // namespace strata::app
