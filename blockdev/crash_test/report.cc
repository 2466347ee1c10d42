// The verdict that follows from the passes' results.
#include "blockdev/crash_test/report.h"

#include <fmt/format.h>

#include <algorithm>

#include "common/base/escape.h"
#include "common/runtime/harness/output.h"

namespace strata::crash_test {

const PassReport* CrashReport::failed_on_disk() const {
  const auto found =
      std::ranges::find_if(on_disk, [](const PassReport& pass) { return pass.failed.has_value(); });
  return found == on_disk.end() ? nullptr : &*found;
}

SecondOpinion CrashReport::second_opinion() const {
  if (failed_on_disk() != nullptr) return SecondOpinion::kFailed;
  const bool tried =
      std::ranges::any_of(on_disk, [](const PassReport& pass) { return pass.states > 0; });
  return tried ? SecondOpinion::kPassed : SecondOpinion::kNotTried;
}

std::string_view CrashReport::why_not_excused() const {
  if (posix->failed->cause == Cause::kMoment) {
    return "it needs no lost write, so any filesystem can leave this state";
  }
  if (!posix->failed->diagnosis) return "its cause could not be found";
  const auto is_done = [](const PassReport& pass) { return pass.states > 0 && pass.error.empty(); };
  return !on_disk.empty() && std::ranges::all_of(on_disk, is_done) ? "" : "not every pass was done";
}

const PassReport& CrashReport::shown() const {
  if (const PassReport* const failed = failed_on_disk()) return *failed;
  const bool counts = posix_failed() && (fail_on == FailOn::kPosix || !why_not_excused().empty());
  return counts || on_disk.empty() ? *posix : on_disk.front();
}

uint64_t CrashReport::states() const {
  if (failed_on_disk() == nullptr) return shown().states;
  uint64_t sum = 0;
  for (const PassReport& pass : on_disk) sum += pass.states;
  return sum;
}

std::string CrashReport::replay_command() const {
  return fmt::format("{} crash-test --replay {} --state {}", harness::own_command(),
                     shell_word(recording), shown().failed->state);
}

std::vector<const PassReport*> CrashReport::all_passes() const {
  std::vector<const PassReport*> out;
  if (posix) out.push_back(&*posix);
  for (const PassReport& pass : on_disk) out.push_back(&pass);
  return out;
}

}  // namespace strata::crash_test
