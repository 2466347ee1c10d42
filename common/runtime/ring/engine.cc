// Probes io_uring, records the chosen engine, and creates rings on it.
#include "common/runtime/ring/engine.h"

#include <array>
#include <cstdlib>
#include <memory>

#include "common/base/check.h"
#include "common/base/log.h"
#include "common/base/mutex.h"
#include "common/runtime/ring/epoll_ring.h"
#include "common/runtime/ring/uring_ring.h"

namespace strata::ring {
namespace {

// The probe makes as many rings, and as large, as a small server, because some kernels charge them
// to locked memory.
constexpr size_t kProbeRings = 8;
constexpr uint32_t kProbeEntries = 512;

struct ChosenEngine {
  Mutex mutex;
  std::optional<EngineInUse> value GUARDED_BY(mutex);
};

ChosenEngine& chosen_engine() {
  static ChosenEngine chosen;
  return chosen;
}

// Some containers allow one of io_uring's calls and refuse another, so all are made.
Status try_io_uring() {
  std::array<std::unique_ptr<Ring>, kProbeRings> rings;
  for (std::unique_ptr<Ring>& ring : rings) {
    TRY_ASSIGN(ring, make_uring_ring({.entries = kProbeEntries}));
  }
  return rings.front()->run_once(Deadline::at(SteadyTime::min()));
}

Result<EngineInUse> decide(EngineChoice choice) {
  if (choice == EngineChoice::kThreads) return EngineInUse{Engine::kThreads, true, "as asked for"};
  const Status tried = try_io_uring();
  if (choice == EngineChoice::kUring) {
    if (!tried.ok()) return tried.error();
    return EngineInUse{Engine::kUring, true, "as asked for"};
  }
  if (tried.ok()) return EngineInUse{Engine::kUring, false, "it works here"};
  return EngineInUse{Engine::kThreads, false, tried.error().message};
}

EngineChoice choice_of_environment() {
  const char* const text = std::getenv("STRATA_IO");
  if (text == nullptr) return EngineChoice::kAuto;
  return parse_engine_choice(text).value_or(EngineChoice::kAuto);
}

}  // namespace

std::string_view engine_name(Engine engine) noexcept {
  return engine == Engine::kUring ? "io_uring" : "threads";
}

std::optional<EngineChoice> parse_engine_choice(std::string_view text) noexcept {
  if (text == "auto") return EngineChoice::kAuto;
  if (text == "uring") return EngineChoice::kUring;
  if (text == "threads") return EngineChoice::kThreads;
  return std::nullopt;
}

Status choose_engine(EngineChoice choice) {
  TRY_ASSIGN(EngineInUse decided, decide(choice));
  ChosenEngine& chosen = chosen_engine();
  const MutexLock lock(chosen.mutex);
  chosen.value = std::move(decided);
  return {};
}

EngineInUse engine_in_use() {
  ChosenEngine& chosen = chosen_engine();
  const MutexLock lock(chosen.mutex);
  if (!chosen.value) {
    Result<EngineInUse> decided = decide(choice_of_environment());
    // The error is reported when a ring is created.
    chosen.value = decided.ok() ? std::move(*decided)
                                : EngineInUse{Engine::kUring, true, decided.error().message};
  }
  return *chosen.value;
}

Result<std::unique_ptr<Ring>> Ring::create(RingOptions options) {
  const EngineInUse used = engine_in_use();
  if (used.engine == Engine::kThreads) return make_epoll_ring();
  Result<std::unique_ptr<Ring>> made = make_uring_ring(options);
  if (made.ok() || used.only) return made;
  // This ring exceeds a limit of the process or user, so it falls back to epoll.
  log::warning("ring.without_io_uring", {{"error", made.error().message}});
  return make_epoll_ring();
}

}  // namespace strata::ring
