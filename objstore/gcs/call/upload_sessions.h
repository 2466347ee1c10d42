// Sessions of resumable uploads and rewrites: the URL or token that a client continues by.
//
// The bytes, how far they are and what was said of the object are an unfinished upload of the
// object store. What else the first request said (conditions, checksums) is in the URL, under a
// keyed digest: whoever has the URL may write that object and nothing else. So a server remembers
// nothing.
//
// Thread rule: immutable; any thread.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "common/base/result.h"
#include "objstore/encryption/vault.h"
#include "objstore/gcs/request/size_range.h"
#include "objstore/object/records/types.h"

namespace strata::gcs {

struct UploadSession {
  std::string bucket;
  std::string object;
  std::string upload_id;          // of the object store
  object::Conditions conditions;  // on generations; they count at the end
  std::string crc32c;             // raw, as the client stated them; empty: not stated
  std::string md5;
  std::optional<uint64_t> size_bytes;
  SizeRange size_range;
  std::optional<uint64_t> source_generation;  // of a rewrite: of what is copied
  bool xml = false;                           // begun by the XML API: its answers have no document
  // Of an upload that its first request gave a key: later ones need not send it again. The URL has
  // it encrypted.
  std::optional<encryption::CustomerKey> customer_key;
};

class UploadSessions {
 public:
  // secret: the same after a restart and on every server of a store, so that URLs stay good.
  explicit UploadSessions(std::string secret) : secret_(std::move(secret)) {}

  [[nodiscard]] std::string token_of(const UploadSession& session) const;
  // kNotFound for a token that was not given out for that object.
  [[nodiscard]] Result<UploadSession> open(std::string_view token, std::string bucket,
                                           std::string object) const;

 private:
  [[nodiscard]] std::string seal(const UploadSession& session, std::string_view text) const;
  // Under a key that nothing else is encrypted with, since each upload has another id.
  [[nodiscard]] std::string hide_key(const UploadSession& session) const;
  [[nodiscard]] std::optional<encryption::CustomerKey> find_key(const std::string& upload_id,
                                                                std::string_view hidden) const;

  const std::string secret_;
};

}  // namespace strata::gcs
