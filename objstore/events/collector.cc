// Per-subscriber event buffers, with acknowledgement and expiry.
#include "objstore/events/collector.h"

#include <algorithm>

namespace strata::events {
namespace {

bool has_news(const Parcel& parcel) {
  return !parcel.events.empty() || !parcel.missed.empty();
}

}  // namespace

void Collector::keep(const object::Event& event) {
  std::string packed;
  const MutexLock lock(mutex_);
  forget_silent();
  size_t held = held_bytes();
  for (auto& [gatherer, shelf] : shelves_) {
    const auto wished = shelf.buckets.find(shelf.buckets.contains("") ? "" : event.bucket);
    if (wished == shelf.buckets.end()) continue;
    Parcel& parcel = shelf.filling;
    if (parcel.events.size() >= kParcelBytesMax || held >= kHeldBytesMax) {
      ++parcel.missed[*wished];
      continue;
    }
    if (packed.empty()) packed = pack_event(event);
    parcel.events += packed;
    held += packed.size();
  }
}

std::string Collector::hand_over(const Wish& wish) {
  const MutexLock lock(mutex_);
  if (!set_wanted_) return {};
  fetched_.notify_all();
  if (wish.buckets.empty()) shelves_.erase(wish.gatherer);
  const bool is_new = !shelves_.contains(wish.gatherer);
  if (wish.buckets.empty() || (is_new && shelves_.size() >= kGatherersMax)) {
    forget_silent();
    return {};
  }
  Shelf& shelf = shelves_[wish.gatherer];
  shelf.buckets = wish.buckets;
  shelf.asked = clock_.steady_now();
  forget_silent();
  const auto receipt = wish.receipts.find(id_);
  const bool has_receipt = receipt != wish.receipts.end();
  // The subscriber had expired, so an unknown number of events was lost.
  if (is_new && has_receipt) shelf.filling.missed[""] = 1;
  if (is_new || (has_receipt && receipt->second == shelf.sent.number)) {
    shelf.sent = std::exchange(shelf.filling, {});
    shelf.sent.collector = id_;
    shelf.sent.number = ++last_parcel_;
  }
  return pack_parcel(shelf.sent);
}

void Collector::close(Deadline deadline) {
  const auto is_fetched = [](const auto& one) {
    return !has_news(one.second.filling) && !has_news(one.second.sent);
  };
  UniqueLock lock(mutex_);
  fetched_.wait_until(lock, deadline.when(),
                      [&]() REQUIRES(mutex_) { return std::ranges::all_of(shelves_, is_fetched); });
  shelves_.clear();
  forget_silent();
  set_wanted_ = nullptr;
}

void Collector::forget_silent() {
  const SteadyTime limit = clock_.steady_now() - kForgetAfter;
  std::erase_if(shelves_, [limit](const auto& one) { return one.second.asked < limit; });
  if (set_wanted_) set_wanted_(!shelves_.empty());
}

size_t Collector::held_bytes() const {
  size_t bytes = 0;
  for (const auto& [gatherer, shelf] : shelves_) {
    bytes += shelf.filling.events.size() + shelf.sent.events.size();
  }
  return bytes;
}

}  // namespace strata::events
