// The control API's routes for `strata watch` (docs/reference/events.md).
#pragma once

#include "common/gateway/router.h"
#include "objstore/object/object_store.h"
#include "objstore/services/events/feed.h"

namespace strata::notifications {

struct NewWatch {
  std::string bucket;
  std::string prefix;
  std::string suffix;
  std::vector<std::string> events;  // empty: all
  JSON_FIELDS(NewWatch, required(bucket), prefix, suffix, events)
};

struct WatchId {
  std::string id;
  JSON_FIELDS(WatchId, id)
};

struct Watch {
  std::string id;
  bool all_servers = true;
  JSON_FIELDS(Watch, id, all_servers)
};

struct WatchedEvent {
  std::string time;
  std::string event;
  std::string bucket;
  std::string key;
  std::optional<std::string> version_id;
  uint64_t size = 0;
  std::string etag;
  std::string sequencer;
  object::Cause cause;
  JSON_FIELDS(WatchedEvent, time, event, bucket, key, nullable(version_id), size, etag, sequencer,
              cause.api, cause.operation, cause.request_id, cause.principal, cause.address)
};

struct WatchedEvents {
  std::vector<WatchedEvent> events;  // since the last poll
  uint64_t missed = 0;
  JSON_FIELDS(WatchedEvents, events, missed)
};

inline constexpr gateway::Route<NewWatch, Watch> kCreateWatch{
    {"createWatch", "POST", "/v1/watches", "Begin to follow a bucket's events",
     gateway::Channel::kConsole, 200, codec::UnknownMembers::kRefuse}};
inline constexpr gateway::Route<WatchId, WatchedEvents> kPollWatch{
    {"pollWatch", "POST", "/v1/watches/{id}", "Fetch new events, waiting up to a second for one"}};
inline constexpr gateway::Route<WatchId, gateway::Empty> kDeleteWatch{
    {"deleteWatch", "DELETE", "/v1/watches/{id}", "End a watch"}};

// Feed and store outlive the router.
void add_watch_routes(gateway::Router& router, events::Feed& feed, object::ObjectStore& store);

}  // namespace strata::notifications
