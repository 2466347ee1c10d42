// Glob: matches object names against the matchGlob pattern of a listing.
//
//   *  any characters but a slash     **  any characters     **/  any folders, or none
//   ?  one, no slash     [abc] [a-z] [!a]  one of these     {a,b}  either     \x  x itself
//
// Source: JSON API, "Objects: list", and "List objects with a glob pattern". Thread rule: any
// thread.
#pragma once

#include <memory>
#include <string_view>

#include "common/base/bytes.h"
#include "common/base/result.h"

namespace re2 {
class RE2;
}

namespace strata::gcs {

class Glob {
 public:
  static constexpr size_t kMemoryBytesMax = 256 * kKiB;  // per pattern, including matching

  // An empty pattern matches every name. invalid for one that is too long or malformed.
  [[nodiscard]] static Result<Glob> parse(std::string_view pattern);
  // Takes time in proportion to the name's length.
  [[nodiscard]] bool matches(std::string_view name) const;

 private:
  std::shared_ptr<const re2::RE2> expression_;
};

}  // namespace strata::gcs
