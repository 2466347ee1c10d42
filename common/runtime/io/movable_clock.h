// MovableClock: the real time plus an offset that only grows. It dates objects and decides what has
// expired; signatures and timeouts go by the real clock. docs/reference/time.md has the rules.
//
// Thread rule: open() before anybody else uses it; the rest from any thread. advance() blocks.
#pragma once

#include <atomic>
#include <chrono>
#include <cstdint>
#include <deque>
#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <unordered_map>

#include "common/base/mutex.h"
#include "common/base/result.h"
#include "common/runtime/io/clock.h"

namespace strata::io {

class FileSystem;

// Limit on the total offset. Times stay far from the year 2262, where nanoseconds overflow.
inline constexpr std::chrono::seconds kClockOffsetMax = std::chrono::days(36'525);

class MovableClock final : public Clock {
 public:
  // Moves the clock forward by one step, never past the target of the current advance().
  using Move = std::function<void(std::chrono::seconds)>;
  // Performs an advance in steps of its choice, running the work that becomes due.
  using CatchUp = std::function<Status(const Move& move)>;

  // `real` outlives this.
  explicit MovableClock(const Clock& real) : real_(real) {}

  // Loads the offset saved for the store with this id. An offset saved for another store is
  // ignored, so that it cannot end this store's retention periods. will_move: advance() may be
  // called. `files` outlives this. kCorrupt for a file that cannot be understood.
  [[nodiscard]] Status open(FileSystem& files, std::string path, std::string store, bool will_move);

  [[nodiscard]] SteadyTime steady_now() const override { return real_.steady_now(); }
  [[nodiscard]] WallTime wall_now() const override { return real_.wall_now() + offset(); }
  [[nodiscard]] WallTime real_now() const { return real_.wall_now(); }
  [[nodiscard]] std::chrono::seconds offset() const noexcept {
    return std::chrono::seconds(offset_.load(std::memory_order_acquire));
  }
  // See the function of the same name below.
  [[nodiscard]] WallTime signer_now(std::optional<WallTime> signed_at,
                                    std::string_view signature) const;

  // One at a time. The new offset is on disk before the clock moves, and holds from then on even if
  // catch_up fails. Returns in a later second of the real clock than it began in: signatures are
  // dated in seconds, and one from before must differ from one from after.
  [[nodiscard]] Status advance(std::chrono::seconds by, const CatchUp& catch_up);
  // Resets to the real time. Allowed only when no data dated by this clock remains.
  [[nodiscard]] Status start_over();
  // The offset and its history, for restore() on any clock.
  [[nodiscard]] std::string save() const;
  // kCorrupt for a text that restore() would refuse.
  [[nodiscard]] Status check_saved(std::string_view saved) const;
  // Durable. Allowed only when all data is replaced by that of the time of save().
  [[nodiscard]] Status restore(std::string_view saved);

 private:
  struct Advance {
    int64_t second = 0;         // of the real clock, when it began
    int64_t offset_before = 0;  // seconds
  };
  [[nodiscard]] bool take_line(std::string_view line) REQUIRES(mutex_);
  [[nodiscard]] bool take_lines(std::string_view text) REQUIRES(mutex_);
  [[nodiscard]] std::string render(int64_t offset, std::optional<Advance> last) const
      REQUIRES(mutex_);
  [[nodiscard]] Status store_lines(std::string_view lines) const;
  [[nodiscard]] int64_t offset_at_first_use(uint64_t signature, int64_t offset) const
      REQUIRES(mutex_);

  const Clock& real_;
  FileSystem* files_ = nullptr;
  std::string path_;
  std::string store_;
  bool will_move_ = false;
  std::atomic<int64_t> offset_{0};  // seconds
  Mutex advancing_ ACQUIRED_BEFORE(mutex_);
  mutable Mutex mutex_;
  std::deque<Advance> advances_ GUARDED_BY(mutex_);
  // The clock's offset at each signature's first use, keyed by the signature's hash.
  mutable std::unordered_map<uint64_t, int64_t> first_uses_ GUARDED_BY(mutex_);
  mutable std::deque<uint64_t> use_order_ GUARDED_BY(mutex_);
};

// The real time, without the offset if `clock` is a MovableClock.
[[nodiscard]] WallTime real_now(const Clock& clock);

// The time to compare with the dates in a URL or form that a client signed: the real time plus the
// advances since then. Without `signed_at`, advances count from the first use of `signature`.
[[nodiscard]] WallTime signer_now(const Clock& clock, std::optional<WallTime> signed_at,
                                  std::string_view signature = {});

// How far the clock is ahead of the real one.
[[nodiscard]] std::chrono::seconds offset_of(const Clock& clock);

}  // namespace strata::io
