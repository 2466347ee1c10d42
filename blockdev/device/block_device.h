// BlockDevice: the asynchronous disk interface that the protocol servers (NBD, ublk, vhost-user)
// and the layers use. Requests live in slots that the protocol server owns; the data path allocates
// nothing, takes no lock and stays on its ring's thread.
//
// A BlockDevice is shared; each queue thread opens its own BlockQueue on its own ring.
// Thread rule: BlockDevice methods from any thread; a BlockQueue on its ring's thread only.
//
// Guarantees
//   1. A write is visible to every queue when it completes.
//   2. When a flush completes, every write that completed before it was submitted, on any queue, is
//      on stable media. A write with fua is on stable media when it completes.
//   3. Ranges never written, or discarded, read as zeroes.
//   4. A device may grow while it is in use and never shrinks then: a size once reported stays
//      valid. A protocol server calls geometry() again when a request ends past the size it knows.
#pragma once

#include <cstdint>
#include <memory>
#include <span>

#include "common/base/bytes.h"
#include "common/base/result.h"
#include "common/runtime/ring/ring.h"

namespace strata::device {

struct Geometry {
  uint64_t size_bytes = 0;
  uint32_t block_bytes_min = 1;           // requests of any alignment are served
  uint32_t block_bytes_preferred = 4096;  // aligned requests are the fast ones
  uint32_t request_bytes_max = 32 * 1024 * 1024;
};

struct Capabilities {
  bool read_only = false;
  bool flush = true;
  bool fua = true;
  bool trim = true;
  bool write_zeroes = true;
  bool fast_zero = false;
  bool multi_queue = true;    // guarantee 1 and 2 hold across queues: NBD's CAN_MULTI_CONN
  bool cache = false;         // Op::kCache is served
  bool block_status = false;  // Op::kBlockStatus is served; else everything counts as data
  // Reads and writes of a RegisteredBuffer are served if their offset and length are multiples of
  // this; 0: none are.
  uint32_t registered_alignment = 0;
};

// kCache prefetches a range: into memory or the disk's own cache, or from a snapshot into the
// volume. kBlockStatus reports which parts of a range are allocated. An operation that Capabilities
// does not offer fails with -EOPNOTSUPP.
enum class Op : uint8_t { kRead, kWrite, kFlush, kTrim, kWriteZeroes, kCache, kBlockStatus };
inline constexpr size_t kOps = 7;

// A range of a device whose blocks have the same allocation state.
struct Extent {
  uint64_t length = 0;  // bytes, at least 1
  bool hole = false;    // not allocated
  bool zero = false;    // reads as zeroes
};

// A buffer that a kernel driver has registered in the ring's buffer table. Its data is not in this
// process's memory: only operations on that ring can access it.
struct RegisteredBuffer {
  static constexpr uint32_t kNone = UINT32_MAX;
  uint32_t index = kNone;
  uint64_t start = 0;  // address of its first byte: 0, unless it is this process's memory
  [[nodiscard]] bool exists() const noexcept { return index != kNone; }
};

struct IoRequest;

// A ring operation that points back to its request, for the completion handler.
struct RequestOperation : ring::Operation {
  IoRequest* request = nullptr;
};

// Per-request scratch state of the device. The protocol server does not touch it.
struct DeviceState {
  RequestOperation operation;
  void* queue = nullptr;
  void* context = nullptr;
  IoRequest* next = nullptr;  // in the guard's list of held or waiting ranges
  IoRequest* previous = nullptr;
  IoRequest* next_queued = nullptr;  // link in one of the queue's lists
  std::byte* bounce = nullptr;
  uint64_t first = 0;  // the range held against other writers: [first, last)
  uint64_t last = 0;
  uint64_t progress = 0;  // bytes done from the request's start
  uint64_t piece = 0;     // bytes of the current step
  uint32_t attempts = 0;  // consecutive steps that transferred no bytes
  int32_t error = 0;      // result from another thread
  uint8_t step = 0;
  uint8_t guard = 0;
  bool exclusive = false;
  bool write_out_zeroes = false;
  bool deallocated = false;  // a fast zero: only its edges are left
  bool synced = false;       // its sync has returned
};

struct IoRequest {
  Op op = Op::kRead;
  bool fua = false;
  bool may_punch = true;   // write zeroes: the range may be deallocated
  bool fast_only = false;  // write zeroes: fail with -EOPNOTSUPP rather than write bytes
  uint64_t offset = 0;
  uint64_t length = 0;  // bytes; for a read or write with a buffer, its size counts
  MutableBytes buffer;  // read into, or written from
  // Replaces `buffer` in a read or write, if the device supports it (registered_alignment). If its
  // page layout does not suit the disk, the request fails with -EINVAL and must be retried with
  // `buffer`.
  RegisteredBuffer registered;
  // Block status: the device fills in consecutive extents from `offset` on; adjacent ones differ.
  // There is at least one. They cover at most `length` bytes, and fewer if the span is full.
  std::span<Extent> extents;
  size_t extent_count = 0;
  // Offset at which a read or write failed, if the device knows it more exactly than `offset`.
  uint64_t error_offset = 0;
  // Rate limits and delays hold the request no longer than this. Never earlier than that of the
  // request before it on the same queue.
  SteadyTime hold_until_max = SteadyTime::max();
  // Called once on the queue's thread, possibly inside submit: 0 or -errno.
  void (*complete)(IoRequest& self, int32_t error) noexcept = nullptr;
  DeviceState state;
};

// Length of the request's range in bytes.
[[nodiscard]] inline uint64_t length_of(const IoRequest& request) noexcept {
  const bool moves = request.op == Op::kRead || request.op == Op::kWrite;
  return moves && !request.registered.exists() ? request.buffer.size() : request.length;
}

class BlockQueue {
 public:
  virtual ~BlockQueue() = default;
  // The caller has checked that the range lies inside the device and, except for a flush, is not
  // empty. The request and its buffer must live until completion. The caller drains all requests
  // before it destroys the queue.
  virtual void submit(IoRequest& request) noexcept = 0;
  // Exempts this queue's waiting and future requests from rate limits and delays, because its
  // client is disconnecting. Requests may complete inside the call. Must not be called from a
  // completion.
  virtual void stop_throttling() noexcept {}
};

class BlockDevice {
 public:
  virtual ~BlockDevice() = default;
  // Only the size can change.
  [[nodiscard]] virtual Geometry geometry() const noexcept = 0;
  [[nodiscard]] virtual Capabilities capabilities() const noexcept = 0;
  [[nodiscard]] virtual Result<std::unique_ptr<BlockQueue>> open_queue(ring::Ring& ring) = 0;
};

}  // namespace strata::device
