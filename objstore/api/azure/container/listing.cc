// Parses listing parameters and writes blob entries as XML.
#include "objstore/api/azure/container/listing.h"

#include <algorithm>

#include "common/base/codec/http_date.h"
#include "common/base/codec/text.h"
#include "common/base/parse.h"
#include "common/base/strings.h"
#include "objstore/api/azure/call/path_access.h"
#include "objstore/api/azure/call/rehydration.h"
#include "objstore/api/azure/call/tags_xml.h"
#include "objstore/api/azure/call/versions.h"
#include "objstore/api/azure/request/errors.h"
#include "objstore/object/encryption/vault.h"

namespace strata::azure {

namespace {

void write_copy(codec::XmlWriter& xml, const CopyInfo& copy, uint64_t size) {
  const std::string bytes = std::to_string(size);
  xml.element("CopyId", copy.id).element("CopySource", copy.source);
  xml.element("CopyStatus", "success").element("CopyProgress", bytes + "/" + bytes);
  xml.element("CopyCompletionTime", codec::format_http_date(copy.completed));
}

void write_protection(codec::XmlWriter& xml, const object::Extras& extras) {
  if (extras.retention) {
    const bool locked = extras.retention->mode == object::RetentionMode::kCompliance;
    xml.element("ImmutabilityPolicyUntilDate", codec::format_http_date(extras.retention->until));
    xml.element("ImmutabilityPolicyMode", locked ? "locked" : "unlocked");
  }
  if (extras.legal_hold) xml.element("LegalHold", *extras.legal_hold);
}

// With Azure's rules, a plain listing names the current versions too.
void write_version(const Call& call, const ListedBlob& blob, codec::XmlWriter& xml) {
  if (!blob.current && (!has_azure_versions(call) || blob.deleted || blob.has_versions_only))
    return;
  const bool current = blob.current.value_or(true);
  const std::string id = listed_version_id(call, blob.info, current);
  if (id.empty()) return;
  xml.element("VersionId", id);
  if (current) xml.element("IsCurrentVersion", true);
}

void write_deletion(codec::XmlWriter& xml, const object::SoftDeletion& deletion, io::WallTime now) {
  const auto left = std::chrono::ceil<std::chrono::days>(deletion.until - now).count();
  xml.element("DeletedTime", codec::format_http_date(deletion.at));
  xml.element("RemainingRetentionDays", static_cast<uint64_t>(std::max<int64_t>(left, 0)));
}

void write_permissions(const BlobState& state, codec::XmlWriter& xml) {
  http::Headers shown;
  add_access_headers(state, state.directory, shown);
  xml.element("Owner", shown.get("x-ms-owner")).element("Group", shown.get("x-ms-group"));
  xml.element("Permissions", shown.get("x-ms-permissions")).element("Acl", shown.get("x-ms-acl"));
}

void write_properties(const Call& call, const ListedBlob& blob, codec::XmlWriter& xml) {
  const BlobState& state = blob.state;
  const object::ObjectInfo& info = blob.info;
  const object::Attributes& attributes = info.attributes;
  const std::string md5 = md5_of(info, state);
  xml.open("Properties");
  xml.element("Creation-Time", codec::format_http_date(state.created.value_or(info.modified)));
  xml.element("Last-Modified", codec::format_http_date(modified_of(info, state)));
  xml.element("Etag", etag_of(info)).element("Content-Length", info.size_bytes);
  xml.element("Content-Type", content_type_of(info, state));
  xml.element("Content-Encoding", attributes.content_encoding);
  xml.element("Content-Language", attributes.content_language);
  xml.element("Content-CRC64", "").element("Content-MD5", codec::to_base64(md5));
  xml.element("Cache-Control", attributes.cache_control);
  xml.element("Content-Disposition", attributes.content_disposition);
  if (state.type == BlobType::kPage) xml.element("x-ms-blob-sequence-number", state.sequence);
  xml.element("BlobType", blob_type_name(state.type));
  if (state.type == BlobType::kBlock) {
    write_tier(xml, info, state, call.now());
    const bool inferred = state.tier.empty() && attributes.storage_class.empty();
    if (inferred) xml.element("AccessTierInferred", true);
  } else if (state.type == BlobType::kPage && !state.tier.empty()) {
    xml.element("AccessTier", state.tier);
  }
  write_lease(xml, blob.current == false ? Lease() : state.lease, call.now());
  if (state.copy && includes(call.query, "copy")) write_copy(xml, *state.copy, info.size_bytes);
  if (!info.extras.tags.empty()) xml.element("TagCount", info.extras.tags.size());
  if (state.sealed) xml.element("Sealed", true);
  xml.element("ServerEncrypted", true);
  const std::string key_hash = encryption::customer_hash_of(info.extras.encryption).value_or("");
  if (!key_hash.empty()) xml.element("CustomerProvidedKeySha256", key_hash);
  if (!state.encryption_context.empty()) xml.element("EncryptionContext", state.encryption_context);
  if (state.expires) xml.element("Expiry-Time", codec::format_http_date(*state.expires));
  write_protection(xml, info.extras);
  if (blob.deleted) write_deletion(xml, *blob.deleted, call.now());
  const bool hierarchical = call.service.account.hierarchical;
  if (state.directory) xml.element("ResourceType", "directory");
  if (hierarchical && !state.directory) xml.element("ResourceType", "file");
  if (hierarchical && includes(call.query, "permissions")) write_permissions(state, xml);
  xml.close();
}

void write_included_metadata(const Call& call, const ListedBlob& blob, codec::XmlWriter& xml) {
  if (!includes(call.query, "metadata")) return;
  const Metadata& metadata = blob.info.attributes.user_metadata;
  if (!metadata.empty() && encryption::customer_hash_of(blob.info.extras.encryption)) {
    xml.open("Metadata").attribute("Encrypted", "true").close();
  } else {
    write_metadata(xml, metadata);
  }
}

}  // namespace

Result<size_t> parse_max_results(const gateway::Parameters& query) {
  TRY_ASSIGN(const std::optional<uint64_t> wanted, query.number("maxresults"));
  if (wanted == 0) return refuse(code::kOutOfRangeQuery);
  return std::min<size_t>(wanted.value_or(kEntriesMax), kEntriesMax);
}

Status check_includes(const gateway::Parameters& query, std::string_view known_words) {
  for (std::string_view list = query.get("include"); !list.empty();) {
    const std::string item = ascii_lower(trim(take_until(list, ',')));
    if (!item.empty() && !has_word(known_words, item)) return bad_parameter("include");
  }
  return {};
}

bool includes(const gateway::Parameters& query, std::string_view what) {
  for (std::string_view list = query.get("include"); !list.empty();) {
    if (ascii_iequals(trim(take_until(list, ',')), what)) return true;
  }
  return false;
}

void write_metadata(codec::XmlWriter& xml, const Metadata& metadata) {
  const auto text = [](const std::string& raw) {
    return printable(codec::is_utf8(raw) ? raw : codec::from_latin1(raw));
  };
  xml.open("Metadata");
  for (const auto& [name, value] : metadata) {
    // The Data Lake API, S3 and GCS accept names that no XML element can have.
    if ((is_letter(name[0]) || name[0] == '_') && is_alphanumeric_or(name, "_-.")) {
      xml.element(name, text(value));
    } else {
      xml.element("x-ms-invalid-name", text(name));
    }
  }
  xml.close();
}

void write_lease(codec::XmlWriter& xml, const Lease& lease, io::WallTime now) {
  const LeaseState state = state_of(lease, now);
  xml.element("LeaseStatus", is_locked(state) ? "locked" : "unlocked");
  xml.element("LeaseState", lease_state_name(state));
  if (state == LeaseState::kLeased) {
    xml.element("LeaseDuration", lease.duration_seconds == -1 ? "infinite" : "fixed");
  }
}

void write_name(codec::XmlWriter& xml, std::string_view name) {
  const bool plain = std::none_of(name.begin(), name.end(),
                                  [](char c) { return static_cast<unsigned char>(c) < 0x20; }) &&
                     name.find("\xef\xbf\xbe") == std::string_view::npos &&
                     name.find("\xef\xbf\xbf") == std::string_view::npos;
  if (plain) {
    xml.element("Name", name);
    return;
  }
  xml.open("Name").attribute("Encoded", "true").text(codec::uri_encode(name, true)).close();
}

void write_blob(const Call& call, const ListedBlob& blob, codec::XmlWriter& xml) {
  xml.open("Blob");
  write_name(xml, blob.info.key);
  if (blob.deleted) xml.element("Deleted", true);
  if (blob.deleted && call.query.has("showonly")) xml.element("DeletionId", blob.info.generation);
  if (blob.has_versions_only) xml.element("HasVersionsOnly", true);
  if (!blob.snapshot.empty()) xml.element("Snapshot", blob.snapshot);
  write_version(call, blob, xml);
  write_properties(call, blob, xml);
  write_included_metadata(call, blob, xml);
  if (includes(call.query, "tags") && !blob.info.extras.tags.empty()) {
    xml.open("Tags");
    write_tag_set(xml, blob.info.extras.tags);
    xml.close();
  }
  xml.element("OrMetadata", "").close();
}

void write_directory_prefix(const Call& call, std::string_view name, const ListedBlob& directory,
                            codec::XmlWriter& xml) {
  xml.open("BlobPrefix");
  write_name(xml, name);
  write_properties(call, directory, xml);
  write_included_metadata(call, directory, xml);
  xml.close();
}

}  // namespace strata::azure
