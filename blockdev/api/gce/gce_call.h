// GceCall: one parsed Compute Engine request, and the services that its method uses.
//
// Thread rule: used by one thread.
#pragma once

#include <nlohmann/json.hpp>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "blockdev/api/gce/gce_operations.h"
#include "blockdev/api/resources/cloud_images.h"
#include "blockdev/api/resources/cloud_snapshots.h"
#include "blockdev/api/resources/cloud_volumes.h"
#include "common/auth/access/caller.h"
#include "common/auth/access/global_context.h"
#include "common/gateway/ignored.h"
#include "common/gateway/parameters.h"

namespace strata::cloud {

struct GceMethod;

// How long a call waits for snapshots. Terraform requests a snapshot and an image of one disk at
// once, and fails if one is told to wait. Google's Python library polls a running operation at
// Google itself, whatever endpoint it was given, so the wait lets most operations end before the
// response.
inline constexpr std::chrono::seconds kGceSnapshotWait{20};

// The services that all calls use; they outlive the calls.
struct GceDeps {
  CloudVolumes& volumes;
  CloudSnapshots& snapshots;
  CloudImages& images;
  GceOperations& operations;
  std::string region;     // as policies name it
  std::string home_zone;  // for volumes that have no zone
};

struct GceCall {
  const GceDeps& deps;
  const GceMethod& method;
  const std::string& address;      // "http://HOST:PORT", as the client reached this server
  std::string project;             // that the path names
  std::vector<std::string> names;  // the values of the wildcards in the method's path
  const nlohmann::json& body;
  const gateway::Parameters& query;
  const access::Caller& caller;
  const access::RequestInfo& connection;
  http::Summary& summary;

  [[nodiscard]] const std::string& account() const noexcept { return caller.account; }
  [[nodiscard]] const CloudDeps& disks() const noexcept { return deps.snapshots.deps(); }

  // The zone in the path; empty if it has none.
  [[nodiscard]] std::string path_zone() const;
  // A string member of the body. Empty if absent; the error "invalid" if it has another type.
  [[nodiscard]] Result<std::string> text(const char* member) const;
  [[nodiscard]] Result<std::string> need(const char* member) const;
  // A numeric member. Google encodes 64-bit numbers as strings.
  [[nodiscard]] Result<std::optional<uint64_t>> number(const char* member) const;
  [[nodiscard]] Result<CloudTags> labels() const;
  // Reports a member of the body whose value has no effect in this call.
  void note_ignored(std::string_view member) const {
    gateway::note_ignored(summary, gateway::ParameterLocation::kBody, member);
  }
  // A digest of the request without its requestId, to recognize a repeated request.
  [[nodiscard]] std::string digest() const;

  // "projects/P/zones/Z/disks/D"; without a zone "projects/P/global/KIND/D".
  [[nodiscard]] std::string path(std::string_view zone, std::string_view kind,
                                 std::string_view name) const;
  // The full URL of a resource path.
  [[nodiscard]] std::string link(std::string_view path) const;

  // Authorizes the method on a resource. kind and id: as in ARNs, "*" for all. tags: its current
  // tags. new_tags: those that the request sets.
  [[nodiscard]] Status may(std::string_view kind, std::string_view id,
                           const CloudTags* tags = nullptr,
                           const CloudTags* new_tags = nullptr) const;

  // Authorizes a new resource with the body's labels, and returns them.
  [[nodiscard]] Result<CloudTags> may_create(std::string_view kind) const;
  // The operation that a mutation returns. target: a path. snapshot: the id of the snapshot or
  // clone whose completion ends the operation.
  [[nodiscard]] nlohmann::json changed(const std::string& target, uint64_t number,
                                       const std::string& snapshot = {}) const;
};

// "2026-12-23T12:00:00.000Z"
[[nodiscard]] std::string gce_time(int64_t time_ms);

}  // namespace strata::cloud
