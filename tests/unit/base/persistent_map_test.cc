// PersistentMap, compared with std::map.
#include "common/base/persistent_map.h"

#include <gtest/gtest.h>

#include <map>
#include <vector>

#include "common/base/random.h"

namespace strata {
namespace {

TEST(PersistentMap, agrees_with_a_standard_map_and_leaves_its_copies_alone) {
  using Entries = std::vector<std::pair<std::string, int>>;
  SeededRandom random(1);
  PersistentMap<int> map;
  std::map<std::string, int> model;
  for (int step = 0; step < 3000; ++step) {
    const std::string key = std::to_string(random.below(300));
    const std::string prefix = key.substr(0, random.below(4));
    const Entries expected(model.lower_bound(prefix), model.lower_bound(prefix + "~"));
    const PersistentMap<int> before = map;
    if (random.below(2) == 0) {
      map.put(key, step);
      model[key] = step;
      ASSERT_EQ(*map.find(key), step);
    } else {
      map.erase(key);
      model.erase(key);
      ASSERT_EQ(map.find(key), nullptr);
    }
    ASSERT_EQ(map.size(), model.size());
    Entries found;
    for (const auto& entry : before.with_prefix(prefix)) found.push_back(entry);
    ASSERT_EQ(found, expected);
  }
}

}  // namespace
}  // namespace strata
