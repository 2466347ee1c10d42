// Ingests a request body: counts, hashes, optionally encrypts and stores it in a single pass.
#pragma once

#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "common/base/digest/checksum.h"
#include "common/runtime/async/byte_source.h"
#include "common/runtime/async/task.h"
#include "objstore/object/encryption/segments.h"
#include "objstore/object/encryption/vault.h"
#include "objstore/object/md5_batcher.h"
#include "objstore/object/records/types.h"
#include "objstore/store/store.h"

namespace strata::object {

// How the bytes are encrypted on their way in.
struct Sealing {
  crypto::Secret data_key;
  encryption::Form form = encryption::Form::kObject;
  RandomSource* random = nullptr;  // for a part's salt; outlives the ingest
  // If false, IngestedBody::md5 is a keyed digest, which reveals nothing about the plaintext.
  bool keep_md5 = true;
};

struct IngestOptions {
  std::string placement;
  std::optional<uint64_t> size_bytes;  // if known: another length is kIncompleteBody
  uint64_t bytes_max = kSinglePutBytesMax;
  std::vector<digest::ChecksumAlgorithm> algorithms;  // computed besides MD5
  std::optional<Sealing> sealing;                     // absent: stored in the clear
  bool md5 = true;                                    // else IngestedBody::md5 stays empty
};

struct IngestedBody {
  uint64_t size_bytes = 0;
  std::string md5;                            // raw; the basis of the ETag
  std::vector<StoredChecksum> computed;       // of the plan's algorithms, in their order
  std::unique_ptr<store::BlobWriter> writer;  // finished; null for an empty body
  std::optional<store::BlobRef> blob;         // absent for an empty body
};

// Reads the body to its end. Errors: the body's own; kTooLarge/entity_too_large past bytes_max;
// kInvalidArgument/incomplete_body; the store's. After an error nothing is left behind. The store,
// the batcher and the body outlive the task.
[[nodiscard]] async::Task<Result<IngestedBody>> ingest_body(store::Store& store,
                                                            Md5Batcher& batcher, IngestOptions plan,
                                                            async::ByteSource& body);

// Creates a data key for one object and writes its wrapped form to `envelope`. Returns nullopt
// without a `choice`. Errors: the vault's.
[[nodiscard]] async::Task<Result<std::optional<Sealing>>> object_sealing(
    const encryption::Vault& vault, const std::optional<encryption::Choice>& choice,
    std::string_view bucket, std::string_view key, std::string& envelope);

// kTooLarge/entity_too_large, for a declared or actual size over the limit.
[[nodiscard]] Error entity_too_large(uint64_t bytes_max);

}  // namespace strata::object
