// Strictness levels for requests that MinIO accepts and AWS rejects. The cases are listed in
// docs/reference/s3-compatibility.md.
#pragma once

#include <cstdint>

namespace strata::s3 {

enum class Checks : uint8_t {
  kLenient,  // accept all
  kUsual,    // accept those that programs written for a local server rely on
  kStrict,   // reject all
};

}  // namespace strata::s3
