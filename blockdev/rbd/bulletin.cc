// PeerNotifier: the RADOS watch, notifications, and the decoding of their responses.
#include "blockdev/rbd/bulletin.h"

#include <cerrno>
#include <cstring>
#include <string_view>

#include "blockdev/rbd/records.h"
#include "common/ceph/silences.h"

namespace strata::rbd {
namespace {

constexpr std::string_view kNews = "changed";
constexpr std::string_view kQuestion = "alive";
// A peer that misses a notification polls the list anyway.
constexpr uint64_t kTellMs = 1000;

// Takes a number off the front, as Ceph writes it: the lowest byte first.
template <typename Number>
bool take_number(Bytes& rest, Number& into) {
  if (rest.size() < sizeof(Number)) return false;
  std::memcpy(&into, rest.data(), sizeof(Number));
  rest = rest.subspan(sizeof(Number));
  return true;
}

}  // namespace

std::set<uint64_t> answering_clients(Bytes answer) {
  std::set<uint64_t> out;
  uint32_t count = 0;
  if (!take_number(answer, count)) return {};
  for (uint32_t i = 0; i < count; ++i) {
    uint64_t client = 0;
    uint64_t watch = 0;
    uint32_t bytes = 0;
    if (!take_number(answer, client) || !take_number(answer, watch) ||
        !take_number(answer, bytes) || bytes > answer.size()) {
      return {};
    }
    answer = answer.subspan(bytes);
    out.insert(client);
  }
  return out;
}

Result<std::unique_ptr<Bulletin>> Bulletin::open(std::shared_ptr<Link> link,
                                                 std::function<void()> news) {
  std::unique_ptr<Bulletin> self(new Bulletin(std::move(link), std::move(news)));
  Link& to = *self->link_;
  const int result =
      to.pool().api().watch3(to.handle(), kRecordsObject, &self->watch_, &Bulletin::notified,
                             &Bulletin::ended, ceph::kWatchSeconds, self.get());
  if (result < 0) return to.error(result, "watching the list of volumes in the cluster");
  return self;
}

Bulletin::~Bulletin() {
  const ceph::RadosFunctions& api = link_->pool().api();
  if (watch_ != 0) (void)api.unwatch2(link_->handle(), watch_);
  // No call of ours is in flight after this.
  (void)api.watch_flush(link_->pool().cluster().handle());
}

void Bulletin::notified(void* bulletin, uint64_t notify, uint64_t watch, uint64_t /*from*/,
                        void* data, size_t bytes) {
  auto& self = *static_cast<Bulletin*>(bulletin);
  (void)self.link_->pool().api().notify_ack(self.link_->handle(), kRecordsObject, notify, watch,
                                            nullptr, 0);
  if (std::string_view(static_cast<const char*>(data), bytes) == kNews) self.news_();
}

void Bulletin::ended(void* bulletin, uint64_t /*watch*/, int error) {
  auto& self = *static_cast<Bulletin*>(bulletin);
  self.link_->note(error);
  self.broken_.store(true, std::memory_order_relaxed);
  self.news_();
}

void Bulletin::tell() {
  (void)link_->pool().api().notify2(link_->handle(), kRecordsObject, kNews.data(),
                                    static_cast<int>(kNews.size()), kTellMs, nullptr, nullptr);
}

Result<std::set<uint64_t>> Bulletin::living() {
  const ceph::RadosFunctions& api = link_->pool().api();
  char* answer = nullptr;
  size_t bytes = 0;
  const int result =
      api.notify2(link_->handle(), kRecordsObject, kQuestion.data(),
                  static_cast<int>(kQuestion.size()), kAnswerMax.count(), &answer, &bytes);
  std::set<uint64_t> out = answering_clients(as_bytes(std::string_view(answer, bytes)));
  api.buffer_free(answer);
  // After a timeout the response still lists the clients that did respond.
  if (result < 0 && result != -ETIMEDOUT) return link_->error(result, "asking who is alive");
  // If even this server is missing, the response says nothing about its peers.
  if (!out.contains(link_->pool().cluster().number())) {
    return Error(Code::kTimeout, "the cluster is too slow to tell which gateways live");
  }
  return out;
}

}  // namespace strata::rbd
