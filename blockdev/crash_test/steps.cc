// The text of steps, what makes two of them alike, and the sampling of them.
#include "blockdev/crash_test/steps.h"

#include <algorithm>
#include <bit>

#include "blockdev/crash_test/model/rarity.h"
#include "common/base/strings.h"

namespace strata::crash_test {
namespace {

constexpr uint64_t kUnconditionalStepsMin = 200;
// Random file names make every step look new. This limits them, in multiples of the first steps.
constexpr uint64_t kNewStepsFactor = 10;
constexpr size_t kStepKindsMax = 50'000;

std::string name_of_call(const std::string& call) {
  return call.substr(0, call.find('('));
}

// When the table is full, all further kinds count as one.
uint64_t count_kind(std::map<std::string, uint64_t>& counts, const std::string& kind) {
  return ++counts[counts.size() < kStepKindsMax || counts.contains(kind) ? kind : ""];
}

}  // namespace

std::string step_text(const Step& step) {
  return step.previous_call + '\t' + step.next_call;
}

Step step_from_text(std::string_view text) {
  const std::string_view previous = take_until(text, '\t');
  return {std::string(previous), std::string(text)};
}

StepCounter::Counts StepCounter::count(const Step& step) {
  const Step calls{name_of_call(step.previous_call), name_of_call(step.next_call)};
  return {.same_files = count_kind(by_files_, without_numbers(step_text(step))),
          .same_calls = count_kind(by_calls_, step_text(calls))};
}

StepSampler::StepSampler(uint64_t states)
    : unconditional_(std::max(kUnconditionalStepsMin, 2 * states)) {}

bool StepSampler::wants(const Step& step) {
  const StepCounter::Counts counts = counter_.count(step);
  const bool wanted =
      taken_ < unconditional_ || std::has_single_bit(counts.same_calls) ||
      (taken_ < kNewStepsFactor * unconditional_ && std::has_single_bit(counts.same_files));
  if (wanted) ++taken_;
  return wanted;
}

}  // namespace strata::crash_test
