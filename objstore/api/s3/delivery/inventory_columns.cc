// The table of an inventory's fields, in AWS's order.
#include "objstore/api/s3/delivery/inventory_columns.h"

#include <algorithm>
#include <nlohmann/json.hpp>

#include "common/base/codec/text.h"
#include "common/base/strings.h"
#include "objstore/api/s3/call/object_extras.h"
#include "objstore/object/replication_marks.h"

namespace strata::s3 {
namespace {

using table::Cell;

// One function for each field.
struct InventoryEntry {
  const Service& service;
  const api::Bucket& source;
  const object::ObjectInfo& info;
  bool latest;
  std::optional<encryption::Envelope> envelope{};

  static Cell text(std::string_view value) {
    return value.empty() ? Cell() : Cell(std::string(value));
  }
  static Cell flag(bool value) { return int64_t{value ? 1 : 0}; }
  static Cell instant(io::WallTime value) { return value.time_since_epoch().count(); }

  [[nodiscard]] Cell bucket() const { return source.info.name; }
  [[nodiscard]] Cell key() const { return info.key; }
  [[nodiscard]] Cell version_id() const {
    return text(info.version_id == "null" ? "" : info.version_id);
  }
  [[nodiscard]] Cell is_latest() const { return flag(latest); }
  [[nodiscard]] Cell is_marker() const { return flag(info.delete_marker); }
  [[nodiscard]] Cell size() const { return static_cast<int64_t>(info.size_bytes); }
  [[nodiscard]] Cell modified() const {
    return instant(std::chrono::floor<std::chrono::seconds>(info.modified));
  }
  [[nodiscard]] Cell etag() const { return info.etag; }
  [[nodiscard]] Cell storage_class() const {
    return info.attributes.storage_class.empty() ? "STANDARD" : info.attributes.storage_class;
  }
  [[nodiscard]] Cell is_multipart() const { return flag(info.parts != 0); }
  [[nodiscard]] Cell replication() const { return text(object::replication_status(info.extras)); }
  [[nodiscard]] Cell encrypted() const {
    if (!envelope) return text("NOT-SSE");
    if (envelope->method == encryption::Method::kCustomer) return text("SSE-C");
    return text(envelope->method == encryption::Method::kKms ? "SSE-KMS" : "SSE-S3");
  }
  [[nodiscard]] Cell retain_until() const {
    return info.extras.retention ? instant(info.extras.retention->until) : Cell();
  }
  [[nodiscard]] Cell lock_mode() const {
    return text(info.extras.retention ? retention_mode_text(info.extras.retention->mode) : "");
  }
  [[nodiscard]] Cell legal_hold() const {
    return info.extras.legal_hold ? text(*info.extras.legal_hold ? "ON" : "OFF") : Cell();
  }
  [[nodiscard]] Cell tier() const {
    return text(info.attributes.storage_class == "INTELLIGENT_TIERING" ? "FREQUENT" : "");
  }
  [[nodiscard]] Cell tier_date() const { return table::is_null(tier()) ? Cell() : modified(); }
  [[nodiscard]] Cell event_hold() const { return {}; }  // S3's cannot be set here
  [[nodiscard]] Cell bucket_key() const {
    return text(envelope && envelope->bucket_key ? "ENABLED" : "DISABLED");
  }
  [[nodiscard]] Cell checksum() const {
    return text(info.checksums.empty() ? "" : digest::checksum_name(info.checksums[0].algorithm));
  }
  [[nodiscard]] Cell owner() const {
    const bool of_writer = source.rules.access->acls_count() && !info.extras.owner.empty();
    return service.directory.canonical_id(of_writer ? info.extras.owner : source.rules.owner);
  }

  [[nodiscard]] Cell acl() const {
    Result<access::Acl> list = access::private_acl(std::get<std::string>(owner()));
    if (source.rules.access->acls_count() && !info.extras.acl.empty()) {
      list = access::decode_acl(info.extras.acl);
    }
    if (!list.ok()) return {};
    nlohmann::json document = {{"version", "2022-11-10"}, {"status", "AVAILABLE"}};
    for (const access::Grant& grant : list->grants) {
      nlohmann::json& entry = document["grants"].emplace_back();
      entry["permission"] = access::permission_name(grant.permission);
      entry["type"] = grant.grantee.group ? "Group" : "CanonicalUser";
      if (grant.grantee.group) {
        entry["uri"] = access::group_uri(*grant.grantee.group);
      } else {
        entry["canonicalId"] = grant.grantee.canonical_id;
      }
    }
    return codec::to_base64(
        document.dump(-1, ' ', false, nlohmann::json::error_handler_t::replace));
  }

