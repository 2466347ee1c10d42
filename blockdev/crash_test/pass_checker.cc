// What both kinds of PassChecker tell the user.
#include "blockdev/crash_test/pass_checker.h"

#include <fmt/format.h>
#include <poll.h>

#include "common/runtime/harness/worker.h"

namespace strata::crash_test {

Error with_checker_output(std::string_view message, const FailedState& failed) {
  return Error(Code::kInvalidArgument,
               fmt::format("{} {}\n{}", message, failed.what, harness::indented(failed.output)));
}

Status hold_state(const harness::Output& output, const FailedState& held,
                  const std::string& location, const std::function<Status()>& watch) {
  if (held.last_mark) output.note("Last mark before the cut: " + *held.last_mark);
  output.note(
      fmt::format("State {} is here until Ctrl-C; changes to it are thrown away:", held.state));
  output.result(location + "\n");
  while (harness::check_interrupt().ok()) {
    TRY(watch());
    poll(nullptr, 0, 50);
  }
  return {};
}

}  // namespace strata::crash_test
