// Converts between object JSON and stored attributes.
#include "objstore/api/gcs/call/object_resource.h"

#include <algorithm>
#include <utility>

#include "common/base/codec/http_date.h"
#include "common/base/codec/text.h"
#include "common/base/digest/checksum.h"
#include "common/base/parse.h"
#include "common/base/strings.h"
#include "objstore/api/gcs/call/access_lists.h"
#include "objstore/api/gcs/call/json_members.h"
#include "objstore/api/gcs/call/preconditions.h"
#include "objstore/api/gcs/call/storage_class.h"
#include "objstore/api/gcs/request/errors.h"
#include "objstore/api/shared/content_md5.h"
#include "objstore/object/encryption/envelope.h"
#include "objstore/object/encryption/vault.h"
#include "objstore/object/records/archive.h"

namespace strata::gcs {

namespace {

struct TextMember {
  std::string_view name;
  std::string object::Attributes::* member;
};
constexpr TextMember kTexts[] = {
    {"contentType", &object::Attributes::content_type},
    {"contentEncoding", &object::Attributes::content_encoding},
    {"contentLanguage", &object::Attributes::content_language},
    {"contentDisposition", &object::Attributes::content_disposition},
    {"cacheControl", &object::Attributes::cache_control},
};

const object::StoredChecksum* whole_checksum(const object::ObjectInfo& info,
                                             digest::ChecksumAlgorithm algorithm) {
  for (const object::StoredChecksum& checksum : info.checksums) {
    if (checksum.algorithm == algorithm && !checksum.composite) return &checksum;
  }
  return nullptr;
}

// A string member; nullopt if absent, empty if `null`.
Result<std::optional<std::string>> text_member(const Json& document, std::string_view name) {
  const auto found = document.find(name);
  if (found == document.end()) return std::optional<std::string>();
  if (found->is_null()) return std::optional<std::string>("");
  if (!found->is_string()) return invalid("Invalid value for " + std::string(name) + ".");
  std::string text = found->get<std::string>();
  if (has_control_character(text)) {
    return invalid("The value of " + std::string(name) + " holds a control character.");
  }
  return std::optional<std::string>(std::move(text));
}

Status apply_metadata(const Json& document, UpdateMode update_mode,
                      object::Attributes& attributes) {
  auto& metadata = attributes.user_metadata;
  if (update_mode == UpdateMode::kPatch && !document.contains("metadata")) return {};
  const Json& given = member_in(document, "metadata");
  if (update_mode == UpdateMode::kWhole || given.is_null()) metadata.clear();
  if (!given.is_null() && !given.is_object()) return invalid("Invalid value for metadata.");
  for (const auto& [name, value] : given.items()) {
    std::erase_if(metadata, [&](const auto& entry) { return entry.first == name; });
    if (value.is_null()) continue;
    if (!value.is_primitive()) return invalid("The value of the metadata " + name + " is no text.");
    std::string text = value.is_string() ? value.get<std::string>() : value.dump();
    TRY(check_metadata_name(name));
    metadata.emplace_back(name, std::move(text));
  }
  std::sort(metadata.begin(), metadata.end());
  return {};
}

Status apply_retention(const Json& document, UpdateMode update_mode, object::Extras& extras) {
  if (update_mode == UpdateMode::kPatch && !document.contains("retention")) return {};
  const Json& given = member_in(document, "retention");
  if (!given.is_null() && !given.is_object()) return invalid("Invalid value for retention.");
  if (std::all_of(given.begin(), given.end(), [](const Json& one) { return one.is_null(); })) {
    extras.retention.reset();
    return {};
  }
  std::string mode = text_in(given, "mode");
  std::optional<object::WallTime> time =
      codec::parse_iso8601(upper_case(text_in(given, "retainUntilTime")));
  if (extras.retention && update_mode == UpdateMode::kPatch) {
    const bool locked = extras.retention->mode == object::RetentionMode::kCompliance;
    if (!given.contains("mode")) mode = locked ? "Locked" : "Unlocked";
    if (!given.contains("retainUntilTime")) time = extras.retention->until;
  }
  if (!time || (mode != "Locked" && mode != "Unlocked")) {
    return invalid("A retention has a mode, Locked or Unlocked, and a retainUntilTime.");
  }
  extras.retention = object::Retention{
      mode == "Locked" ? object::RetentionMode::kCompliance : object::RetentionMode::kGovernance,
      *time};
  return {};
}

// Applies eventBasedHold. Releasing a hold that was never set records nothing.
Status apply_event_hold(const Json& document, object::Extras& extras) {
  TRY_ASSIGN(const std::optional<bool> stated, flag_in(document, "eventBasedHold"));
  if (!stated) return {};
  const bool on = *stated;
  const bool was_on = extras.event_hold && extras.event_hold->on;
  if (on != was_on) extras.event_hold = object::EventHold{on, {}};
  return {};
}

// The fourth to sixth digits of the fraction of a time in RFC 3339.
uint16_t micros_in(std::string_view time) {
  const size_t point = time.find('.');
  if (point == std::string_view::npos) return 0;
  std::string digits(time.substr(point + 1, time.find_first_of("Z+-", point) - point - 1));
  digits.resize(6, '0');
  return static_cast<uint16_t>(parse_u64("1" + digits).value_or(0) % 1000);
}

// Formats customTime with zero, three or six fractional digits, as needed.
std::string custom_time_text(const object::Extras& extras) {
  std::string text = codec::format_iso8601(*extras.custom_time);
  if (extras.custom_micros > 0) {
    text.insert(text.size() - 1, std::to_string(1000 + extras.custom_micros).substr(1));
  } else if (text.ends_with(".000Z")) {
    text.erase(text.size() - 5, 4);
  }
  return text;
}

// Once set, customTime can only move forward.
Status apply_custom_time(const Json& document, object::Extras& extras) {
  const auto found = document.find("customTime");
  if (found == document.end()) return {};
  if (found->is_null()) {
    return extras.custom_time ? Status(invalid("Custom time cannot be removed once it is set."))
                              : Status();
  }
  const std::string text = upper_case(text_in(document, "customTime"));
  const auto time = codec::parse_iso8601(text);
  if (!time) return invalid("Invalid value for customTime.");
  const uint16_t micros = micros_in(text);
  // Libraries that know only milliseconds send back what they read.
  if (extras.custom_time == time && micros == 0) return {};
  if (extras.custom_time &&
      std::pair(*time, micros) < std::pair(*extras.custom_time, extras.custom_micros)) {
    return invalid("Custom time cannot be set to an earlier time than it has.");
  }
  extras.custom_time = *time;
  extras.custom_micros = micros;
  return {};
}

void write_encryption(JsonWriter& out, const object::Extras& extras) {
  if (extras.encryption.empty()) return;
  if (const std::optional<std::string> hash = encryption::customer_hash_of(extras.encryption)) {
    out.open("customerEncryption").text("encryptionAlgorithm", "AES256");
    out.text_if_any("keySha256", *hash).close();
    return;
  }
  std::string key = kms_key_in(extras);
  // Google appends the key version. Here rotation keeps a key's name, so it is always 1.
  if (key.starts_with("projects/") && unversioned_key(key) == key) key += "/cryptoKeyVersions/1";
  out.text_if_any("kmsKeyName", key);
}

void write_protection(JsonWriter& out, const object::ObjectInfo& info,
                      const ObjectJsonContext& context) {
  const object::Extras& extras = info.extras;
  if (extras.legal_hold) out.boolean("temporaryHold", *extras.legal_hold);
  if (extras.event_hold) out.boolean("eventBasedHold", extras.event_hold->on);
  if (extras.custom_time) out.text("customTime", custom_time_text(extras));
  std::optional<object::WallTime> kept =
      object::policy_keeps_until(context.retention, extras, info.modified);
  if (extras.retention && (!kept || *kept < extras.retention->until)) {
    kept = extras.retention->until;
  }
  if (kept) out.text("retentionExpirationTime", codec::format_iso8601(*kept));
  if (info.soft_deleted) {
    out.text("softDeleteTime", codec::format_iso8601(info.soft_deleted->at));
    out.text("hardDeleteTime", codec::format_iso8601(info.soft_deleted->until));
  }
  if (!extras.retention) return;
  const bool locked = extras.retention->mode == object::RetentionMode::kCompliance;
  const std::string until = codec::format_iso8601(extras.retention->until);
  out.open("retention").text("mode", locked ? "Locked" : "Unlocked");
  out.text("retainUntilTime", until).close();
}

void write_access(JsonWriter& out, const object::ObjectInfo& info,
                  const ObjectJsonContext& context) {
  if (!context.full) return;
  access::Acl acl = access::private_acl("owner");
  if (!info.extras.acl.empty()) {
    Result<access::Acl> kept = access::decode_acl(info.extras.acl);
    if (!kept.ok()) return;
    acl = std::move(*kept);
  }
  write_entries(out, "acl", acl,
                {context.address, context.bucket, info.key, info.generation, true});
  out.open("owner").text("entity", owner_entity(acl)).close();
}

}  // namespace

std::string crc32c_of(const object::ObjectInfo& info) {
  const auto* const kept = whole_checksum(info, digest::ChecksumAlgorithm::kCrc32c);
  return codec::to_base64(kept == nullptr ? info.later_crc32c : kept->value);
}

std::string md5_of(const object::ObjectInfo& info) {
  return codec::to_base64(api::content_md5(info));
}

std::string object_json(const object::ObjectInfo& info, const ObjectJsonContext& context) {
  const std::string name = codec::uri_encode(info.key, true);
  const std::string generation = std::to_string(info.generation);
  std::string path = "/storage/v1/b/";
  path.append(context.bucket).append("/o/").append(name);
  const std::string created = codec::format_iso8601(info.modified);
  const object::Attributes& attributes = info.attributes;
  JsonWriter out;
  out.reserve(1024 + info.key.size() * 4);
  out.open().text("kind", "storage#object");
  out.text("id", context.bucket + "/" + info.key + "/" + generation);
  out.text("selfLink", context.address + path);
  out.text("mediaLink",
           context.address + "/download" + path + "?generation=" + generation + "&alt=media");
  out.text("name", info.key).text("bucket", context.bucket).text("generation", generation);
  out.long_number("metageneration", info.metageneration);
  for (const TextMember& text : kTexts) out.text_if_any(text.name, attributes.*text.member);
  out.text("storageClass", google_class(attributes.storage_class));
  out.long_number("size", info.size_bytes);
  if (context.keyed || !encryption::customer_hash_of(info.extras.encryption)) {
    out.text_if_any("md5Hash", md5_of(info)).text_if_any("crc32c", crc32c_of(info));
  }
  out.text("etag", etag_of(info));
  if (info.parts > 0 && whole_checksum(info, digest::ChecksumAlgorithm::kMd5) == nullptr) {
    out.number("componentCount", info.parts);
  }
  const bool changed = info.extras.updated > info.modified;
  out.text("timeCreated", created);
  out.text("updated", changed ? codec::format_iso8601(*info.extras.updated) : created);
  out.text("timeStorageClassUpdated", created).text("timeFinalized", created);
  if (context.deleted) out.text("timeDeleted", codec::format_iso8601(*context.deleted));
  if (!attributes.user_metadata.empty()) {
    out.open("metadata");
    for (const auto& [key, value] : attributes.user_metadata) out.text(key, value);
    out.close();
  }
  write_protection(out, info, context);
  write_access(out, info, context);
  write_encryption(out, info.extras);
  out.close();
  return std::move(out).take();
}

Status apply_object_json(const Json& document, UpdateMode update_mode,
                         object::Attributes& attributes, object::Extras& extras) {
  for (const Json& contexts : member_in(document, "contexts")) {
    if (!contexts.empty()) return not_implemented("The member contexts of an object");
  }
  for (const TextMember& text : kTexts) {
    TRY_ASSIGN(std::optional<std::string> value, text_member(document, text.name));
    if (!value && update_mode == UpdateMode::kWhole) value.emplace();
    if (value) attributes.*text.member = std::move(*value);
  }
  TRY_ASSIGN(const std::optional<std::string> storage_class, text_member(document, "storageClass"));
  if (storage_class && !storage_class->empty()) {
    TRY_ASSIGN(const std::string_view stored, stored_class(*storage_class));
    object::set_online_class(stored, attributes, extras);
  }
  TRY(apply_metadata(document, update_mode, attributes));
  TRY_ASSIGN(const std::optional<bool> hold, flag_in(document, "temporaryHold"));
  // Do not store "off" for a hold that was never set.
  if (hold && (*hold || extras.legal_hold)) extras.legal_hold = hold;
  TRY(apply_event_hold(document, extras));
  TRY(apply_custom_time(document, extras));
  return apply_retention(document, update_mode, extras);
}

bool describes_object(const Json& document) {
  const auto members = document.items();
  return std::any_of(members.begin(), members.end(), [](const auto& member) {
    return !member.value().is_null() && member.key() != "kind" && member.key() != "name" &&
           member.key() != "bucket";
  });
}

std::string_view unversioned_key(std::string_view name) noexcept {
  return name.substr(0, name.find("/cryptoKeyVersions/"));
}

std::string kms_key_in(const object::Extras& extras) {
  const Result<encryption::Envelope> envelope = encryption::decode_envelope(extras.encryption);
  return envelope.ok() && envelope->method == encryption::Method::kKms ? envelope->key_text : "";
}

Result<std::string> checksum_from_text(std::string_view text, size_t bytes, std::string_view what) {
  std::optional<std::string> raw = codec::from_base64(text);
  if (!raw || raw->size() != bytes) {
    return invalid("Invalid value for " + std::string(what) + ": it is no checksum in base64.");
  }
  return *std::move(raw);
}

Result<std::string> checksum_in(const Json& document, std::string_view name, size_t bytes) {
  TRY_ASSIGN(const std::optional<std::string> text, text_member(document, name));
  if (!text || text->empty()) return std::string();
  return checksum_from_text(*text, bytes, name);
}

Status check_metadata_name(std::string_view name) {
  if (name.empty() || !codec::is_utf8(name)) {
    return invalid("A metadata name is text in UTF-8, of at least one character.");
  }
  return {};
}

}  // namespace strata::gcs
