// Fault injection for listings: short or empty pages, which real clouds may return at any time. A
// client that follows all pages still sees every entry once.
#pragma once

#include <string>

#include "common/gateway/fault_injector.h"
#include "objstore/object/object_store.h"

namespace strata::api {

struct PagePlan {
  size_t entries_max = 0;
  std::string gap{};  // if set, the page is empty, and the next one begins after this name
};

// Plans the page for `list`. may_be_empty: false if the listing has entries other than object
// versions. The fault plan (may be null) and the store outlive these tasks.
[[nodiscard]] async::Task<Result<PagePlan>> plan_page(gateway::FaultPlan* fault_plan,
                                                      object::ObjectStore& store,
                                                      object::ListRequest list,
                                                      bool may_be_empty = true);
// Lists one page from the store, applying plan_page().
[[nodiscard]] async::Task<Result<object::ListPage>> list_page(gateway::FaultPlan* fault_plan,
                                                              object::ObjectStore& store,
                                                              object::ListRequest list);
[[nodiscard]] async::Task<Result<object::ListVersionsPage>> list_page(
    gateway::FaultPlan* fault_plan, object::ObjectStore& store, object::ListVersionsRequest list);

// For listings whose pages are never empty.
[[nodiscard]] size_t entries_of_page(gateway::FaultPlan* fault_plan, size_t wanted);
// Tells the fault plan, if any, the size of a page. list_page() does so by itself, and plan_page()
// for an empty page.
void note_page(gateway::FaultPlan* fault_plan, size_t entries);

}  // namespace strata::api
