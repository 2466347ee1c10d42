// Formats events as AWS and MinIO JSON payloads.
#pragma once

#include <functional>
#include <string>

#include "objstore/services/events/target.h"

namespace strata::notifications {

// The server details that payloads include.
struct Origin {
  std::string region;  // of all buckets; empty: each has its own
  // The canonical id of an account as records name it. From any thread.
  std::function<std::string(const std::string& account)> canonical_id;
};

// The formats kAws and kMinio.
void add_s3_formats(events::Formats& formats, const Origin& origin);

// A line of MinIO's listen call, without its end.
[[nodiscard]] std::string listen_line(const events::Event& event, const Origin& origin);

}  // namespace strata::notifications
