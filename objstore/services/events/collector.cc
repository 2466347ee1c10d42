// Per-subscriber event buffers, with acknowledgement and expiry.
#include "objstore/services/events/collector.h"

#include <algorithm>

namespace strata::events {
namespace {

bool has_news(const EventBatch& batch) {
  return !batch.events.empty() || !batch.missed.empty();
}

}  // namespace

void Collector::keep(const object::Event& event) {
  std::string packed;
  const MutexLock lock(mutex_);
  expire_idle();
  size_t held = held_bytes();
  for (auto& [subscriber, buffer] : buffers_) {
    const auto subscribed = buffer.buckets.find(buffer.buckets.contains("") ? "" : event.bucket);
    if (subscribed == buffer.buckets.end()) continue;
    EventBatch& batch = buffer.filling;
    if (batch.events.size() >= kBatchBytesMax || held >= kHeldBytesMax) {
      ++batch.missed[*subscribed];
      continue;
    }
    if (packed.empty()) packed = pack_event(event);
    batch.events += packed;
    held += packed.size();
  }
}

std::string Collector::serve_fetch(const FetchRequest& request) {
  const MutexLock lock(mutex_);
  if (!set_wanted_) return {};
  fetched_.notify_all();
  if (request.buckets.empty()) buffers_.erase(request.subscriber);
  const bool is_new = !buffers_.contains(request.subscriber);
  if (request.buckets.empty() || (is_new && buffers_.size() >= kSubscribersMax)) {
    expire_idle();
    return {};
  }
  SubscriberBuffer& buffer = buffers_[request.subscriber];
  buffer.buckets = request.buckets;
  buffer.asked = clock_.steady_now();
  expire_idle();
  const auto ack = request.acks.find(id_);
  const bool has_ack = ack != request.acks.end();
  // The subscriber had expired, so an unknown number of events was lost.
  if (is_new && has_ack) buffer.filling.missed[""] = 1;
  if (is_new || (has_ack && ack->second == buffer.sent.number)) {
    buffer.sent = std::exchange(buffer.filling, {});
    buffer.sent.collector = id_;
    buffer.sent.number = ++last_batch_;
  }
  return pack_batch(buffer.sent);
}

void Collector::close(Deadline deadline) {
  const auto is_fetched = [](const auto& one) {
    return !has_news(one.second.filling) && !has_news(one.second.sent);
  };
  UniqueLock lock(mutex_);
  fetched_.wait_until(lock, deadline.when(),
                      [&]() REQUIRES(mutex_) { return std::ranges::all_of(buffers_, is_fetched); });
  buffers_.clear();
  expire_idle();
  set_wanted_ = nullptr;
}

void Collector::expire_idle() {
  const SteadyTime limit = clock_.steady_now() - kForgetAfter;
  std::erase_if(buffers_, [limit](const auto& one) { return one.second.asked < limit; });
  if (set_wanted_) set_wanted_(!buffers_.empty());
}

size_t Collector::held_bytes() const {
  size_t bytes = 0;
  for (const auto& [subscriber, buffer] : buffers_) {
    bytes += buffer.filling.events.size() + buffer.sent.events.size();
  }
  return bytes;
}

}  // namespace strata::events
