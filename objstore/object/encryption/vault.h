// Vault: creates data keys for the objects being written, and unwraps them for reads.
//
// Thread rule: any event loop; random from any thread. A task's arguments outlive it.
#pragma once

#include <functional>
#include <optional>
#include <string>
#include <string_view>

#include "common/base/crypto/secret.h"
#include "common/base/random.h"
#include "common/base/result.h"
#include "common/runtime/async/key_mutex.h"
#include "common/runtime/async/task.h"
#include "objstore/object/encryption/envelope.h"
#include "objstore/object/encryption/key_ring.h"

namespace strata::encryption {

inline constexpr std::string_view kKeyNeededReason = "encryption_key_needed";
inline constexpr std::string_view kKeyNotApplicableReason = "encryption_key_not_applicable";

// The key that came with a request (SSE-C). Never stored.
struct CustomerKey {
  crypto::Secret secret;
  std::string md5_base64;  // as the client sent it: echoed in responses
};

inline const std::optional<CustomerKey> kNoCustomerKey;

// nullopt unless the text is a 256-bit key in base64.
[[nodiscard]] std::optional<CustomerKey> decode_customer_key(std::string_view base64);
// Builds a customer key from a secret, including the MD5 that S3 responses report.
[[nodiscard]] CustomerKey customer_key_of(const crypto::Secret& secret);
// In base64. Google and Azure identify a key by this hash.
[[nodiscard]] std::string sha256_of(const CustomerKey& key);

// The key hash stored in the envelope; nullopt without a customer key, "" if S3 wrote the object.
[[nodiscard]] std::optional<std::string> customer_hash_of(const std::string& envelope);

// The encryption requested for a new object.
struct Choice {
  Method method = Method::kS3;
  std::string key_name;   // of kKms: in the key file
  bool make_key = false;  // of kKms: the key is made if it is not there
  std::string key_text;   // shown in responses: for kKms, and for kCustomer in some APIs
  std::string context;
  bool bucket_key = false;
  std::optional<CustomerKey> customer;  // of kCustomer
};

class Vault {
 public:
  // keys: null where there is no key file; then only customers' keys work (kUnsupported else). Both
  // outlive this; random is cryptographically secure.
  Vault(KeyRing* keys, RandomSource& random) : keys_(keys), random_(random) {}

  struct Protection {
    std::string envelope;  // goes into the record
    crypto::Secret data_key;
    bool etag_is_md5 = false;  // of the plain bytes: only for kS3, as on AWS
  };
  // Errors: those of KeyRing::key_to_wrap.
  [[nodiscard]] async::Task<Result<Protection>> protect(const Choice& choice,
                                                        std::string_view bucket,
                                                        std::string_view key) const;

  // The data key of what is stored with this envelope. kInvalidArgument/encryption_key_needed,
  // kInvalidArgument/encryption_key_not_applicable, kPermissionDenied/wrong_encryption_key,
  // kIo/no_such_encryption_key, kCorrupt. An empty envelope means unencrypted data and yields
  // nullopt.
  [[nodiscard]] async::Task<Result<std::optional<crypto::Secret>>> unlock(
      std::string_view envelope, const std::optional<CustomerKey>& customer,
      std::string_view bucket, std::string_view key) const;

  // For the salts of parts.
  [[nodiscard]] RandomSource& random() const noexcept { return random_; }

 private:
  using Lookup = std::function<Result<MasterKey>()>;
  // Runs a blocking lookup on a dedicated thread, one at a time.
  [[nodiscard]] async::Task<Result<MasterKey>> off_loop(const Lookup& lookup) const;

  mutable async::KeyMutex lookup_mutex_{1};
  KeyRing* keys_;
  RandomSource& random_;
};

}  // namespace strata::encryption
