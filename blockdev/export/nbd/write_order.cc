// WriteOrder: hang-up detection with epoll, and lock-free publication of in-flight writes.
#include "blockdev/export/nbd/write_order.h"

#include <poll.h>
#include <sys/socket.h>

#include <algorithm>
#include <cerrno>
#include <span>
#include <utility>

#include "blockdev/export/nbd/peer.h"
#include "common/base/log.h"

namespace strata::nbd {

struct WriteOrder::Member {
  // A torn read may mix two changes. Then the first has ended, and the second is not earlier than
  // the reader's own, so either result is right.
  struct ChangeSlot {
    std::atomic<uint64_t> offset{0};
    std::atomic<uint64_t> end{0};  // 0: empty
    std::atomic<SteadyTime> arrived{SteadyTime()};
  };

  [[nodiscard]] bool holds_back(const Change& change) const noexcept {
    for (size_t i = 0; i < slots_used.load(std::memory_order_acquire); ++i) {
      const ChangeSlot& slot = slots[i];
      if (change.offset < slot.end.load(std::memory_order_acquire) &&
          slot.offset.load(std::memory_order_acquire) < change.end &&
          slot.arrived.load(std::memory_order_acquire) < change.arrived) {
        return true;
      }
    }
    return false;
  }

  // Under the order's mutex, which keeps the socket open. Nothing more arrives after a hang-up.
  [[nodiscard]] bool is_connected() const noexcept {
    pollfd poll_fd{socket, POLLRDHUP, 0};
    return poll(&poll_fd, 1, 0) <= 0;
  }
  [[nodiscard]] bool is_same_client(const Claim& other) const noexcept {
    return !claim.client_id.empty() && claim.client_id == other.client_id;
  }
  // A dead client's handshake may also finish late, and must not disconnect its successor.
  [[nodiscard]] bool keeps_out(const Claim& other) const noexcept {
    return claim.exclusive && (!other.exclusive || other.connection < claim.connection) &&
           !is_same_client(other) && is_connected();
  }

  int socket = -1;
  Claim claim;
  uint64_t number = 0;            // later members have higher ones
  std::vector<ChangeSlot> slots;  // none on a Unix socket, where a hang-up always shows at once
  std::atomic<size_t> slots_used{0};
  std::atomic<bool> overtaken{false};
};

Result<std::unique_ptr<WriteOrder::Writer>> WriteOrder::join(int socket, size_t slots,
                                                             Claim claim) {
  auto member = std::make_shared<Member>();
  member->socket = socket;
  member->claim = std::move(claim);
  if (!is_unix_socket(socket)) member->slots = std::vector<Member::ChangeSlot>(slots);
  const MutexLock lock(mutex_);
  const auto keeps_out = [&member](const auto& one) { return one->keeps_out(member->claim); };
  if (std::ranges::any_of(members_, keeps_out)) return std::unique_ptr<Writer>();
  if (!hangups_.valid()) hangups_ = UniqueFd(epoll_create1(EPOLL_CLOEXEC));
  member->number = ++generation_;
  epoll_event event{.events = EPOLLRDHUP, .data = {.u64 = member->number}};
  if (!hangups_.valid() || epoll_ctl(hangups_.get(), EPOLL_CTL_ADD, socket, &event) != 0) {
    return errno_error(errno, "watching a client's socket");
  }
  for (const auto& other : members_) {
    if (!member->claim.exclusive || other->is_same_client(member->claim)) continue;
    // A client that has hung up still has its requests run. It loses only replies, which it may
    // never read.
    if (other->is_connected()) {
      log::warning("nbd.taken_over",
                   {{"connection", other->claim.connection}, {"by", member->claim.connection}});
      other->overtaken.store(true);
    }
    ::shutdown(other->socket, SHUT_RDWR);
  }
  members_.push_back(member);
  return std::make_unique<Writer>(*this, std::move(member), socket, hangups_.get());
}

bool WriteOrder::has_exclusive() {
  const MutexLock lock(mutex_);
  return std::ranges::any_of(members_, [](const auto& one) { return one->keeps_out({}); });
}

WriteOrder::Writer::Writer(WriteOrder& order, std::shared_ptr<Member> self, int socket, int hangups)
    : order_(order), self_(std::move(self)), socket_(socket), hangups_(hangups) {}

WriteOrder::Writer::~Writer() {
  const MutexLock lock(order_.mutex_);
  std::erase(order_.members_, self_);
  ++order_.generation_;
  (void)epoll_ctl(hangups_, EPOLL_CTL_DEL, socket_, nullptr);
}

WriteOrder::Admission WriteOrder::Writer::turn() noexcept {
  if (generation_ != order_.generation_.load()) {
    const MutexLock lock(order_.mutex_);
    generation_ = order_.generation_.load();
    events_.resize(order_.members_.size());
    others_ = order_.members_;
    std::erase_if(others_, [this](const auto& one) { return one == self_ || one->slots.empty(); });
  }
  if (events_.size() == 1 && !overtaken()) return Admission::kGo;
  const int count = epoll_wait(hangups_, events_.data(), static_cast<int>(events_.size()), 0);
  if (count <= 0) return count == 0 ? Admission::kGo : Admission::kWait;
  uint64_t first = UINT64_MAX;
  for (const epoll_event& event : std::span(events_).first(static_cast<size_t>(count))) {
    const uint64_t number = event.data.u64;
    first = std::min(first, number);
    if (number != self_->number) continue;
    hung_up_ = true;
    if ((event.events & EPOLLHUP) != 0 && overtaken()) return Admission::kDrop;
  }
  // Connections that have hung up finish in the order in which they joined.
  return first == self_->number ? Admission::kGo : Admission::kWait;
}

bool WriteOrder::Writer::admit(const Change& change) noexcept {
  bool admitted = true;
  for (const auto& other : others_) {
    if (!other->overtaken.load()) {
      other->overtaken.store(true);
      admitted = false;  // it may have been reset since turn(), and missed the flag
    }
    // A connection that has hung up must not wait for the others: they wait for it (rule 1).
    if (!hung_up_ && other->holds_back(change)) admitted = false;
  }
  return admitted;
}

void WriteOrder::Writer::publish(size_t slot, const Change& change) noexcept {
  if (self_->slots.empty()) return;
  Member::ChangeSlot& shown = self_->slots[slot];
  shown.offset.store(change.offset, std::memory_order_release);
  shown.arrived.store(change.arrived, std::memory_order_release);
  shown.end.store(change.end, std::memory_order_release);
  if (slot >= self_->slots_used.load(std::memory_order_relaxed)) {
    self_->slots_used.store(slot + 1, std::memory_order_release);
  }
}

void WriteOrder::Writer::clear(size_t slot) noexcept {
  if (!self_->slots.empty()) self_->slots[slot].end.store(0, std::memory_order_release);
}

bool WriteOrder::Writer::overtaken() const noexcept {
  return self_->overtaken.load();
}

}  // namespace strata::nbd
