// Registers the event formats and targets of S3, MinIO, GCS and Azure, as the options ask.
#include "strata/serve/start_steps.h"

#include "common/base/log.h"
#include "objstore/api/azure/call/event_grid.h"
#include "objstore/api/gcs/pubsub.h"
#include "objstore/services/events/hub.h"
#include "objstore/services/events/report.h"
#include "objstore/services/iam/directory.h"
#include "objstore/services/notifications/external_sqs.h"
#include "objstore/services/notifications/payloads.h"
#include "objstore/services/notifications/watch.h"
#include "objstore/services/notifications/webhook_registry.h"
#include "strata/snapshot_backend/s3_keys.h"

namespace strata::app {
namespace {

void add_webhooks(Runtime& runtime, Services& services) {
  using notifications::WebhookRegistry;
  ObjectServer& server = *services.objects;
  services.webhooks = std::make_unique<WebhookRegistry>(
      WebhookRegistry::Deps{runtime.options.webhooks, server.objects(), server.store().peers(),
                            server.events().formats, runtime.http_client});
  server.events().targets.add("webhook",
                              std::bind_front(&WebhookRegistry::find, services.webhooks.get()));
  // A store with missing drives must still start. Events wait for their webhooks.
  if (const auto loaded = runtime.loops->run(services.webhooks->load()); !loaded.ok()) {
    log::warning("events.webhooks", {{"error", loaded.error().to_string()}});
  }
}

Status add_s3_targets(Runtime& runtime, Services& services, ControlApi& control) {
  events::Hub& hub = services.objects->events();
  const auto canonical_id = [&directory =
                                 services.objects->directory()](const std::string& account) {
    return directory.canonical_id(account.empty() ? directory.owner_account() : account);
  };
  notifications::add_s3_formats(
      hub.formats, {runtime.options.any_region ? "" : runtime.options.region, canonical_id});
  add_webhooks(runtime, services);
  notifications::add_watch_routes(control.router(), hub.feed, services.objects->objects());
  if (runtime.options.sqs_endpoint.empty()) return {};
  const Result<sigv4::Keys> keys = find_s3_keys();
  if (!keys.ok()) return keys.error().with_context("--sqs-endpoint");
  hub.targets.add("sqs", notifications::external_sqs_resolver({runtime.options.sqs_endpoint, *keys,
                                                               runtime.clock, hub.formats,
                                                               runtime.http_client}));
  return {};
}

}  // namespace

Result<std::unique_ptr<events::Dispatcher>> open_events(Runtime& runtime, Services& services,
                                                        ControlApi& control) {
  events::Hub& hub = services.objects->events();
  gcs::add_notifications(hub, runtime.http_client, runtime.options.pubsub_endpoint,
                         runtime.options.testing);
  hub.formats.add(object::PayloadFormat::kAzure, azure::event_grid_payload);
  TRY(add_s3_targets(runtime, services, control));  // last: it may replace the built-in queues
  hub.outbox.set_limit(runtime.options.event_backlog);
  TRY_ASSIGN(auto dispatcher,
             events::Dispatcher::open(hub, services.objects->group_of(), &runtime.emulator.faults));
  events::add_event_routes(control.router(), *dispatcher);
  const auto delivers_events = [&running = *dispatcher] { return running.is_delivering(); };
  runtime.injector.add_routes(control.router(), delivers_events);
  services.queues->add_trial_routes(control.router(), delivers_events);
  events::add_event_gauges(*dispatcher, runtime.registry);
  return dispatcher;
}

}  // namespace strata::app
