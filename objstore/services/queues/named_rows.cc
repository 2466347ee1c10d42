// The layout of named rows, and their removal page by page.
#include "objstore/services/queues/named_rows.h"

#include "common/runtime/async/when_all.h"
#include "objstore/store/row_records.h"

namespace strata::queues {

std::unique_ptr<records::RecordStore> make_named_rows(store::Store& store, RowKind kind) {
  // A queue can be deleted on a full disk.
  return store::make_row_records(store, {.key_prefix = rows_of_kind(kind),
                                         .key_ends_in_nul = true,
                                         .placement = placement_of(""),
                                         .placement_per_record = true,
                                         .needs_space = kind != RowKind::kDeletion});
}

async::Task<Status> remove_named_rows(records::RecordStore& named,
                                      std::function<bool(const std::string& value)> keeps) {
  const std::string any;
  std::string after;
  while (true) {
    CO_TRY_ASSIGN(const auto page, co_await named.list(any, after, kNamedRowsPerPage));
    if (page.empty()) co_return Status();
    std::vector<async::Task<Status>> removals;
    for (const auto& one : page) {
      if (!keeps || !keeps(one.value)) removals.push_back(named.swap(one.name, one.value, {}));
    }
    const std::vector<Status> outcomes = co_await async::when_all(std::move(removals));
    for (const Status& outcome : outcomes) CO_TRY(outcome);
    after = page.back().name;
  }
}

}  // namespace strata::queues