  [[nodiscard]] Cell expiration() const {
    if (!latest || !source.settings().lifecycle) return {};
    bucket_config::VersionInfo version;
    version.key = info.key;
    version.size_bytes = info.size_bytes;
    version.modified = info.modified;
    version.tags = info.extras.tags;
    version.storage_class = info.attributes.storage_class;
    const auto expiry =
        bucket_config::expiry_of(*source.settings().lifecycle, version, service.lifecycle_day);
    return expiry ? instant(expiry->when) : Cell();
  }
};

struct InventoryField {
  std::string_view name;    // in the configuration and for CSV
  std::string_view column;  // for ORC and Parquet
  Cell (InventoryEntry::*value)() const;
  table::Type type = table::Type::kText;
};

constexpr std::string_view kFieldsOfMarkers =
    "Bucket Key VersionId IsLatest IsDeleteMarker LastModifiedDate ReplicationStatus ObjectOwner";

constexpr InventoryField kInventoryFields[] = {
    {"Bucket", "bucket", &InventoryEntry::bucket},
    {"Key", "key", &InventoryEntry::key},
    {"VersionId", "version_id", &InventoryEntry::version_id},
    {"IsLatest", "is_latest", &InventoryEntry::is_latest, table::Type::kBoolean},
    {"IsDeleteMarker", "is_delete_marker", &InventoryEntry::is_marker, table::Type::kBoolean},
    {"Size", "size", &InventoryEntry::size, table::Type::kInteger},
    {"LastModifiedDate", "last_modified_date", &InventoryEntry::modified, table::Type::kTime},
    {"ETag", "e_tag", &InventoryEntry::etag},
    {"StorageClass", "storage_class", &InventoryEntry::storage_class},
    {"IsMultipartUploaded", "is_multipart_uploaded", &InventoryEntry::is_multipart,
     table::Type::kBoolean},
    {"ReplicationStatus", "replication_status", &InventoryEntry::replication},
    {"EncryptionStatus", "encryption_status", &InventoryEntry::encrypted},
    {"ObjectLockRetainUntilDate", "object_lock_retain_until_date", &InventoryEntry::retain_until,
     table::Type::kTime},
    {"ObjectLockMode", "object_lock_mode", &InventoryEntry::lock_mode},
    {"ObjectLockLegalHoldStatus", "object_lock_legal_hold_status", &InventoryEntry::legal_hold},
    {"IntelligentTieringAccessTier", "intelligent_tiering_access_tier", &InventoryEntry::tier},
    {"BucketKeyStatus", "bucket_key_status", &InventoryEntry::bucket_key},
    {"ChecksumAlgorithm", "checksum_algorithm", &InventoryEntry::checksum},
    {"ObjectAccessControlList", "object_access_control_list", &InventoryEntry::acl},
    {"ObjectOwner", "object_owner", &InventoryEntry::owner},
    {"LifecycleExpirationDate", "lifecycle_expiration_date", &InventoryEntry::expiration,
     table::Type::kTime},
    {"ObjectLockEventHoldStatus", "object_lock_event_hold_status", &InventoryEntry::event_hold},
    {"ObjectLockEventHoldDuration", "object_lock_event_hold_duration", &InventoryEntry::event_hold},
    {"IntelligentTieringReferenceDate", "intelligent_tiering_reference_date",
     &InventoryEntry::tier_date, table::Type::kTime},
};

}  // namespace

table::Table inventory_table(const bucket_config::Inventory& inventory) {
  table::Table rows;
  for (const InventoryField& field : kInventoryFields) {
    const bool required = has_word("Bucket Key", field.name);
    if (required || is_one_of(field.name, inventory.fields) ||
        (inventory.all_versions && has_word("VersionId IsLatest IsDeleteMarker", field.name))) {
      rows.push_back({inventory.format == "CSV" ? field.name : field.column, field.type, required});
    }
  }
  return rows;
}

size_t add_inventory_row(const Service& service, const api::Bucket& bucket,
                         const object::ListedVersion& version, table::Table& rows) {
  const object::ObjectInfo& info = version.info;
  InventoryEntry entry{service, bucket, info, version.latest};
  if (auto envelope = encryption::decode_envelope(info.extras.encryption); envelope.ok()) {
    entry.envelope = std::move(*envelope);
  }
  size_t bytes = 0;
  const InventoryField* field = kInventoryFields;
  for (table::Column& column : rows) {
    while (field->name != column.name && field->column != column.name) ++field;
    Cell& cell = column.cells.emplace_back();
    if (column.name == "Key") {
      cell = codec::uri_encode(info.key, false);  // only CSV has it encoded
    } else if (!info.delete_marker || has_word(kFieldsOfMarkers, field->name)) {
      cell = std::invoke(field->value, entry);
    }
    const std::string* const text = std::get_if<std::string>(&cell);
    bytes += sizeof(Cell) + (text == nullptr ? 0 : text->size());
  }
  return bytes;
}

}  // namespace strata::s3
