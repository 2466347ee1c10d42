// EBS calls that write a snapshot: StartSnapshot, PutSnapshotBlock and CompleteSnapshot.
#include <fmt/format.h>

#include <algorithm>
#include <nlohmann/json.hpp>

#include "blockdev/cloud/disks/cloud_errors.h"
#include "blockdev/cloud/ebs/ebs_errors.h"
#include "blockdev/cloud/ebs/ebs_operations.h"
#include "common/base/parse.h"
#include "common/codec/json.h"
#include "common/codec/json_reader.h"
#include "common/codec/text.h"
#include "common/digest/checksum.h"

namespace strata::cloud {
namespace {

using nlohmann::json;

constexpr uint64_t kPatienceMin = 10;
constexpr uint64_t kPatienceMax = 4320;
constexpr uint64_t kPatienceUsual = 60;
constexpr uint64_t kVolumeGibMax = 65'536;
constexpr size_t kEbsTextMax = 255;
constexpr size_t kKeyArnMax = 2048;
constexpr std::string_view kStartMembers[] = {"VolumeSize",  "ParentSnapshotId", "Tags",
                                              "Description", "ClientToken",      "Timeout",
                                              "Encrypted",   "KmsKeyArn"};

struct StartWish {
  uint64_t gib = 0;
  uint64_t patience = kPatienceUsual;
  std::string parent;
  EncryptionWish encryption;
  SnapshotWish snapshot;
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

Result<EncryptionWish> encryption_members(const json& object) {
  EncryptionWish out;
  if (object.contains("Encrypted") && !object["Encrypted"].is_null()) {
    const Result<bool> encrypted = codec::json_flag(object, "Encrypted");
    if (!encrypted.ok()) return ebs_error(ebs::kValue, "Encrypted is true or false.");
    out.encrypted = *encrypted;
  }
  TRY_ASSIGN(out.key, text_member(object, "KmsKeyArn", kKeyArnMax));
  return out;
}

// A snapshot inherits its parent's encryption; without one, the request or the account decides.
Result<CloudEncryption::DataKey> new_data_key(const EbsCall& call, const StartWish& wish) {
  CloudEncryption& encryption = call.snapshots.encryption();
  const EncryptionWish& asked = wish.encryption;
  if (!asked.key.empty() && !asked.encrypted.value_or(false)) {
    return ebs_error(ebs::kValue, "KmsKeyArn is for a snapshot with Encrypted.");
  }
  if (wish.parent.empty() && asked.encrypted != false) {
    auto decided = encryption.decide(call.account(), asked, "");
    if (decided.ok() || decided.error().code != Code::kInvalidArgument) return decided;
    return ebs_error(ebs::kValue, decided.error().message);
  }
  if (asked.encrypted && !wish.parent.empty()) {
    return ebs_error(ebs::kValue,
                     "Encrypted is not for a snapshot with a parent, which it is encrypted as.");
  }
  TRY_ASSIGN(const EncryptionDefaults set, encryption.defaults(call.account()));
  if (!set.encrypted) return CloudEncryption::DataKey();
  if (!wish.parent.empty()) {
    TRY_ASSIGN(const CloudSnapshot parent, call.snapshots.find(call.account(), wish.parent));
    if (!parent.key.empty()) return CloudEncryption::DataKey();
  }
  return ebs_error(ebs::kValue,
                   "The account has encryption by default: an unencrypted snapshot cannot be "
                   "started. Encrypt its parent by copying it.");
}

Result<StartWish> read_start(const std::string& body) {
  // The parsed JSON must fit into the memory reserved for a block.
  constexpr codec::JsonLimits kLimits{.bytes_max = codec::kJsonRequestBytesMax,
                                      .depth_max = codec::kJsonDepthMax,
                                      .values_max = 2048};
  const Result<json> parsed = codec::parse_json(body, kLimits);
  if (!parsed.ok() || !parsed->is_object() ||
      (parsed->contains("Tags") && !(*parsed)["Tags"].is_array())) {
    return ebs_error(ebs::kValue, "The body is not a JSON object of StartSnapshot's.");
  }
  for (const auto& [name, value] : parsed->items()) {
    if (std::ranges::find(kStartMembers, name) != std::end(kStartMembers)) continue;
    return ebs_error(ebs::kValue, name.substr(0, 64) + " is not served here.");
  }
  StartWish out;
  TRY_ASSIGN(out.encryption, encryption_members(*parsed));
  TRY_ASSIGN(out.gib, number_member(*parsed, "VolumeSize", 0, 1, kVolumeGibMax, ebs::kVolumeSize));
  if (out.gib == 0) return ebs_error(ebs::kVolumeSize, "VolumeSize is missing.");
  TRY_ASSIGN(out.patience, number_member(*parsed, "Timeout", kPatienceUsual, kPatienceMin,
                                         kPatienceMax, ebs::kValue));
  TRY_ASSIGN(out.parent, text_member(*parsed, "ParentSnapshotId"));
  TRY_ASSIGN(out.snapshot.description, text_member(*parsed, "Description"));
  TRY_ASSIGN(out.snapshot.token, text_member(*parsed, "ClientToken"));
  TRY_ASSIGN(out.snapshot.tags, tags_member(*parsed));
  json asked = *parsed;
  asked.erase("ClientToken");
  out.snapshot.request = codec::to_hex(digest::sha256(as_bytes(codec::dump_json(asked))));
  return out;
}

std::string_view state_word(const CloudSnapshot& snapshot) {
  if (snapshot.state == SnapshotState::kCompleted) return "completed";
  return snapshot.state == SnapshotState::kPending ? "pending" : "error";
}

// The raw SHA-256 of the header x-amz-checksum; INVALID_PARAMETER_VALUE for anything else.
Result<std::string> claimed_sha256(const http::Fields& fields) {
  const auto raw = codec::from_base64(fields.get("x-amz-checksum"));
  if (raw && raw->size() == chunks::kHashBytes &&
      fields.get("x-amz-checksum-algorithm") == "SHA256") {
    return *raw;
  }
  return ebs_error(ebs::kValue, "x-amz-Checksum is a SHA256 in base64.");
}

}  // namespace

Result<front::Answer> start_snapshot(const EbsCall& call) {
  TRY_ASSIGN(StartWish wish, read_start(call.body));
  TRY(call.allow("ebs:StartSnapshot", nullptr, &wish.snapshot.tags));
  TRY_ASSIGN(wish.snapshot.data_key, new_data_key(call, wish));
  TRY_ASSIGN(const CloudSnapshot made,
             call.snapshots.begin_upload(call.account(), wish.gib * kGiB, wish.parent,
                                         std::chrono::minutes(wish.patience), wish.snapshot));
  json body = {{"SnapshotId", made.id},
               {"OwnerId", call.account()},
               {"Status", state_word(made)},
               {"StartTime", made.started_ms / 1000},
               {"VolumeSize", gib_of(made.size_bytes)},
               {"BlockSize", chunks::kChunkBytes},
               {"SseType", made.key.empty() ? "none" : "sse-kms"}};
  if (!made.key.empty()) {
    body["KmsKeyArn"] = CloudEncryption::key_arn(call.account(), call.connection.region, made.key);
  }
  if (!made.note.description.empty()) body["Description"] = made.note.description;
  if (!wish.parent.empty()) body["ParentSnapshotId"] = wish.parent;
  for (const auto& [key, value] : made.note.tags) {
    body["Tags"].push_back({{"Key", key}, {"Value", value}});
  }
  return ebs_answer(201, codec::dump_json(body));
}

Result<front::Answer> put_snapshot_block(const EbsCall& call) {
  TRY_ASSIGN(const uint32_t index, call.block_index());
  const http::Fields& fields = call.head.fields;
  const std::string& body = call.body;
  if (body.size() != chunks::kChunkBytes ||
      fields.get("x-amz-data-length") != std::to_string(chunks::kChunkBytes)) {
    return ebs_error(ebs::kBlock, "A block has 524288 bytes, and x-amz-Data-Length says so.");
  }
  TRY_ASSIGN(const std::string claimed, claimed_sha256(fields));
  TRY_ASSIGN(const auto open, call.snapshots.open(call.account(), call.snapshot, true));
  TRY(call.allow("ebs:PutSnapshotBlock", &open->snapshot));
  const chunks::ChunkId id = chunks::chunk_id(as_bytes(body));
  if (as_text(id.hash) != claimed) {
    return ebs_error(ebs::kBlock, "The checksum is not that of the block.");
  }
  const std::string* const progress = fields.find("x-amz-progress");
  const std::optional<uint64_t> percent = progress != nullptr ? parse_u64(*progress) : 0;
  if (!percent || *percent > 100) return ebs_error(ebs::kValue, "x-amz-Progress is from 0 to 100.");
  TRY(call.snapshots.ground().uploads.put(open->snapshot.name, index, id, as_bytes(body),
                                          static_cast<unsigned>(*percent)));
  front::Answer out = front::empty_answer(201);
  out.head.fields.add("x-amz-checksum", codec::to_base64(claimed));
  out.head.fields.add("x-amz-checksum-algorithm", "SHA256");
  return out;
}

Result<front::Answer> complete_snapshot(const EbsCall& call) {
  const http::Fields& fields = call.head.fields;
  const auto blocks = parse_u64(fields.get("x-amz-changedblockscount"));
  if (!blocks) return ebs_error(ebs::kValue, "x-amz-ChangedBlocksCount is a number.");
  snapshot::UploadClaim claim{.blocks = *blocks, .checksum = {}};
  if (fields.find("x-amz-checksum") != nullptr) {
    TRY_ASSIGN(claim.checksum, claimed_sha256(fields));
    if (fields.get("x-amz-checksum-aggregation-method") != "LINEAR") {
      return ebs_error(ebs::kValue, "x-amz-Checksum-Aggregation-Method is LINEAR.");
    }
  }
  // A client whose first response was lost asks again.
  TRY_ASSIGN(const CloudSnapshot found, call.snapshots.find_own(call.account(), call.snapshot));
  TRY(call.allow("ebs:CompleteSnapshot", &found));
  const bool uploaded = found.note.source.empty() && !found.note.request.empty();
  if (!found.complete || !uploaded) {
    if (!found.uploading) {
      return cloud::error(cloud::kIncorrectState, "The snapshot is not one that is written.");
    }
    TRY(call.snapshots.complete_upload(found, claim));
  }
  return ebs_answer(202, R"({"Status":"completed"})");
}

}  // namespace strata::cloud
