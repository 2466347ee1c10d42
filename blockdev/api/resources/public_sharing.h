// PublicSharingStore: each account's block-public-access setting for snapshots, stored on the
// snapshot repository's backend.
//
// Thread rule: from any thread that may block.
#pragma once

#include <functional>
#include <string>

#include "blockdev/volume/snapshot/repository.h"

namespace strata::cloud {

enum class PublicSharing : uint8_t {
  kAllowed,
  kBlockNew,  // snapshots that are already public stay public
  kBlocked,   // no snapshot is public
};

class PublicSharingStore {
 public:
  using FindRepository = std::function<Result<snapshot::Repository*>()>;
  explicit PublicSharingStore(FindRepository repository) : repository_(std::move(repository)) {}

  // Returns kBlocked if the setting cannot be read.
  [[nodiscard]] PublicSharing of(const std::string& account) const;
  // Durable when it returns.
  [[nodiscard]] Status set(const std::string& account, PublicSharing sharing);

 private:
  const FindRepository repository_;
};

}  // namespace strata::cloud
