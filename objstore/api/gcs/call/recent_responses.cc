// Identifies repeated requests, and evicts the oldest responses first.
#include "objstore/api/gcs/call/recent_responses.h"

#include <fmt/format.h>

#include <utility>

#include "common/base/digest/checksum.h"
#include "objstore/api/gcs/call/call.h"

namespace strata::gcs {

namespace {

constexpr std::chrono::minutes kResponseLifetime{2};
constexpr size_t kRecentResponseBytesMax = 4 * kMiB;

// The bucket's creation time keeps a response from outliving its bucket, as in a reset.
std::string id_of_attempt(const Call& call, std::string_view token) {
  const std::string text =
      fmt::format("{}\n{}\n{}\n{}?{}", token,
                  call.caller.is_anonymous() ? std::string() : call.caller.principal->arn,
                  call.bucket.created.time_since_epoch().count(), call.head.path, call.head.query);
  return digest::sha256(as_bytes(text));
}

}  // namespace

ResponseTask RecentResponses::run_once(const Call& call, OperationHandler handler) {
  const std::string_view token = call.head.headers.get("x-goog-gcs-idempotency-token");
  if (token.empty()) co_return co_await handler(call);
  const std::string id = id_of_attempt(call, token);
  const async::KeyMutex::Guard alone = co_await running_.lock(id);
  std::optional<std::string> earlier = find(id, call.service.clock.wall_now());
  if (earlier) co_return json_response(std::move(*earlier));
  CO_TRY_ASSIGN(Response response, co_await handler(call));
  add(id, {response.body, call.service.clock.wall_now() + kResponseLifetime});
  co_return std::move(response);
}

std::optional<std::string> RecentResponses::find(const std::string& id, object::WallTime now) {
  const MutexLock lock(mutex_);
  while (!by_age_.empty() && by_age_.front()->second.expires <= now) drop_oldest();
  const auto found = entries_.find(id);
  if (found == entries_.end()) return std::nullopt;
  return found->second.document;
}

// The id is new: its lock has been held since find() missed it.
void RecentResponses::add(const std::string& id, Entry entry) {
  const MutexLock lock(mutex_);
  bytes_ += entry.document.size();
  by_age_.push_back(entries_.emplace(id, std::move(entry)).first);
  while (bytes_ > kRecentResponseBytesMax) drop_oldest();
}

void RecentResponses::drop_oldest() {
  bytes_ -= by_age_.front()->second.document.size();
  entries_.erase(by_age_.front());
  by_age_.pop_front();
}

}  // namespace strata::gcs
