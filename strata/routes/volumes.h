// The control API's routes for volumes.
#pragma once

#include "blockdev/device/layers/meter_layer.h"
#include "blockdev/volume/cluster_volumes.h"
#include "blockdev/volume/fsck.h"
#include "blockdev/volume/provision.h"
#include "common/gateway/route.h"

namespace strata::app::routes {

enum class VolumeLocation : uint8_t { kHost, kCeph };
JSON_NAMES(VolumeLocation, "host", "ceph")

// Rates are per second; 0: no limit. A baseline applies when the burst credits are used up.
struct VolumeLimits {
  uint64_t iops = 0;
  uint64_t iops_baseline = 0;
  uint64_t throughput = 0;
  uint64_t throughput_baseline = 0;
  std::string latency;
  JSON_FIELDS(VolumeLimits, iops, iops_baseline, throughput, throughput_baseline, latency)
};

struct VolumeDevice {
  std::string path;
  std::string identity;
  JSON_FIELDS(VolumeDevice, path, identity)
};

struct UnflushedWrites {
  uint64_t writes = 0;
  uint64_t bytes = 0;
  JSON_FIELDS(UnflushedWrites, writes, bytes)
};

struct VolumeMeter : layers::Meter::Snapshot {
  JSON_FIELDS(VolumeMeter, requests, errors, bytes, mean_us, p50_us, p99_us)
};

// volume::VolumeInfo explains the members.
struct Volume {
  std::string name;
  std::string id;
  uint64_t size_bytes = 0;
  uint64_t allocated_bytes = 0;
  int64_t created_ms = 0;
  uint32_t clients = 0;
  std::string writer;
  std::vector<std::string> attachments;
  VolumeLocation on{};
  std::string image_path;
  std::string profile;
  VolumeLimits limits;
  std::string state = "ok";
  std::optional<std::string> problem{};
  bool encrypted = false;
  std::optional<std::string> key{};
  bool in_place = false;                // it is an image file of the user
  std::optional<bool> read_only{};      // of such a file
  std::optional<std::string> format{};  // of such a file, if QEMU serves it
  bool overlay = false;                 // writes never reach the file
  std::optional<VolumeDevice> device{};
  std::vector<std::string> layers{};
  std::optional<std::string> io{};             // "degraded" or "stalled"
  std::optional<UnflushedWrites> unflushed{};  // with a volatile cache
  std::optional<bool> local{};                 // only in the status of a server on Ceph
  // The rest only while it is open.
  std::optional<uint64_t> iops_credit{};
  std::optional<uint64_t> bytes_credit{};
  std::optional<uint64_t> faults{};
  std::optional<std::map<std::string, VolumeMeter>> meter{};  // by kind of request
  JSON_FIELDS(Volume, name, id, size_bytes, allocated_bytes, created_ms, clients, writer,
              attachments, on, image_path, profile, limits, state, problem, encrypted, key,
              omit_empty(in_place), read_only, format, omit_empty(overlay), device, layers, io,
              unflushed, local, iops_credit, bytes_credit, faults, meter)

