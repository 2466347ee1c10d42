// Multiplies request counts and stored usage by prices.
#include "common/gateway/cost/bill.h"

#include <algorithm>
#include <numeric>
#include <tuple>

#include "common/base/bytes.h"

namespace strata::cost {
namespace {

using gateway::PriceClass;

double in_gb(double bytes) {
  return bytes / static_cast<double>(kGiB);
}

void add_to(Dollars& sum, const Dollars& more) {
  for (size_t cloud = 0; cloud < sum.size(); ++cloud) sum[cloud] += more[cloud];
}

double per_million(const CloudPrices& cloud, PriceClass price_class, const Price& stored) {
  const Price& standard = cloud.of_class(kStandardClass);
  switch (price_class) {
    case PriceClass::kFree:
    case PriceClass::kNotPriced:
      return 0;
    case PriceClass::kWrite:
      return stored.put_per_million;
    case PriceClass::kChunk:
      return cloud.bills_chunks ? stored.put_per_million : 0;
    case PriceClass::kRestore:
      return stored.restore_per_million < 0 ? standard.put_per_million : stored.restore_per_million;
    case PriceClass::kList:
      return standard.put_per_million;
    case PriceClass::kChange:
      return cloud.changes_are_writes ? standard.put_per_million : standard.get_per_million;
    case PriceClass::kRead:
      return stored.get_per_million;
    case PriceClass::kDescribe:
      return standard.get_per_million;
    case PriceClass::kSnapshotList:
      return cloud.own.snapshot_list_per_million;
    case PriceClass::kSnapshotRead:
      return cloud.own.snapshot_read_per_million;
    case PriceClass::kSnapshotWrite:
      return cloud.own.snapshot_write_per_million;
  }
  return 0;
}

double iops_month(const Price& price, double iops) {
  double dollars = 0;
  for (auto step = price.iops_steps.rbegin(); step != price.iops_steps.rend(); ++step) {
    const auto [above, each] = *step;
    dollars += std::max(0.0, iops - above) * each;
    iops = std::min(iops, above);
  }
  return dollars + std::max(0.0, iops - price.iops_included) * price.iops_month;
}

// The tallies of one bucket, each operation and class once.
using Line = std::tuple<std::string_view, std::string_view, PriceClass, std::string_view>;
std::map<Line, Tally> lines_of(const std::vector<Tally>& tallies) {
  std::map<Line, Tally> lines;
  for (const Tally& one : tallies) {
    Tally& sum = lines[{one.api, one.operation, one.price,
                        one.storage_class.empty() ? kStandardClass : one.storage_class}];
    for (size_t i = 0; i < kOutcomes; ++i) sum.requests[i] += one.requests[i];
    sum.bytes_in += one.bytes_in;
    sum.bytes_out += one.bytes_out;
    sum.bytes_served += one.bytes_served;
    sum.bytes_retrieved += one.bytes_retrieved;
  }
  return lines;
}

class Biller {
 public:
  explicit Biller(const Prices& prices) : prices_(prices) {}

  void add_traffic(const std::string& bucket, const std::vector<Tally>& tallies) {
    for (const auto& [line, tally] : lines_of(tallies))
      add_operation(buckets_[bucket], line, tally);
  }

  void add_pile(const std::string& name, const std::string& kind, const std::string& storage_class,
                const ObjectTotals& stored_totals) {
    Dollars month{};
    const auto objects = static_cast<double>(stored_totals.objects);
    for (size_t cloud = 0; cloud < kClouds.size(); ++cloud) {
      const Price& price = use(cloud, prices_[cloud].of_class(storage_class));
      const double bytes = static_cast<double>(stored_totals.bytes) +
                           stored_totals.padding_bytes[cloud] + objects * price.extra_kib * 1024;
      month[cloud] =
          in_gb(bytes) * price.gb_month + in_gb(objects * price.extra_standard_kib * 1024) *
                                              prices_[cloud].of_class(kStandardClass).gb_month;
    }
    BucketCost& bucket = buckets_[name];
    bucket.storage.push_back({kind, storage_class, stored_totals, month});
    add_to(bucket.month, month);
    add_to(bill_.totals.storage_month, month);
  }

  void add_volume(const VolumeUsage& volume) {
    Dollars month{};
    const uint64_t whole_gb = (volume.size_bytes + kGiB - 1) / kGiB;
    const double mib_s = static_cast<double>(volume.bytes_per_second) / static_cast<double>(kMiB);
    PriceNames priced_as{};
    for (size_t cloud = 0; cloud < kClouds.size(); ++cloud) {
      const Price& price = use(cloud, prices_[cloud].of_volume(volume.type));
      month[cloud] = static_cast<double>(whole_gb) * price.gb_month +
                     iops_month(price, static_cast<double>(volume.iops)) +
                     std::max(0.0, mib_s - price.mib_s_included) * price.mib_s_month;
      if (!price.iops_steps_checked && !price.iops_steps.empty() &&
          static_cast<double>(volume.iops) > price.iops_steps.front()[0]) {
        unchecked_[cloud].insert("the IOPS steps of " + price.name);
      }
      priced_as[cloud] = price.name;
    }
    bill_.volumes.push_back({volume, priced_as, month});
    add_to(bill_.totals.volumes_month, month);
  }

