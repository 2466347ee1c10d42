// Builds the error for a thread that the system refused to start.
#include "common/base/thread.h"

#include <fmt/format.h>

namespace strata {

Error thread_refused(std::string_view what, const std::system_error& refusal) {
  return Error(Code::kBusy,
               fmt::format("cannot start a thread for {}: {}; raise the limit on processes (ulimit "
                           "-u, or that of the container)",
                           what, refusal.code().message()));
}

}  // namespace strata
