// Handles /v1/volumes and /v1/image-files, and renders volumes as JSON.
#include "strata/control/control_volumes.h"

#include <fmt/format.h>

#include <chrono>
#include <cstring>
#include <nlohmann/json.hpp>

#include "blockdev/device/layers/layer_spec.h"
#include "blockdev/export/registry/power_cut_json.h"
#include "common/base/codec/json.h"
#include "common/base/deadline.h"

namespace strata::app {
namespace {

Error wrong_method(std::string_view what, std::string_view methods) {
  return Error(Code::kUnsupported, fmt::format("{} takes {}", what, methods));
}

Result<nlohmann::json> rbd_snapshots(volume::Catalog& catalog, const std::string& name,
                                     const nlohmann::json& request) {
  TRY_ASSIGN(const volume::ClusterVolume volume, catalog.in_cluster(name));
  TRY_ASSIGN(const std::string action, codec::json_string(request, "action"));
  volume::ClusterVolumes& cluster = *catalog.cluster();
  if (action != "list") {
    TRY_ASSIGN(const std::string snapshot, codec::json_string(request, "snapshot"));
    TRY(volume::check_volume_name(snapshot));
    if (action == "create") {
      TRY(cluster.take_snapshot(volume, snapshot));
    } else if (action == "delete") {
      TRY(cluster.remove_snapshot(volume, snapshot));
    } else if (action == "rollback") {
      TRY(catalog.roll_back(name, snapshot));
    } else {
      return Error(Code::kInvalidArgument, "the actions are create, list, delete and rollback");
    }
  }
  TRY_ASSIGN(const auto all, cluster.snapshots(volume));
  nlohmann::json out;
  out["snapshots"] = nlohmann::json::array();
  for (const volume::ClusterSnapshot& one : all) {
    out["snapshots"].push_back(
        {{"name", one.name}, {"size_bytes", one.size_bytes}, {"created_ms", one.created_ms}});
  }
  return out;
}

Result<volume::VolumeInfo> make(volume::Catalog& catalog, const std::string& text) {
  TRY_ASSIGN(const nlohmann::json request, codec::parse_json(text, codec::kJsonRequestBytesMax));
  TRY_ASSIGN(const std::string name, codec::json_string(request, "name"));
  TRY_ASSIGN(const auto change, limits_change(request));
  volume::CreateOptions options;
  uint64_t size = 0;
  if (request.contains("device")) {
    volume::DeviceSpec device;
    TRY_ASSIGN(device.path, codec::json_string(request, "device"));
    TRY_ASSIGN(device.adopt, codec::json_flag(request, "adopt"));
    options.device = std::move(device);
  }
  if (!options.device || request.contains("size_bytes")) {
    TRY_ASSIGN(size, codec::json_u64(request, "size_bytes"));
  }
  TRY_ASSIGN(options.provision, volume::apply_change({}, change));
  TRY_ASSIGN(options.in_cluster, wants_ceph(request));
  TRY_ASSIGN(options.data_key, wanted_data_key(request, catalog.data_keys()));
  return catalog.create(name, size, options);
}

Result<volume::VolumeInfo> make_in_place(volume::Catalog& catalog, const std::string& text) {
  TRY_ASSIGN(const nlohmann::json request, codec::parse_json(text, codec::kJsonRequestBytesMax));
  TRY_ASSIGN(const std::string name, codec::json_string(request, "name"));
  TRY_ASSIGN(const bool read_only, codec::json_flag(request, "read_only"));
  volume::DeviceSpec file;
  TRY_ASSIGN(file.path, codec::json_string(request, "path"));
  file.kind = read_only ? volume::DiskKind::kReadOnlyImage : volume::DiskKind::kImage;
  volume::CreateOptions options;
  options.device = std::move(file);
  TRY_ASSIGN(const auto change, limits_change(request));
  TRY_ASSIGN(options.provision, volume::apply_change({}, change));
  TRY_ASSIGN(options.data_key, wanted_data_key(request, catalog.data_keys()));
  return catalog.create(name, 0, options);
}

Result<volume::VolumeInfo> make_of_image(volume::Catalog& catalog, const std::string& name,
                                         const nlohmann::json& request) {
  volume::CreateOptions options;
  TRY_ASSIGN(options.image, codec::json_string(request, "image"));
  if (options.image.empty()) return Error(Code::kInvalidArgument, "an import needs an image");
  TRY_ASSIGN(const uint64_t size, codec::json_u64(request, "size_bytes"));
  TRY_ASSIGN(const auto change, limits_change(request));
  TRY_ASSIGN(options.provision, volume::apply_change({}, change));
  TRY_ASSIGN(options.in_cluster, wants_ceph(request));
  TRY_ASSIGN(options.data_key, wanted_data_key(request, catalog.data_keys()));
  return catalog.create(name, size, options);
}

Result<nlohmann::json> fsck(volume::Catalog& catalog, const std::string& name,
                            const nlohmann::json& request) {
  volume::FsckOptions options;
  TRY_ASSIGN(options.repair, codec::json_flag(request, "repair"));
  TRY_ASSIGN(options.read_image, codec::json_flag(request, "read"));
  TRY_ASSIGN(const volume::FsckReport report, catalog.fsck(name, options));
  nlohmann::json out;
  out["clean"] = report.clean();
  out["checked"] = report.checked;
  out["data_checksums"] = false;
  out["bytes_read"] = report.bytes_read;
  out["findings"] = nlohmann::json::array();
  for (const volume::FsckFinding& one : report.findings) {
    out["findings"].push_back({{"what", one.what}, {"repaired", one.repaired}});
  }
  return out;
}

Result<nlohmann::json> act(const exports::VolumeService& volumes, const std::string& name,
                           const std::string& action, const std::string& text) {
  TRY_ASSIGN(const nlohmann::json request, codec::parse_json(text, codec::kJsonRequestBytesMax));
  if (!request.is_object()) return Error(Code::kInvalidArgument, "the request must be an object");
  volume::Catalog& catalog = volumes.catalog();
  if (action == "fsck") return fsck(catalog, name, request);
  if (action == "rbd-snapshot") return rbd_snapshots(catalog, name, request);
  volume::VolumeInfo info;
  if (action == "set") {
    TRY_ASSIGN(const auto change, limits_change(request));
    TRY_ASSIGN(info, catalog.set(name, change));
  } else if (action == "resize") {
    TRY_ASSIGN(const uint64_t size, codec::json_u64(request, "size_bytes"));
    TRY_ASSIGN(info, volumes.resize(name, size));
  } else if (action == "rename") {
    TRY_ASSIGN(const std::string to, codec::json_string(request, "to"));
    TRY_ASSIGN(info, volumes.rename(name, to));
  } else if (action == "import") {
    TRY_ASSIGN(info, make_of_image(catalog, name, request));
  } else {
    return Error(
        Code::kNotFound,
        "a volume has the actions set, resize, rename, import, fsck, power-cut and rbd-snapshot");
  }
  return volume_json(info);
}

ControlResponse response_of(const Result<nlohmann::json>& result) {
  if (!result.ok()) return control_error(result.error());
  return {200, codec::dump_json(*result)};
}

ControlResponse handle_volumes(volume::Catalog& catalog, const std::string& method,
                               const std::string& text) {
  if (method == "GET") {
    nlohmann::json body;
    body["volumes"] = nlohmann::json::array();
    for (const volume::VolumeInfo& info : catalog.list()) {
      body["volumes"].push_back(volume_json(info));
    }
    return {200, codec::dump_json(body)};
  }
  if (method != "POST") return control_error(wrong_method(kVolumesPath, "GET and POST"));
  const Result<volume::VolumeInfo> made = make(catalog, text);
  if (!made.ok()) return control_error(made.error());
  return {201, codec::dump_json(volume_json(*made))};
}

ControlResponse handle_volume(const exports::VolumeService& volumes, const std::string& method,
                              const std::string& rest, const std::string& text) {
  // Names hold no character that a path would have to encode, so this is the name itself.
  const size_t slash = rest.find('/');
  const std::string name = rest.substr(0, slash);
  if (const Status good = volume::check_volume_name(name); !good.ok()) {
    return control_error(good.error());
  }
  if (slash != std::string::npos) {
    if (rest.substr(slash + 1) == "power-cut" && volumes.power_cuts() != nullptr) {
      return response_of(exports::handle_power_cut(*volumes.power_cuts(), method, name, text));
    }
    if (method != "POST") return control_error(wrong_method("an action of a volume", "POST"));
    return response_of(act(volumes, name, rest.substr(slash + 1), text));
  }
  if (method == "GET") {
    const Result<volume::VolumeInfo> info = volumes.catalog().show(name);
    if (!info.ok()) return control_error(info.error());
    return {200, codec::dump_json(volume_json(*info))};
  }
  if (method == "DELETE") {
    const Status removed = volumes.remove(name);
    return removed.ok() ? ControlResponse{200, "{}"} : control_error(removed.error());
  }
  return control_error(wrong_method("a volume", "GET and DELETE"));
}

}  // namespace

Result<bool> wants_ceph(const nlohmann::json& request) {
  if (!request.contains("on")) return false;
  TRY_ASSIGN(const std::string location, codec::json_string(request, "on"));
  if (location == "ceph" || location == "host") return location == "ceph";
  return Error(Code::kInvalidArgument, "a volume is on \"host\" or on \"ceph\"");
}

Result<std::optional<crypto::SealedKey>> wanted_data_key(const nlohmann::json& request,
                                                         crypto::DataKeys* keys) {
  const bool named = request.contains("key");
  TRY_ASSIGN(const bool encrypted, codec::json_flag(request, "encrypted"));
  if (!encrypted && named) {
    return Error(Code::kInvalidArgument, "a key is for what is encrypted: say so, too");
  }
  if (!encrypted) return std::optional<crypto::SealedKey>();
  if (keys == nullptr) {
    return Error(Code::kUnsupported, "this server has no keys for encrypted volumes");
  }
  std::string master;
  if (named) {
    TRY_ASSIGN(master, codec::json_string(request, "key"));
  }
  TRY_ASSIGN(auto made, keys->make(master));
  return std::optional(std::move(made));
}

void add_encryption_json(nlohmann::json& out, const std::optional<crypto::SealedKey>& data_key) {
  out["encrypted"] = data_key.has_value();
  if (data_key) out["key"] = data_key->master;
}

Result<volume::ProvisionChange> limits_change(const nlohmann::json& request) {
  volume::ProvisionChange out;
  if (request.contains("profile")) {
    TRY_ASSIGN(out.profile, codec::json_string(request, "profile"));
  }
  if (request.contains("iops")) {
    TRY_ASSIGN(out.iops, codec::json_u64(request, "iops"));
  }
  if (request.contains("throughput")) {
    TRY_ASSIGN(out.bytes_per_second, codec::json_u64(request, "throughput"));
  }
  if (request.contains("latency")) {
    TRY_ASSIGN(out.latency, codec::json_string(request, "latency"));
  }
  if (request.contains("layers")) {
    const nlohmann::json& layers = request["layers"];
    if (!layers.is_array() || layers.size() > layers::kLayersMax) {
      return Error(Code::kInvalidArgument,
                   fmt::format("the member 'layers' must be a list of at most {} texts",
                               layers::kLayersMax));
    }
    out.layers.emplace();
    for (const nlohmann::json& layer : layers) {
      if (!layer.is_string()) return Error(Code::kInvalidArgument, "a layer is a text");
      out.layers->push_back(layer.get<std::string>());
    }
  }
  return out;
}

routes::Volume describe_volume(const volume::VolumeInfo& info) {
  const layers::RateSettings& rate = info.limits.rate;
  routes::Volume out{
      .name = info.name,
      .id = info.id,
      .size_bytes = info.size_bytes,
      .allocated_bytes = info.allocated_bytes,
      .created_ms = info.created_ms,
      .clients = info.clients,
      .writer = info.writer,
      .attachments = info.attachments,
      .on = info.in_cluster ? routes::VolumeLocation::kCeph : routes::VolumeLocation::kHost,
      .image_path = info.image_path,
      .profile = info.provision.profile,
      .limits = {rate.iops.per_second, rate.iops_credit.per_second, rate.bytes.per_second,
                 rate.bytes_credit.per_second, layers::format_latency(info.limits.latency)},
      .state = std::string(info.health.state_name()),
      .encrypted = info.data_key.has_value()};
  if (!info.health.ok()) out.problem = info.health.problem;
  if (info.data_key) out.key = info.data_key->master;
  if (info.device && info.device->is_image()) {
    out.in_place = true;
    out.read_only = info.device->read_only();
  } else if (info.device) {
    out.device = routes::VolumeDevice{info.device->path, info.device->identity};
  }
  for (const layers::LayerSpec& layer : info.provision.layers) {
    out.layers.push_back(layers::format_layer(layer));
  }
  if (info.io != layers::IoState::kNormal) {
    out.io = info.io == layers::IoState::kStalled ? "stalled" : "degraded";
  }
  if (info.cache.capacity != 0) out.unflushed = {info.cache.writes, info.cache.bytes};
  if (!info.open) return out;
  out.iops_credit = info.iops_credit;
  out.bytes_credit = info.bytes_credit;
  out.faults = info.faults;
  auto& meter = out.meter.emplace();
  for (size_t kind = 0; kind < info.meter.size(); ++kind) {
    const layers::Meter::Snapshot& seen = info.meter[kind];
    if (seen.requests != 0) meter[layers::Meter::kKindNames.at(kind)] = {seen};
  }
  return out;
}

nlohmann::json volume_json(const volume::VolumeInfo& info) {
  return codec::write_json(describe_volume(info));
}

ControlRoute image_files_route(volume::Catalog& catalog) {
  return [&catalog](const std::string& method, const std::string& path, const std::string& body) {
    if (method != "POST") return control_error(wrong_method(path, "POST"));
    const Result<volume::VolumeInfo> made = make_in_place(catalog, body);
    if (!made.ok()) return control_error(made.error());
    return ControlResponse{201, codec::dump_json(volume_json(*made))};
  };
}

ControlRoute volumes_route(const exports::VolumeService& volumes) {
  return [volumes](const std::string& method, const std::string& path, const std::string& body) {
    (void)volumes.catalog().catch_up(volume::kClusterShortTimeout);
    const std::string_view prefix = kVolumesPath;
    if (path.size() == prefix.size()) return handle_volumes(volumes.catalog(), method, body);
    return handle_volume(volumes, method, path.substr(prefix.size() + 1), body);
  };
}

}  // namespace strata::app
