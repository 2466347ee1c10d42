// Selects the I/O engine of this process's rings: io_uring, or epoll with threads for files if the
// container or host refuses io_uring.
//
// The choice is made once, before the first ring: by choose_engine, or else by the first ring as
// the variable STRATA_IO says (auto without it). Any thread.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "common/base/result.h"

namespace strata::ring {

enum class Engine : uint8_t { kUring, kThreads };
// kAuto takes io_uring if it works here.
enum class EngineChoice : uint8_t { kAuto, kUring, kThreads };

struct EngineInUse {
  Engine engine = Engine::kUring;
  bool only = false;   // no fallback to the other engine if a ring cannot be created
  std::string reason;  // why this one, as the end of a sentence
};

// "io_uring" or "threads".
[[nodiscard]] std::string_view engine_name(Engine engine) noexcept;
// From "auto", "uring" or "threads".
[[nodiscard]] std::optional<EngineChoice> parse_engine_choice(std::string_view text) noexcept;

// For every ring that is made from now on. kUnsupported, with what to change, for kUring where it
// does not work.
[[nodiscard]] Status choose_engine(EngineChoice choice);
[[nodiscard]] EngineInUse engine_in_use();

}  // namespace strata::ring
