// PublicSharings: whether accounts may share their snapshots with everybody, as objects in the
// place where snapshots are kept.
//
// Thread rule: from any thread that may block.
#pragma once

#include <functional>
#include <string>

#include "blockdev/snapshot/repository.h"

namespace strata::cloud {

enum class PublicSharing : uint8_t {
  kAllowed,
  kNoMore,   // what is shared with everybody stays so
  kBlocked,  // nothing is
};

class PublicSharings {
 public:
  using FindRepository = std::function<Result<snapshot::Repository*>()>;
  explicit PublicSharings(FindRepository repository) : repository_(std::move(repository)) {}

  // kBlocked while it cannot be read.
  [[nodiscard]] PublicSharing of(const std::string& account) const;
  // Durable when it returns.
  [[nodiscard]] Status set(const std::string& account, PublicSharing sharing);

 private:
  const FindRepository repository_;
};

}  // namespace strata::cloud
