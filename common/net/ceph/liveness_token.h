// LivenessToken: distinguishes a process that has exited from one that is stalled. To the cluster
// both are silent, but on the same machine the kernel knows the difference.
//
// A token is a name in the abstract Unix socket namespace, which is freed the moment its process
// exits. No data is ever sent to it. The token's text, a single word, also identifies that
// namespace.
//
// Thread rule: any thread.
#pragma once

#include <string>
#include <string_view>

#include "common/base/unique_fd.h"

namespace strata::ceph {

class LivenessToken {
 public:
  // Replaces the token of a client that is known to have exited or been fenced.
  static constexpr std::string_view kEnded = "ended";

  LivenessToken() = default;
  // address: the Ceph client's address, "HOST:0/NONCE".
  explicit LivenessToken(std::string_view address);

  // Empty if no token could be created.
  [[nodiscard]] const std::string& text() const noexcept { return text_; }
  // Whether the owner of the token `other` has exited. False if it cannot be probed from here.
  [[nodiscard]] bool has_ended(std::string_view other) const;

 private:
  UniqueFd socket_;
  std::string prefix_;  // shared by all tokens that can be probed from here
  std::string text_;
};

}  // namespace strata::ceph
