// fuzz-deps: common_gateway_fault_test_search common_gateway_fault_test common_base_codec
// No output or content brings fault-test's comparison down, and a good run never differs.
#include <cstddef>
#include <cstdint>

#include "common/base/check.h"
#include "common/base/strings.h"
#include "common/gateway/fault_test/search/differences.h"

namespace {

strata::fault_test::Changes run_that_wrote(std::string_view text) {
  using namespace strata::fault_test;
  Contents after;
  for (const ItemKind kind : {ItemKind::kOutput, ItemKind::kObject, ItemKind::kMessage}) {
    after.items.push_back({.kind = kind, .name = "a"});
    set_content(after.items.back(), text);
  }
  return changes_between({}, after);
}

}  // namespace

extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, size_t size) {
  using namespace strata::fault_test;
  std::string_view text(reinterpret_cast<const char*>(data), size);
  const std::vector<Changes> good{run_that_wrote(strata::take_until(text, '~')),
                                  run_that_wrote(strata::take_until(text, '~'))};
  for (const Changes& one : good) CHECK(differences_of(good, one, {}).wrong.empty());
  (void)differences_of(good, run_that_wrote(text), {.repeats = Repeats::kTwins, .reordered = true});
  return 0;
}
