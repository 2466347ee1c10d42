// What all writes of objects share: whose a new version is, how it is encrypted, its checksums.
#pragma once

#include <memory>
#include <optional>
#include <string>

#include "common/async/byte_source.h"
#include "common/base/result.h"
#include "common/digest/checksum.h"
#include "objstore/encryption/vault.h"
#include "objstore/gcs/call/call.h"
#include "objstore/gcs/request/json.h"
#include "objstore/gcs/request/size_range.h"
#include "objstore/wire/permission.h"

namespace strata::gcs {

// As records keep it: the caller's account, or nothing where it belongs to the bucket's owner.
[[nodiscard]] std::string owner_of_new(const Call& call);
// The KMS key that the request's head names, else `stated`, which is its document's; or empty.
[[nodiscard]] std::string_view kms_key_of(const Call& call, std::string_view stated);
void add_kms_terms(std::string_view key, wire::Terms& terms);

// By the key that came with the request or is named in it, else by the bucket's default; nullopt:
// in the clear.
[[nodiscard]] Result<std::optional<encryption::Choice>> encryption_of_new(
    const Call& call, std::string_view stated_key);

// The request's document, with memory for its tree until the operation ends.
[[nodiscard]] async::Task<Result<Json>> read_document(const Call& call);
// The same for one that has been read as a part of the body. The text outlives the task.
[[nodiscard]] async::Task<Result<Json>> document_of(const Call& call, std::string_view text);

// What a client states of the bytes it sends; raw, empty where it says nothing.
struct StatedHashes {
  std::string crc32c;
  std::string md5;
  SizeRange size{};
};
// x-goog-hash, Content-MD5 and x-goog-content-length-range, added to what the document said.
// invalid for what is none, and where two places differ.
[[nodiscard]] Status add_stated_fields(const http::Fields& fields, StatedHashes& stated);

// Passes an upload's bytes on and computes their CRC32C. Its end is reached only if the checksums
// and the size that were stated are theirs.
class HashedUpload final : public async::ByteSource {
 public:
  // raw outlives this.
  HashedUpload(async::ByteSource& raw, StatedHashes stated);
  [[nodiscard]] async::Task<Result<Bytes>> next() override;
  [[nodiscard]] object::ChecksumsAtEnd checksums_at_end();

 private:
  async::ByteSource& raw_;
  const StatedHashes stated_;
  std::unique_ptr<digest::Hasher> crc32c_;
  std::unique_ptr<digest::Hasher> md5_;  // null: none was stated
  std::string crc32c_value_;
  uint64_t bytes_ = 0;
};

}  // namespace strata::gcs
