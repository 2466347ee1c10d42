// ListingWalk: iterates over a bucket's rows in key order, rolling keys up into common prefixes.
//
// An entry is a key, or a common prefix: the text up to and including the first delimiter after
// the listing's prefix. Entries come in byte order of their names, and a common prefix once: the
// walk seeks past what is under it instead of reading it.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "common/runtime/async/task.h"
#include "objstore/object/records/types.h"
#include "objstore/store/store.h"

namespace strata::object {

// The row name (without its prefix) at which a listing resumes after the entry `after`. Entries
// that do not sort after it are skipped, including a common prefix that contains it, so any entry's
// name is a valid marker.
[[nodiscard]] std::string listing_start(std::string_view prefix, std::string_view delimiter,
                                        std::string_view after);

class ListingWalk {
 public:
  struct Entry {
    bool is_common_prefix = false;
    std::string name;  // the key, or the common prefix
    store::Row row;    // of a key
  };

  // An Entry as views, valid until the next call.
  struct Step {
    enum class Kind { kKey, kCommonPrefix, kFetch, kEnd };  // kFetch: fetch() has to come first
    Kind kind = Kind::kEnd;
    std::string_view name;
    store::Row* row = nullptr;  // of a key; moving from it invalidates `name`
  };

  // Row filter. A rejected row produces no common prefix.
  using Counts = Result<bool> (*)(const store::Row& row);

  // head: the prefix of all rows of the walk. start: see listing_start. entries_hint: the expected
  // number of entries. counts: the row filter, or null. The store outlives this.
  ListingWalk(store::Store& store, std::string head, std::string prefix, std::string delimiter,
              std::string_view start, size_t entries_hint, Counts counts = nullptr);

  // The next entry, or nothing at the end. The row name past its head is tail(entry.row).
  [[nodiscard]] async::Task<Result<std::optional<Entry>>> next();
  // The two halves of next(), for a long listing: a task for each entry would cost more than the
  // entry.
  [[nodiscard]] Result<Step> step();
  [[nodiscard]] async::Task<Status> fetch();
  [[nodiscard]] std::string_view tail(const store::Row& row) const noexcept {
    return std::string_view(row.key).substr(head_.size());
  }

 private:
  // The common prefix that a key is under, empty if none.
  [[nodiscard]] std::string_view common_prefix_of(std::string_view key) const;
  [[nodiscard]] size_t rows_for_next_batch() const;

  static constexpr size_t kRowsMin = 16;
  // A full page, plus one entry to detect truncation.
  static constexpr size_t kRowsMax = kListKeysMax + 1;
  static constexpr size_t kRowsToRollUp = 64;

  store::Store& store_;
  std::string head_;
  std::string prefix_;
  std::string delimiter_;
  std::string from_;  // rows below it have been passed, those of the batch up to at_ too
  std::string to_;    // exclusive end
  std::vector<store::Row> batch_;
  size_t at_ = 0;              // the next row of the batch
  size_t passed_over_ = 0;     // rows of the batch that were skipped
  std::string common_prefix_;  // of the last step
  Counts counts_;
  size_t entries_left_;  // estimate of the entries still needed
  size_t rows_wanted_;
  bool at_end_ = false;  // nothing after this batch
};

}  // namespace strata::object