  [[nodiscard]] Bill finish(const ObjectTotals& snapshots) {
    for (auto& [name, bucket] : buckets_) bill_.buckets.emplace_back(std::move(bucket)).name = name;
    bill_.snapshots = {snapshots};
    BillTotals& totals = bill_.totals;
    for (size_t cloud = 0; cloud < kClouds.size(); ++cloud) {
      if (snapshots.objects > 0) {
        totals.snapshots_month[cloud] =
            in_gb(static_cast<double>(snapshots.bytes)) * use_own(cloud).snapshot_gb_month;
      }
      totals.traffic[cloud] = totals.requests[cloud] + totals.retrieval[cloud];
      totals.month[cloud] =
          totals.snapshots_month[cloud] + totals.storage_month[cloud] + totals.volumes_month[cloud];
      const CloudPrices& prices = prices_[cloud];
      bill_.head.clouds[cloud] = {prices.own.name, prices.region,
                                  prices.of_class(kStandardClass).as_of, unchecked_[cloud]};
    }
    return std::move(bill_);
  }

 private:
  Price use(size_t cloud, const Price& price) {
    if (!price.checked) unchecked_[cloud].insert(price.name);
    return price;
  }

  const Price& use_own(size_t cloud) {
    if (!prices_[cloud].own.checked) unchecked_[cloud].insert("egress and snapshots");
    return prices_[cloud].own;
  }

  void add_operation(BucketCost& bucket, const Line& line, const Tally& tally) {
    const auto& [api, operation, price_class, storage_class] = line;
    const auto requests_up_to = [&tally](Outcome last) {
      const auto first = tally.requests.begin();
      return std::accumulate(first, first + static_cast<size_t>(last) + 1, uint64_t{0});
    };
    const bool is_billed =
        price_class != PriceClass::kFree && price_class != PriceClass::kNotPriced;
    OperationCost& row = bucket.operations.emplace_back();
    for (size_t cloud = 0; cloud < kClouds.size() && is_billed; ++cloud) {
      const CloudPrices& prices = prices_[cloud];
      const Price& stored = use(cloud, prices.of_class(storage_class));
      if (price_class == PriceClass::kRestore && stored.restore_per_million >= 0 &&
          !stored.restore_checked) {
        unchecked_[cloud].insert("restores from " + stored.name);
      }
      const double each = per_million(prices, price_class, stored);
      row.cost[cloud] = static_cast<double>(requests_up_to(prices.bills_up_to)) * each / 1e6;
      row.retrieval[cloud] =
          in_gb(static_cast<double>(tally.bytes_retrieved)) * stored.retrieval_gb;
      row.egress[cloud] = in_gb(static_cast<double>(tally.bytes_served)) * use_own(cloud).egress_gb;
    }
    row.api = api;
    row.operation = operation;
    row.price_class = name_of(price_class);
    row.storage_class = storage_class;
    row.requests = requests_up_to(Outcome::kUnbilled);
    row.errors = requests_up_to(Outcome::kUnbilled) - requests_up_to(Outcome::kDone);
    row.bytes_in = tally.bytes_in;
    row.bytes_out = tally.bytes_out;
    row.bytes_retrieved = tally.bytes_retrieved;
    add_to(bucket.traffic, row.cost);
    add_to(bucket.traffic, row.retrieval);
    add_to(bill_.totals.requests, row.cost);
    add_to(bill_.totals.retrieval, row.retrieval);
    add_to(bill_.totals.egress, row.egress);
  }

  const Prices& prices_;
  Bill bill_;
  std::map<std::string, BucketCost> buckets_;
  ByCloud<std::set<std::string>> unchecked_;  // of the prices that were used
};

}  // namespace

Bill make_bill(const Prices& prices, const Reading& traffic, const Usage& usage) {
  Biller biller(prices);
  for (const auto& [bucket, tallies] : traffic.buckets) biller.add_traffic(bucket, tallies);
  for (const auto& [bucket, class_totals] : usage.buckets()) {
    for (const auto& [what, stored_totals] : class_totals)
      biller.add_pile(bucket, what.first, what.second, stored_totals);
  }
  for (const VolumeUsage& volume : usage.volumes()) biller.add_volume(volume);
  Bill bill = biller.finish(usage.snapshots());
  bill.head.since = traffic.since;
  bill.head.now = traffic.now;
  return bill;
}

TrafficBill make_traffic_bill(const Prices& prices, const Reading& traffic) {
  const Bill bill = make_bill(prices, traffic, Usage(prices));
  const TrafficTotals& totals = bill.totals;
  return {bill.head, {bill.buckets.begin(), bill.buckets.end()}, totals};
}

}  // namespace strata::cost
