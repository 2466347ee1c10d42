// A planned fault finds its request again in a run whose keys differ.
#include <gtest/gtest.h>
#include <rapidcheck/gtest.h>

#include <algorithm>
#include <array>

#include "common/gateway/fault_test/key_shape.h"
#include "common/gateway/fault_test/search/plan.h"
#include "common/gateway/fault_test/trial.h"

namespace strata::fault_test {
namespace {

TEST(KeyShape, keeps_words_and_drops_what_a_program_generates) {
  EXPECT_EQ(key_shape("shop/accounts/ann"), "shop/accounts/ann");
  EXPECT_EQ(key_shape("logs/2026-01-31T10:00:00Z/part-7f3a.gz"), "logs/#/part-#.gz");
  EXPECT_EQ(key_shape("tmp/0b9c1d52-face-4cde-abcd-5f0e6a7b8c9d"), "tmp/#");
  EXPECT_EQ(key_shape("data/fe/fe01"), "data/#/#");
  EXPECT_EQ(key_shape("snapshots/HNJMMRXRZHHRYQPWVTSK"), "snapshots/#");
  EXPECT_EQ(key_shape("a//b/"), "a//b/");
}

RC_GTEST_PROP(KeyShape, is_short_printable_and_no_glob, (const std::string& part)) {
  std::string key;
  for (int i = *rc::gen::inRange(1, 40); i > 0; --i) key += part;
  const std::string shape = key_shape(key);
  RC_ASSERT(shape.size() <= kShapeBytesMax);
  RC_ASSERT(std::ranges::all_of(
      shape, [](char c) { return c >= ' ' && c <= '~' && c != '*' && c != '?'; }));
}

// Each step is a request. Some have a random name without digits, which differs in every run.
Trace trace_of(const std::vector<uint8_t>& steps, char run) {
  const std::string random(5, run);
  const std::array<std::string, 5> keys = {"b/index", "b/" + random, "b/" + random + "/index",
                                           "b/part-" + std::to_string(run), random + "/index"};
  Trace trace;
  for (const uint8_t step : steps) {
    TraceLine line{.number = ++trace.total,
                   .api = "s3",
                   .operation = step % 2 == 0 ? "GetObject" : "PutObject",
                   .resource = std::to_string(trace.total),
                   .condition = step % 3 == 0 ? "if-match" : "",
                   .shape = key_shape(keys.at(step % keys.size())),
                   .fits = {FaultKind::kReset}};
    trace.lines.push_back(std::move(line));
  }
  return trace;
}

RC_GTEST_PROP(FaultPoints, each_chooses_its_own_request_in_another_run,
              (const std::vector<uint8_t>& steps)) {
  const std::array baselines = {Baseline{0, trace_of(steps, 'x'), trace_of(steps, 'y')}};
  const Plan plan = make_plan(baselines, {.all_requests = true});
  RC_ASSERT(plan.faults.size() == steps.size());
  for (const PlannedFault& fault : plan.faults) {
    Trial trial(fault.trial);
    trial.set_paused(false);
    std::vector<std::string> chosen;
    for (const TraceLine& line : trace_of(steps, 'z').lines) {
      if (trial.choose(line, line.resource) != Trial::Choice::kFault) continue;
      chosen.push_back(describe_request(line));
    }
    RC_ASSERT(chosen == std::vector{fault.request});
  }
}

}  // namespace
}  // namespace strata::fault_test
