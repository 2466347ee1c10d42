// Multiplies request counts and stored usage by prices, and builds the bill's JSON.
#include "common/gateway/cost/bill.h"

#include <algorithm>
#include <nlohmann/json.hpp>
#include <numeric>
#include <set>
#include <tuple>

#include "common/base/bytes.h"

namespace strata::cost {
namespace {

using nlohmann::json;
using Dollars = ByCloud<double>;

double in_gb(double bytes) {
  return bytes / static_cast<double>(kGiB);
}

void add_to(Dollars& sum, const Dollars& more) {
  for (size_t cloud = 0; cloud < sum.size(); ++cloud) sum[cloud] += more[cloud];
}

json dollars_json(const Dollars& dollars) {
  json out;
  for (size_t cloud = 0; cloud < kClouds.size(); ++cloud) {
    out[std::string(kClouds[cloud])] = dollars[cloud];
  }
  return out;
}

double per_million(const CloudPrices& cloud, PriceClass price_class, const Price& stored) {
  const Price& standard = cloud.of_class(kStandardClass);
  switch (price_class) {
    case PriceClass::kFree:
      return 0;
    case PriceClass::kWrite:
      return stored.put_per_million;
    case PriceClass::kChunk:
      return cloud.bills_chunks ? stored.put_per_million : 0;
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
    Tally& sum =
        lines[{one.api, one.operation, price_class_of(one.api, one.operation, one.method_class),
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
    Bucket& bucket = buckets_[name];
    json row = {{"kind", kind}, {"storage_class", storage_class}};
    row["objects"] = stored_totals.objects;
    row["bytes"] = stored_totals.bytes;
    row["month"] = dollars_json(month);
    bucket.storage.push_back(std::move(row));
    add_to(bucket.month, month);
    add_to(storage_, month);
  }

  void add_volume(const VolumeUsage& volume) {
    Dollars month{};
    const uint64_t whole_gb = (volume.size_bytes + kGiB - 1) / kGiB;
    const double mib_s = static_cast<double>(volume.bytes_per_second) / static_cast<double>(kMiB);
    json row = {{"name", volume.name}, {"type", volume.type}};
    for (size_t cloud = 0; cloud < kClouds.size(); ++cloud) {
      const Price& price = use(cloud, prices_[cloud].of_volume(volume.type));
      month[cloud] = static_cast<double>(whole_gb) * price.gb_month +
                     iops_month(price, static_cast<double>(volume.iops)) +
                     std::max(0.0, mib_s - price.mib_s_included) * price.mib_s_month;
      row["priced_as"][std::string(kClouds[cloud])] = price.name;
    }
    row["size_bytes"] = volume.size_bytes;
    row["iops"] = volume.iops;
    row["bytes_per_second"] = volume.bytes_per_second;
    row["month"] = dollars_json(month);
    volume_rows_.push_back(std::move(row));
    add_to(volumes_, month);
  }

  // snapshots: null for a bill without what is stored.
  [[nodiscard]] json finish(const ObjectTotals* snapshots) {
    json bill = {{"currency", "USD"}, {"buckets", json::array()}};
    for (auto& [name, bucket] : buckets_) {
      json row = {{"name", name}, {"traffic", dollars_json(bucket.traffic)}};
      row["operations"] = std::move(bucket.operations);
      if (snapshots != nullptr) {
        row["storage"] = std::move(bucket.storage);
        row["month"] = dollars_json(bucket.month);
      }
      bill["buckets"].push_back(std::move(row));
    }
    json& totals = bill["totals"];
    totals["requests"] = dollars_json(requests_);
    totals["retrieval"] = dollars_json(retrieval_);
    totals["egress"] = dollars_json(egress_);
    Dollars traffic = requests_;
    add_to(traffic, retrieval_);
    totals["traffic"] = dollars_json(traffic);
    if (snapshots != nullptr) finish_month(*snapshots, bill);
    for (size_t cloud = 0; cloud < kClouds.size(); ++cloud) {
      const CloudPrices& prices = prices_[cloud];
      json& row = bill["clouds"][std::string(kClouds[cloud])];
      row["name"] = prices.own.name;
      row["region"] = prices.region;
      row["as_of"] = prices.of_class(kStandardClass).as_of;
      row["unchecked"] = unchecked_[cloud];
    }
    return bill;
  }

 private:
  struct Bucket {
    json operations = json::array();
    json storage = json::array();
    Dollars traffic{};
    Dollars month{};
  };

  Price use(size_t cloud, const Price& price) {
    if (!price.checked) unchecked_[cloud].insert(price.name);
    return price;
  }

  const Price& use_own(size_t cloud) {
    if (!prices_[cloud].own.checked) unchecked_[cloud].insert("egress and snapshots");
    return prices_[cloud].own;
  }

  void add_operation(Bucket& bucket, const Line& line, const Tally& tally) {
    const auto& [api, operation, price_class, storage_class] = line;
    const auto requests_up_to = [&tally](Outcome last) {
      const auto first = tally.requests.begin();
      return std::accumulate(first, first + static_cast<size_t>(last) + 1, uint64_t{0});
    };
    const bool is_billed = price_class != PriceClass::kFree;
    Dollars requests{};
    Dollars retrieval{};
    Dollars egress{};
    for (size_t cloud = 0; cloud < kClouds.size() && is_billed; ++cloud) {
      const CloudPrices& prices = prices_[cloud];
      const Price& stored = use(cloud, prices.of_class(storage_class));
      requests[cloud] = static_cast<double>(requests_up_to(prices.bills_up_to)) *
                        per_million(prices, price_class, stored) / 1e6;
      retrieval[cloud] = in_gb(static_cast<double>(tally.bytes_retrieved)) * stored.retrieval_gb;
      egress[cloud] = in_gb(static_cast<double>(tally.bytes_served)) * use_own(cloud).egress_gb;
    }
    json row = {{"api", api}, {"operation", operation}};
    row["price_class"] = name_of(price_class);
    row["storage_class"] = storage_class;
    row["requests"] = requests_up_to(Outcome::kUnbilled);
    row["errors"] = requests_up_to(Outcome::kUnbilled) - requests_up_to(Outcome::kDone);
    row["bytes_in"] = tally.bytes_in;
    row["bytes_out"] = tally.bytes_out;
    row["bytes_retrieved"] = tally.bytes_retrieved;
    row["cost"] = dollars_json(requests);
    row["retrieval"] = dollars_json(retrieval);
    row["egress"] = dollars_json(egress);
    bucket.operations.push_back(std::move(row));
    add_to(bucket.traffic, requests);
    add_to(bucket.traffic, retrieval);
    add_to(requests_, requests);
    add_to(retrieval_, retrieval);
    add_to(egress_, egress);
  }

  void finish_month(const ObjectTotals& snapshots, json& bill) {
    Dollars month{};
    for (size_t cloud = 0; cloud < kClouds.size() && snapshots.objects > 0; ++cloud) {
      month[cloud] = in_gb(static_cast<double>(snapshots.bytes)) * use_own(cloud).snapshot_gb_month;
    }
    bill["volumes"] = std::move(volume_rows_);
    bill["snapshots"] = {{"count", snapshots.objects}, {"bytes", snapshots.bytes}};
    json& totals = bill["totals"];
    totals["snapshots_month"] = dollars_json(month);
    totals["storage_month"] = dollars_json(storage_);
    totals["volumes_month"] = dollars_json(volumes_);
    add_to(month, storage_);
    add_to(month, volumes_);
    totals["month"] = dollars_json(month);
  }

  const Prices& prices_;
  std::map<std::string, Bucket> buckets_;
  json volume_rows_ = json::array();
  Dollars requests_{};
  Dollars retrieval_{};
  Dollars egress_{};
  Dollars storage_{};
  Dollars volumes_{};
  ByCloud<std::set<std::string>> unchecked_;  // of the prices that were used
};

}  // namespace

json make_bill(const Prices& prices, const Reading& traffic, const Usage* usage) {
  Biller biller(prices);
  for (const auto& [bucket, tallies] : traffic.buckets) biller.add_traffic(bucket, tallies);
  if (usage != nullptr) {
    for (const auto& [bucket, class_totals] : usage->buckets()) {
      for (const auto& [what, stored_totals] : class_totals)
        biller.add_pile(bucket, what.first, what.second, stored_totals);
    }
    for (const VolumeUsage& volume : usage->volumes()) biller.add_volume(volume);
  }
  json bill = biller.finish(usage == nullptr ? nullptr : &usage->snapshots());
  bill["since_ms"] = traffic.since.time_since_epoch().count();
  bill["now_ms"] = traffic.now.time_since_epoch().count();
  return bill;
}

}  // namespace strata::cost
