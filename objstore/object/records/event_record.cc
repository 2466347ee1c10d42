// The binary encoding of events and subscriptions; also implements event.h.
#include "objstore/object/records/event_record.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>

#include "objstore/object/records/names.h"

namespace strata::object {
namespace {

constexpr uint8_t kEventFormat = 1;
constexpr uint8_t kParkedFormat = 1;

// A text of the cause that only one format needs. It is stored among the extras of the
// subscription, where older servers ignore it.
struct CauseExtra {
  PayloadFormat format;
  const char* name;
  std::string Cause::* text;
};
constexpr CauseExtra kCauseExtras[] = {
    {PayloadFormat::kAws, "trace", &Cause::trace_header},
    {PayloadFormat::kMinio, "login", &Cause::login},
    {PayloadFormat::kAzure, "client-request", &Cause::client_request_id}};

const CauseExtra* cause_extra_of(PayloadFormat format) noexcept {
  const auto* const found = std::ranges::find(kCauseExtras, format, &CauseExtra::format);
  return found == std::end(kCauseExtras) ? nullptr : found;
}

constexpr auto kCauseTexts =
    std::to_array({&Cause::api, &Cause::operation, &Cause::request_id, &Cause::account,
                   &Cause::principal, &Cause::address, &Cause::host, &Cause::user_agent});

constexpr std::array<std::string_view, kEventKindsMax> kEventKindNames =
    std::to_array<std::string_view>({"put",
                                     "post",
                                     "copy",
                                     "complete",
                                     "undelete",
                                     "write",
                                     "delete",
                                     "delete-marker",
                                     "expire",
                                     "expire-marker",
                                     "overwritten",
                                     "archived",
                                     "transition",
                                     "tags-put",
                                     "tags-delete",
                                     "acl-put",
                                     "retention",
                                     "legal-hold",
                                     "metadata",
                                     "restore-begun",
                                     "restore-completed",
                                     "restore-expired",
                                     "snapshot",
                                     "test",
                                     "call"});

class LifecycleCause final : public CauseSource {
 public:
  [[nodiscard]] Cause cause() const override { return {.api = std::string(kLifecycleApi)}; }
};

// Writes the subscription fields that a pending event needs.
void write_delivery_fields(RecordWriter& out, const Subscription& subscription,
                           const Cause& cause = {}) {
  out.text(subscription.id);
  out.u8(static_cast<uint8_t>(subscription.format));
  const CauseExtra* const extra = cause_extra_of(subscription.format);
  if (extra != nullptr && !(cause.*extra->text).empty() &&
      (cause.*extra->text).size() <= kSubscriptionExtrasBytesMax) {
    out.varint(subscription.extras.size() + 1);
    out.text(extra->name);
    out.text(cause.*extra->text);
  } else {
    out.varint(subscription.extras.size());
  }
  for (const auto& [name, value] : subscription.extras) {
    out.text(name);
    out.text(value);
  }
}

void read_delivery_fields(RecordReader& in, Subscription& subscription) {
  subscription.id = in.text(kSubscriptionIdBytesMax);
  const uint8_t format = in.u8();
  if (format == 0 || format > static_cast<uint8_t>(PayloadFormat::kAzure)) in.fail();
  subscription.format = static_cast<PayloadFormat>(format);
  const uint64_t count = in.varint(kSubscriptionExtrasBytesMax);
  for (uint64_t i = 0; i < count && in.ok(); ++i) {
    std::string name(in.text(kSubscriptionExtrasBytesMax));
    subscription.extras[std::move(name)] = in.text(kSubscriptionExtrasBytesMax);
  }
}

Status check_subscription(const Subscription& subscription) {
  const auto refuse = [](std::string_view what, size_t bytes) {
    return Error(Code::kInvalidArgument,
                 fmt::format("{} of a subscription can have {} bytes at most", what, bytes));
  };
  if (subscription.id.size() > kSubscriptionIdBytesMax) {
    return refuse("the id", kSubscriptionIdBytesMax);
  }
  if (std::max(subscription.prefix.size(), subscription.suffix.size()) > kKeyBytesMax) {
    return refuse("a filter", kKeyBytesMax);
  }
  if (subscription.target.size() > kTargetNameBytesMax) {
    return refuse("the target", kTargetNameBytesMax);
  }
  if (subscription.target.empty() || subscription.target.find('\0') != std::string::npos) {
    return Error(Code::kInvalidArgument, "the target of a subscription has no valid name");
  }
  size_t bytes = 0;
  for (const auto& [name, value] : subscription.extras) {
    bytes += std::max<size_t>(1, name.size() + value.size());
  }
  if (bytes <= kSubscriptionExtrasBytesMax) return {};
  return refuse("the attributes", kSubscriptionExtrasBytesMax);
}

// Encodes the metadata as the record of an empty object, since an event refers to no data.
std::string encode_described(const ObjectInfo& info) {
  ObjectRecord record;
  record.stamp = store::Sequence(info.generation);
  record.version_id = info.version_id;
  record.modified = info.modified;
  record.etag = info.etag;
  record.attributes = info.attributes;
  record.checksums = info.checksums;
  record.later_crc32c = info.later_crc32c;
  record.extras = info.extras;
  record.marks.delete_marker = info.delete_marker;
  record.marks.metageneration = info.metageneration;
  return encode(record);
}

}  // namespace

std::string_view event_kind_name(EventKind kind) noexcept {
  const size_t index = static_cast<size_t>(kind) - 1;
  return index < kEventKindNames.size() ? kEventKindNames[index] : "unknown";
}

const CauseSource* lifecycle_cause() noexcept {
  static const LifecycleCause kCause;
  return &kCause;
}

Result<std::vector<Subscription>> subscriptions_in(const BucketSettings& settings) {
  std::vector<Subscription> all;
  const std::string* const document = settings.find(BucketSetting::kSubscriptions);
  if (document == nullptr) return all;
  RecordReader in(*document);
  TRY(read_record_version(in, kEventFormat, "a bucket's subscriptions"));
  all.resize(in.varint(kSubscriptionsMax));
  for (Subscription& subscription : all) {
    read_delivery_fields(in, subscription);
    subscription.kinds.bits = static_cast<uint32_t>(in.varint(UINT32_MAX));
    subscription.prefix = in.text(kKeyBytesMax);
    subscription.suffix = in.text(kKeyBytesMax);
    subscription.target = in.text(kTargetNameBytesMax);
  }
  if (!in.ok() || !in.at_end()) return record_corrupt("a bucket's subscriptions");
  return all;
}

Status replace_subscriptions(BucketSettings& settings, std::initializer_list<PayloadFormat> formats,
                             std::vector<Subscription> subscriptions) {
  TRY_ASSIGN(std::vector<Subscription> all, subscriptions_in(settings));
  std::erase_if(all, [formats](const Subscription& one) {
    return std::ranges::find(formats, one.format) != formats.end();
  });
  std::ranges::move(subscriptions, std::back_inserter(all));
  RecordWriter out;
  out.u8(kEventFormat);
  out.varint(all.size());
  for (const Subscription& subscription : all) {
    TRY(check_subscription(subscription));
    write_delivery_fields(out, subscription);
    out.varint(subscription.kinds.bits);
    out.text(subscription.prefix);
    out.text(subscription.suffix);
    out.text(subscription.target);
  }
  std::optional<std::string> document = std::move(out).take();
  if (all.size() > kSubscriptionsMax || document->size() > kBucketSettingBytesMax) {
    return Error(Code::kInvalidArgument,
                 fmt::format("a bucket has at most {} subscriptions, of {} bytes together",
                             kSubscriptionsMax, kBucketSettingBytesMax));
  }
  if (all.empty()) document.reset();
  settings.set(BucketSetting::kSubscriptions, std::move(document));
  return {};
}

std::string encode_event(const Event& event, const Subscription& subscription, uint64_t previous) {
  RecordWriter out;
  out.u8(kEventFormat);
  out.u8(static_cast<uint8_t>(event.kind));
  out.time(event.time);
  out.varint(event.sequencer);
  out.varint(previous);
  out.text(event.region);
  out.text(event.bucket_owner);
  out.boolean(event.versioned);
  out.varint(event.other_generation);
  out.varint(event.object.size_bytes);
  out.varint(event.object.parts);
  out.text(encode_described(event.object));
  for (const auto text : kCauseTexts) {
    out.text(std::string_view(event.cause.*text).substr(0, kCauseTextBytesMax));
  }
  write_delivery_fields(out, subscription, event.cause);
  return std::move(out).take();
}

std::string encode_parked(const ParkedRecord& record) {
  RecordWriter out;
  out.u8(kParkedFormat);
  out.text(record.reason.substr(0, kParkedReasonBytesMax));
  out.text(record.event);
  return std::move(out).take();
}

Result<ParkedRecord> decode_parked(std::string_view value) {
  RecordReader in(value);
  TRY(read_record_version(in, kParkedFormat, "a parked event"));
  ParkedRecord record;
  record.reason = in.text(kParkedReasonBytesMax);
  record.event = in.text(store::kRowValueBytesMax);
  if (!in.ok() || !in.at_end()) return record_corrupt("a parked event");
  return record;
}

Result<EventRecord> decode_event(std::string_view name, std::string_view value) {
  const std::optional<rows::RowName> row = rows::parse(name);
  if (!row || row->kind != rows::RowName::Kind::kEvent) return record_corrupt("an event");
  if (row->parked) {
    TRY_ASSIGN(const ParkedRecord parked, decode_parked(value));
    value = parked.event;
  }
  RecordReader in(value);
  TRY(read_record_version(in, kEventFormat, "an event"));
  EventRecord record;
  Event& event = record.notice.event;
  const uint8_t kind = in.u8();
  if (kind == 0 || kind > kEventKindsMax) in.fail();
  event.kind = static_cast<EventKind>(kind);
  event.time = in.time();
  event.sequencer = in.varint();
  record.previous = in.varint();
  event.bucket = row->bucket;
  event.region = in.text(kRegionBytesMax);
  event.bucket_owner = in.text(kAccountBytesMax);
  event.versioned = in.boolean();
  event.other_generation = in.varint();
  const uint64_t size_bytes = in.varint(kObjectBytesMax);
  const uint64_t parts = in.varint(kPartNumberMax);
  const std::string_view described = in.text(store::kRowValueBytesMax);
  for (const auto text : kCauseTexts) event.cause.*text = in.text(kCauseTextBytesMax);
  read_delivery_fields(in, record.notice.subscription);
  if (const CauseExtra* const extra = cause_extra_of(record.notice.subscription.format)) {
    auto stored = record.notice.subscription.extras.extract(extra->name);
    if (stored) event.cause.*extra->text = std::move(stored.mapped());
  }
  record.notice.subscription.target = row->target;
  if (!in.ok() || !in.at_end()) return record_corrupt("an event");
  TRY_ASSIGN(ObjectRecord object, decode_object(described));
  event.object = object.take_info(std::string(row->key));
  event.object.size_bytes = size_bytes;
  event.object.parts = static_cast<uint32_t>(parts);
  return record;
}

}  // namespace strata::object
