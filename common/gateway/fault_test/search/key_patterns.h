// KeyPatterns: makes the glob that finds a request in another run. key_shape() alone misses random
// names without digits, and those with random separators. Two runs reveal both.
#pragma once

#include <set>
#include <string>

#include "common/gateway/fault_test/messages.h"

namespace strata::fault_test {

class KeyPatterns {
 public:
  // Of two runs without a fault.
  KeyPatterns(const Trace& first, const Trace& second);

  // The line's shape, with * for what may be random.
  [[nodiscard]] std::string of(const TraceLine& line) const;

 private:
  // What both runs have between slashes.
  std::set<std::string, std::less<>> shape_parts_;
  std::set<std::string, std::less<>> key_parts_;
  std::set<std::string> base64_globs_;
};

}  // namespace strata::fault_test
