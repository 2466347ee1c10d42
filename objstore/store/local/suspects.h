// Suspects: tracks drives whose reads were slow recently, so that readers try them last.
//
// A read that takes longer than kReadWaitMax is also sent to another drive, and the slow drive
// becomes suspect. It still receives every write and keeps its data. A suspect drive is probed,
// bypassing the page cache. It is cleared when kSuspectPeriod has passed since its last slow read
// and the last kProbesInTime probes completed in time.
//
// Thread rule: any thread.
#pragma once

#include <array>
#include <atomic>
#include <map>
#include <vector>

#include "common/base/mutex.h"
#include "common/runtime/io/clock.h"

namespace strata::store::local {

// How long a read waits for one drive before it is also sent to another drive.
inline constexpr Duration kReadWaitMax = std::chrono::milliseconds(500);
inline constexpr Duration kSuspectPeriod = std::chrono::seconds(30);
inline constexpr uint32_t kProbesInTime = 3;
// With this many concurrent reads on a drive, others are tried first, so that a hung drive
// cannot occupy all threads.
inline constexpr uint32_t kReadsPerDriveMax = 6;
inline constexpr size_t kSuspectInstancesMax = 1024;

class Suspects {
 public:
  // clock: null for the system's; outlives this.
  Suspects(const io::Clock* clock, Duration read_wait_max)
      : clock_(clock != nullptr ? *clock : own_clock_), read_wait_max_(read_wait_max) {}

  [[nodiscard]] Duration read_wait_max() const noexcept { return read_wait_max_; }
  // Records a read that exceeded read_wait_max. Returns true if the drive has just become suspect.
  bool record_slow_read(size_t instance);
  [[nodiscard]] bool is_suspect(size_t instance) const;

  // Reads on threads of the pool, by drive.
  void read_begins(size_t instance) noexcept { reading_[instance].fetch_add(1); }
  void read_ends(size_t instance) noexcept { reading_[instance].fetch_sub(1); }
  // Moves the drives that are better asked last to the end; the order is otherwise kept.
  void order(std::vector<size_t>& instances) const;

  // Returns the suspects with no probe in flight. Call probe_ended() for each.
  [[nodiscard]] std::vector<size_t> begin_probes();
  // True if the drive is not suspect any more. in_time: it responded, and within read_wait_max.
  bool probe_ended(size_t instance, bool in_time);
  // The drive has left or is out: nobody asks it any more.
  void forget(size_t instance);

  [[nodiscard]] SteadyTime now() const { return clock_.steady_now(); }
  // Reads that were also sent to another drive.
  std::atomic<uint64_t> hedged_reads{0};

 private:
  struct Suspect {
    SteadyTime last_wait;
    uint32_t probes_in_time = 0;
    bool probing = false;
  };
  io::SystemClock own_clock_;
  const io::Clock& clock_;
  const Duration read_wait_max_;
  std::array<std::atomic<uint32_t>, kSuspectInstancesMax> reading_{};
  std::atomic<size_t> count_{0};  // of suspects_: readers need not lock while there are none
  mutable Mutex mutex_;
  std::map<size_t, Suspect> suspects_ GUARDED_BY(mutex_);  // by instance
};

}  // namespace strata::store::local
