// Reads the prices, and sums up the stored objects, volumes and snapshots for `strata cost`.
#include "strata/serve/cost_setup.h"

#include <set>

#include "common/base/user_input.h"
#include "common/gateway/cost/cost_route.h"
#include "common/gateway/cost/usage.h"
#include "common/gateway/journal_route.h"
#include "objstore/object/stored_sizes.h"
#include "strata/snapshot_backend/snapshot_bucket.h"

namespace strata::app {
namespace {

Status sum_stored_data(Runtime& runtime, Services& services, cost::Usage& usage) {
  TRY_ASSIGN(const auto buckets, runtime.loops->run(services.objects->objects().list_buckets()));
  for (const object::BucketInfo& bucket : buckets) {
    if (bucket.owner == kSystemAccount) continue;  // billed as snapshots
    const auto see = [&](std::string_view kind, std::string_view storage_class, uint64_t bytes) {
      usage.add_object(bucket.name, kind, storage_class, bytes);
      return runtime.draining ? Status(Error(Code::kClosed, "the server is stopping")) : Status();
    };
    TRY(runtime.loops->run(object::walk_stored_sizes(services.objects->store(), bucket.name, see)));
  }
  for (const volume::VolumeInfo& one : services.blocks->catalog().list()) {
    const volume::Provision& given = one.provision;
    // Google also bills a Hyperdisk's default IOPS and throughput.
    const bool all = given.profile.starts_with("hyperdisk");
    usage.add_volume({one.name, given.profile, one.size_bytes,
                      all ? one.limits.rate.iops.per_second : given.iops,
                      all ? one.limits.rate.bytes.per_second : given.bytes_per_second});
  }
  TRY_ASSIGN(const auto snapshots,
             services.blocks->snapshots().list(std::string(snapshot::kOwnLocation)));
  std::set<std::string> ids;
  for (const snapshot::SnapshotInfo& one : snapshots) ids.insert(one.id);
  for (const snapshot::SnapshotInfo& one : snapshots) {
    usage.add_snapshot(ids.contains(one.parent_id) ? one.new_bytes : one.data_bytes);
  }
  return {};
}

}  // namespace

Status mount_journal_and_cost(Runtime& runtime, Services& services, ControlApi& control) {
  ByteVector own;
  if (!runtime.options.prices.empty()) {
    TRY_ASSIGN(own, io::read_file(runtime.files, runtime.options.prices, cost::kPriceFileBytesMax));
  }
  Result<cost::Prices> prices = cost::read_prices(decode_text_file(as_text(own)));
  if (!prices.ok()) return prices.error().with_context("--prices " + runtime.options.prices);
  services.journal.watch(runtime.loops->all());
  control.mount_waiting(gateway::kRequestsPath,
                        gateway::journal_route(services.journal, *runtime.pool, runtime.draining));
  const auto take = [&](cost::Usage& usage) { return sum_stored_data(runtime, services, usage); };
  control.mount(cost::kCostPath, cost::cost_route(services.meter, std::move(*prices), take));
  return {};
}

}  // namespace strata::app
