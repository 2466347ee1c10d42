// Offers and claims ports over abstract Unix sockets.
#include "common/gateway/port_offers.h"

#include <fmt/format.h>
#include <poll.h>
#include <sys/socket.h>
#include <sys/un.h>
#include <unistd.h>

#include <cerrno>

#include "common/base/thread.h"

namespace strata::gateway {
namespace {

constexpr int kClaimTimeoutMs = 1000;  // from connecting to sending the claim
constexpr int kGiveUpMs = 10'000;

// Binds or connects. Not valid if that fails.
UniqueFd offer_socket(uint16_t port, decltype(&::connect) use) {
  sockaddr_un address{};
  address.sun_family = AF_UNIX;
  fmt::format_to(&address.sun_path[1], "strata-default-port-{}-{}", geteuid(), port);
  UniqueFd fd(socket(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC | SOCK_NONBLOCK, 0));
  const auto* const raw = reinterpret_cast<const sockaddr*>(&address);
  return fd.valid() && use(fd.get(), raw, sizeof address) == 0 ? std::move(fd) : UniqueFd();
}

// Waits for one byte. False on timeout or end of stream.
bool wait_for_byte(int fd, int within_ms) {
  pollfd wait{fd, POLLIN, 0};
  char byte = 0;
  return poll(&wait, 1, within_ms) == 1 && recv(fd, &byte, 1, MSG_DONTWAIT) == 1;
}

bool is_of_same_user(int fd) {
  ucred peer{};
  socklen_t size = sizeof peer;
  return getsockopt(fd, SOL_SOCKET, SO_PEERCRED, &peer, &size) == 0 && peer.uid == geteuid();
}

}  // namespace

std::unique_ptr<PortOffers> PortOffers::make(const std::vector<Offer>& offers) {
  std::unique_ptr<PortOffers> self(new PortOffers());
  for (const Offer& offer : offers) {
    UniqueFd fd = offer_socket(offer.port, &::bind);
    if (fd.valid() && listen(fd.get(), SOMAXCONN) == 0) {
      self->offers_.emplace_back(std::move(fd), offer.give_up);
    }
  }
  if (self->offers_.empty()) return nullptr;
  Result<std::thread> thread = start_thread("ports", [raw = self.get()] { raw->serve(); });
  if (!thread.ok()) return nullptr;
  self->thread_ = std::move(*thread);
  return self;
}

PortOffers::~PortOffers() {
  if (!thread_.joinable()) return;
  shutdown(offers_.front().first.get(), SHUT_RDWR);
  thread_.join();
}

void PortOffers::serve() {
  std::vector<pollfd> waits;
  waits.reserve(offers_.size());
  for (const auto& [fd, give_up] : offers_) waits.push_back({fd.get(), POLLIN, 0});
  while (poll(waits.data(), waits.size(), -1) >= 0 || errno == EINTR) {
    for (size_t i = 0; i < waits.size(); ++i) {
      if ((waits[i].revents & POLLHUP) != 0) return;
      if ((waits[i].revents & POLLIN) == 0) continue;
      const UniqueFd claimant(accept4(waits[i].fd, nullptr, nullptr, SOCK_CLOEXEC));
      // Out of descriptors: back off, or the pending connection would wake this loop at once.
      if (!claimant.valid() && errno == EMFILE) (void)poll(nullptr, 0, kClaimTimeoutMs);
      if (claimant.valid() && is_of_same_user(claimant.get()) &&
          wait_for_byte(claimant.get(), kClaimTimeoutMs)) {
        offers_[i].second();
      }
    }
  }
}

bool is_offered(uint16_t port) {
  return offer_socket(port, &::connect).valid();
}

void take_offered(uint16_t port) {
  const UniqueFd fd = offer_socket(port, &::connect);
  if (fd.valid() && send(fd.get(), "!", 1, MSG_NOSIGNAL) == 1)
    (void)wait_for_byte(fd.get(), kGiveUpMs);
}

}  // namespace strata::gateway
