// Shared by all GCS object writes: the owner, encryption and checksums of a new version.
#pragma once

#include <memory>
#include <optional>
#include <string>

#include "common/base/digest/checksum.h"
#include "common/base/result.h"
#include "common/runtime/async/byte_source.h"
#include "objstore/api/gcs/call/call.h"
#include "objstore/api/gcs/request/json.h"
#include "objstore/api/gcs/request/size_range.h"
#include "objstore/api/shared/permission.h"
#include "objstore/object/encryption/vault.h"

namespace strata::gcs {

// The owner in its stored form: the caller's account, or empty for the bucket's owner.
[[nodiscard]] std::string owner_of_new(const Call& call);
// Gives a new object the bucket's default storage class, unless its document names a class.
void apply_default_class(const Call& call, const Json& document, object::Attributes& attributes,
                         object::Extras& extras);
// The KMS key named in the request head, else `stated` (from the body); may be empty.
[[nodiscard]] std::string_view kms_key_of(const Call& call, std::string_view stated);
void add_kms_terms(std::string_view key, api::ConditionValues& terms);

// The encryption for a new object: the key that the request supplies or names, else the bucket's
// default. nullopt: unencrypted.
[[nodiscard]] Result<std::optional<encryption::Choice>> encryption_of_new(
    const Call& call, std::string_view stated_key);

// Reads and parses the JSON body. Memory for the parse tree is reserved until the operation ends.
[[nodiscard]] async::Task<Result<Json>> read_document(const Call& call);
// The same for JSON that was already read from the body. The text outlives the task.
[[nodiscard]] async::Task<Result<Json>> document_of(const Call& call, std::string_view text);

// The checksums and size that a client declares for an upload. Raw; empty if not declared.
struct ExpectedHashes {
  std::string crc32c;
  std::string md5;
  SizeRange size{};
};
// Merges x-goog-hash, Content-MD5 and x-goog-content-length-range into the values from the body.
// `invalid` if one is malformed or two disagree.
[[nodiscard]] Status add_expected_hashes(const http::Headers& headers, ExpectedHashes& stated);

// Streams an upload and computes its CRC32C. If the declared checksums or size do not match, it
// fails instead of reporting the end of the stream.
class HashedUpload final : public async::ByteSource {
 public:
  // raw outlives this.
  HashedUpload(async::ByteSource& raw, ExpectedHashes stated);
  [[nodiscard]] async::Task<Result<Bytes>> next() override;
  [[nodiscard]] object::ChecksumsAtEnd checksums_at_end();

 private:
  async::ByteSource& raw_;
  const ExpectedHashes stated_;
  std::unique_ptr<digest::Hasher> crc32c_;
  std::unique_ptr<digest::Hasher> md5_;  // null: none was stated
  std::string crc32c_value_;
  uint64_t bytes_ = 0;
};

}  // namespace strata::gcs
