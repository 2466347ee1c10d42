// Opens files with the rights of the user who gave the command, also where sudo, doas or pkexec
// gave the process other rights.
//
// Thread rule: only in a process with one thread, whose groups it changes for a moment.
#pragma once

#include <sys/types.h>

#include <string>

#include "common/base/result.h"
#include "common/base/unique_fd.h"

namespace strata::host {

// Opens a regular file, if both that user and this process may. Anything else, such as
// a device, is refused without being opened.
[[nodiscard]] Result<UniqueFd> open_for_invoking_user(const std::string& path, bool writes = false);
// The same with the rights of this process alone. Any thread.
[[nodiscard]] Result<UniqueFd> open_regular_file(const std::string& path, bool writes);

// Gives up root for good, if `uid` is the user who gave the command.
[[nodiscard]] Status become_invoking_user(uid_t uid);

}  // namespace strata::host
