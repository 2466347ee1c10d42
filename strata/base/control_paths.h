// The paths of the control API: one for each control_NAME.h.
#pragma once

namespace strata::app {

inline constexpr const char* kAttachmentsPath = "/v1/attachments";
inline constexpr const char* kClockPath = "/v1/clock";
inline constexpr const char* kExportsPath = "/v1/exports";
// Creates volumes from host files, so the console does not forward this route.
inline constexpr const char* kImageFilesPath = "/v1/image-files";
inline constexpr const char* kInstancesPath = "/v1/instances";
inline constexpr const char* kResetPath = "/v1/reset";
inline constexpr const char* kSnapshotsPath = "/v1/snapshots";
inline constexpr const char* kUblkPath = "/v1/ublk";
inline constexpr const char* kVolumesPath = "/v1/volumes";

}  // namespace strata::app
