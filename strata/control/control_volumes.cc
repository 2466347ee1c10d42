// Handles /v1/volumes and /v1/image-files.
#include "strata/control/control_volumes.h"

#include <fmt/format.h>

#include "blockdev/device/layers/layer_spec.h"
#include "blockdev/volume/catalog.h"
#include "strata/base/temporary_folder.h"

namespace strata::app {
namespace {

using gateway::Channel;

Result<routes::Volume> volume_response(const Result<volume::VolumeInfo>& info) {
  if (!info.ok()) return info.error();
  return describe_volume(*info);
}

Result<routes::Volume> handle_new_volume(volume::Catalog& catalog, const routes::NewVolume& request,
                                         Channel channel) {
  if (request.device || request.adopt) TRY(check_not_network(channel, "a device of the host"));
  if (!request.device && !request.size_bytes) {
    return Error(Code::kInvalidArgument, "a new volume needs the member 'size_bytes'");
  }
  TRY(refresh_volume(catalog, request.name));
  TRY_ASSIGN(volume::CreateOptions options, create_options(catalog, request.settings, channel));
  if (request.device) options.device = volume::DeviceSpec{*request.device, request.adopt};
  return volume_response(catalog.create(request.name, request.size_bytes.value_or(0), options));
}

Result<routes::Volume> handle_image_file(volume::Catalog& catalog, const routes::ImageFile& request,
                                         Channel channel) {
  TRY_ASSIGN(volume::CreateOptions options, create_options(catalog, request.settings, channel));
  auto kind = request.read_only ? volume::DiskKind::kReadOnlyImage : volume::DiskKind::kImage;
  if (request.overlay) kind = volume::DiskKind::kOverlaidImage;
  options.device = volume::DeviceSpec{.path = request.path,
                                      .kind = kind,
                                      .format = request.format,
                                      .named_files = request.named_files};
  TRY(TemporaryFolder::keep_if_abandoned(request.path));
  return volume_response(catalog.create(request.name, 0, options));
}

Result<routes::Volume> handle_import(volume::Catalog& catalog, const routes::VolumeImport& request,
                                     Channel channel) {
  if (request.image.empty()) return Error(Code::kInvalidArgument, "an import needs an image");
  TRY(refresh_volume(catalog, request.name));
  TRY_ASSIGN(volume::CreateOptions options, create_options(catalog, request.settings, channel));
  options.image = request.image;
  return volume_response(catalog.create(request.name, request.size_bytes, options));
}

Result<routes::RbdSnapshotList> handle_rbd_snapshot(volume::Catalog& catalog,
                                                    const routes::RbdSnapshotRequest& request) {
  using routes::RbdAction;
  TRY_ASSIGN(const volume::ClusterVolume volume, catalog.in_cluster(request.name));
  volume::ClusterVolumes& cluster = *catalog.cluster();
  const auto& [name, action, snapshot] = request;
  if (action != RbdAction::kList) TRY(volume::check_volume_name(snapshot));
  if (action == RbdAction::kCreate) TRY(cluster.take_snapshot(volume, snapshot));
  if (action == RbdAction::kDelete) TRY(cluster.remove_snapshot(volume, snapshot));
  if (action == RbdAction::kRollback) TRY(catalog.roll_back(name, snapshot));
  TRY_ASSIGN(auto all, cluster.snapshots(volume));
  return routes::RbdSnapshotList{std::move(all)};
}

void add_volume_changes(gateway::Router& router, const exports::VolumeService& volumes) {
  volume::Catalog& catalog = volumes.catalog();
  const auto add = [&]<typename Route, typename Handler>(const Route& route, Handler handler) {
    using Request = typename Route::Request;
    using Outcome = std::invoke_result_t<Handler, Request>;
    router.add(route, [&catalog, handler](const Request& request, Channel channel) -> Outcome {
      TRY(refresh_volume(catalog, request.name));
      TRY(check_volume_access(catalog, request.name, channel));
      return handler(request);
    });
  };
  add(routes::kDeleteVolume,
      [volumes](const gateway::Named& request) { return volumes.remove(request.name); });
  add(routes::kSetVolume, [&catalog](const routes::VolumeChange& request) {
    return volume_response(catalog.set(request.name, request.limits));
  });
  add(routes::kResizeVolume, [volumes](const routes::VolumeResize& request) {
    return volume_response(volumes.resize(request.name, request.size_bytes));
  });
  add(routes::kRenameVolume,
      [volumes](const routes::VolumeRename& request) -> Result<routes::Volume> {
        TRY(refresh_volume(volumes.catalog(), request.to));
        return volume_response(volumes.rename(request.name, request.to));
      });
  add(routes::kFsckVolume,
      [&catalog](const routes::FsckRequest& request) -> Result<routes::FsckResult> {
        TRY_ASSIGN(const volume::FsckReport report, catalog.fsck(request.name, request.options));
        return routes::FsckResult{report, report.clean()};
      });
  add(routes::kRbdSnapshot, std::bind_front(handle_rbd_snapshot, std::ref(catalog)));
}

}  // namespace

Status check_not_network(Channel channel, std::string_view what) {
  if (channel != Channel::kNetwork) return {};
  return Error(Code::kPermissionDenied,
               fmt::format("this API cannot use {}; use the command line", what));
}

Status check_volume_access(const volume::Catalog& catalog, const std::string& name,
                           Channel channel) {
  const Status trusted = check_not_network(channel, "a volume on a device or file of the host");
  if (trusted.ok()) return {};
  const Result<volume::VolumeInfo> info = catalog.show(name);
  return info.ok() && info->device ? trusted : Status();
}

Status refresh_volume(const volume::Catalog& catalog, const std::string& name) {
  TRY(volume::check_volume_name(name));
  (void)catalog.catch_up({.name = name}, volume::kClusterShortTimeout);
  return {};
}

Result<volume::CreateOptions> create_options(const volume::Catalog& catalog,
                                             const routes::VolumeSettings& settings,
                                             Channel channel) {
  volume::CreateOptions options{.in_cluster = settings.on == routes::VolumeLocation::kCeph};
  TRY_ASSIGN(options.provision, volume::apply_change({}, settings.limits));
  options.provision.sector_bytes = settings.sector_bytes.value_or(volume::kDefaultSectorBytes);
  TRY(volume::check_sectors(options.provision.sector_bytes));
  if (settings.key && !settings.encrypted) {
    return Error(Code::kInvalidArgument, "a key is for what is encrypted: say so, too");
  }
  if (!settings.encrypted) return options;
  // A new name would add a master key to the key file.
  if (settings.key) TRY(check_not_network(channel, "a named master key"));
  if (catalog.data_keys() == nullptr) {
    return Error(Code::kUnsupported, "this server has no keys for encrypted volumes");
  }
  TRY_ASSIGN(options.data_key, catalog.data_keys()->make(settings.key.value_or("")));
  return options;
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
      .sector_bytes = info.provision.sector_bytes,
      .state = std::string(info.health.state_name()),
      .encrypted = info.data_key.has_value()};
  if (!info.health.ok()) out.problem = info.health.problem;
  if (info.data_key) out.key = info.data_key->master;
  if (info.device && info.device->is_image()) {
    out.in_place = true;
    out.read_only = info.device->read_only();
    if (info.device->is_served()) out.format = info.device->format;
    out.overlay = info.device->kind == volume::DiskKind::kOverlaidImage;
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
  if (info.open) {
    out.iops_credit = info.iops_credit;
    out.bytes_credit = info.bytes_credit;
    out.faults = info.faults;
  }
  if (!info.open && info.meter.empty()) return out;
  auto& meter = out.meter.emplace();
  for (size_t kind = 0; kind < info.meter.size(); ++kind) {
    const layers::Meter::Snapshot& seen = info.meter[kind];
    if (seen.requests != 0) meter[layers::Meter::kKindNames.at(kind)] = {seen};
  }
  return out;
}

void add_volume_routes(gateway::Router& router, const exports::VolumeService& volumes,
                       FindNbdUris find_uris) {
  volume::Catalog& catalog = volumes.catalog();
  router.add(routes::kListVolumes, [&catalog] {
    (void)catalog.catch_up(volume::kClusterShortTimeout);
    routes::VolumeList out;
    for (const auto& info : catalog.list()) out.volumes.push_back(describe_volume(info));
    return out;
  });
  const auto get = [&catalog](const gateway::Named& request) -> Result<routes::Volume> {
    TRY(refresh_volume(catalog, request.name));
    return volume_response(catalog.show(request.name));
  };
  router.add(routes::kGetVolume, get);
  router.add(routes::kGetNbdUris, [=](const gateway::Named& request) -> Result<routes::NbdUris> {
    TRY(get(request));
    return find_uris(request.name);
  });
  router.add(routes::kCreateVolume, std::bind_front(handle_new_volume, std::ref(catalog)));
  router.add(routes::kAddImageFile, std::bind_front(handle_image_file, std::ref(catalog)));
  router.add(routes::kImportVolume, std::bind_front(handle_import, std::ref(catalog)));
  add_volume_changes(router, volumes);
}

}  // namespace strata::app
