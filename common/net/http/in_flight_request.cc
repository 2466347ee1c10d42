// The thread-local intrusive list of in-flight requests.
#include "common/net/http/in_flight_request.h"

namespace strata::http {
namespace {

thread_local InFlightRequest* newest_in_flight = nullptr;
thread_local size_t with_storage_use = 0;

}  // namespace

InFlightRequest::InFlightRequest(Exchange& exchange) noexcept
    : exchange_(exchange), next_(newest_in_flight), link_(&newest_in_flight) {
  if (next_ != nullptr) next_->link_ = &next_;
  newest_in_flight = this;
}

InFlightRequest::~InFlightRequest() {
  *link_ = next_;
  if (next_ != nullptr) next_->link_ = link_;
  if (!storage_.storage_class.empty()) --with_storage_use;
}

std::vector<std::string> InFlightRequest::responding(bool (*wanted)(const Summary&)) {
  std::vector<std::string> ids;
  for (const InFlightRequest* one = newest_in_flight; one != nullptr; one = one->next_) {
    Exchange& exchange = one->exchange_;
    if (exchange.responded() && wanted(exchange.summary())) ids.push_back(exchange.request_id());
  }
  return ids;
}

InFlightRequest* InFlightRequest::find(const Summary& summary) noexcept {
  InFlightRequest* one = newest_in_flight;
  while (one != nullptr && &one->exchange_.summary() != &summary) one = one->next_;
  return one;
}

void InFlightRequest::record_storage(const Summary& summary, StorageUse use) noexcept {
  InFlightRequest* const one = use.storage_class.empty() ? nullptr : find(summary);
  if (one == nullptr) return;
  if (one->storage_.storage_class.empty()) ++with_storage_use;
  one->storage_ = use;
}

StorageUse InFlightRequest::storage_of(const Summary& summary) noexcept {
  const InFlightRequest* const one = with_storage_use == 0 ? nullptr : find(summary);
  return one == nullptr ? StorageUse() : one->storage_;
}

}  // namespace strata::http
