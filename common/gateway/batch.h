// Google and Azure batch requests: several requests in one multipart/mixed body, with their
// responses in the same format.
#pragma once

#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "common/gateway/protocol.h"

namespace strata::gateway {

// An API's batch limits and conventions.
struct BatchFormat {
  size_t calls_max = 0;
  size_t bytes_max = 0;
  int status = 200;
  // Calls without credentials inherit the batch's, and a response's id is its call's id with the
  // prefix "response-".
  bool google_style = false;
  bool (*fits)(const http::RequestHead& call) = nullptr;  // must reject nested batches
  std::string_view misfit_message;                        // error text when `fits` fails
};

// Returns the response for a call that must not run, or nullopt to let it run.
using CallFilter = std::function<std::optional<Response>(const http::RequestHead& call)>;

// Runs each call through the pipeline as a separate request with its own record. A malformed batch
// gives kInvalidArgument, and no call runs. memory: null for no limit. The arguments outlive the
// task.
[[nodiscard]] ResponseTask handle_batch(Request& batch, const BatchFormat& form,
                                        MemoryAccount* memory, CallFilter refusal = {});

}  // namespace strata::gateway
