// Formats a fault test's report as JUnit XML, with one test case for each planned fault.
#include <fmt/format.h>

#include "common/base/codec/xml.h"
#include "common/gateway/fault_test/search/report.h"

namespace strata::fault_test {
namespace {

constexpr std::string_view kJunitSuite = "strata.fault-test";

void open_junit_case(codec::XmlWriter& xml, std::string_view name, double seconds) {
  xml.open("testcase").attribute("classname", kJunitSuite).attribute("name", name);
  xml.attribute("time", fmt::format("{:.3f}", seconds));
}

}  // namespace

std::string report_junit(const Report& report, std::string_view error) {
  const size_t errors = error.empty() ? 0 : 1;
  codec::XmlWriter xml("testsuites", "");
  xml.open("testsuite").attribute("name", kJunitSuite);
  xml.attribute("tests", std::to_string(report.faults.size() + errors));
  xml.attribute("failures", std::to_string(report.count(Outcome::kFailed)));
  xml.attribute("errors", std::to_string(errors));
  xml.attribute("skipped", std::to_string(report.faults.size() - report.tried()));
  xml.attribute("time", fmt::format("{:.3f}", report.seconds));
  for (const FaultOutcome& one : report.faults) {
    open_junit_case(xml, one.fault.name, one.seconds);
    if (one.outcome == Outcome::kFailed) {
      xml.open("failure").attribute("message", one.why).text(failure_text(report, one)).close();
    } else if (one.outcome == Outcome::kUnpreventable) {
      xml.open("system-out").text(failure_text(report, one)).close();
    } else if (one.outcome == Outcome::kNotTried) {
      xml.open("skipped").attribute("message", "not tried: " + one.why).close();
    } else if (one.outcome == Outcome::kNotReached) {
      xml.open("skipped").attribute("message", "not reached").close();
    }
    xml.close();
  }
  if (errors > 0) {
    open_junit_case(xml, "fault-test", 0);
    xml.open("error").attribute("message", error.substr(0, error.find('\n'))).text(error);
    xml.close().close();
  }
  if (report.comparison) xml.open("system-out").text(comparison_text(*report.comparison));
  return xml.finish() + "\n";
}

}  // namespace strata::fault_test
