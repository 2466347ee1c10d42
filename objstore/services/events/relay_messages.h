// The messages with which peers fetch each other's events for live listeners. None is stored.
#pragma once

#include <map>
#include <set>
#include <string>
#include <vector>

#include "objstore/object/records/event.h"

namespace strata::events {

inline constexpr const char* kFetchTopic = "events.fetch";       // FetchRequest -> EventBatch
inline constexpr const char* kSubscribersTopic = "events.wish";  // empty -> FetchRequest

using BucketNames = std::set<std::string>;  // an empty name stands for all

// Sent by a server that has listeners.
struct FetchRequest {
  uint64_t subscriber = 0;
  BucketNames buckets{};                // none: unsubscribe
  std::map<uint64_t, uint64_t> acks{};  // by collector: the last batch received
};

// The events that one server has collected for another.
struct EventBatch {
  uint64_t collector = 0;
  uint64_t number = 0;
  std::string events{};                      // by pack_event, one after the other
  std::map<std::string, uint64_t> missed{};  // by bucket: later events that did not fit
};

[[nodiscard]] std::string pack_fetch_request(const FetchRequest& request);
[[nodiscard]] std::string pack_batch(const EventBatch& batch);
[[nodiscard]] std::string pack_event(const object::Event& event);
// These three: kCorrupt, or kUnsupported for what a newer program has written.
[[nodiscard]] Result<FetchRequest> unpack_fetch_request(std::string_view text);
[[nodiscard]] Result<EventBatch> unpack_batch(std::string_view text);
[[nodiscard]] Status unpack_events(std::string_view text, std::vector<object::Event>& into);

}  // namespace strata::events
