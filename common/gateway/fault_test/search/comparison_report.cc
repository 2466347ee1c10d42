// Formats differences, and what was left out, for people. JSON has the whole lists.
#include "common/gateway/fault_test/search/comparison_report.h"

#include <fmt/format.h>

#include "common/base/escape.h"

namespace strata::fault_test {
namespace {

constexpr size_t kComparisonLinesMax = 10;

template <typename Lines>
std::string titled_list(std::string_view title, const Lines& lines) {
  if (lines.empty()) return {};
  std::string out = escape_text(title) + ":\n";
  size_t shown = 0;
  for (const std::string& line : lines) {
    if (shown++ == kComparisonLinesMax) return out + "  ... (--json has more)\n";
    out += fmt::format("  {}\n", escape_text(line));
  }
  return out;
}

}  // namespace

std::string comparison_text(const ComparisonReport& report) {
  std::string out =
      report.compared > 0
          ? "Each run was compared with the runs without a fault.\n"
          : "The runs without a fault change nothing in the same way, so a pass means "
            "little. Check the result with a checker of your own.\n";
  std::map<std::string, std::vector<std::string>> by_reason;
  for (const auto& [what, why] : report.left_out) by_reason[why].push_back(what);
  for (const auto& [why, all] : by_reason) {
    out += titled_list(fmt::format("Not compared ({})", why), all);
  }
  return out + titled_list("Seen, but no failure", report.notes);
}

std::string why_different(const RunResult& run) {
  return run.workload.failure.empty() ? "a run that succeeds must leave the same result"
                                      : "a run that does not finish must do no damage";
}

std::string differences_text(const RunResult& run) {
  return titled_list("Compared with a run without a fault", run.differences);
}

}  // namespace strata::fault_test
