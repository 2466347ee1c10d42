// Computes each cloud's bill from request counts, stored usage and prices. The JSON format is in
// docs/reference/cost.md.
//
// Thread rule: pure functions.
#pragma once

#include <string>

#include <set>
#include "common/base/codec/json_fields.h"
#include "common/gateway/cost/meter.h"
#include "common/gateway/cost/usage.h"

namespace strata::cost {

#define STRATA_BY_CLOUD(Name, Value)                                      \
  struct Name : ByCloud<Value> {                                          \
    JSON_FIELDS(Name, named(kClouds[0], at(0)), named(kClouds[1], at(1)), \
                named(kClouds[2], at(2)))                                 \
  }

struct PriceSource {
  std::string name, region, as_of;
  std::set<std::string> unchecked;  // of the prices that were used
  JSON_FIELDS(PriceSource, name, region, as_of, unchecked)
};

STRATA_BY_CLOUD(Dollars, double);
STRATA_BY_CLOUD(PriceNames, std::string);
STRATA_BY_CLOUD(PriceSources, PriceSource);
#undef STRATA_BY_CLOUD

struct OperationCost {
  std::string api, operation, price_class, storage_class;
  uint64_t requests = 0, errors = 0, bytes_in = 0, bytes_out = 0, bytes_retrieved = 0;
  Dollars cost{}, retrieval{}, egress{};
  JSON_FIELDS(OperationCost, api, operation, price_class, storage_class, requests, errors, bytes_in,
              bytes_out, bytes_retrieved, cost, retrieval, egress)
};

struct StorageCost {
  std::string kind, storage_class;
  ObjectTotals stored;
  Dollars month{};
  JSON_FIELDS(StorageCost, kind, storage_class, stored.objects, stored.bytes, month)
};

struct VolumeCost : VolumeUsage {
  PriceNames priced_as{};
  Dollars month{};
  JSON_FIELDS(VolumeCost, name, type, size_bytes, iops, bytes_per_second, priced_as, month)
};

struct SnapshotTotals : ObjectTotals {
  JSON_FIELDS(SnapshotTotals, named("count", objects), bytes)
};

struct BucketTraffic {
  std::string name;
  std::vector<OperationCost> operations;
  Dollars traffic{};
  JSON_FIELDS(BucketTraffic, name, operations, traffic)
};

struct BucketCost : BucketTraffic {
  std::vector<StorageCost> storage;
  Dollars month{};
  JSON_FIELDS(BucketCost, flat<BucketTraffic>(*this), storage, month)
};

struct TrafficTotals {
  Dollars requests{}, retrieval{}, egress{}, traffic{};
  JSON_FIELDS(TrafficTotals, requests, retrieval, egress, traffic)
};

struct BillTotals : TrafficTotals {
  Dollars storage_month{}, volumes_month{}, snapshots_month{}, month{};
  JSON_FIELDS(BillTotals, flat<TrafficTotals>(*this), storage_month, volumes_month, snapshots_month,
              month)
};

struct BillHead {
  std::string currency = "USD";
  io::WallTime since{}, now{};
  PriceSources clouds{};
  JSON_FIELDS(BillHead, currency, named("since_ms", since), named("now_ms", now), clouds)
};

struct TrafficBill {
  BillHead head;
  std::vector<BucketTraffic> buckets;
  TrafficTotals totals;
  JSON_FIELDS(TrafficBill, flat(head), buckets, totals)
};

struct Bill {
  BillHead head;
  std::vector<BucketCost> buckets;
  BillTotals totals;
  std::vector<VolumeCost> volumes;
  SnapshotTotals snapshots;
  JSON_FIELDS(Bill, flat(head), buckets, totals, volumes, snapshots)
};

[[nodiscard]] Bill make_bill(const Prices& prices, const Reading& traffic, const Usage& usage);
[[nodiscard]] TrafficBill make_traffic_bill(const Prices& prices, const Reading& traffic);

[[nodiscard]] std::string bill_text(const Bill& bill);

}  // namespace strata::cost
