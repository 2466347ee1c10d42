// Accumulates stored usage, including padding to each cloud's minimum object size.
#include "common/gateway/cost/usage.h"

#include <algorithm>

#include "common/gateway/cost/meter.h"

namespace strata::cost {

void Usage::add_object(const std::string& bucket, std::string_view kind,
                       std::string_view storage_class, uint64_t bytes) {
  if (storage_class.empty()) storage_class = kStandardClass;
  const bool named = buckets_.size() < kNamedBucketsMax || buckets_.contains(bucket);
  TotalsByClass& class_totals = named ? buckets_[bucket] : buckets_[std::string(kOtherBuckets)];
  ObjectTotals& stored_totals = class_totals[{std::string(kind), std::string(storage_class)}];
  ++stored_totals.objects;
  stored_totals.bytes += bytes;
  for (size_t cloud = 0; cloud < kClouds.size(); ++cloud) {
    const double least = prices_[cloud].of_class(storage_class).least_kib * 1024;
    stored_totals.padding_bytes[cloud] += std::max(0.0, least - static_cast<double>(bytes));
  }
}

void Usage::add_snapshot(uint64_t bytes) {
  ++snapshots_.objects;
  snapshots_.bytes += bytes;
}

}  // namespace strata::cost
