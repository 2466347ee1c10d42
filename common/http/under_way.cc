// The thread-local intrusive list of in-flight requests.
#include "common/http/under_way.h"

namespace strata::http {
namespace {

thread_local UnderWay* newest_under_way = nullptr;
thread_local size_t with_storage_use = 0;

}  // namespace

UnderWay::UnderWay(Exchange& exchange) noexcept
    : exchange_(exchange), next_(newest_under_way), link_(&newest_under_way) {
  if (next_ != nullptr) next_->link_ = &next_;
  newest_under_way = this;
}

UnderWay::~UnderWay() {
  *link_ = next_;
  if (next_ != nullptr) next_->link_ = link_;
  if (!storage_.storage_class.empty()) --with_storage_use;
}

std::vector<std::string> UnderWay::answering(bool (*wanted)(const Summary&)) {
  std::vector<std::string> ids;
  for (const UnderWay* one = newest_under_way; one != nullptr; one = one->next_) {
    Exchange& exchange = one->exchange_;
    if (exchange.responded() && wanted(exchange.summary())) ids.push_back(exchange.request_id());
  }
  return ids;
}

UnderWay* UnderWay::find(const Summary& summary) noexcept {
  UnderWay* one = newest_under_way;
  while (one != nullptr && &one->exchange_.summary() != &summary) one = one->next_;
  return one;
}

void UnderWay::note_storage(const Summary& summary, StorageUse use) noexcept {
  UnderWay* const one = use.storage_class.empty() ? nullptr : find(summary);
  if (one == nullptr) return;
  if (one->storage_.storage_class.empty()) ++with_storage_use;
  one->storage_ = use;
}

StorageUse UnderWay::storage_of(const Summary& summary) noexcept {
  const UnderWay* const one = with_storage_use == 0 ? nullptr : find(summary);
  return one == nullptr ? StorageUse() : one->storage_;
}

}  // namespace strata::http
