#include "common/front/recent_requests.h"

#include <algorithm>

namespace strata::front {
namespace {

// What follows the mark, up to one of the ends.
std::string_view after_mark(std::string_view text, std::string_view mark, std::string_view ends) {
  const size_t at = text.find(mark);
  if (at == std::string_view::npos) return {};
  text.remove_prefix(at + mark.size());
  return text.substr(0, text.find_first_of(ends));
}

}  // namespace

std::string_view claimed_access_key(const http::RequestHead& head) noexcept {
  const std::string_view header = head.fields.get("authorization");
  if (header.starts_with("AWS ")) return after_mark(header, "AWS ", ":");  // Signature Version 2
  if (!header.empty()) return after_mark(header, "Credential=", "/,");
  const std::string_view in_url = after_mark(head.query, "X-Amz-Credential=", "%/&");
  return in_url.empty() ? after_mark(head.query, "AWSAccessKeyId=", "&") : in_url;
}

void RecentRequests::add(const http::ExchangeRecord& record) noexcept {
  const auto now = std::chrono::system_clock::now().time_since_epoch();
  const std::string_view access_key =
      record.head == nullptr ? std::string_view() : claimed_access_key(*record.head);
  const std::lock_guard lock(mutex_);
  if (requests_.empty()) requests_.resize(kKept);
  RecentRequest& kept = requests_[++last_ % kKept];
  kept.id = last_;
  kept.time_ms = std::chrono::duration_cast<std::chrono::milliseconds>(now).count();
  kept.api = record.summary.api;
  kept.operation = record.summary.operation;
  kept.error = record.summary.error;
  kept.caller.set(record.summary.caller);
  kept.status = record.status;
  kept.elapsed_us = std::chrono::duration_cast<std::chrono::microseconds>(record.elapsed).count();
  kept.bytes_in = record.request_bytes;
  kept.bytes_out = record.response_bytes;
  kept.method.set(record.method);
  kept.access_key.set(access_key);
  kept.path.set(record.path);
}

std::vector<RecentRequest> RecentRequests::after(uint64_t id) const {
  const std::lock_guard lock(mutex_);
  std::vector<RecentRequest> out;
  const uint64_t gone = last_ > kKept ? last_ - kKept : 0;
  for (uint64_t number = std::max(id, gone) + 1; number <= last_; ++number) {
    out.push_back(requests_[number % kKept]);
  }
  return out;
}

}  // namespace strata::front
