// Starts threads and reports failure as an Error. Creation can fail because the process limits of
// users and containers count threads, so all of Strata's threads are started here.
#pragma once

#include <string_view>
#include <system_error>
#include <thread>
#include <utility>

#include "common/base/result.h"

namespace strata {

// A kBusy error that names the work, the cause and the limits to check.
[[nodiscard]] Error thread_refused(std::string_view what, const std::system_error& refusal);

// Sets the name that `top` and debuggers show: its first 15 bytes.
void name_this_thread(std::string_view name);

// what: the work, for the error: "an event loop".
template <typename Work>
[[nodiscard]] Result<std::thread> start_thread(std::string_view what, Work work) {
  try {
    return std::thread(std::move(work));
  } catch (const std::system_error& refusal) {
    return thread_refused(what, refusal);
  }
}

}  // namespace strata
