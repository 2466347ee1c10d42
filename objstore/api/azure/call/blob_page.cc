// Cuts a page from the collected entries, and makes its marker.
#include "objstore/api/azure/call/blob_page.h"

#include <utility>

#include "objstore/api/azure/call/tree_collector.h"
#include "objstore/api/shared/listing_faults.h"

namespace strata::azure {

async::Task<Result<BlobPage>> read_blob_page(const Call& call, const BlobSelection& selection,
                                             size_t most) {
  const BlobPosition& after = selection.marker.after;
  const bool may_be_empty =
      !selection.deleted && !selection.uncommitted && after.kind == BlobPosition::kEndOfName;
  object::ListRequest asked{call.bucket.name, selection.prefix, selection.delimiter, after.name,
                            most};
  CO_TRY_ASSIGN(
      const api::PagePlan plan,
      co_await api::plan_page(call.fault_plan, call.service.store, std::move(asked), may_be_empty));
  BlobPage page;
  if (!plan.gap.empty()) {
    // Another marker for the same place. The gap between two keys may hold a directory's entry.
    page.next.after = {after.name, BlobPosition::kPrefix};
    co_return std::move(page);
  }

  auto* const collect = selection.as_tree ? collect_tree : collect_blobs;
  CO_TRY_ASSIGN(page.entries, co_await collect(call, selection, plan.entries_max + 1));
  if (page.entries.size() > plan.entries_max) {
    const auto& [last, entry] = page.entries[plan.entries_max - 1];
    page.next = marker_after(last, entry);
    if (last.name != page.entries.back().first.name)
      page.next.after.kind = BlobPosition::kEndOfName;
    page.entries.pop_back();
  }
  api::note_page(call.fault_plan, page.entries.size());
  co_return std::move(page);
}

}  // namespace strata::azure
