// The paths of the control API: one for each control_NAME.h.
#pragma once

namespace strata::app {

inline constexpr const char* kAccountsPath = "/v1/accounts";
inline constexpr const char* kAttachmentsPath = "/v1/attachments";
inline constexpr const char* kBucketsPath = "/v1/buckets";
inline constexpr const char* kClockPath = "/v1/clock";
inline constexpr const char* kDrivesPath = "/v1/drives";
inline constexpr const char* kExplainAccessPath = "/v1/explain-access";
inline constexpr const char* kExportsPath = "/v1/exports";
inline constexpr const char* kHealthPath = "/v1/health";
// Creates volumes from host files, so the console does not forward this route.
inline constexpr const char* kImageFilesPath = "/v1/image-files";
inline constexpr const char* kInstancesPath = "/v1/instances";
inline constexpr const char* kMovePath = "/v1/move";
inline constexpr const char* kResetPath = "/v1/reset";
inline constexpr const char* kScrubPath = "/v1/scrub";
inline constexpr const char* kSnapshotsPath = "/v1/snapshots";
inline constexpr const char* kUblkPath = "/v1/ublk";
inline constexpr const char* kUsersPath = "/v1/users";
inline constexpr const char* kVerifyPath = "/v1/verify";
inline constexpr const char* kVolumesPath = "/v1/volumes";
inline constexpr const char* kWorkersPath = "/v1/workers";

}  // namespace strata::app
