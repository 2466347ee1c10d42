// The control API's routes for local drives, and for verifying the copies on them.
#pragma once

#include "common/gateway/route.h"
#include "objstore/object/receipt.h"
#include "objstore/store/inspector.h"
#include "objstore/store/store.h"

namespace strata::app::routes {

struct Drives {
  uint32_t replicas = 0;
  std::string durability;  // "strict", "relaxed" or "none"
  std::vector<store::DriveStatus> drives;
  std::optional<bool> remembered;  // after a change: the path was recorded for the next start
  // Each group has the ids of two or more drives in service that are on one filesystem.
  std::vector<std::vector<std::string>> shared_disks{};
  JSON_FIELDS(Drives, replicas, durability, drives, remembered, omit_empty(shared_disks))
};

enum class DriveAction : uint8_t { kAdd, kDrain, kReplace, kReturn, kAcceptLoss };
JSON_NAMES(DriveAction, "add", "drain", "replace", "return", "accept_loss")

struct DriveChange {
  DriveAction action{};
  std::optional<std::string> drive{};  // its id or path: for drain, replace and accept_loss
  std::string path{};                  // a folder: for add, replace and return
  JSON_FIELDS(DriveChange, required(action), drive, omit_empty(path))
};

struct VerifyRequest {
  std::string bucket;
  std::optional<std::string>
      key{};  // absent: the bucket's next objects, as many as a moment allows
  std::string after{};
  JSON_FIELDS(VerifyRequest, required(bucket), key, after)
};

struct VerifiedCopy : object::CopyReceipt {
  // 16 hex digits; absent when there is nothing good to sum.
  std::optional<std::string> row_xxh3{};
  std::optional<std::string> data_xxh3{};
  JSON_FIELDS(VerifiedCopy, named("drive", drive_path), drive_id, row, data, error, sequence,
              flushed, verified_ms, row_xxh3, data_xxh3)
};

struct Receipt {
  std::string bucket;
  std::string key;
  std::string error;
  std::string etag{};
  uint64_t size_bytes = 0;
  bool good = false;
  std::string durability{};
  std::vector<VerifiedCopy> copies{};
  JSON_FIELDS(Receipt, bucket, key, error, etag, size_bytes, good, omit_empty(durability), copies)
};

struct DamagedDrive : store::DriveDamage {
  bool good = false;
  JSON_FIELDS(DamagedDrive, named("drive", drive_path), drive_id, good, error)
};

struct Receipts {
  std::vector<Receipt> objects;
  std::optional<std::string> next{};           // the next request's `after`; null at the end
  std::vector<DamagedDrive> damaged_drives{};  // at the end of a bucket
  JSON_FIELDS(Receipts, objects, nullable(next), omit_empty(damaged_drives))
};

inline constexpr gateway::Route<gateway::Empty, Drives> kListDrives{
    {"listDrives", "GET", "/v1/drives", "List the drives"}};
inline constexpr gateway::Route<DriveChange, Drives> kChangeDrive{
    {"changeDrive", "POST", "/v1/drives", "Add, drain, replace, return or give up a drive"}};
inline constexpr gateway::Route<VerifyRequest, Receipts> kVerify{
    {"verify", "POST", "/v1/verify", "Read every copy of an object, or of a page of objects"}};

}  // namespace strata::app::routes
