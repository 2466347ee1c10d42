// MoveCheck: verifies that a move between drives has copied everything, before any drive leaves or
// is swept. It is independent of the joins that did the copying, and checks that:
//   - the table files of the drives that serve have their checksums, so no walk ended early. With
//     other copies it is enough that the drives with sound tables know everything;
//   - every key of these drives is looked up on each drive that gains it;
//   - every body that was copied is read back, and is copied again if it is bad;
//   - the drives that gain something have, on the medium, all that a start needs.
// Data with no good copy blocks the move until it is readable or deleted, or an operator accepts
// its loss.
//
// Thread rule: one thread at a time, one that may block.
#pragma once

#include <deque>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "objstore/store/local/core.h"
#include "objstore/store/local/table_check.h"

namespace strata::store::local {

// At this many unreadable items, the check pauses until they are resolved.
inline constexpr size_t kUnreadableMax = 1000;

// kConflict if a drive that is not lost leaves, and so many members of the view's `next` are lost
// that some of its data would belong on none but those.
[[nodiscard]] Status check_move_has_targets(const View& view);

class MoveCheck {
 public:
  // gaining: Join::begun_at by instance. These drives still remember what is deleted.
  MoveCheck(Core& core, std::map<size_t, uint64_t> gaining);

  enum class Outcome : uint8_t { kNoneYet, kComplete, kCopyAgain };
  // Does a bounded amount of work, and adds the amount read to `bytes`. kCorrupt while damage
  // blocks the move; later steps check that damage again.
  [[nodiscard]] Result<Outcome> step(uint64_t& bytes);
  // Lets the move proceed despite its current blocker: damaged tables, or else unreadable data.
  // False unless this drive has some of that damage.
  [[nodiscard]] bool accept_loss(size_t instance);

 private:
  struct Key {
    drive::Table table;
    std::string name;
    bool reported = false;
  };
  // A body on a drive that gains it.
  struct Body {
    Key key;
    size_t instance;
    drive::BlobName blob;
    uint64_t placement;
    bool copied_again = false;
  };
  struct Copy;

  void begin();
  [[nodiscard]] Status check_sources();
  [[nodiscard]] Status next_piece(uint64_t& bytes);
  [[nodiscard]] Status check_tables(uint64_t& bytes);
  [[nodiscard]] Status check_gaining_index(uint64_t& bytes);
  void distrust(size_t instance, const Error& error);
  void walk(uint64_t& bytes);
  [[nodiscard]] Result<Copy> copy_on(size_t instance, const Key& key) const;
  [[nodiscard]] Status compare(const Key& key, uint64_t& bytes);
  [[nodiscard]] Status look_for(const Key& key, const Copy& truth, size_t instance);
  [[nodiscard]] Result<bool> read_body(const Body& body, uint64_t& bytes);
  [[nodiscard]] Status check_body(uint64_t& bytes);
  void note_unreadable(Key key, const std::vector<size_t>& instances, const Error& error);
  [[nodiscard]] Error hold_for_tables();
  [[nodiscard]] Error hold_for_unreadable();

  Core& core_;
  const std::map<size_t, uint64_t> gaining_;
  Outcome outcome_ = Outcome::kNoneYet;
  std::vector<size_t> sources_;    // the drives that serve, but for those with damaged tables
  std::vector<size_t> unchecked_;  // of these: their tables are still to be read, the last first
  std::vector<size_t> unproven_;   // the same of the drives that gain, at the end
  std::optional<TableCheck> tables_;
  std::optional<drive::Table> walked_;  // absent: the walks have ended
  std::string from_;
  std::deque<Key> keys_;
  std::deque<Body> bodies_;
  std::optional<drive::BlobFileCheck> file_;  // of the first of bodies_
  std::vector<Key> unreadable_;
  std::set<size_t> blamed_;  // drives with damage that holds the move
  std::string table_damage_;
  size_t table_damage_on_ = 0;  // an instance
  bool held_by_tables_ = false;
  bool bad_tables_accepted_ = false;
  bool loss_accepted_ = false;
};

}  // namespace strata::store::local
