// A ring that does no I/O: the test sees the writes, syncs and allocations that were started, and
// says when and how each ends. Polls are real, and run_once never waits for them.
//
// Thread rule: one thread.
#pragma once

#include <poll.h>

#include <deque>
#include <string>
#include <utility>
#include <vector>

#include "common/runtime/ring/ring.h"

namespace strata::testing {

class ScriptedRing final : public ring::Ring {
 public:
  using Operation = ring::Operation;
  struct Started {
    Operation* op = nullptr;
    std::string what;  // "write", "durable write", "sync" or "allocate"
    uint64_t offset = 0;
    Bytes bytes = {};
  };

  // Oldest first.
  [[nodiscard]] const std::deque<Started>& started() const noexcept { return started_; }
  // Ends that operation, and says what it was.
  std::string end(size_t index, int32_t result) {
    if (index >= started_.size()) return "nothing";
    const Started ended = started_[index];
    started_.erase(started_.begin() + static_cast<ptrdiff_t>(index));
    ended.op->complete(*ended.op, result);
    return ended.what;
  }
  std::string end(int32_t result) { return end(0, result); }

  Status run_once(Deadline) noexcept override {
    for (auto& [op, polled] : std::exchange(polls_, {})) {
      if (::poll(&polled, 1, 0) == 1) {
        op->complete(*op, POLLIN);
      } else {
        polls_.emplace_back(op, polled);
      }
    }
    return {};
  }
  void poll(Operation& op, int fd, uint32_t) noexcept override {
    polls_.emplace_back(&op, pollfd{fd, POLLIN, 0});
  }
  void write(Operation& op, int, Bytes from, uint64_t offset, int flags) noexcept override {
    started_.push_back({&op, flags == 0 ? "write" : "durable write", offset, from});
  }
  void sync(Operation& op, int, bool) noexcept override { started_.push_back({&op, "sync"}); }
  void allocate(Operation& op, int, int, uint64_t offset, uint64_t) noexcept override {
    started_.push_back({&op, "allocate", offset});
  }

  void accept(Operation&, int) noexcept override {}
  void receive(Operation&, int, MutableBytes, int) noexcept override {}
  void send(Operation&, int, Bytes, int) noexcept override {}
  void send_message(Operation&, int, const msghdr*, int) noexcept override {}
  void read(Operation&, int, MutableBytes, uint64_t) noexcept override {}
  void read_vector(Operation&, int, const iovec*, uint32_t, uint64_t) noexcept override {}
  void write_vector(Operation&, int, const iovec*, uint32_t, uint64_t, int) noexcept override {}
  void read_registered(Operation&, int, ring::RegisteredAddress, uint64_t,
                       uint64_t) noexcept override {}
  void write_registered(Operation&, int, ring::RegisteredAddress, uint64_t, uint64_t,
                        int) noexcept override {}
  void cancel(Operation&) noexcept override {}
  Status register_buffer(MutableBytes) noexcept override { return {}; }
  void unregister_buffer(const std::byte*) noexcept override {}
  Status register_file(int) noexcept override { return {}; }
  void unregister_file(int) noexcept override {}
  Result<uint32_t> reserve_driver_buffers(uint32_t) noexcept override { return 0U; }
  void submit() noexcept override {}
  void wake() noexcept override {}

 private:
  void command(Operation&, int, uint32_t, Bytes, uint64_t) noexcept override {}
  std::deque<Started> started_;
  std::vector<std::pair<Operation*, pollfd>> polls_;
};

}  // namespace strata::testing
