// House: where the events of buckets can go, and their delivery.
#include "objstore/azure/call/event_grid.h"
#include "objstore/events/hub.h"
#include "objstore/events/report.h"
#include "objstore/gcs/pubsub.h"
#include "strata/serve/house.h"

namespace strata::roof {

Status House::open_events() {
  events::Hub& hub = objects_->events();
  // Targets and payload formats.
  TRY(open_queues());
  gcs::add_notifications(hub, poster_, options_.pubsub_endpoint);
  hub.formats.add(object::PayloadFormat::kAzure, azure::event_grid_payload);
  TRY(open_hooks());  // last: it may replace the built-in queues
  hub.outbox.set_limit(options_.event_backlog);
  events::GroupOf group_of;
  if (replica::ReplicaSet* const drives = objects_->drives()) {
    group_of = std::bind_front(&replica::ReplicaSet::group_of, drives);
  }
  TRY_ASSIGN(courier_, events::Courier::open(hub, std::move(group_of), &emulator_.faults));
  control_handler_->mount(events::kEventsPath, events::events_route(*courier_));
  events::add_event_gauges(*courier_, registry_);
  return {};
}

void House::stop_events() {
  poster_.stop();
  courier_->stop();
}

}  // namespace strata::roof
