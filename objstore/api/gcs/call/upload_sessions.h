// Encodes and verifies the session tokens of resumable uploads and rewrites.
//
// Data, progress and object metadata live in an unfinished upload in the object store. The rest of
// the first request (conditions, checksums) is in the token, protected by a keyed digest. Its
// holder may write that object and nothing else, and servers keep no session state.
//
// Thread rule: immutable; any thread.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "common/base/result.h"
#include "objstore/api/gcs/request/size_range.h"
#include "objstore/object/encryption/vault.h"
#include "objstore/object/records/types.h"

namespace strata::gcs {

struct UploadSession {
  std::string bucket;
  std::string object;
  std::string upload_id;          // of the object store
  object::Conditions conditions;  // on generations; checked at completion
  std::string crc32c;             // raw, as the client stated them; empty: not stated
  std::string md5;
  std::optional<uint64_t> size_bytes;
  SizeRange size_range;
  std::optional<uint64_t> source_generation;  // only for a rewrite
  bool xml = false;                           // begun by the XML API: responses have no body
  bool shows_acl = false;  // its first request asked for the ACL, and may read it
  // The key from the first request, which later ones need not repeat. It is encrypted in the token.
  std::optional<encryption::CustomerKey> customer_key;
};

class UploadSessions {
 public:
  // secret: must be the same across restarts and peers, so that session URLs stay valid.
  explicit UploadSessions(std::string secret) : secret_(std::move(secret)) {}

  [[nodiscard]] std::string token_of(const UploadSession& session) const;
  // kNotFound if the token was not issued for that object.
  [[nodiscard]] Result<UploadSession> open(std::string_view token, std::string bucket,
                                           std::string object) const;

 private:
  [[nodiscard]] std::string seal(const UploadSession& session, std::string_view text) const;
  // The wrapping key is used for nothing else, because each upload has its own id.
  [[nodiscard]] std::string wrap_key(const UploadSession& session) const;
  [[nodiscard]] std::optional<encryption::CustomerKey> unwrap_key(const std::string& upload_id,
                                                                  std::string_view hidden) const;

  const std::string secret_;
};

}  // namespace strata::gcs
