// Formats blob events in the Event Grid schema, for webhooks.
//
// Source: "Azure Blob Storage as an Event Grid source", "Endpoint validation with Event Grid event
// schema". Pure functions, safe from any thread.
#pragma once

#include <span>
#include <string>

#include "objstore/services/events/target.h"

namespace strata::azure {

// Parses type names such as "BlobCreated", with or without the prefix "Microsoft.Storage.". An
// empty list means BlobCreated and BlobDeleted. The kInvalidArgument error lists the valid types.
[[nodiscard]] Result<object::EventKinds> event_grid_kinds(std::span<const std::string> types);

// An event of the kind kTest becomes the SubscriptionValidationEvent.
[[nodiscard]] events::Payload event_grid_payload(const object::Event& event,
                                                 const object::Subscription& subscription);

}  // namespace strata::azure
