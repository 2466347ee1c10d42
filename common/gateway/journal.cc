// Packs request records into the ring buffer and reads them back.
#include "common/gateway/journal.h"

#include <algorithm>
#include <cstring>
#include <future>
#include <thread>

#include "common/base/strings.h"
#include "common/gateway/api.h"
#include "common/net/http/in_flight_request.h"

namespace strata::gateway {
namespace {

constexpr std::chrono::milliseconds kSettleTimeMax{200};
constexpr std::chrono::milliseconds kSettleStep{1};
constexpr size_t kResourceBytesMax = 255 + 1 + 1024;  // bucket, slash, key

// The text after `mark`, up to `end` or `or_end`.
std::string_view after_mark(std::string_view text, std::string_view mark, char end, char or_end) {
  const size_t at = text.find(mark);
  if (at == std::string_view::npos) return {};
  text.remove_prefix(at + mark.size());
  text = text.substr(0, text.find(end));
  return text.substr(0, text.find(or_end));
}

bool is_recorded(const http::Summary& summary) {
  return !api_of(summary).for_operators;
}

std::string_view at_most(std::string_view text, size_t bytes) noexcept {
  return text.substr(0, bytes);
}

// The ids of the requests on this loop that have begun their responses and are not recorded yet.
std::vector<std::string> responding_on(async::EventLoop& loop) {
  const auto promise = std::make_shared<std::promise<std::vector<std::string>>>();
  auto future = promise->get_future();
  loop.post([promise] { promise->set_value(http::InFlightRequest::responding(is_recorded)); });
  std::vector<std::string> ids = future.get();
  std::ranges::sort(ids);
  return ids;
}

}  // namespace

std::string_view claimed_access_key(const http::RequestHead& head) noexcept {
  const std::string_view header = head.headers.get("authorization");
  if (header.starts_with("AWS4-") || header.starts_with("GOOG4-")) {
    return after_mark(header, "Credential=", '/', ',');
  }
  // SCHEME NAME:SIGNATURE. Any other scheme has a token, of which nothing is kept.
  for (const std::string_view scheme : {"AWS ", "GOOG1 ", "SharedKey ", "SharedKeyLite "}) {
    if (header.starts_with(scheme)) return after_mark(header, scheme, ':', ':');
  }
  if (!header.empty() || head.query.empty()) return {};
  for (const std::string_view mark :
       {"X-Amz-Credential=", "X-Goog-Credential=", "AWSAccessKeyId=", "GoogleAccessId="}) {
    const std::string_view in_url = after_mark(head.query, mark, '&', '/');
    if (!in_url.empty()) return in_url.substr(0, std::min(in_url.find("%2F"), in_url.find("%2f")));
  }
  return {};
}

// Neither buffer is touched before use, so a quiet server keeps little of them resident.
Journal::Journal() : text_(new char[kTextBytes]) {
  static_assert(kRecordsMax * sizeof(Slot) + kTextBytes <= kMemoryBytes);
  slots_.reserve(kRecordsMax);
}

Journal::~Journal() = default;

void Journal::add(const http::ExchangeRecord& record) noexcept {
  using std::chrono::duration_cast;
  const http::Summary& summary = record.summary;
  if (!is_recorded(summary)) return;
  if (listener_ != nullptr) listener_->count(record);
  if (!summary.ignored.empty()) ignored_.add(summary, record.request_id);
  const std::array<std::string_view, kTexts> texts = {
      at_most(record.request_id, 32),
      at_most(record.method, 16),
      at_most(record.head == nullptr ? std::string_view() : claimed_access_key(*record.head), 128),
      at_most(summary.caller, 700),
      at_most(record.peer, 64),
      at_most(summary.rule, 64),
      at_most(record.path, 200),
      at_most(summary.resource, kResourceBytesMax),
      summary.ignored};
  size_t bytes = 0;
  for (const std::string_view text : texts) bytes += text.size();
  const auto now = std::chrono::system_clock::now().time_since_epoch();

  const MutexLock lock(mutex_);
  const uint64_t id = last_id() + 1;
  // A record's strings are contiguous: they never wrap around the ring.
  if (const size_t left = kTextBytes - text_end_ % kTextBytes; left < bytes) text_end_ += left;
  const uint64_t text_at = text_end_;
  text_end_ += bytes;
  if (id - gone_ > kRecordsMax) ++gone_;
  while (gone_ + 1 < id && text_end_ - slots_[gone_ % kRecordsMax].text_at > kTextBytes) ++gone_;
  Slot& slot = id <= kRecordsMax ? slots_.emplace_back() : slots_[(id - 1) % kRecordsMax];
  slot.info = {.id = id,
               .time_ms = duration_cast<std::chrono::milliseconds>(now).count(),
               .status = record.status,
               .elapsed_us = duration_cast<std::chrono::microseconds>(record.elapsed).count(),
               .held_us = duration_cast<std::chrono::microseconds>(summary.held).count(),
               .bytes_in = record.request_bytes,
               .bytes_out = record.response_bytes};
  slot.names = {api_of(summary).name, summary.operation, summary.error};
  slot.text_at = text_at;
  char* to = text_.get() + text_at % kTextBytes;
  for (size_t i = 0; i < kTexts; ++i) {
    slot.sizes[i] = static_cast<uint16_t>(texts[i].size());
    if (!texts[i].empty()) std::memcpy(to, texts[i].data(), texts[i].size());
    to += texts[i].size();
  }
  last_.store(id, std::memory_order_relaxed);
}

JournalRecord Journal::unpack(const Slot& slot) const {
  JournalRecord out;
  static_cast<RecordInfo&>(out) = slot.info;
  std::tie(out.api, out.operation, out.error) = slot.names;
  std::string ignored;
  const std::array<std::string*, kTexts> texts = {&out.request_id, &out.method, &out.access_key,
                                                  &out.caller,     &out.peer,   &out.rule,
                                                  &out.path,       &out.bucket, &ignored};
  const char* from = text_.get() + slot.text_at % kTextBytes;
  for (size_t i = 0; i < kTexts; ++i) {
    texts[i]->assign(from, slot.sizes[i]);
    from += slot.sizes[i];
  }
  for (std::string_view rest = ignored; !rest.empty();) {
    out.ignored.emplace_back(take_until(rest, ' '));
  }
  if (const size_t slash = out.bucket.find('/'); slash != std::string::npos) {
    out.key = out.bucket.substr(slash + 1);
    out.bucket.resize(slash);
  }
  return out;
}

JournalPage Journal::after(uint64_t id, size_t most) const {
  JournalPage page;
  const MutexLock lock(mutex_);
  const uint64_t wanted = std::clamp(id, cleared_, last_id());
  page.last_id = std::max(wanted, gone_);
  page.lost = page.last_id - wanted;
  while (page.last_id < last_id() && page.records.size() < most) {
    page.records.push_back(unpack(slots_[page.last_id++ % kRecordsMax]));
  }
  return page;
}

void Journal::settle() const {
  if (async::EventLoop::inside_any()) return;
  const Deadline end = Deadline::after(kSettleTimeMax);
  for (async::EventLoop* const loop : loops_) {
    std::vector<std::string> awaited = responding_on(*loop);
    // Each loop is asked once more at least, however much of the time the others took.
    for (bool in_time = true; in_time && !awaited.empty();) {
      in_time = !end.passed(std::chrono::steady_clock::now());
      std::this_thread::sleep_for(kSettleStep);
      const std::vector<std::string> still = responding_on(*loop);
      std::erase_if(awaited,
                    [&](const std::string& id) { return !std::ranges::binary_search(still, id); });
    }
  }
}

void Journal::clear() {
  settle();
  const MutexLock lock(mutex_);
  gone_ = cleared_ = last_id();
}

}  // namespace strata::gateway
