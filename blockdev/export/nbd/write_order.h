// WriteOrder: fences NBD writers, so that the delayed writes of a disconnected client cannot
// overwrite a later client's data.
//
// Only the NBD connections of one host can write to a volume together. Any other writer gets its
// lease after the last request of the one before has ended. Among those connections:
//
//   1. While one has hung up and is not finished, the others start no request. The kernel is asked
//      after the request has arrived, so it does not matter which thread notices what first.
//
// TCP can hide the end of a client: its FIN waits behind bytes that are not read yet, or its host
// lost power. Only the reset caused by the next reply shows it. So for TCP connections:
//
//   2. A change waits for their earlier changes of the same bytes.
//   3. After a reset their unread requests are dropped, if another connection may have written.
//
// That leaves requests that are still in the network. An exclusive client rules them out:
//
//   4. When it joins, the sockets of the other clients are shut down. Rules 1 and 3 then apply.
//   5. While it is connected, only a later exclusive client can join.
//
// Cost: no lock and no allocation, except when a connection comes or goes. With several
// connections, one system call for each batch of requests and a look at the open changes of those
// over TCP.
//
// Thread rule: WriteOrder from any thread; a Writer on its connection's thread.
#pragma once

#include <sys/epoll.h>

#include <atomic>
#include <cstdint>
#include <memory>
#include <string>
#include <vector>

#include "common/base/deadline.h"
#include "common/base/mutex.h"
#include "common/base/result.h"
#include "common/base/unique_fd.h"

namespace strata::nbd {

class WriteOrder {
  struct Member;

 public:
  // A write, trim or write-zeroes of the bytes [offset, end).
  struct Change {
    uint64_t offset = 0;
    uint64_t end = 0;
    SteadyTime arrived{};
  };
  enum class Admission : uint8_t { kGo, kWait, kDrop };
  // Identifies a connection that wants to write.
  struct Claim {
    uint64_t connection = 0;  // connections that were accepted later have higher numbers
    bool exclusive = false;
    std::string client_id = {};  // shared by an exclusive client's connections; empty: it has one
  };

  // One connection. Destroyed when the disk holds none of its requests and it starts no more.
  class Writer {
   public:
    Writer(WriteOrder& order, std::shared_ptr<Member> self, int socket, int hangups);
    ~Writer();
    Writer(const Writer&) = delete;
    Writer& operator=(const Writer&) = delete;

    // Rules 1 and 3, for all requests that have been received so far.
    [[nodiscard]] Admission turn() noexcept;
    // Applies rule 2, after turn() returned kGo. False: call both again later.
    [[nodiscard]] bool admit(const Change& change) noexcept;
    // Publishes a change to the other writers until its slot is cleared. Low slots are cheaper.
    void publish(size_t slot, const Change& change) noexcept;
    void clear(size_t slot) noexcept;
    // Whether rule 3 would apply after a reset.
    [[nodiscard]] bool overtaken() const noexcept;

   private:
    WriteOrder& order_;
    const std::shared_ptr<Member> self_;
    const int socket_;
    const int hangups_;  // WriteOrder's epoll descriptor, which never changes
    bool hung_up_ = false;
    uint64_t generation_ = 0;                      // when the next two were refreshed
    std::vector<std::shared_ptr<Member>> others_;  // those over TCP
    std::vector<epoll_event> events_;              // one for each member
  };

  // This and the socket outlive the writer. slots: how many changes it can publish. Null if rule 5
  // keeps it out.
  [[nodiscard]] Result<std::unique_ptr<Writer>> join(int socket, size_t slots, Claim claim);
  // Whether an exclusive client is connected.
  [[nodiscard]] bool has_exclusive();

 private:
  Mutex mutex_;
  // An epoll over the members' sockets, made for the first member.
  UniqueFd hangups_ GUARDED_BY(mutex_);
  std::vector<std::shared_ptr<Member>> members_ GUARDED_BY(mutex_);
  std::atomic<uint64_t> generation_{0};  // counts the changes of members_
};

}  // namespace strata::nbd
