// Strictness levels for requests that AWS rejects and local servers accept. The cases are listed in
// docs/reference/s3-compatibility.md.
#pragma once

#include <cstdint>

namespace strata::s3 {

enum class Checks : uint8_t {
  kLenient,  // as kUsual, and MinIO's ways where they differ from AWS's
  kUsual,    // accept them; never gains a refusal of what a release has served
  kStrict,   // reject them
};

}  // namespace strata::s3
