// A RecordStore whose records are rows of a Store.
#pragma once

#include "common/runtime/records/record_store.h"
#include "objstore/store/store.h"

namespace strata::store {

struct RowLayout {
  std::string key_prefix;  // a row's key is this and the record's name
  bool key_ends_in_nul = false;
  std::string placement;
  bool placement_per_record = false;  // the record's name is appended to `placement`
  // Refuses to grow a record by more than a few bytes while the store takes no new data, which
  // protects the space that is reserved for deletes.
  bool needs_space = false;
};

// The store outlives the result. Within a process, change these rows through one instance only.
// Names have no NUL, and a list has at most kScanRowsMax records.
[[nodiscard]] std::unique_ptr<records::RecordStore> make_row_records(Store& store,
                                                                     RowLayout layout);

}  // namespace strata::store
