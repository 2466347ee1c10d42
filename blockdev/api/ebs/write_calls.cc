// EBS calls that write a snapshot: StartSnapshot, PutSnapshotBlock and CompleteSnapshot.
#include <fmt/format.h>

#include <nlohmann/json.hpp>

#include "blockdev/api/ebs/ebs_errors.h"
#include "blockdev/api/ebs/ebs_operations.h"
#include "blockdev/api/resources/cloud_access.h"
#include "blockdev/api/resources/cloud_errors.h"
#include "common/base/codec/json.h"
#include "common/base/codec/json_reader.h"
#include "common/base/codec/text.h"
#include "common/base/digest/checksum.h"
#include "common/base/parse.h"
#include "common/base/strings.h"
#include "common/gateway/ignored.h"

namespace strata::cloud {
namespace {

using nlohmann::json;

constexpr uint64_t kTimeoutMinutesMin = 10;
constexpr uint64_t kTimeoutMinutesMax = 4320;
constexpr uint64_t kTimeoutMinutesDefault = 60;
constexpr uint64_t kVolumeGibMax = 65'536;
constexpr size_t kEbsTextMax = 255;
constexpr size_t kKeyArnMax = 2048;
constexpr std::string_view kStartMembers[] = {"VolumeSize",  "ParentSnapshotId", "Tags",
                                              "Description", "ClientToken",      "Timeout",
                                              "Encrypted",   "KmsKeyArn"};

struct StartSpec {
  uint64_t gib = 0;
  uint64_t timeout = kTimeoutMinutesDefault;
  std::string parent;
  EncryptionSpec encryption;
  SnapshotSpec snapshot;
};

Result<std::string> text_member(const json& object, const char* name, size_t most = kEbsTextMax) {
  if (!object.contains(name) || object[name].is_null()) return std::string();
  const Result<std::string> text = codec::json_string(object, name);
  if (text.ok() && text->size() <= most) return *text;
  return ebs_error(ebs::kValue, fmt::format("{} is a text of at most {} characters.", name, most));
}

Result<uint64_t> number_member(const json& object, const char* name, uint64_t otherwise,
                               uint64_t least, uint64_t most, std::string_view reason) {
  if (!object.contains(name) || object[name].is_null()) return otherwise;
  const Result<uint64_t> number = codec::json_u64(object, name);
  if (number.ok() && *number >= least && *number <= most) return *number;
  return ebs_error(reason, fmt::format("{} is a number from {} to {}.", name, least, most));
}

Result<CloudTags> tags_member(const json& object) {
  CloudTags given;
  for (const json& tag : object.value("Tags", json::array())) {
    TRY_ASSIGN(const std::string key, text_member(tag, "Key"));
    TRY_ASSIGN(given[key], text_member(tag, "Value"));
  }
  CloudTags out;
  const Status good = merge_tags(out, given);
  if (!good.ok()) return ebs_error(ebs::kTag, good.error().message);
  return out;
}

Result<EncryptionSpec> encryption_members(const json& object) {
  EncryptionSpec out;
  if (object.contains("Encrypted") && !object["Encrypted"].is_null()) {
    const Result<bool> encrypted = codec::json_flag(object, "Encrypted");
    if (!encrypted.ok()) return ebs_error(ebs::kValue, "Encrypted is true or false.");
    out.encrypted = *encrypted;
  }
  TRY_ASSIGN(out.key, text_member(object, "KmsKeyArn", kKeyArnMax));
  return out;
}

// A snapshot inherits its parent's encryption; without one, the request or the account decides.
Result<CloudEncryption::DataKey> new_data_key(const EbsCall& call, const StartSpec& spec) {
  CloudEncryption& encryption = call.snapshots.encryption();
  const EncryptionSpec& asked = spec.encryption;
  if (!asked.key.empty() && !asked.encrypted.value_or(false)) {
    return ebs_error(ebs::kValue, "KmsKeyArn is for a snapshot with Encrypted.");
  }
  if (spec.parent.empty() && asked.encrypted != false) {
    auto decided = encryption.decide(call.account(), asked, "");
    if (decided.ok() || decided.error().code != Code::kInvalidArgument) return decided;
    return ebs_error(ebs::kValue, decided.error().message);
  }
  if (asked.encrypted && !spec.parent.empty()) {
    return ebs_error(ebs::kValue,
                     "Encrypted is not for a snapshot with a parent, which it is encrypted as.");
  }
  TRY_ASSIGN(const EncryptionDefaults set, encryption.defaults(call.account()));
  if (!set.encrypted) return CloudEncryption::DataKey();
  if (!spec.parent.empty()) {
    TRY_ASSIGN(const CloudSnapshot parent, call.snapshots.find(call.account(), spec.parent));
    if (!parent.key.empty()) return CloudEncryption::DataKey();
  }
  return ebs_error(ebs::kValue,
                   "The account has encryption by default: an unencrypted snapshot cannot be "
                   "started. Encrypt its parent by copying it.");
}

Result<StartSpec> read_start(const EbsCall& call) {
  // The parsed JSON must fit into the memory reserved for a block.
  constexpr codec::JsonLimits kLimits{.bytes_max = codec::kJsonRequestBytesMax,
                                      .depth_max = codec::kJsonDepthMax,
                                      .values_max = 2048};
  const Result<json> parsed = codec::parse_json(call.body, kLimits);
  if (!parsed.ok() || !parsed->is_object() ||
      (parsed->contains("Tags") && !(*parsed)["Tags"].is_array())) {
    return ebs_error(ebs::kValue, "The body is not a JSON object of StartSnapshot's.");
  }
  for (const auto& [name, value] : parsed->items()) {
    if (is_one_of(name, kStartMembers)) continue;
    return ebs_error(ebs::kValue, name.substr(0, 64) + " is not served here.");
  }
  gateway::note_ignored_json(call.summary, *parsed);
  StartSpec out;
  TRY_ASSIGN(out.encryption, encryption_members(*parsed));
  TRY_ASSIGN(out.gib, number_member(*parsed, "VolumeSize", 0, 1, kVolumeGibMax, ebs::kVolumeSize));
  if (out.gib == 0) return ebs_error(ebs::kVolumeSize, "VolumeSize is missing.");
  TRY_ASSIGN(out.timeout, number_member(*parsed, "Timeout", kTimeoutMinutesDefault,
                                        kTimeoutMinutesMin, kTimeoutMinutesMax, ebs::kValue));
  TRY_ASSIGN(out.parent, text_member(*parsed, "ParentSnapshotId"));
  TRY_ASSIGN(out.snapshot.description, text_member(*parsed, "Description"));
  TRY_ASSIGN(out.snapshot.token, text_member(*parsed, "ClientToken"));
  TRY_ASSIGN(out.snapshot.tags, tags_member(*parsed));
  json asked = *parsed;
  asked.erase("ClientToken");
  out.snapshot.request = codec::to_hex(digest::sha256(as_bytes(codec::dump_json(asked))));
  return out;
}

// The new snapshot has its parent's data, so policies must allow the call on both.
Status allow_start(const EbsCall& call, const StartSpec& spec) {
  ConditionKeys info{.new_tags = &spec.snapshot.tags,
                     .values = {{"ebs:volumesize", std::to_string(spec.gib)},
                                {"ebs:description", spec.snapshot.description}}};
  const auto check = [&](std::string_view id) {
    const std::string arn = cloud_arn(call.connection.region, call.account(), "snapshot", id);
    return check_cloud_access(call.caller, call.connection, call.action, arn, info);
  };
  TRY(check(""));
  if (spec.parent.empty()) return {};
  const Result<CloudSnapshot> parent = call.snapshots.find(call.account(), spec.parent);
  // A repeated call succeeds even if its parent is gone by now.
  if (!parent.ok() && parent.error().code != Code::kNotFound) return parent.error();
  if (parent.ok()) info.tags = &parent->metadata.tags;
  return check(spec.parent);
}

// The raw SHA-256 of the header x-amz-checksum; INVALID_PARAMETER_VALUE for anything else.
Result<std::string> claimed_sha256(const http::Headers& headers) {
  const auto raw = codec::from_base64(headers.get("x-amz-checksum"));
  if (raw && raw->size() == repository::kHashBytes &&
      headers.get("x-amz-checksum-algorithm") == "SHA256") {
    return *raw;
  }
  return ebs_error(ebs::kValue, "x-amz-Checksum is a SHA256 in base64.");
}

}  // namespace

Result<gateway::Response> start_snapshot(const EbsCall& call) {
  TRY_ASSIGN(StartSpec spec, read_start(call));
  TRY(allow_start(call, spec));
  TRY_ASSIGN(spec.snapshot.data_key, new_data_key(call, spec));
  TRY_ASSIGN(const CloudSnapshot made,
             call.snapshots.begin_upload(call.account(), spec.gib * kGiB, spec.parent,
                                         std::chrono::minutes(spec.timeout), spec.snapshot));
  json body = {{"SnapshotId", made.id},
               {"OwnerId", call.account()},
               {"Status", codec::json_name(made.state)},
               {"StartTime", made.started_ms / 1000},
               {"VolumeSize", gib_of(made.size_bytes)},
               {"BlockSize", repository::kChunkBytes},
               {"SseType", made.key.empty() ? "none" : "sse-kms"}};
  if (!made.key.empty()) {
    body["KmsKeyArn"] = CloudEncryption::key_arn(call.account(), call.connection.region, made.key);
  }
  if (!made.metadata.description.empty()) body["Description"] = made.metadata.description;
  if (!spec.parent.empty()) body["ParentSnapshotId"] = spec.parent;
  for (const auto& [key, value] : made.metadata.tags) {
    body["Tags"].push_back({{"Key", key}, {"Value", value}});
  }
  return ebs_response(201, codec::dump_json(body));
}

Result<gateway::Response> put_snapshot_block(const EbsCall& call) {
  TRY_ASSIGN(const uint32_t index, call.block_index());
  const http::Headers& headers = call.head.headers;
  const std::string& body = call.body;
  if (body.size() != repository::kChunkBytes ||
      headers.get("x-amz-data-length") != std::to_string(repository::kChunkBytes)) {
    return ebs_error(ebs::kBlock, "A block has 524288 bytes, and x-amz-Data-Length says so.");
  }
  TRY_ASSIGN(const std::string claimed, claimed_sha256(headers));
  TRY_ASSIGN(const auto open, call.snapshots.open(call.account(), call.snapshot, true));
  TRY(call.allow(&open->snapshot));
  const repository::ChunkId id = repository::chunk_id(as_bytes(body));
  if (as_text(id.hash) != claimed) {
    return ebs_error(ebs::kBlock, "The checksum is not that of the block.");
  }
  const std::string* const progress = headers.find("x-amz-progress");
  const std::optional<uint64_t> percent = progress != nullptr ? parse_u64(*progress) : 0;
  if (!percent || *percent > 100) return ebs_error(ebs::kValue, "x-amz-Progress is from 0 to 100.");
  TRY(call.snapshots.deps().uploads.put(open->snapshot.name, index, id, as_bytes(body),
                                        static_cast<unsigned>(*percent)));
  gateway::Response out = gateway::empty_response(201);
  out.head.headers.add("x-amz-checksum", codec::to_base64(claimed));
  out.head.headers.add("x-amz-checksum-algorithm", "SHA256");
  return out;
}

Result<gateway::Response> complete_snapshot(const EbsCall& call) {
  const http::Headers& headers = call.head.headers;
  const auto blocks = parse_u64(headers.get("x-amz-changedblockscount"));
  if (!blocks) return ebs_error(ebs::kValue, "x-amz-ChangedBlocksCount is a number.");
  snapshot::UploadSummary claim{.blocks = *blocks, .checksum = {}};
  if (headers.find("x-amz-checksum") != nullptr) {
    TRY_ASSIGN(claim.checksum, claimed_sha256(headers));
    if (headers.get("x-amz-checksum-aggregation-method") != "LINEAR") {
      return ebs_error(ebs::kValue, "x-amz-Checksum-Aggregation-Method is LINEAR.");
    }
  }
  // A client whose first response was lost asks again.
  TRY_ASSIGN(const CloudSnapshot found, call.snapshots.find_own(call.account(), call.snapshot));
  TRY(call.allow(&found));
  const bool uploaded = found.metadata.source.empty() && !found.metadata.request.empty();
  if (!found.complete || !uploaded) {
    if (!found.uploading) {
      return cloud::error(cloud::kIncorrectState, "The snapshot is not one that is written.");
    }
    TRY(call.snapshots.complete_upload(found, claim));
  }
  return ebs_response(202, R"({"Status":"completed"})");
}

}  // namespace strata::cloud
