// The rows of resources, and counting them page by page.
#include "objstore/services/queues/catalog.h"

#include <algorithm>

#include "objstore/services/queues/named_rows.h"

namespace strata::queues {
namespace {

constexpr size_t kCountedPrefixesMax = 1000;

}  // namespace

std::string text_at(const Texts& texts, const std::string& name) {
  const auto found = texts.find(name);
  return found == texts.end() ? std::string() : found->second;
}

void MoveTask::end(std::string_view reason) {
  if (!is_active()) return;
  status = status == kCancelling ? "CANCELLED" : "COMPLETED";
  if (!reason.empty()) status = "FAILED";
  failure = reason;
  allowed.clear();
}

const Subscriber* Resource::subscriber(std::string_view subscription_arn) const {
  const auto found = std::ranges::find(subscribers, subscription_arn, &Subscriber::arn);
  return found == subscribers.end() ? nullptr : &*found;
}

Catalog::Catalog(store::Store& store) : Table(make_named_rows(store, RowKind::kResource)) {}

async::Task<Result<std::optional<Resource>>> Catalog::find_confirmed(std::string arn) {
  CO_TRY_ASSIGN(std::optional<Resource> found, co_await find(arn));
  if (found) co_return std::move(found);
  const std::string from_start;
  CO_TRY_ASSIGN(std::vector<Resource> listed, co_await list(arn, from_start, 1));
  if (!listed.empty() && listed.front().arn == arn) found = std::move(listed.front());
  co_return std::move(found);
}

async::Task<Result<bool>> Catalog::take_capacity(std::string prefix, size_t limit) {
  const async::KeyMutex::Guard guard = co_await counting_.lock(prefix);
  {
    const MutexLock lock(capacity_mutex_);
    if (capacity_.size() >= kCountedPrefixesMax) capacity_.clear();
    if (size_t& capacity = capacity_[prefix]; capacity > 0) {
      --capacity;
      co_return true;
    }
  }
  size_t count = 0;
  std::string after;
  while (true) {
    CO_TRY_ASSIGN(const auto page, co_await untyped().list(prefix, after, kNamedRowsPerPage));
    count += page.size();
    if (count >= limit) co_return false;
    if (page.size() < kNamedRowsPerPage) break;
    after = page.back().name;
  }
  const MutexLock lock(capacity_mutex_);
  capacity_[prefix] = (limit - count) / 8;
  co_return true;
}

async::Task<Status> Catalog::wipe() {
  return remove_named_rows(untyped(), nullptr);
}

}  // namespace strata::queues
