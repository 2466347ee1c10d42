// Sessions of resumable uploads: the URL that a client continues by, and who is writing now.
//
// The bytes and what was said of the object are an unfinished upload of the object store, so they
// outlive a restart. What else the first request said (conditions, checksums) is in the URL, under
// a keyed digest: whoever has the URL may write that object and nothing else.
//
// A client that lost its connection begins a new request while the server may still wait for the
// old one. The newer one takes over: what the older one has not stored by then is dropped.
//
// Thread rule: any thread.
#pragma once

#include <cstdint>
#include <memory>
#include <mutex>
#include <optional>
#include <string>
#include <string_view>
#include <unordered_map>

#include "common/base/result.h"
#include "common/digest/checksum.h"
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

// How far an upload is.
struct UploadProgress {
  uint64_t received = 0;
  uint32_t parts = 0;
  std::shared_ptr<digest::Hasher> md5;  // of all that was received; null: not known
  std::string first_part_md5;           // raw; of an upload that is one part so far
};

class UploadSessions {
 public:
  // secret: the same after a restart, so that URLs stay good.
  explicit UploadSessions(std::string secret) : secret_(std::move(secret)) {}

  [[nodiscard]] std::string token_of(const UploadSession& session) const;
  // kNotFound for a token that this server did not give out for that object.
  [[nodiscard]] Result<UploadSession> open(std::string_view token, std::string bucket,
                                           std::string object) const;

  struct Turn {
    uint64_t number = 0;
    std::optional<UploadProgress> progress;  // absent: read it from the store
  };
  // The caller writes from now on. nullopt while another one is storing what it has: a moment.
  [[nodiscard]] std::optional<Turn> begin(const std::string& upload_id);
  // Before something is stored: false once somebody else has taken over.
  [[nodiscard]] bool may_store(const std::string& upload_id, uint64_t turn);
  // After it; progress: nullopt where it failed.
  void stored(const std::string& upload_id, uint64_t turn, std::optional<UploadProgress> progress);
  void forget(const std::string& upload_id);

 private:
  struct Entry {
    uint64_t turn = 0;
    bool storing = false;
    std::optional<UploadProgress> progress;
  };
  static constexpr size_t kEntriesMax = 10'000;  // beyond, resting ones are dropped
  [[nodiscard]] std::string seal(const UploadSession& session, std::string_view text) const;
  // Under a key that nothing else is encrypted with, since each upload has another id.
  [[nodiscard]] std::string hide_key(const UploadSession& session) const;
  [[nodiscard]] std::optional<encryption::CustomerKey> find_key(const std::string& upload_id,
                                                                std::string_view hidden) const;

  const std::string secret_;
  std::mutex mutex_;
  std::unordered_map<std::string, Entry> entries_;  // guarded by mutex_, and below
  uint64_t turns_ = 0;
};

}  // namespace strata::gcs
