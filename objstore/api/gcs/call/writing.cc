// Chooses the owner and encryption of new objects and verifies upload checksums.
#include "objstore/api/gcs/call/writing.h"

#include <utility>

#include "common/base/codec/json_reader.h"
#include "common/base/parse.h"
#include "common/base/strings.h"
#include "common/gateway/document.h"
#include "common/gateway/ignored.h"
#include "common/net/http/server.h"
#include "common/runtime/async/take_memory.h"
#include "objstore/api/gcs/call/bucket_resource.h"
#include "objstore/api/gcs/call/customer_key.h"
#include "objstore/api/gcs/call/object_resource.h"
#include "objstore/api/gcs/call/storage_class.h"
#include "objstore/api/gcs/request/errors.h"
#include "objstore/object/bucket_config/cache/encryption_choice.h"
#include "objstore/object/records/archive.h"

namespace strata::gcs {

namespace {

constexpr gateway::DocumentLimits kJsonDocument{
    .bytes_max = kJsonBytesMax, .tree_bytes_max = kJsonValuesMax * codec::kJsonValueBytes};

Error bad_hash(std::string_view name) {
  return {Code::kInvalidArgument, object::reason::kBadDigest,
          "Provided " + std::string(name) + " hash doesn't match the hash of the uploaded data."};
}

Status add_stated(std::string value, std::string_view name, std::string& into) {
  if (!into.empty() && into != value) return bad_hash(name);
  into = std::move(value);
  return {};
}

Result<Json> parse_document(const Call& call, gateway::Document body) {
  TRY_ASSIGN(Json tree, parse_json_object(body.text));
  body.parsed_into(codec::count_values(tree) * codec::kJsonValueBytes);
  call.document_memory = std::move(body.memory);
  gateway::note_ignored_json(call.summary, tree);
  return tree;
}

}  // namespace

std::string owner_of_new(const Call& call) {
  return api::owner_of_new(call.rules, call.caller.account);
}

void apply_default_class(const Call& call, const Json& document, object::Attributes& attributes,
                         object::Extras& extras) {
  // Most buckets have none, and their uploads need not parse the settings.
  const std::string* const own = call.bucket.settings->find(object::BucketSetting::kGoogle);
  if (own == nullptr || own->find("storageClass") == std::string::npos) return;
  if (!text_in(document, "storageClass").empty()) return;
  const Result<std::string_view> stored =
      stored_class(text_in(google_settings(*call.bucket.settings), "storageClass"));
  if (stored.ok()) object::set_online_class(*stored, attributes, extras);
}

std::string_view kms_key_of(const Call& call, std::string_view stated) {
  for (const std::string_view key :
       {call.query.get("kmsKeyName"), call.query.get("destinationKmsKeyName"),
        call.head.headers.get("x-goog-encryption-kms-key-name")}) {
    if (!key.empty()) return unversioned_key(key);
  }
  return unversioned_key(stated);
}

void add_kms_terms(std::string_view key, api::ConditionValues& terms) {
  if (key.empty()) return;
  terms.values.set("x-amz-server-side-encryption", "aws:kms");
  terms.values.set("x-amz-server-side-encryption-aws-kms-key-id", std::string(key));
}

Result<std::optional<encryption::Choice>> encryption_of_new(const Call& call,
                                                            std::string_view stated_key) {
  const std::string_view key = kms_key_of(call, stated_key);
  TRY_ASSIGN(std::optional<encryption::CustomerKey> customer, customer_key(call.head.headers));
  if (!customer && key.empty())
    return bucket_config::default_choice(call.service.key_context(), call.settings);
  if (customer && !key.empty())
    return invalid("An object has a KMS key or a customer-supplied key, not both.");
  encryption::Choice choice;
  if (customer) {
    choice.method = encryption::Method::kCustomer;
    choice.key_text = encryption::sha256_of(*customer);
    choice.customer = std::move(customer);
  } else {
    TRY_ASSIGN(choice, bucket_config::kms_choice(call.service.key_context(), key));
  }
  return bucket_config::permitted_choice(call.settings, std::move(choice));
}

async::Task<Result<Json>> document_of(const Call& call, std::string_view text) {
  gateway::Document body{std::string(text), {}};
  const uint64_t needed = kJsonDocument.memory_bytes(body.text.size());
  CO_TRY_ASSIGN(body.memory, co_await async::take_memory(call.service.memory, needed));
  co_return parse_document(call, std::move(body));
}

async::Task<Result<Json>> read_document(const Call& call) {
  CO_TRY_ASSIGN(gateway::Document body,
                co_await gateway::read_document(call.body, call.head.content_length, kJsonDocument,
                                                call.service.memory));
  co_return parse_document(call, std::move(body));
}

Status add_expected_hashes(const http::Headers& headers, ExpectedHashes& stated) {
  if (const std::string* md5 = headers.find("content-md5")) {
    TRY_ASSIGN(std::string value, checksum_from_text(*md5, kMd5Bytes, "Content-MD5"));
    TRY(add_stated(std::move(value), "MD5", stated.md5));
  }
  for (const auto& [name, value] : headers.all()) {
    if (name == "x-goog-content-length-range") TRY(stated.size.narrow(value));
    if (name != "x-goog-hash") continue;
    std::string_view list = value;
    while (!list.empty()) {
      const std::string_view item = trim(take_until(list, ','));
      if (item.starts_with("crc32c=")) {
        TRY_ASSIGN(std::string crc,
                   checksum_from_text(item.substr(7), kCrc32cBytes, "x-goog-hash"));
        TRY(add_stated(std::move(crc), "CRC32C", stated.crc32c));
      } else if (item.starts_with("md5=")) {
        TRY_ASSIGN(std::string md5, checksum_from_text(item.substr(4), kMd5Bytes, "x-goog-hash"));
        TRY(add_stated(std::move(md5), "MD5", stated.md5));
      }
    }
  }
  return {};
}

HashedUpload::HashedUpload(async::ByteSource& raw, ExpectedHashes stated)
    : raw_(raw),
      stated_(std::move(stated)),
      crc32c_(digest::make_hasher(digest::ChecksumAlgorithm::kCrc32c)),
      md5_(stated_.md5.empty() ? nullptr : digest::make_md5()) {}

async::Task<Result<Bytes>> HashedUpload::next() {
  CO_TRY_ASSIGN(const Bytes piece, co_await raw_.next());
  bytes_ += piece.size();
  CO_TRY(stated_.size.check(bytes_, piece.empty()));
  if (!piece.empty()) {
    crc32c_->update(piece);
    if (md5_) md5_->update(piece);
    co_return piece;
  }
  crc32c_value_ = crc32c_->finish();
  if (!stated_.crc32c.empty() && stated_.crc32c != crc32c_value_) co_return bad_hash("CRC32C");
  if (md5_ && md5_->finish() != stated_.md5) co_return bad_hash("MD5");
  co_return piece;
}

object::ChecksumsAtEnd HashedUpload::checksums_at_end() {
  return [this]() -> Result<std::vector<object::StoredChecksum>> {
    object::StoredChecksum checksum;
    checksum.algorithm = digest::ChecksumAlgorithm::kCrc32c;
    checksum.value = crc32c_value_;
    return std::vector<object::StoredChecksum>{std::move(checksum)};
  };
}

}  // namespace strata::gcs