  // The end of its line in a list: "  failed: why", or nothing.
  [[nodiscard]] std::string problem_suffix() const {
    return problem ? "  " + state + ": " + *problem : "";
  }
};

struct VolumeList {
  std::vector<Volume> volumes;
  JSON_FIELDS(VolumeList, volumes)
};

// What every way of creating a volume takes.
struct VolumeSettings {
  volume::ProvisionChange limits{};
  VolumeLocation on{};
  bool encrypted = false;
  std::optional<std::string> key{};  // the master key; absent: the default
  JSON_FIELDS(VolumeSettings, flat(limits), on, encrypted, key)
};

struct NewVolume {
  std::string name;
  VolumeSettings settings;
  std::optional<uint64_t> size_bytes{};  // needed unless there is a device
  std::optional<std::string> device{};   // a block device of the host
  bool adopt = false;                    // keep its data
  JSON_FIELDS(NewVolume, required(name), flat(settings), size_bytes, device, adopt)
};

struct VolumeImport {
  std::string name;
  VolumeSettings settings;
  std::string image;  // as volume::CreateOptions::image
  uint64_t size_bytes = 0;
  JSON_FIELDS(VolumeImport, required(name), flat(settings), required(image), required(size_bytes))
};

struct ImageFile {
  std::string name;
  VolumeSettings settings;
  std::string path;
  bool read_only = false;
  bool overlay = false;  // wins over read_only
  std::string format{};  // this and the next as in volume::DeviceReference
  std::string named_files{};
  JSON_FIELDS(ImageFile, required(name), flat(settings.limits), settings.encrypted, settings.key,
              required(path), read_only, omit_empty(overlay), omit_empty(format),
              omit_empty(named_files))
};

struct VolumeChange {
  std::string name;
  volume::ProvisionChange limits;
  JSON_FIELDS(VolumeChange, required(name), flat(limits))
};

struct VolumeResize {
  std::string name;
  uint64_t size_bytes = 0;
  JSON_FIELDS(VolumeResize, required(name), required(size_bytes))
};

struct VolumeRename {
  std::string name;
  std::string to;
  JSON_FIELDS(VolumeRename, required(name), required(to))
};

struct FsckRequest {
  std::string name;
  volume::FsckOptions options;
  JSON_FIELDS(FsckRequest, required(name), options.repair, named("read", options.read_image))
};

struct FsckResult {
  volume::FsckReport report;
  bool clean = false;
  bool data_checksums = false;  // volumes have none
  JSON_FIELDS(FsckResult, report.findings, report.checked, report.bytes_read, clean, data_checksums)
};

// As seen from the server's machine. A listener that is off has no URI.
struct NbdUris {
  std::optional<std::string> uri;
  std::optional<std::string> unix_uri;
  JSON_FIELDS(NbdUris, uri, unix_uri)
};

enum class RbdAction : uint8_t { kCreate, kList, kDelete, kRollback };
JSON_NAMES(RbdAction, "create", "list", "delete", "rollback")

struct RbdSnapshotRequest {
  std::string name;
  RbdAction action{};
  std::string snapshot;  // but for kList
  JSON_FIELDS(RbdSnapshotRequest, required(name), required(action), snapshot)
};

struct RbdSnapshotList {
  std::vector<volume::ClusterSnapshot> snapshots;
  JSON_FIELDS(RbdSnapshotList, snapshots)
};

using gateway::Channel;

inline constexpr gateway::Route<gateway::Empty, VolumeList> kListVolumes{
    {"listVolumes", "GET", "/v1/volumes", "List the volumes", Channel::kNetwork}};
inline constexpr gateway::Route<NewVolume, Volume> kCreateVolume{
    {"createVolume", "POST", "/v1/volumes", "Create a volume", Channel::kNetwork, 201}};
inline constexpr gateway::Route<gateway::Named, Volume> kGetVolume{
    {"getVolume", "GET", "/v1/volumes/{name}", "Show a volume", Channel::kNetwork}};
inline constexpr gateway::Route<gateway::Named, gateway::Empty> kDeleteVolume{
    {"deleteVolume", "DELETE", "/v1/volumes/{name}", "Delete a volume", Channel::kNetwork}};
inline constexpr gateway::Route<gateway::Named, NbdUris> kGetNbdUris{
    {"getNbdUris", "GET", "/v1/volumes/{name}/nbd", "Show a volume's NBD URIs", Channel::kNetwork}};
inline constexpr gateway::Route<VolumeChange, Volume> kSetVolume{
    {"setVolume", "POST", "/v1/volumes/{name}/set", "Set limits and layers", Channel::kNetwork}};
inline constexpr gateway::Route<VolumeResize, Volume> kResizeVolume{
    {"resizeVolume", "POST", "/v1/volumes/{name}/resize", "Grow a volume", Channel::kNetwork}};
inline constexpr gateway::Route<VolumeRename, Volume> kRenameVolume{
    {"renameVolume", "POST", "/v1/volumes/{name}/rename", "Rename a volume", Channel::kNetwork}};
inline constexpr gateway::Route<FsckRequest, FsckResult> kFsckVolume{
    {"fsckVolume", "POST", "/v1/volumes/{name}/fsck", "Check a volume's files", Channel::kNetwork}};
inline constexpr gateway::Route<RbdSnapshotRequest, RbdSnapshotList> kRbdSnapshot{
    {"rbdSnapshot", "POST", "/v1/volumes/{name}/rbd-snapshot", "Manage a volume's RBD snapshots"}};
inline constexpr gateway::Route<VolumeImport, Volume> kImportVolume{
    {"importVolume", "POST", "/v1/volumes/{name}/import", "Create a volume from a copied image"}};
inline constexpr gateway::Route<ImageFile, Volume> kAddImageFile{
    {"addImageFile", "POST", "/v1/image-files", "Serve a file in place", Channel::kSocket, 201}};

}  // namespace strata::app::routes
