// Wraps and unwraps volume data keys in the envelope format of objects.
#include "objstore/object/encryption/volume_keys.h"

#include <fmt/format.h>

#include <algorithm>

#include "objstore/object/encryption/envelope.h"

namespace strata::encryption {
namespace {

// Authenticated instead of an object's bucket and key. No bucket has this name, so an object's data
// key cannot be unwrapped as a volume's.
constexpr std::string_view kVolumeBucket = "";
constexpr std::string_view kVolumePurpose = "volume";

Envelope envelope_of(const std::string& master, const std::string& generation) {
  Envelope out;
  out.method = Method::kKms;
  out.key_name = master;
  out.generation = generation;
  return out;
}

}  // namespace

Result<crypto::SealedKey> VolumeKeys::make(std::string_view master) {
  const std::string_view name = master.empty() ? kVolumeKeyName : master;
  TRY_ASSIGN(const MasterKey newest, keys_.key_to_wrap(name, true));
  Envelope envelope = envelope_of(newest.name, newest.generation);
  (void)make_data_key(envelope, newest.secret, kVolumeBucket, kVolumePurpose, random_);
  crypto::SealedKey out{.master = newest.name, .generation = newest.generation, .sealed = {}};
  CHECK(envelope.wrapped.size() == out.sealed.size());
  std::ranges::copy(as_bytes(envelope.wrapped), out.sealed.begin());
  return out;
}

Result<crypto::Secret> VolumeKeys::open(const crypto::SealedKey& key) {
  const Result<MasterKey> master = keys_.key_to_open(key.master, key.generation);
  if (!master.ok()) {
    if (master.error().reason != kNoSuchKeyReason) return master.error();
    return Error(Code::kPermissionDenied, crypto::kVolumeKeyReason, master.error().message);
  }
  Envelope envelope = envelope_of(key.master, key.generation);
  envelope.wrapped = as_text(key.sealed);
  Result<crypto::Secret> opened =
      open_data_key(envelope, master->secret, kVolumeBucket, kVolumePurpose);
  if (opened.ok()) return opened;
  return Error(Code::kPermissionDenied, crypto::kVolumeKeyReason,
               fmt::format("the key '{}' of the generation {} does not open it: the key file is "
                           "another one, or the sealed key is damaged",
                           key.master, key.generation));
}

}  // namespace strata::encryption
