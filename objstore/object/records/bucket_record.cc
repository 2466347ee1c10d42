// The versioned binary encoding of bucket records.
#include "objstore/object/records/bucket_record.h"

#include "objstore/object/records/names.h"
#include "objstore/object/records/record_io.h"

namespace strata::object {

namespace {

// Format versions. Version 2 adds the owner and settings.
constexpr uint8_t kPlainBucket = 1;
constexpr uint8_t kConfigured = 2;
// Version 3 adds the setting kinds above kSecondKindsMax.
constexpr uint8_t kLaterKinds = 3;
constexpr uint8_t kSecondKindsMax = 11;
// Version 4 adds the setting kinds above kThirdKindsMax.
constexpr uint8_t kLatestKinds = 4;
constexpr uint8_t kThirdKindsMax = 16;
// Version 5 adds subscriptions. Releases that would not raise their events must not open it.
constexpr uint8_t kSubscribed = 5;
// Version 6 adds replication, logging, Requester Pays and the intent to change a tree.
constexpr uint8_t kReplicating = 6;

uint8_t version_of(const BucketRecord& record) noexcept {
  for (const BucketSetting kind : {BucketSetting::kReplication, BucketSetting::kLogging,
                                   BucketSetting::kRequesterPays, BucketSetting::kTreeIntent}) {
    if (record.settings.find(kind) != nullptr) return kReplicating;
  }
  if (record.settings.find(BucketSetting::kSubscriptions) != nullptr) return kSubscribed;
  for (uint8_t kind = kBucketSettingsMax; kind > kSecondKindsMax; --kind) {
    if (record.settings.find(static_cast<BucketSetting>(kind)) == nullptr) continue;
    return kind > kThirdKindsMax ? kLatestKinds : kLaterKinds;
  }
  return record.owner.empty() && record.settings.count() == 0 ? kPlainBucket : kConfigured;
}

void read_settings(RecordReader& in, BucketSettings& settings) {
  const uint64_t count = in.varint(kBucketSettingsMax);
  uint8_t last = 0;
  for (uint64_t i = 0; i < count && in.ok(); ++i) {
    const uint8_t kind = in.u8();
    const std::string_view document = in.text(kBucketSettingBytesMax);
    if (kind <= last || kind > kBucketSettingsMax) in.fail();
    if (!in.ok()) return;
    last = kind;
    settings.set(static_cast<BucketSetting>(kind), std::string(document));
  }
}

}  // namespace

std::string encode(const BucketRecord& record) {
  const uint8_t version = version_of(record);
  RecordWriter out;
  out.u8(version);
  out.time(record.created);
  out.text(record.region);
  if (version == kPlainBucket) return std::move(out).take();
  out.text(record.owner);
  out.varint(record.settings.count());
  for (uint8_t kind = 1; kind <= kBucketSettingsMax; ++kind) {
    const std::string* document = record.settings.find(static_cast<BucketSetting>(kind));
    if (document == nullptr) continue;
    out.u8(kind);
    out.text(*document);
  }
  return std::move(out).take();
}

Result<BucketRecord> decode_bucket(std::string_view value) {
  RecordReader in(value);
  TRY_ASSIGN(const uint8_t version, read_record_version(in, kReplicating, "a bucket"));
  BucketRecord record;
  record.created = in.time();
  record.region = in.text(kRegionBytesMax);
  if (version >= kConfigured) {
    record.owner = in.text(kAccountBytesMax);
    read_settings(in, record.settings);
    if (version_of(record) != version) in.fail();
  }
  if (!in.ok() || !in.at_end()) return record_corrupt("a bucket");
  return record;
}

}  // namespace strata::object
