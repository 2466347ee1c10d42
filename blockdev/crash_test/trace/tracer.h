// Runs a command under ptrace, with all its threads and descendants, and shows an observer the
// calls of system_calls.h. It needs Linux 5.3.
//
// Thread rule: the main thread of a worker (harness/worker.h) that has no other child.
#pragma once

#include <optional>
#include <vector>

#include "blockdev/crash_test/trace/file_operation.h"
#include "common/runtime/harness/user_command.h"

namespace strata::crash_test {

enum class CallFate : uint8_t {
  kRun,     // without further notice
  kFollow,  // no other observed call starts until it has ended, unless it blocks
  kSkip,    // it returns 0
  kRefuse,  // it fails with ENOSYS
};

struct CallEnd {
  pid_t thread = 0;
  std::optional<int64_t> result;  // or -errno; empty if the thread was killed in the call
  [[nodiscard]] bool failed() const noexcept { return result && *result < 0; }
};

class CallObserver {
 public:
  virtual ~CallObserver() = default;
  [[nodiscard]] virtual CallFate before(const FileOperation& operation) = 0;
  // For each operation that was to be followed.
  virtual void after(const FileOperation& operation, const CallEnd& end) = 0;
  // Whether mprotect and msync matter. They are frequent, and costly to decode.
  [[nodiscard]] virtual bool wants(CallKind kind) const = 0;
  // Called every few milliseconds. An error ends the command.
  [[nodiscard]] virtual Status check() { return {}; }
};

// Like harness::run_user_command. kUnsupported if tracing is denied, or the command uses ptrace.
[[nodiscard]] Result<harness::CommandResult> run_traced(harness::UserCommand command,
                                                        CallObserver& observer);

}  // namespace strata::crash_test
