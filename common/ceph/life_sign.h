// LifeSign: tells a process that has ended from one that stands still. The cluster cannot: to it
// both are silent. The kernel can, for those who ask on the same machine.
//
// A sign is a name in the abstract namespace of Unix sockets, which is free again the moment its
// process ends. Nothing is ever sent there. Its text, one word, also says where that namespace is.
//
// Thread rule: any thread.
#pragma once

#include <string>
#include <string_view>

#include "common/base/unique_fd.h"

namespace strata::ceph {

class LifeSign {
 public:
  // Stands in the place of a sign whose client is known to be gone, or to have been fenced.
  static constexpr std::string_view kEnded = "ended";

  LifeSign() = default;
  // address: of a client of the cluster's, "HOST:0/NONCE".
  explicit LifeSign(std::string_view address);

  // Empty where the system gives none.
  [[nodiscard]] const std::string& text() const noexcept { return text_; }
  // False also where that cannot be known from here.
  [[nodiscard]] bool has_ended(std::string_view other) const;

 private:
  UniqueFd socket_;
  std::string place_;  // what the signs that can be seen from here begin with
  std::string text_;
};

}  // namespace strata::ceph
