// Control API routes for volumes.
//
//   GET    /v1/volumes              {"volumes": [volume ...]}
//   POST   /v1/volumes              {"name": "db", "size_bytes": 1073741824, limits...}: 201
//   GET    /v1/volumes/NAME         the volume
//   DELETE /v1/volumes/NAME         deletes it: 200, {}
//   POST   /v1/volumes/NAME/set     {limits...}: the volume
//   POST   /v1/volumes/NAME/resize  {"size_bytes": N}: the volume
//   POST   /v1/volumes/NAME/rename  {"to": "other"}: the volume
//   POST   /v1/volumes/NAME/import  {"image": ".incoming-1", "size_bytes": N, limits...}: the new
//                                   volume, whose image is that file of the volumes' folder
//   POST   /v1/volumes/NAME/fsck    {"repair": false, "read": false}: what was found, as
//                                   {"clean", "bytes_read", "findings": [{"what", "repaired"}]}
//   POST   /v1/volumes/NAME/rbd-snapshot  {"action": "list"}, or "create", "delete" or "rollback"
//                                   with "snapshot": {"snapshots": [{"name", "size_bytes",
//                                   "created_ms"}]}
//
// A new volume, an imported one too, is on this host, or on Ceph with {"on": "ceph"}. It is
// encrypted with {"encrypted": true}, by the master key {"key": NAME} or the default.
//
// Limits are "profile", "iops", "throughput" (bytes a second), "latency" ("2ms", "500us/4ms", "0",
// "profile") and "layers" (texts, outermost first); what is not given stays as it is.
#pragma once

#include <nlohmann/json_fwd.hpp>
#include <string>

#include "blockdev/export/registry/volume_service.h"
#include "blockdev/volume/catalog.h"
#include "common/base/crypto/sealed_key.h"
#include "strata/base/control_paths.h"
#include "strata/control/control_api.h"
#include "strata/routes/volumes.h"

namespace strata::app {

[[nodiscard]] ControlRoute volumes_route(const exports::VolumeService& volumes);
// POST /v1/image-files {"name", "path", "read_only", and limits}: a volume that is a raw image file
// of the host.
[[nodiscard]] ControlRoute image_files_route(volume::Catalog& catalog);

// Whether a request asks for a new volume on Ceph, by {"on": "ceph"}.
[[nodiscard]] Result<bool> wants_ceph(const nlohmann::json& request);

// A new data key, if a request asks for encryption. keys: null where there are none.
[[nodiscard]] Result<std::optional<crypto::SealedKey>> wanted_data_key(
    const nlohmann::json& request, crypto::DataKeys* keys);
// Adds "encrypted" and, if it is, "key", the name of the master key.
void add_encryption_json(nlohmann::json& out, const std::optional<crypto::SealedKey>& data_key);

// The limits that a request asks for.
[[nodiscard]] Result<volume::ProvisionChange> limits_change(const nlohmann::json& request);

[[nodiscard]] routes::Volume describe_volume(const volume::VolumeInfo& info);
[[nodiscard]] nlohmann::json volume_json(const volume::VolumeInfo& info);

}  // namespace strata::app
