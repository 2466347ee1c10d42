// The supported Compute Engine methods: disks, snapshots, images, and related calls.
//
// The table is the router. docs/reference/supported-operations.md is made from it. Source: Compute
// Engine API reference (v1).
#pragma once

#include <chrono>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "blockdev/api/gce/gce_call.h"
#include "common/gateway/operation.h"

namespace strata::cloud {

inline constexpr std::string_view kGcePrefix = "/compute/v1/";

// A Describe action is authorized on "*", any other on the resource that the method changes.
struct GceMethod : gateway::Operation {
  std::string_view http_method;  // "GET", "POST" ...
  std::string_view path;         // below the project; * stands for any name
  Result<nlohmann::json> (*run)(const GceCall& call) = nullptr;  // null: refused
  // The accepted body members and query parameters, separated by spaces. Any other is refused
  // rather than silently ignored.
  std::string_view members = {};
  std::string_view parameters = {};

  [[nodiscard]] bool is_aggregated() const { return path.starts_with("aggregated/"); }
};

[[nodiscard]] std::span<const GceMethod> gce_methods() noexcept;
// Recognized before the table is consulted.
inline constexpr gateway::Operation kGceBatchRow{"batch", gateway::presets::kRunsBatch};

// A request's path, and the method that it means.
struct GceRoute {
  const GceMethod* method = nullptr;
  std::string project;
  std::vector<std::string> names;
};
// notFound if there is no such method.
[[nodiscard]] Result<GceRoute> find_gce_method(std::string_view http_method,
                                               std::string_view raw_path);

// Refuses parameters and body members that the method does not support.
[[nodiscard]] Status check_gce_request(const GceMethod& method, const gateway::Parameters& query,
                                       const nlohmann::json& body);

using GceResult = Result<nlohmann::json>;
// disk_calls.cc
[[nodiscard]] GceResult insert_disk(const GceCall& call);
[[nodiscard]] GceResult get_disk(const GceCall& call);
[[nodiscard]] GceResult list_disks(const GceCall& call);
[[nodiscard]] GceResult delete_disk(const GceCall& call);
// disk_change_calls.cc
[[nodiscard]] GceResult resize_disk(const GceCall& call);
[[nodiscard]] GceResult set_disk_labels(const GceCall& call);
[[nodiscard]] GceResult update_disk(const GceCall& call);
// snapshot_calls.cc
[[nodiscard]] GceResult create_disk_snapshot(const GceCall& call);
[[nodiscard]] GceResult insert_snapshot(const GceCall& call);
[[nodiscard]] GceResult get_snapshot(const GceCall& call);
[[nodiscard]] GceResult list_snapshots(const GceCall& call);
[[nodiscard]] GceResult delete_snapshot_by_name(const GceCall& call);
[[nodiscard]] GceResult set_snapshot_labels(const GceCall& call);
// image_calls.cc
[[nodiscard]] GceResult insert_image(const GceCall& call);
[[nodiscard]] GceResult get_image(const GceCall& call);
[[nodiscard]] GceResult get_image_of_family(const GceCall& call);
[[nodiscard]] GceResult list_images(const GceCall& call);
[[nodiscard]] GceResult delete_image(const GceCall& call);
[[nodiscard]] GceResult set_image_labels(const GceCall& call);
// instance_calls.cc
[[nodiscard]] GceResult get_instance(const GceCall& call);
[[nodiscard]] GceResult list_instances(const GceCall& call);
[[nodiscard]] GceResult attach_disk(const GceCall& call);
[[nodiscard]] GceResult detach_disk(const GceCall& call);
// zone_calls.cc
[[nodiscard]] GceResult get_project(const GceCall& call);
[[nodiscard]] GceResult get_zone(const GceCall& call);
[[nodiscard]] GceResult list_zones(const GceCall& call);
[[nodiscard]] GceResult get_region(const GceCall& call);
[[nodiscard]] GceResult list_regions(const GceCall& call);
[[nodiscard]] GceResult get_disk_type(const GceCall& call);
[[nodiscard]] GceResult list_disk_types(const GceCall& call);
// operation_calls.cc
[[nodiscard]] GceResult get_operation(const GceCall& call);
[[nodiscard]] GceResult list_operations(const GceCall& call);
[[nodiscard]] GceResult wait_for_operation(const GceCall& call);
[[nodiscard]] GceResult delete_operation(const GceCall& call);
// The operation as JSON, once it ends or the time limit is reached.
[[nodiscard]] nlohmann::json awaited_json(const GceCall& call, GceOperation operation,
                                          std::chrono::seconds limit);

}  // namespace strata::cloud
