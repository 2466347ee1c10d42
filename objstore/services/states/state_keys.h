// StateKeys: the master keys in a saved state. Like a reset, a restore keeps the server's first two
// keys, and leaves a key file alone that the user has named.
//
// Thread rule: not on an event loop.
#pragma once

#include "objstore/object/encryption/key_ring.h"
#include "objstore/services/states/manifest.h"

namespace strata::states {

class StateKeys {
 public:
  // file: the path of the ring's key file; empty if that is the user's. The rest outlives this.
  StateKeys(encryption::KeyRing& ring, io::FileSystem& files, std::string file)
      : ring_(ring), files_(files), file_(std::move(file)) {}

  // For Manifest::keys.
  [[nodiscard]] std::string save() const { return file_.empty() ? std::string() : ring_.text(); }
  // kConflict if the key of an object, upload or message would be missing after a restore.
  [[nodiscard]] Status check(const Manifest& manifest);
  [[nodiscard]] Status restore(const Manifest& manifest);

 private:
  [[nodiscard]] Result<std::vector<encryption::MasterKey>> after_restore(
      const Manifest& manifest) const;

  encryption::KeyRing& ring_;
  io::FileSystem& files_;
  const std::string file_;
};

}  // namespace strata::states
