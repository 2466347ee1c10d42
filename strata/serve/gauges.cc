// Names, help texts and sources of the server's gauges.
#include "strata/serve/gauges.h"

#include "strata/control/control_scrub.h"
#include "strata/control/control_workers.h"
#include "strata/control/server_status.h"
#include "strata/serve/process.h"

namespace strata::app {

void add_gauges(Runtime& runtime, Services& services) {
  metrics::Registry& registry = runtime.registry;
  const MemoryAccount& memory = runtime.memory;
  ObjectServer& objects = *services.objects;
  registry.gauge("strata_resident_memory_bytes", "Physical memory in use.", {},
                 [] { return static_cast<double>(resident_bytes()); });
  const ring::EngineInUse io = ring::engine_in_use();
  registry.gauge("strata_io_engine", "1 for how sockets and files are used, and why so.",
                 {{"engine", std::string(ring::engine_name(io.engine))}, {"reason", io.reason}},
                 [] { return 1.0; });
  registry.gauge("strata_memory_limit_bytes", "Memory that the server may use (--memory).", {},
                 [&] { return static_cast<double>(memory.limit()); });
  registry.gauge("strata_memory_used_bytes", "Of that, in use now: without mapped files.", {},
                 [] { return static_cast<double>(own_bytes()); });
  registry.gauge("strata_memory_requests_bytes", "Held for requests under way.", {},
                 [&] { return static_cast<double>(memory.taken()); });
  registry.gauge("strata_memory_waits", "Requests that waited for memory since the start.", {},
                 [&] { return static_cast<double>(memory.waits()); });
  registry.gauge("strata_memory_refusals", "Of them, those that were refused with 503 SlowDown.",
                 {}, [&] { return static_cast<double>(memory.refusals()); });
  registry.gauge("strata_drives_in_service", "Drives that serve objects.", {},
                 [&] { return static_cast<double>(objects.status().drives_in_service()); });
  registry.gauge("strata_durability_relaxed",
                 "1 while a success may be answered before it is flushed (--durability relaxed).",
                 {}, [&] { return objects.status().relaxed ? 1.0 : 0.0; });
  registry.gauge("strata_corrupt_found", "Bad copies met since the start.", {},
                 [&] { return static_cast<double>(objects.status().corrupt_found); });
  registry.gauge("strata_corrupt_healed", "Bad copies replaced from a good one.", {},
                 [&] { return static_cast<double>(objects.status().corrupt_healed); });
  registry.gauge("strata_hedged_reads", "Reads that were asked of another drive too.", {},
                 [&] { return static_cast<double>(objects.status().hedged_reads); });
  store::local::ReplicaSet* const drives = objects.drives();
  if (drives != nullptr) {
    registry.gauge("strata_deleted_rows_passed", "Deleted rows that listings had to walk over.", {},
                   [drives] { return static_cast<double>(drives->deleted_passed()); });
  }
  add_worker_gauges(registry, *services.scheduler, drives == nullptr ? nullptr : &drives->scrub());
  std::vector<std::string> paths = runtime.drive_list->paths();
  if (const store::StoreStatus store = objects.status(); store.cluster) {
    for (const store::DriveStatus& pool : store.drives) paths.push_back(pool.path);
  }
  for (const std::string& path : paths) {
    const auto drive = [&objects, path]() {
      for (const store::DriveStatus& one : objects.status().drives) {
        if (one.path == path) return one;
      }
      return store::DriveStatus{};
    };
    const metrics::Labels labels = {{"drive", path}};
    registry.gauge("strata_drive_capacity_bytes", "Size of the drive's filesystem.", labels,
                   [drive] { return static_cast<double>(drive().capacity_bytes); });
    registry.gauge("strata_drive_available_bytes", "Bytes free for this program.", labels,
                   [drive] { return static_cast<double>(drive().available_bytes); });
    registry.gauge("strata_drive_in_service", "1 while the drive serves.", labels,
                   [drive] { return drive().in_service ? 1.0 : 0.0; });
    registry.gauge("strata_drive_full", "1 while the drive refuses new data for lack of space.",
                   labels, [drive] { return drive().full ? 1.0 : 0.0; });
    registry.gauge("strata_drive_suspect", "1 while the drive is asked last: its reads take long.",
                   labels, [drive] { return drive().suspect ? 1.0 : 0.0; });
  }
}

}  // namespace strata::app
