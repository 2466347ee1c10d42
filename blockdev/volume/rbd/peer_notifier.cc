// PeerNotifier: the RADOS watch, notifications, and the decoding of their responses.
#include "blockdev/volume/rbd/peer_notifier.h"

#include <cerrno>
#include <cstring>
#include <string_view>

#include "blockdev/volume/rbd/records.h"
#include "common/net/ceph/failure_detector.h"

namespace strata::rbd {
namespace {

constexpr std::string_view kNews = "changed";
constexpr std::string_view kProbeMessage = "alive";
// A peer that misses a notification polls the list anyway.
constexpr uint64_t kNotifyTimeoutMs = 1000;

// Consumes a little-endian number, as Ceph encodes it.
template <typename Number>
bool take_number(Bytes& rest, Number& into) {
  if (rest.size() < sizeof(Number)) return false;
  std::memcpy(&into, rest.data(), sizeof(Number));
  rest = rest.subspan(sizeof(Number));
  return true;
}

}  // namespace

std::set<uint64_t> responding_clients(Bytes response) {
  std::set<uint64_t> out;
  uint32_t count = 0;
  if (!take_number(response, count)) return {};
  for (uint32_t i = 0; i < count; ++i) {
    uint64_t client = 0;
    uint64_t watch = 0;
    uint32_t bytes = 0;
    if (!take_number(response, client) || !take_number(response, watch) ||
        !take_number(response, bytes) || bytes > response.size()) {
      return {};
    }
    response = response.subspan(bytes);
    out.insert(client);
  }
  return out;
}

Result<std::unique_ptr<PeerNotifier>> PeerNotifier::open(std::shared_ptr<Connection> connection,
                                                         std::function<void()> news) {
  std::unique_ptr<PeerNotifier> self(new PeerNotifier(std::move(connection), std::move(news)));
  Connection& to = *self->connection_;
  const int result =
      to.pool().api().watch3(to.handle(), kRecordsObject, &self->watch_, &PeerNotifier::notified,
                             &PeerNotifier::ended, ceph::kWatchSeconds, self.get());
  if (result < 0) return to.error(result, "watching the list of volumes in the cluster");
  return self;
}

PeerNotifier::~PeerNotifier() {
  const ceph::RadosFunctions& api = connection_->pool().api();
  if (watch_ != 0) (void)api.unwatch2(connection_->handle(), watch_);
  // Waits until none of our watch callbacks is running.
  (void)api.watch_flush(connection_->pool().cluster().handle());
}

void PeerNotifier::notified(void* notifier, uint64_t notify, uint64_t watch, uint64_t /*from*/,
                            void* data, size_t bytes) {
  auto& self = *static_cast<PeerNotifier*>(notifier);
  (void)self.connection_->pool().api().notify_ack(self.connection_->handle(), kRecordsObject,
                                                  notify, watch, nullptr, 0);
  if (std::string_view(static_cast<const char*>(data), bytes) == kNews) self.news_();
}

void PeerNotifier::ended(void* notifier, uint64_t /*watch*/, int error) {
  auto& self = *static_cast<PeerNotifier*>(notifier);
  self.connection_->record_result(error);
  self.broken_.store(true, std::memory_order_relaxed);
  self.news_();
}

void PeerNotifier::announce() {
  (void)connection_->pool().api().notify2(connection_->handle(), kRecordsObject, kNews.data(),
                                          static_cast<int>(kNews.size()), kNotifyTimeoutMs, nullptr,
                                          nullptr);
}

Result<std::set<uint64_t>> PeerNotifier::live_clients() {
  const ceph::RadosFunctions& api = connection_->pool().api();
  char* response = nullptr;
  size_t bytes = 0;
  const int result = api.notify2(connection_->handle(), kRecordsObject, kProbeMessage.data(),
                                 static_cast<int>(kProbeMessage.size()), kResponseTimeout.count(),
                                 &response, &bytes);
  std::set<uint64_t> out = responding_clients(as_bytes(std::string_view(response, bytes)));
  api.buffer_free(response);
  // After a timeout the response still lists the clients that did respond.
  if (result < 0 && result != -ETIMEDOUT) return connection_->error(result, "asking who is alive");
  // If even this server is missing, the response says nothing about its peers.
  if (!out.contains(connection_->pool().cluster().number())) {
    return Error(Code::kTimeout, "the cluster is too slow to tell which gateways live");
  }
  return out;
}

}  // namespace strata::rbd
