// Maps event kinds to and from their S3 and MinIO names.
#pragma once

#include <optional>
#include <string_view>

#include "objstore/object/records/event.h"

namespace strata::notifications {

// Includes the "s3:" prefix. Empty for a kind that the format does not have.
[[nodiscard]] std::string_view event_name(object::EventKind kind, object::PayloadFormat format);

// The kinds that a name or group ("s3:ObjectCreated:*") covers; an empty set for events that never
// occur here, such as replication. MinIO's format accepts AWS's names too. nullopt: unknown name.
[[nodiscard]] std::optional<object::EventKinds> kinds_named(std::string_view name,
                                                            object::PayloadFormat format);

// Also for a kCall event, whose name depends on its operation.
[[nodiscard]] std::string_view minio_event_name(const object::Event& event);

// MinIO's name for the kCall event of an S3 operation; empty if it has none.
[[nodiscard]] std::string_view event_of_call(std::string_view operation);
// Subscribes to the kCall events that the name or group covers. False if there are none.
[[nodiscard]] bool add_calls_named(std::string_view name, object::Subscription& into);

// True for MinIO's names of events that no change of an object raises here.
[[nodiscard]] bool is_unreported(std::string_view name);

}  // namespace strata::notifications
