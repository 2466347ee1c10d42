// Handles /v1/cost and /v1/clock, and adds the routes that common/gateway serves.
#include "strata/serve/start_steps.h"

#include <set>

#include <fmt/format.h>
#include <cmath>
#include "common/base/codec/http_date.h"
#include "common/base/user_input.h"
#include "common/gateway/cost/usage.h"
#include "common/gateway/faults/event_faults.h"
#include "common/gateway/faults/routes.h"
#include "common/gateway/journal_route.h"
#include "common/gateway/openapi.h"
#include "objstore/api/s3/delivery/replication_target.h"
#include "objstore/object/stored_sizes.h"
#include "objstore/services/events/hub.h"
#include "strata/routes/testing.h"
#include "strata/serve/contents_route.h"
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

Status add_cost_routes(gateway::Router& router, Runtime& runtime, Services& services) {
  ByteVector own;
  if (!runtime.options.prices.empty()) {
    auto read = io::read_file(runtime.files, runtime.options.prices, cost::kPriceFileBytesMax);
    if (!read.ok()) return blame_option(read.error().with_context("--prices"));
    own = std::move(*read);
  }
  Result<cost::Prices> prices = cost::read_prices(decode_text_file(as_text(own)));
  if (!prices.ok()) {
    return blame_option(prices.error().with_context("--prices " + runtime.options.prices));
  }
  router.add(routes::kGetCost, [&runtime, &services, prices]() -> Result<cost::Bill> {
    const cost::Reading traffic = services.meter.read();
    cost::Usage usage(*prices);
    TRY(sum_stored_data(runtime, services, usage));
    return cost::make_bill(*prices, traffic, usage);
  });
  router.add(routes::kGetTrafficCost, [&services, prices] {
    return cost::make_traffic_bill(*prices, services.meter.read());
  });
  router.add(routes::kMarkCost, [&services] {
    services.meter.mark();
    return Status();
  });
  return {};
}

// Returns once all work that became due is done.
Status advance_clock(const Runtime& runtime, Services& services, const TestingMark& testing,
                     double seconds) {
  if (seconds < 0) return Error(Code::kInvalidArgument, "the clock only goes forward");
  if (seconds > static_cast<double>(io::kClockOffsetMax.count())) {
    return Error(Code::kOutOfRange, "the clock can be 100 years ahead at most");
  }
  if (seconds != std::floor(seconds)) {
    return Error(Code::kInvalidArgument, "the clock moves by whole seconds");
  }
  const std::chrono::seconds by(static_cast<int64_t>(seconds));
  TRY(testing.check());
  // Lifecycle rules spare a version until it is replicated. A rule that delays events is obeyed.
  const auto is_for_events = [](const auto& fault) {
    return fault->rule.api == faults::kEventsApi;
  };
  const auto& rules = runtime.emulator.faults;
  if (!rules.any() || std::ranges::none_of(*rules.list(), is_for_events)) {
    constexpr std::chrono::seconds kReplicationWaitMax{30};
    s3::await_replication(services.objects->events(), Deadline::after(kReplicationWaitMax));
  }
  ++services.objects->events().clock_advances;
  Status moved = lifecycle::advance(
      services.objects->advance_deps(), by, [&](std::string_view name) -> Status {
        if (runtime.draining.load(std::memory_order_acquire))
          return Error(Code::kClosed, "the server stops");
        TRY_ASSIGN(const worker::WorkerStatus shown, services.scheduler->show(name));
        if (shown.state != worker::State::kPaused) return {};
        return Error(Code::kConflict,
                     fmt::format("the worker {0} is paused: strata worker resume {0}", name));
      });
  --services.objects->events().clock_advances;
  services.queues->clock_moved();
  return moved;
}

routes::ClockTime clock_time(const io::MovableClock& clock) {
  return {codec::format_iso8601(clock.wall_now()), clock.offset().count()};
}

}  // namespace

Status add_testing_routes(gateway::Router& router, Runtime& runtime, Services& services,
                          const TestingMark& testing) {
  gateway::add_openapi_route(router);
  faults::add_emulation_routes(router, runtime.emulator);
  add_contents_route(router, runtime, services);
  services.journal.watch(runtime.loops->all());
  gateway::add_journal_routes(router, services.journal, *runtime.pool, runtime.draining);
  router.add(routes::kGetClock, [&] { return clock_time(services.objects->clock()); });
  router.add(routes::kAdvanceClock, [&](routes::ClockAdvance by) -> Result<routes::ClockTime> {
    TRY(advance_clock(runtime, services, testing, by.advance));
    return clock_time(services.objects->clock());
  });
  add_moto_route(router, runtime, services, testing);
  return add_cost_routes(router, runtime, services);
}

}  // namespace strata::app
