// Runs external programs, such as losetup, mount and qemu-img.
//
// Thread rule: from any thread.
#pragma once

#include <sys/types.h>

#include <chrono>
#include <functional>
#include <string>
#include <vector>

#include "common/base/bytes.h"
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
// Where it is; empty if there is none.
[[nodiscard]] std::string program_path(const std::string& name);

// Runs a program without a shell and waits. It is killed if this process ends first, for any
// reason. kNotFound if there is no such program; kTimeout, after killing it, on timeout.
[[nodiscard]] Result<CommandOutput> run_command(const std::vector<std::string>& arguments,
                                                std::chrono::seconds timeout = kCommandTimeout);
// Runs a program that copies a whole image, for up to kCopyTime. It is stopped with kNoSpace before
// the folder's filesystem falls below the server's free space reserve
// (common/runtime/io/space_ledger.h). output: a file for its standard output; -1: none is expected.
inline constexpr std::chrono::hours kCopyTime{24};
[[nodiscard]] Status run_copy(const std::vector<std::string>& arguments, const std::string& folder,
                              int output = -1);
// Runs a program for up to kCopyTime, and passes its standard output to `sink` piece by piece. An
// error of that ends the program.
[[nodiscard]] Status run_piped(const std::vector<std::string>& arguments,
                               const std::function<Status(Bytes)>& sink);
// kNoSpace if the free space of the folder's filesystem is at or below the server's reserve.
[[nodiscard]] Status check_reserve(const std::string& folder);
// The name of the value in which an error of run_or_fail() has what the program printed.
inline constexpr std::string_view kProgramOutput = "program_output";
// Like run_command(), but a non-zero exit status is an error that carries the program's message.
[[nodiscard]] Result<std::string> run_or_fail(const std::vector<std::string>& arguments,
                                              std::chrono::seconds timeout = kCommandTimeout);
// Starts a program that outlives this process, in a new session, appending its output to `log`.
[[nodiscard]] Result<pid_t> start_daemon(const std::vector<std::string>& arguments,
                                         const std::string& log);
// Like start_daemon(), but as a child that gets SIGTERM when the starting thread ends. See
// child_program.h.
[[nodiscard]] Result<pid_t> start_child(const std::vector<std::string>& arguments,
                                        const std::string& log);

}  // namespace strata::host
