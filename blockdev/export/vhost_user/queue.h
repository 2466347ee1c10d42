// Queue: serves one virtqueue, from the available ring through the disk to the used ring.
//
//   stopped -> running -> stopped            by SET_VRING_KICK and GET_VRING_BASE
//                 |
//                 +-> broken                 the guest put nonsense into the ring; the error
//                                            descriptor says so, and what is in flight ends
//
// Completions only record; pump() decides, once per turn of the loop: requests go on with their
// next piece, new ones are fetched, and what is finished is published.
//
// Every kBatchRequests requests, a turn submits new requests to the disk and publishes finished
// ones to the guest. Doing so only at the end of a turn would serialize the server, the disk and
// the guest: a queue depth of 32 would behave like one request of 32 parts.
//
// A request whose data lies in one piece of memory is read from or written to there; else it passes
// through a bounce buffer, a piece at a time.
//
// Bounds: as many requests as the ring has entries; a head that is in flight is not taken again.
// Thread rule: its session's thread.
#pragma once

#include <cstdint>
#include <memory>
#include <string_view>
#include <vector>

#include "blockdev/export/vhost_user/block_request.h"
#include "blockdev/export/vhost_user/inflight.h"
#include "blockdev/export/vhost_user/session_state.h"
#include "blockdev/export/vhost_user/split_ring.h"

namespace strata::vhost_user {

class Queue;

struct Slot : device::IoRequest {
  Queue* queue = nullptr;
  Slot* next = nullptr;  // in the list of those that are done, or that wait for a buffer
  uint16_t head = 0;
  bool busy = false;
  bool flush_after = false;
  int32_t error = 0;
  std::byte* status = nullptr;
  uint64_t writable_bytes = 0;
  // The data and the position in it: `piece` bytes are in flight from segments[at] + inside.
  std::vector<Segment> segments;
  size_t at = 0;
  uint64_t inside = 0;
  uint64_t left = 0;
  uint64_t piece = 0;
  std::byte* bounce = nullptr;
  BlockRanges ranges;
  uint32_t range = 0;
  SteadyTime started;
};

class Queue {
 public:
  Queue(SessionState& shared, uint32_t index) noexcept : shared_(shared), index_(index) {}
  ~Queue();
  Queue(const Queue&) = delete;
  Queue& operator=(const Queue&) = delete;

  // Ring configuration from the front end. The session has no request in flight during these calls.
  [[nodiscard]] Status set_entries(uint32_t entries);
  [[nodiscard]] Status set_base(uint32_t base);
  [[nodiscard]] Status set_address(const VringAddress& address);
  void set_inflight(InflightLog log) noexcept { inflight_ = log; }
  // Remaps a running ring after the memory table changed. A ring that is no longer mapped pauses
  // until it is, because a front end changes its memory one region at a time.
  void remap();
  // Starts serving; kInvalidArgument if the ring is not fully configured.
  [[nodiscard]] Status start(UniqueFd kick);
  // Stops serving, and returns the available index at which to resume.
  uint16_t stop();

  // These may be called with requests in flight.
  void set_call(UniqueFd call) noexcept;
  void set_error(UniqueFd error) noexcept { error_.set(std::move(error)); }
  void set_enabled(bool enabled) noexcept { enabled_ = enabled; }

  [[nodiscard]] bool running() const noexcept { return kick_ != nullptr; }
  // Makes all progress that is possible without blocking. True: work remains for the next turn.
  bool pump(bool may_fetch);
  // The front end is gone: stops writing to its memory, and ignores remaining disk completions.
  void abandon();

 private:
  friend class BouncePool;
  [[nodiscard]] bool fetch();
  void take(uint16_t head);
  void begin(Slot& slot, const BlockRequest& request, const BlockValidation& validation);
  void begin_ranges(Slot& slot, uint64_t data_bytes);
  void reply_with_id(Slot& slot) noexcept;
  void advance();
  void go_on(Slot& slot);
  void next_piece(Slot& slot);
  void next_bounced(Slot& slot);
  void next_range(Slot& slot);
  void submit(Slot& slot) noexcept;
  void fail_piece(Slot& slot, int32_t error) noexcept;
  void end_piece(Slot& slot) noexcept;
  void release_bounce(Slot& slot);
  static void copy_bounce(Slot& slot, bool to_guest) noexcept;
  void completed(Slot& slot, int32_t error) noexcept;
  void finish(Slot& slot, uint8_t status) noexcept;
  void publish();
  void break_ring(std::string_view why);

  SessionState& shared_;
  const uint32_t index_;
  uint32_t entries_ = 0;
  VringAddress address_;
  bool has_address_ = false;
  bool enabled_ = false;
  bool broken_ = false;
  bool mapped_ = false;  // the ring's areas lie in mapped guest memory
  SplitRing ring_;
  InflightLog inflight_;
  std::unique_ptr<FdPoll> kick_;
  EventNotifier call_;
  EventNotifier error_;
  uint16_t next_available_ = 0;
  uint16_t used_ = 0;
  std::vector<uint16_t> resume_;  // heads left in flight by an earlier server; served first
  size_t resumed_ = 0;
  std::vector<Slot> slots_;
  Slot* done_ = nullptr;
  std::vector<UsedElement> finished_;
  Chain chain_;
};

}  // namespace strata::vhost_user
