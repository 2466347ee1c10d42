#include "tests/support/source_path.h"

namespace strata::tests {

std::string source_path(const std::string& name) {
  return STRATA_SOURCE_DIR "/" + name;
}

}  // namespace strata::tests
