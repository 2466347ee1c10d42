// Transfer: incrementally synchronizes the rows and blobs of a target store with a source store.
//
// Passes go over both in the order of their rows. While the source changes, each pass has less to
// do than the one before; when it changes no more, a pass that finds nothing to do is the end.
//
// Thread rule: step() by one task at a time; counts from any thread.
#pragma once

#include <vector>

#include "objstore/services/migration/row_copy.h"

namespace strata::migration {

class Transfer {
 public:
  // Both outlive this. Nobody else changes the target.
  Transfer(store::Store& from, store::Store& to) : from_(from), to_(to) {}

  // Runs one bounded step. True at the end of a pass; the next call starts a new pass.
  [[nodiscard]] async::Task<Result<bool>> step();
  void begin_again() noexcept { begins_ = true; }
  // Since the last pass began: rows copied, replaced or removed.
  [[nodiscard]] uint64_t differences() const noexcept { return differences_; }
  [[nodiscard]] const Counts& counts() const noexcept { return counts_; }

 private:
  // A batched cursor over one store's rows.
  struct Side {
    std::vector<store::Row> rows;
    size_t at = 0;
    std::string from;
    bool ended = false;
  };
  struct Change {
    std::optional<store::Row> source;  // absent: delete from the target
    std::optional<store::Row> target;
    bool with_version_set = false;
  };
  [[nodiscard]] static async::Task<Status> fill(store::Store& store, Side& side);
  [[nodiscard]] async::Task<Result<std::optional<Change>>> next_change(bool& ended);
  [[nodiscard]] async::Task<Status> apply(Change change);

  store::Store& from_;
  store::Store& to_;
  Side source_;
  Side target_;
  std::atomic<uint64_t> differences_{0};
  bool begins_ = true;
  std::string last_row_;  // the position of the pass
  BodyNames recent_;
  Counts counts_;
};

}  // namespace strata::migration
