// KeyRing: the master keys that wrap the data keys of objects, kept in a file, or where all
// processes of a shared store find them.
//
// A key has a name and generations; the newest wraps, all of them unwrap. Only a reset removes
// generations, since objects may still need them. Losing the file loses the objects: keep a copy of
// it.
//
//   file := "strata keys 1" NL (line NL)* "check " sha256-hex NL
//   line := "key " name " " generation " " created " " base64-of-32-bytes
//
// The generation has 16 hex digits, the time is ISO 8601, the check is over all lines before it.
// The file is replaced as a whole and flushed before a new key is used.
//
// Other processes may add keys to the same storage. A change is a compare-and-swap, and a key that
// is not in memory is looked for in the storage before it counts as missing.
//
// Thread rule: any thread. Methods marked "Blocks" use the storage: never call them on an event
// loop.
#pragma once

#include <atomic>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "common/base/crypto/secret.h"
#include "common/base/mutex.h"
#include "common/base/random.h"
#include "common/base/result.h"
#include "common/runtime/io/clock.h"
#include "common/runtime/io/file_system.h"
#include "objstore/object/encryption/key_storage.h"

namespace strata::encryption {

inline constexpr size_t kKeysMax = 4000;  // generations of all names together
inline constexpr size_t kKeyFileBytesMax = 2 * kMiB;
// The SSE-S3 key, which clients do not name, and the default SSE-KMS key.
inline constexpr std::string_view kS3KeyName = "sse-s3";
inline constexpr std::string_view kDefaultKmsKeyName = "aws/s3";
inline constexpr std::string_view kNoSuchKeyReason = "no_such_encryption_key";
// Reason (kInvalidArgument): a request names a key that does not exist; AWS's error code.
inline constexpr std::string_view kKeyNotFound = "KMS.NotFoundException";

struct MasterKey {
  std::string name;
  std::string generation;
  io::WallTime created{};
  crypto::Secret secret;
};

// The non-secret attributes of a key.
struct KeyInfo {
  std::string name;
  std::string generation;  // the newest
  io::WallTime created{};  // the newest generation
  size_t generations = 0;
};

class KeyRing {
 public:
  // Reads the key file, or creates it with the default SSE-S3 and SSE-KMS keys. A damaged file
  // fails with kCorrupt and advice, and is never overwritten. `files`, `clock` and `random` outlive
  // this; `random` must be cryptographically secure.
  [[nodiscard]] static Result<std::unique_ptr<KeyRing>> open(io::FileSystem& files,
                                                             std::string path,
                                                             const io::Clock& clock,
                                                             RandomSource& random);
  // Reads the storage and creates no keys. An empty ring means that the keys are lost. It creates
  // none on first use, since restoring the old file would destroy them.
  [[nodiscard]] static Result<std::unique_ptr<KeyRing>> load(std::unique_ptr<KeyStorage> storage,
                                                             const io::Clock& clock,
                                                             RandomSource& random);
  // Creates the default SSE-S3 and SSE-KMS keys if they are missing. Blocks.
  [[nodiscard]] Status make_default_keys();
  // kIo with advice if the ring has no keys.
  [[nodiscard]] Status check_not_lost() const;

  // Another process has changed the keys: they are stale until they have been read again.
  void mark_stale() noexcept { ++changes_announced_; }
  [[nodiscard]] bool stale() const noexcept { return changes_read_ != changes_announced_; }
  // Blocks.
  [[nodiscard]] Status reload();

  // The newest generation in the storage. make: a name that is not there is created; else it is
  // kInvalidArgument/KMS.NotFoundException. Blocks.
  [[nodiscard]] Result<MasterKey> key_to_wrap(std::string_view name, bool make);
  // kIo/no_such_encryption_key, never kNotFound: the data that needs it exists. Blocks unless the
  // key is in memory.
  [[nodiscard]] Result<MasterKey> key_to_open(std::string_view name, std::string_view generation);

  // These look only in memory. kNotFound/no_such_encryption_key.
  [[nodiscard]] Result<MasterKey> newest(std::string_view name) const;
  [[nodiscard]] Result<MasterKey> oldest(std::string_view name) const;
  [[nodiscard]] Result<MasterKey> find(std::string_view name, std::string_view generation) const;
  [[nodiscard]] bool has(std::string_view name) const;

  // Creates a key. kAlreadyExists; kInvalidArgument for a name that is not 1 to 256 characters of
  // [a-zA-Z0-9/_-]; kTooLarge past kKeysMax. If the keys are lost, this starts a new ring with the
  // default keys. Blocks.
  [[nodiscard]] Status create(std::string_view name);
  // Adds a generation to an existing key. Blocks.
  [[nodiscard]] Status rotate(std::string_view name);
  // Keeps only what make_default_keys() made: for when nothing is encrypted any more. Blocks.
  [[nodiscard]] Status remove_later_keys();
  // Sorted by name.
  [[nodiscard]] std::vector<KeyInfo> list() const;
  // The serialized ring, secrets included, for copying to other storage. Wipe it after use.
  [[nodiscard]] std::string text() const;

 private:
  KeyRing(std::unique_ptr<KeyStorage> storage, const io::Clock& clock, RandomSource& random)
      : storage_(std::move(storage)),
        storage_name_(storage_->name()),
        clock_(clock),
        random_(random) {}
  // Merges in the stored keys. Keys known only to this process are kept, and count as older.
  void merge(std::vector<MasterKey> stored) REQUIRES(changing_);
  [[nodiscard]] Status read() REQUIRES(changing_);
  [[nodiscard]] Status add_if_absent(std::string_view name) REQUIRES(changing_);
  // only_new: kAlreadyExists if the name is taken.
  [[nodiscard]] Status add(std::string_view name, bool only_new) REQUIRES(changing_);
  [[nodiscard]] Status try_add(std::string_view name, bool only_new) REQUIRES(changing_);

  const std::unique_ptr<KeyStorage> storage_ PT_GUARDED_BY(changing_);
  const std::string storage_name_;  // for errors, which do not wait for changing_
  const io::Clock& clock_;
  RandomSource& random_;
  Mutex changing_ ACQUIRED_BEFORE(mutex_);  // held while the storage is used, which may take long
  std::atomic<uint64_t> changes_announced_{0};
  std::atomic<uint64_t> changes_read_{0};
  mutable Mutex mutex_;
  std::vector<MasterKey> keys_ GUARDED_BY(mutex_);  // in the order in which they were made
};

// Exposed for the fuzzer and tests.
[[nodiscard]] std::string render_keys(const std::vector<MasterKey>& keys);
[[nodiscard]] Result<std::vector<MasterKey>> parse_keys(std::string_view text);
[[nodiscard]] Status check_key_name(std::string_view name);

}  // namespace strata::encryption
