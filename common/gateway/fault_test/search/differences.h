// How a run differs from good runs. Only what all the good runs agree on counts.
#pragma once

#include <map>
#include <set>
#include <string>
#include <vector>

#include "common/gateway/fault_test/search/changes.h"

namespace strata::fault_test {

struct Differences {
  std::vector<std::string> wrong;  // each begins with an item's label
  std::set<std::string> harmless;  // likewise
  std::set<std::string> varying;   // what the good runs disagree on
  size_t compared = 0;             // the contents, deletions and lines that they agree on
};

// Which extra messages and versions no client could have prevented.
enum class Repeats : uint8_t {
  kNone,      // no request failed
  kTwins,     // those that the queue or key has twice
  kMessages,  // and any message, since a send was retried; its twin may have been consumed
};

// What a run's faults explain, even if the program is right.
struct Leeway {
  Repeats repeats = Repeats::kNone;
  bool reordered = false;               // a message came late or again
  bool logs_again = false;              // work was done again, and its result is not only in logs
  bool killed = false;                  // a service had no chance to clean up
  std::set<std::string> undeletable{};  // labels of items whose removal was refused to the end
};

// Of a run that exited with 0. There is at least one good run, here and below.
[[nodiscard]] Differences differences_of(const std::vector<Changes>& good, const Changes& run,
                                         const Leeway& leeway);

// Of a run that gave up or was killed: what it changed or deleted although good runs do not, and
// what it deleted without the copy that they make.
[[nodiscard]] Differences damage_of(const std::vector<const Changes*>& good, const Changes& run);

// Compares content and metadata of an item that all runs have written under one name.
void add_item_differences(const std::vector<const Change*>& good, const Change& run,
                          const Leeway& leeway, Differences& out);

// `"500"` or `20 bytes`, and the like; then ", not" and the same of the good item.
[[nodiscard]] std::string content_contrast(const Item& item, const Item& good);

}  // namespace strata::fault_test
