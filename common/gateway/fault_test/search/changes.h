// What one run did to the contents that its own setup had made. Runs are compared by this, so a
// setup may make random data.
#pragma once

#include <map>
#include <string>
#include <vector>

#include "common/gateway/fault_test/contents.h"
#include "common/gateway/fault_test/search/pairing.h"

namespace strata::fault_test {

// kRewritten: written again as it was.
enum class Action : uint8_t { kCreated, kChanged, kRewritten, kDeleted };

struct Change {
  Action action = Action::kCreated;
  Item item{};            // as the run left it; if deleted, as it was
  std::string shape{};    // its kind and name, with * for words that seem generated
  std::string content{};  // equal for equal content, whatever the timings in it
  std::string source{};   // the label of another item that had this content before the run
  bool repeats = false;   // a message or version whose content the queue or key has twice
  bool survives = false;  // deleted, but another item has its content
  bool moved = false;     // and the run wrote that object or file
};

// The levels of a change's forms.
enum ChangeLevel : uint8_t {
  kByName,
  kByContent,
  kByAmounts,
  kByOutline,
  kByShape,
  kByContentAlone,
  kByKind
};

struct Changes {
  std::vector<Change> all;
  std::vector<Forms> forms;                // of each
  std::map<std::string, size_t> by_label;  // the first of each label
  std::map<std::string, size_t> backlog;   // the messages that are left, by queue

  // The change of the item with the same kind and name, or null.
  [[nodiscard]] const Change* find(const Item& item) const;
};

// Whether several items of this kind can have one name. They are created and deleted, not changed.
[[nodiscard]] constexpr bool shares_names(ItemKind kind) {
  return kind == ItemKind::kVersion || kind == ItemKind::kUpload || kind == ItemKind::kMessage;
}

[[nodiscard]] Changes changes_between(const Contents& before, const Contents& after);

}  // namespace strata::fault_test
