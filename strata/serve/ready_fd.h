// --ready-fd: tells the program that started the server that it is ready, and on which ports.
#pragma once

#include "common/base/result.h"
#include "strata/routes/status.h"

namespace strata::app {

// Checks that the descriptor is open for writing, and keeps it from the server's child processes.
// Call it before any file is opened.
[[nodiscard]] Status claim_ready_fd(int fd);

// Writes the status as one line of JSON. Then closes the descriptor, unless it is a standard
// stream.
void report_ready(int fd, const routes::ServerStatus& status);

}  // namespace strata::app
