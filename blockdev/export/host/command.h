// Runs external programs, such as losetup, mount and qemu-img.
//
// Thread rule: from any thread.
#pragma once

#include <sys/types.h>

#include <chrono>
#include <string>
#include <vector>

#include "common/base/result.h"

namespace strata::host {

struct CommandOutput {
  int status = 0;      // exit status, or 128 + signal
  std::string output;  // standard output, up to 1 MiB
  std::string errors;  // the end of standard error, up to 4 KiB
};

inline constexpr std::chrono::seconds kCommandTimeout{60};

// Whether there is a program of that name on the PATH, or in /sbin and /usr/sbin.
[[nodiscard]] bool has_program(const std::string& name);

// Runs it without a shell and waits; it is killed when this process ends before it, however that
// comes. kNotFound if there is no such program, kTimeout (after killing it) when the time is over.
[[nodiscard]] Result<CommandOutput> run_command(const std::vector<std::string>& arguments,
                                                std::chrono::seconds timeout = kCommandTimeout);
// Runs a program that copies a whole image, for up to kCopyTime. It is stopped with kNoSpace before
// the folder's filesystem falls below the server's free space reserve
// (common/runtime/io/space_ledger.h). output: a file for its standard output; -1: none is expected.
inline constexpr std::chrono::hours kCopyTime{24};
[[nodiscard]] Status run_copy(const std::vector<std::string>& arguments, const std::string& folder,
                              int output = -1);
// kNoSpace if the filesystem of the folder has no more free than that.
[[nodiscard]] Status check_reserve(const std::string& folder);
// Like run_command(), but a non-zero exit status is an error that carries the program's message.
[[nodiscard]] Result<std::string> run_or_fail(const std::vector<std::string>& arguments,
                                              std::chrono::seconds timeout = kCommandTimeout);
// Starts it in a session of its own, with output to the end of `log`; it lives on when we end.
[[nodiscard]] Result<pid_t> start_daemon(const std::vector<std::string>& arguments,
                                         const std::string& log);
// The same as our child: it gets SIGTERM when the thread that started it ends. See child_program.h.
[[nodiscard]] Result<pid_t> start_child(const std::vector<std::string>& arguments,
                                        const std::string& log);

}  // namespace strata::host
