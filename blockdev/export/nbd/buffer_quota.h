// BufferQuota: decides which of a thread's connections gets a payload buffer, and when.
//
// A request passes up to three limits: its export's, its thread's and the process's.
//
//   guarantee  a connection always gets kGuaranteedBytes.
//   share      beyond that it may hold a third as much as remains free. So a lone connection gets a
//              quarter of a limit, and many greedy ones still leave room for new ones. It gets no
//              more while others are queued.
//   queue      a connection that holds nothing may take all that is left, because one request can
//              be that large. If that is too little, it queues at each limit in turn, in order of
//              arrival. One that holds buffers does not queue: it might never read its replies.
//   overtaking a connection that holds nothing may pass the queues if its request fits and is small
//              beside the limit. So clients that hold much and read no replies do not lock out the
//              next one, and short requests do not slow down to the pace of the longest.
//
// What overtook a queue does not count against the first in it, whose wait therefore ends when the
// earlier requests have.
//
// Thread rule: one thread.
#pragma once

#include <array>
#include <cstdint>
#include <functional>
#include <list>
#include <map>
#include <span>
#include <string>
#include <utility>

#include "blockdev/export/nbd/buffer_pool.h"
#include "blockdev/export/nbd/memory_turns.h"
#include "blockdev/export/nbd/server.h"

namespace strata::nbd {

class BufferQuota {
  struct Limit;

 public:
  // 32 requests of 4 KiB.
  static constexpr uint64_t kGuaranteedBytes = BufferPool::kSmallBytesMax;

  struct Buffer {
    std::byte* data = nullptr;
    uint64_t bytes = 0;     // that it occupies
    bool overtook = false;  // it was taken while an earlier request was queued
  };

  // One connection's account. It holds nothing and is not queued when it is destroyed.
  class Client {
   public:
    // `retry` is called when the client has become the first of a queue. It must not call the
    // quota.
    explicit Client(std::function<void()> retry) : retry_(std::move(retry)) {}
    Client(const Client&) = delete;
    Client& operator=(const Client&) = delete;

    [[nodiscard]] uint64_t held() const noexcept { return held_; }

   private:
    friend BufferQuota;
    // Its list node is made once, and moves to the limit's queue and back.
    struct Entry {
      [[nodiscard]] bool is_queued() const noexcept { return limit != nullptr && idle.empty(); }

      Limit* limit = nullptr;
      std::list<Client*> idle;
      std::list<Client*>::iterator node;
    };
    // At its export's limit, if there is one, and then at its thread's.
    [[nodiscard]] std::span<Entry> entries() noexcept { return {entries_.data(), entry_count_}; }

    const std::function<void()> retry_;
    std::array<Entry, 2> entries_;
    size_t entry_count_ = 0;
    uint64_t held_ = 0;
    Rank rank_;
    bool has_priority_ = false;
  };

  // ring: the thread's. turns: shared by the server's threads. Both outlive this.
  BufferQuota(const ServerOptions& options, ring::Ring& ring, MemoryTurns& turns) noexcept;

  // Once, before the client takes anything.
  void add(Client& client, const std::string& export_name);
  // bytes: 1 to kPayloadBytesMax. A buffer without data means that the request must wait. The
  // client may then hold up others, until it repeats the request with success or calls withdraw().
  [[nodiscard]] Buffer take(Client& client, uint64_t bytes) noexcept;
  void give_back(Client& client, Buffer buffer) noexcept;
  // Takes the client out of the queues, if it is in any. Its next take() returns to the same
  // position.
  void withdraw(Client& client) noexcept;
  // Gives the client's requests priority (see MemoryTurns). It must repeat the one that waits.
  void prioritize(Client& client) noexcept;

  // A small buffer for the headers of a reply, which cannot wait. Null if the system has no memory.
  [[nodiscard]] std::byte* take_for_reply(uint64_t bytes) noexcept;
  void give_back_from_reply(std::byte* buffer, uint64_t bytes) noexcept;

  // Whether take() has told a request to wait since the last call.
  [[nodiscard]] bool was_short() noexcept { return std::exchange(was_short_, false); }
  [[nodiscard]] bool has_queued() const noexcept { return queued_ > 0; }
  // Frees the idle buffers.
  void trim() noexcept { pool_.trim(); }
  // Also forgets the exports. No client may be left.
  void release() noexcept;

 private:
  struct Limit {
    explicit Limit(uint64_t bytes) noexcept : bytes_max(bytes) {}
    [[nodiscard]] bool fits_share(uint64_t held, uint64_t more) const noexcept;
    [[nodiscard]] bool fits_now(uint64_t more) const noexcept;
    [[nodiscard]] bool fits_first(uint64_t more) const noexcept;
    [[nodiscard]] bool may_overtake(uint64_t more) const noexcept;
    [[nodiscard]] bool has_before(const Client& client) const noexcept {
      return !queue.empty() && queue.front() != &client;
    }

    const uint64_t bytes_max;
    uint64_t used = 0;
    uint64_t overtaking = 0;  // the part of `used` that overtook a queue
    std::list<Client*> queue;
  };

  [[nodiscard]] Buffer take_more(Client& client, uint64_t bytes) noexcept;
  [[nodiscard]] Buffer take_first(Client& client, uint64_t bytes) noexcept;
  [[nodiscard]] bool advance(Client& client, uint64_t bytes) noexcept;
  void join(Client::Entry& entry) noexcept;
  void leave(Client::Entry& entry) noexcept;
  void leave_turns() noexcept;
  [[nodiscard]] Buffer allocate(Client& client, uint64_t bytes, BufferPool::Charge charge) noexcept;
  [[nodiscard]] static bool is_behind(Client& client) noexcept;

  BufferPool pool_;
  ring::Ring& ring_;
  MemoryTurns& turns_;
  Limit thread_;
  const uint64_t export_bytes_max_;  // 0: exports have no limit
  std::map<std::string, Limit> exports_;
  uint32_t large_in_order_ = 0;     // buffers in use above kGuaranteedBytes that did not overtake
  uint32_t queued_ = 0;             // clients
  bool waits_for_process_ = false;  // the thread has joined turns_
  bool was_short_ = false;
};

}  // namespace strata::nbd
