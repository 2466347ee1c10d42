// Names threads, and builds the error for one that the system refused to start.
#include "common/base/thread.h"

#include <fmt/format.h>
#include <pthread.h>

namespace strata {

void name_this_thread(std::string_view name) {
  constexpr size_t kBytesMax = 15;  // the kernel's limit
  pthread_setname_np(pthread_self(), std::string(name.substr(0, kBytesMax)).c_str());
}

Error thread_refused(std::string_view what, const std::system_error& refusal) {
  return Error(Code::kBusy,
               fmt::format("cannot start a thread for {}: {}; raise the limit on processes (ulimit "
                           "-u, or that of the container)",
                           what, refusal.code().message()));
}

}  // namespace strata
