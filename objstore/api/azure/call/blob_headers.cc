// Parses and writes the headers for blob properties, metadata, tags, tiers and versions.
#include "objstore/api/azure/call/blob_headers.h"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "common/base/codec/http_date.h"
#include "common/base/codec/text.h"
#include "common/base/parse.h"
#include "common/base/strings.h"
#include "common/gateway/url_query.h"
#include "common/net/http/syntax.h"
#include "objstore/api/azure/call/customer_key.h"
#include "objstore/api/azure/call/lease_headers.h"
#include "objstore/api/azure/call/rehydration.h"
#include "objstore/api/azure/call/versions.h"
#include "objstore/api/azure/request/errors.h"
#include "objstore/api/azure/request/tag_query.h"
#include "objstore/object/bucket_config/cache/encryption_choice.h"
#include "objstore/object/records/version_id.h"

namespace strata::azure {

namespace {

constexpr std::string_view kMeta = "x-ms-meta-";
constexpr size_t kClientMd5BytesMax = 256;  // Azure stores the value even if it is not an MD5
constexpr uint64_t kTicksInMillisecond = 10'000;
constexpr size_t kFractionDigits = 7;

struct ContentHeader {
  std::string_view field;  // the response header
  std::string_view sent;   // the request header
  std::string object::Attributes::* member;
};
constexpr ContentHeader kContent[] = {
    {"content-type", "x-ms-blob-content-type", &object::Attributes::content_type},
    {"content-encoding", "x-ms-blob-content-encoding", &object::Attributes::content_encoding},
    {"content-language", "x-ms-blob-content-language", &object::Attributes::content_language},
    {"content-disposition", "x-ms-blob-content-disposition",
     &object::Attributes::content_disposition},
    {"cache-control", "x-ms-blob-cache-control", &object::Attributes::cache_control},
};

struct Tier {
  std::string_view name;
  std::string_view storage_class;
};
constexpr Tier kTiers[] = {{"Hot", ""},
                           {"Cool", "STANDARD_IA"},
                           {"Cold", "GLACIER_IR"},
                           {"Archive", "DEEP_ARCHIVE"},
                           {"Premium", ""}};
constexpr std::string_view kPageTiers = "P4 P6 P10 P15 P20 P30 P40 P50 P60 P70 P80";

// Azure requires metadata names to be C# identifiers.
bool is_identifier(std::string_view name) noexcept {
  return !name.empty() && !is_digit(name.front()) && is_alphanumeric_or(name, "_");
}

void add_type_headers(const object::ObjectInfo& info, const BlobState& state,
                      http::Headers& headers) {
  headers.add("x-ms-blob-type", std::string(blob_type_name(state.type)));
  if (state.type == BlobType::kPage) {
    headers.add("x-ms-blob-sequence-number", std::to_string(state.sequence));
    if (!state.tier.empty()) headers.add("x-ms-access-tier", state.tier);
  }
  if (state.type == BlobType::kAppend) {
    headers.add("x-ms-blob-committed-block-count", std::to_string(state.appended));
    if (state.sealed) headers.add("x-ms-blob-sealed", "true");
  }
  if (state.type != BlobType::kBlock) return;
  headers.add("x-ms-access-tier", std::string(tier_of(info, state)));
  if (state.tier.empty() && info.attributes.storage_class.empty()) {
    headers.add("x-ms-access-tier-inferred", "true");
  } else if (!state.tier.empty()) {
    headers.add("x-ms-access-tier-change-time", codec::format_http_date(state.tier_changed));
  }
}

void add_copy_headers(const CopyInfo& copy, uint64_t size, http::Headers& headers) {
  headers.add("x-ms-copy-id", copy.id);
  headers.add("x-ms-copy-source", copy.source);
  headers.add("x-ms-copy-status", "success");
  headers.add("x-ms-copy-progress", fmt::format("{0}/{0}", size));
  headers.add("x-ms-copy-completion-time", codec::format_http_date(copy.completed));
}

}  // namespace

Result<std::optional<uint64_t>> long_header(const http::Headers& headers, std::string_view name) {
  const std::string* const text = headers.find(name);
  if (text == nullptr) return std::optional<uint64_t>();
  const std::optional<uint64_t> number = gateway::parse_long(*text);
  if (!number) return bad_header(name);
  return number;
}

const std::string* range_header(const http::Headers& headers) {
  const std::string* const own = headers.find("x-ms-range");
  return own != nullptr ? own : headers.find("range");
}

Result<Metadata> parse_metadata(const http::RequestHead& head) {
  Metadata metadata;
  size_t bytes = 0;
  for (const auto& [name, value] : head.headers.all()) {
    if (!name.starts_with(kMeta)) continue;
    std::string key = name.substr(kMeta.size());
    for (const std::string& spelled : head.spelled) {
      if (ascii_iequals(spelled, name)) key = spelled.substr(kMeta.size());
    }
    if (!is_identifier(key)) return refuse(code::kInvalidMetadata);
    bytes += key.size() + value.size();
    metadata.emplace_back(std::move(key), value);
  }
  if (bytes > kMetadataBytesMax) return refuse(code::kMetadataTooLarge);
  std::sort(metadata.begin(), metadata.end());
  return metadata;
}

std::string printable(std::string value) {
  std::ranges::replace_if(value, [](char c) { return has_control_character({&c, 1}); }, ' ');
  return value;
}

void add_metadata(const Metadata& metadata, http::Headers& headers) {
  for (const auto& [name, value] : metadata) {
    if (http::syntax::is_token(name)) headers.add(std::string(kMeta) + name, printable(value));
  }
}

Status apply_content_headers(const http::Headers& headers, bool whole,
                             object::Attributes& attributes, BlobState& state) {
  for (const ContentHeader& row : kContent) {
    const std::string* const sent = headers.find(row.sent);
    if (sent != nullptr) {
      attributes.*row.member = *sent;
    } else if (whole) {
      (attributes.*row.member).clear();
    }
    // Azure takes the disposition only under its own name.
    if (!whole && (attributes.*row.member).empty() && row.field != "content-disposition") {
      attributes.*row.member = headers.get(row.field);
    }
  }
  const std::string* const md5 = headers.find("x-ms-blob-content-md5");
  if (md5 != nullptr && !md5->empty()) {
    std::optional<std::string> raw = codec::from_base64(*md5);
    if (!raw || raw->size() > kClientMd5BytesMax) return refuse(code::kInvalidMd5);
    state.md5 = std::move(*raw);
  } else if (whole) {
    state.md5 = std::string();
  }
  return {};
}

Result<object::Tags> parse_tags_header(const http::Headers& headers) {
  object::Tags tags;
  const std::string* const sent = headers.find("x-ms-tags");
  if (sent == nullptr) return tags;
  const Result<gateway::Parameters> parsed = gateway::Parameters::parse(*sent);
  if (!parsed.ok()) return Error(Code::kInvalidArgument, object::reason::kInvalidTag, "x-ms-tags");
  TRY(check_tag_characters(parsed->all()));
  return parsed->all();
}

Status apply_protection_headers(const http::Headers& headers, object::Extras& extras) {
  const std::string* const until = headers.find("x-ms-immutability-policy-until-date");
  const std::string_view mode = headers.get("x-ms-immutability-policy-mode");
  if (until != nullptr && !until->empty()) {
    const std::optional<io::WallTime> time = codec::parse_http_date(*until);
    if (!time) return bad_header("x-ms-immutability-policy-until-date");
    const bool locked = ascii_iequals(mode, "locked");
    if (!locked && !mode.empty() && !ascii_iequals(mode, "unlocked")) {
      return bad_header("x-ms-immutability-policy-mode");
    }
    extras.retention = object::Retention{
        locked ? object::RetentionMode::kCompliance : object::RetentionMode::kGovernance, *time};
  } else if (ascii_iequals(mode, "locked") || ascii_iequals(mode, "unlocked")) {
    return missing_header("x-ms-immutability-policy-until-date");
  }
  const std::string* const hold = headers.find("x-ms-legal-hold");
  if (hold == nullptr) return {};
  if (!ascii_iequals(*hold, "true") && !ascii_iequals(*hold, "false")) {
    return bad_header("x-ms-legal-hold");
  }
  const bool on = ascii_iequals(*hold, "true");
  if (on || extras.legal_hold) extras.legal_hold = on;
  return {};
}

Status apply_tier(std::string_view tier, io::WallTime now, object::Attributes& attributes,
                  BlobState& state) {
  if (tier.empty()) return {};
  if (state.type == BlobType::kPage) {
    if (!gateway::has_word_any_case(kPageTiers, tier)) return refuse(code::kInvalidTier);
    state.tier.assign("P").append(tier.substr(1));
    state.tier_changed = now;
    return {};
  }
  for (const Tier& row : kTiers) {
    if (!ascii_iequals(row.name, tier)) continue;
    attributes.storage_class = row.storage_class;
    state.tier = row.name;
    state.tier_changed = now;
    return {};
  }
  return refuse(code::kInvalidTier);
}

std::string_view tier_of(const object::ObjectInfo& info, const BlobState& state) noexcept {
  // A lifecycle rule may have archived the blob since its tier was set.
  if (object::is_archive_class(info.attributes.storage_class)) return "Archive";
  if (!state.tier.empty()) return state.tier;
  const std::string_view stored = info.attributes.storage_class;
  for (const Tier& row : kTiers) {
    if (!stored.empty() && row.storage_class == stored) return row.name;
  }
  return "Hot";
}

void add_version_headers(const object::ObjectInfo& info, const BlobState& state,
                         http::Headers& headers) {
  headers.add("etag", "\"" + etag_of(info) + "\"");
  headers.add("last-modified", codec::format_http_date(modified_of(info, state)));
  std::string version = version_id_of(info);
  if (!version.empty()) headers.add("x-ms-version-id", std::move(version));
}

void add_retention_headers(const object::Retention& retention, http::Headers& headers) {
  const bool locked = retention.mode == object::RetentionMode::kCompliance;
  headers.add("x-ms-immutability-policy-until-date", codec::format_http_date(retention.until));
  headers.add("x-ms-immutability-policy-mode", locked ? "locked" : "unlocked");
}

void add_blob_headers(const object::ObjectInfo& info, const BlobState& state, io::WallTime now,
                      bool range, http::Headers& headers) {
  headers.reserve(32);
  add_version_headers(info, state, headers);
  const object::Attributes& attributes = info.attributes;
  for (const ContentHeader& row : kContent) {
    std::string_view value = attributes.*row.member;
    if (row.field == "content-type") value = content_type_of(info, state);
    if (!value.empty()) headers.add(std::string(row.field), std::string(value));
  }
  const std::string md5 = md5_of(info, state);
  if (!md5.empty()) {
    headers.add(range ? "x-ms-blob-content-md5" : "content-md5", codec::to_base64(md5));
  }
  headers.add("accept-ranges", "bytes");
  headers.add("x-ms-creation-time", codec::format_http_date(state.created.value_or(info.modified)));
  headers.add("x-ms-server-encrypted", "true");
  add_type_headers(info, state, headers);
  add_rehydration_headers(info, state, now, headers);
  add_lease_headers(state.lease, now, headers);
  if (state.expires) headers.add("x-ms-expiry-time", codec::format_http_date(*state.expires));
  if (!state.encryption_context.empty()) {
    headers.add("x-ms-encryption-context", state.encryption_context);
  }
  if (state.copy) add_copy_headers(*state.copy, info.size_bytes, headers);
  if (!info.extras.tags.empty()) {
    headers.add("x-ms-tag-count", std::to_string(info.extras.tags.size()));
  }
  if (info.extras.retention) add_retention_headers(*info.extras.retention, headers);
  if (info.extras.legal_hold) {
    headers.add("x-ms-legal-hold", *info.extras.legal_hold ? "true" : "false");
  }
  add_metadata(attributes.user_metadata, headers);
}

std::string owner_of_new(const Call& call) {
  return api::owner_of_new(call.rules, call.identity.caller.account);
}

Result<std::optional<encryption::Choice>> encryption_of_new(const Call& call) {
  TRY_ASSIGN(std::optional<encryption::CustomerKey> customer, customer_key_of(call));
  if (customer) {
    encryption::Choice choice;
    choice.method = encryption::Method::kCustomer;
    choice.key_text = call.headers().get("x-ms-encryption-key-sha256");
    choice.customer = std::move(customer);
    return bucket_config::permitted_choice(call.settings, std::move(choice));
  }
  return bucket_config::default_choice(call.service.key_context(), call.settings);
}

Result<Response> changed_response(int status, const object::ObjectInfo& info) {
  TRY_ASSIGN(const BlobState state, state_of(info));
  Response response = empty_response(status);
  add_version_headers(info, state, response.head.headers);
  response.head.headers.add("x-ms-request-server-encrypted", "true");
  return response;
}

std::string snapshot_time(std::string_view version_id) {
  const uint64_t tick = object::tick_of_snapshot(version_id).value_or(0);
  const io::WallTime time{std::chrono::milliseconds(tick / kTicksInMillisecond)};
  std::string text = codec::format_iso8601(time);
  text.insert(text.size() - 1, fmt::format("{:04}", tick % kTicksInMillisecond));
  return text;
}

std::optional<std::string> snapshot_of_time(std::string_view text) {
  const std::optional<io::WallTime> time = codec::parse_iso8601(text);
  if (!time || time->time_since_epoch().count() <= 0) return std::nullopt;
  uint64_t tick = static_cast<uint64_t>(time->time_since_epoch().count()) * kTicksInMillisecond;
  const size_t dot = text.find('.');
  if (dot != std::string_view::npos) {
    std::string digits(text.substr(dot + 1, text.find_first_of("Z+-", dot) - dot - 1));
    digits.resize(kFractionDigits, '0');
    tick += parse_u64(digits).value_or(0) % kTicksInMillisecond;
  }
  return object::snapshot_id(tick);
}

Result<object::VersionName> named_version(const Call& call) {
  object::VersionName name = call.current();
  const std::string* const snapshot = call.query.find("snapshot");
  if (snapshot != nullptr && call.query.has("versionid")) {
    return refuse("MutuallyExclusiveQueryParameters");
  }
  name.version_id = call.version.id;
  if (snapshot != nullptr) {
    name.version_id = snapshot_of_time(*snapshot);
    if (!name.version_id) return bad_parameter("snapshot");
  }
  return name;
}

}  // namespace strata::azure
