// PassChecker: the states of one recording, be it of a disk or of system calls.
//
// Thread rule: the main thread of the worker.
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "blockdev/crash_test/report.h"
#include "blockdev/crash_test/run_context.h"

namespace strata::crash_test {

// An error of any call means that a state could not be tried.
class PassChecker {
 public:
  PassChecker() = default;
  virtual ~PassChecker() = default;
  PassChecker(const PassChecker&) = delete;
  PassChecker& operator=(const PassChecker&) = delete;

  // Fails if the states would prove nothing: the workload has changed nothing, or the checker fails
  // even without a power cut.
  [[nodiscard]] virtual Status check_without_cut() = 0;
  // Chooses a state unlike the earlier ones. False if it finds no more.
  [[nodiscard]] virtual bool pick() = 0;
  // Both run the checker in a state. Nullopt if it passes; else the failure with its cause.
  [[nodiscard]] virtual Result<std::optional<FailedState>> check_picked() = 0;
  [[nodiscard]] virtual Result<std::optional<FailedState>> check_named(std::string_view state) = 0;
  // Keeps the state available until Ctrl-C.
  [[nodiscard]] virtual Status hold(std::string_view state) = 0;
};

inline constexpr std::string_view kFailsWithoutCut =
    "even without a power cut, after the whole workload,";
inline constexpr const char* kVolumeUntouched =
    "the workload wrote nothing to the volume, so there is nothing to test: it must keep its data "
    "below $CRASH_DIR";

// The message, followed by how the checker ended and what it printed.
[[nodiscard]] Error with_checker_output(std::string_view message, const FailedState& failed);

// Tells the user that the state is at `location`, and polls `watch` until Ctrl-C.
[[nodiscard]] Status hold_state(const harness::Output& output, const FailedState& held,
                                const std::string& location, const std::function<Status()>& watch);

}  // namespace strata::crash_test
