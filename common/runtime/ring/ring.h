// Ring: the interface for asynchronous socket and file I/O that completes on one thread, over
// io_uring or epoll (engine.h).
//
// Thread rule: a Ring belongs to the thread that first calls run_once; every method is called on
// that thread, except wake(), which any thread may call. Operations queued before the first
// run_once are allowed from the creating thread while no other thread touches the ring.
//
// Life of an Operation: its owner keeps it, and every buffer given with it, alive and unmoved from
// the call that starts it until `complete` has been called for it, exactly once. A cancelled
// operation completes too (with -ECANCELED, or with its result if it won the race). The descriptor
// must stay open until then as well.
#pragma once

#include <sys/socket.h>
#include <sys/uio.h>

#include <cstdint>
#include <memory>
#include <optional>

#include "common/base/bytes.h"
#include "common/base/deadline.h"
#include "common/base/result.h"
#include "common/base/thread_checker.h"
#include "common/runtime/ring/timer.h"

namespace strata::ring {

struct Operation {
  // result: what the system call would have returned, or -errno.
  using Complete = void (*)(Operation& self, int32_t result) noexcept;
  Complete complete = nullptr;
  void* started = nullptr;  // the ring's, from the start to the completion
};

// A location in a registered buffer: the buffer's index and an address in it. In a buffer that a
// driver registered, addresses begin at 0.
struct RegisteredAddress {
  uint32_t index = 0;
  uint64_t address = 0;
};

struct RingOptions {
  // Submission entries of an io_uring; its completion queue is four times that. More operations
  // than this may be in flight: the ring submits when its queue is full.
  uint32_t entries = 256;
};

class Ring {
 public:
  // Uses the engine chosen in engine.h. kUnsupported, with advice, if io_uring was required and is
  // refused.
  [[nodiscard]] static Result<std::unique_ptr<Ring>> create(RingOptions options);
  virtual ~Ring() = default;
  Ring(const Ring&) = delete;
  Ring& operator=(const Ring&) = delete;

  virtual void accept(Operation& op,
                      int listener) noexcept = 0;  // result: the new descriptor (CLOEXEC)
  virtual void receive(Operation& op, int fd, MutableBytes into, int flags = 0) noexcept = 0;
  virtual void send(Operation& op, int fd, Bytes from, int flags = 0) noexcept = 0;
  // The message header must live as long as the operation.
  virtual void send_message(Operation& op, int fd, const msghdr* message,
                            int flags = 0) noexcept = 0;
  virtual void read(Operation& op, int fd, MutableBytes into, uint64_t offset) noexcept = 0;
  // rw_flags: RWF_DSYNC for a write that is on stable media when it completes.
  virtual void write(Operation& op, int fd, Bytes from, uint64_t offset,
                     int rw_flags = 0) noexcept = 0;
  virtual void read_vector(Operation& op, int fd, const iovec* parts, uint32_t count,
                           uint64_t offset) noexcept = 0;
  virtual void write_vector(Operation& op, int fd, const iovec* parts, uint32_t count,
                            uint64_t offset, int rw_flags = 0) noexcept = 0;
  // Reads and writes with registered buffers.
  virtual void read_registered(Operation& op, int fd, RegisteredAddress into, uint64_t bytes,
                               uint64_t offset) noexcept = 0;
  virtual void write_registered(Operation& op, int fd, RegisteredAddress from, uint64_t bytes,
                                uint64_t offset, int rw_flags = 0) noexcept = 0;
  virtual void sync(Operation& op, int fd, bool data_only) noexcept = 0;
  virtual void allocate(Operation& op, int fd, int mode, uint64_t offset,
                        uint64_t length) noexcept = 0;
  virtual void poll(Operation& op, int fd,
                    uint32_t events) noexcept = 0;  // result: the events that are true
  // Asks for the operation to end early; it still completes. Unknown or finished ones are ignored.
  virtual void cancel(Operation& target) noexcept = 0;

  // Registers memory that read() and write() use often, so that the kernel need not look up and pin
  // its pages each time. It must stay valid until it is unregistered; unregister it only when no
  // I/O is in flight on it. Fails at the locked memory limit (ulimit -l) or kBuffersMax; I/O then
  // works unregistered.
  [[nodiscard]] virtual Status register_buffer(MutableBytes memory) noexcept = 0;
  virtual void unregister_buffer(const std::byte* memory) noexcept = 0;
  // The same for a descriptor, which must not be closed before it is unregistered as often as it
  // was registered.
  [[nodiscard]] virtual Status register_file(int fd) noexcept = 0;
  virtual void unregister_file(int fd) noexcept = 0;
  static constexpr uint32_t kBuffersMax = 8;
  static constexpr uint32_t kFilesMax = 64;
  // Reserves `count` slots of the buffer table for a driver and returns the first index. Call once,
  // on the ring's thread, before any buffer is registered.
  [[nodiscard]] virtual Result<uint32_t> reserve_driver_buffers(uint32_t count) noexcept = 0;

  // Fires once, in a turn of run_once after `due`; setting it again moves it. May be called from
  // inside a fire. No system call. Clearing one that is not set does nothing.
  void set_timer(Timer& timer, SteadyTime due);
  void clear_timer(Timer& timer) noexcept;

  // Submits queued operations without waiting, so that they start while the caller prepares more.
  // Optional, since run_once submits too. Does nothing before the first run_once.
  virtual void submit() noexcept = 0;

  // Submits what is queued, waits until a completion, a wake, a timer or the deadline, and runs
  // every completion that is there and every timer that is due. With a deadline in the past it only
  // polls. Fails with kIo only when the ring itself is broken.
  [[nodiscard]] virtual Status run_once(Deadline until) noexcept = 0;

  // Ends a waiting run_once soon; what was written before is seen after it. Any thread; cheap.
  virtual void wake() noexcept = 0;

  // Operations started and not yet completed (the ring's own excluded).
  [[nodiscard]] uint32_t in_flight() const noexcept { return in_flight_; }

 protected:
  Ring() = default;
  // See command.h.
  virtual void command(Operation& op, int fd, uint32_t number, Bytes bytes,
                       uint64_t address) noexcept = 0;
  friend void send_command(Ring& ring, Operation& op, int fd, uint32_t number, Bytes bytes,
                           uint64_t address) noexcept;

  // Only run_once checks it: until its first call the creating thread may queue operations.
  ThreadChecker thread_;
  TimerList timers_;
  uint32_t in_flight_ = 0;
};

}  // namespace strata::ring
