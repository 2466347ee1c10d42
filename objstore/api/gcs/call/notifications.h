// Pub/Sub notifications of a bucket: their configurations as subscriptions, and their messages.
//
// Source: JSON API reference, "Notifications"; "Pub/Sub notifications for Cloud Storage".
// Pure functions, safe from any thread.
#pragma once

#include <string>
#include <string_view>

#include "objstore/api/gcs/request/json.h"
#include "objstore/services/events/target.h"

namespace strata::gcs {

inline constexpr std::string_view kPubsubScheme = "pubsub";  // "pubsub:projects/P/topics/T"

// Parses a notification configuration, without assigning an id. The target is the webhook named
// like the topic, or else Pub/Sub. `invalid` if it is malformed or the server has neither target.
[[nodiscard]] Result<object::Subscription> notification_of(const Json& document,
                                                           const events::Targets& targets);
// The bucket's subscriptions that are GCS notifications.
[[nodiscard]] Result<std::vector<object::Subscription>> notifications_in(
    const object::BucketSettings& settings);
// Adds the subscription under the next id. `invalid` if that exceeds Google's limits.
[[nodiscard]] Status add_notification(std::vector<object::Subscription>& present,
                                      object::Subscription added);
[[nodiscard]] std::string notification_json(const object::Subscription& subscription,
                                            std::string_view address, std::string_view bucket);

// For Pub/Sub the message's data and attributes; for a webhook the request of a push subscription.
[[nodiscard]] events::Payload notification_payload(const object::Event& event,
                                                   const object::Subscription& subscription);
// Writes the members `attributes` and `data` of a Pub/Sub message.
void write_message(JsonWriter& out, const events::Payload& message);

}  // namespace strata::gcs
