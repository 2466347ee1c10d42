// Shortens listing pages and generates markers for empty ones.
#include "objstore/api/shared/listing_faults.h"

#include <algorithm>
#include <utility>

namespace strata::api {
namespace {

// Clients stop at a marker that they have seen before, so an empty page needs a new one: a name
// between the last entry and the next. The page after such a name is never empty.
constexpr std::string_view kGapEnd = "~empty-page";

// Empty where there is no such name.
std::string name_before(std::string first, const object::ListRequest& list) {
  const auto can_fall = [](char c) { return c > '!' && c <= '~'; };
  while (!first.empty() && !can_fall(first.back())) first.pop_back();
  if (first.empty()) return {};
  --first.back();
  first += kGapEnd;
  // A marker inside a common prefix would end that prefix.
  const bool in_prefix = !list.delimiter.empty() && first.starts_with(list.prefix) &&
                         first.find(list.delimiter, list.prefix.size()) != std::string::npos;
  if (in_prefix || first <= list.after || first.size() > object::kKeyBytesMax) return {};
  return first;
}

}  // namespace

async::Task<Result<PagePlan>> plan_page(gateway::FaultPlan* fault_plan, object::ObjectStore& store,
                                        object::ListRequest list, bool may_be_empty) {
  PagePlan plan{list.keys_max};
  if (fault_plan == nullptr || list.keys_max == 0) co_return plan;
  const std::optional<size_t> entries =
      fault_plan->entries_of_page(may_be_empty && !list.after.ends_with(kGapEnd));
  if (!entries) co_return plan;
  if (*entries > 0) co_return PagePlan{std::min(*entries, list.keys_max)};
  // The first version comes no later than the first object, so the gap fits both listings.
  object::ListVersionsRequest one{list.bucket, list.prefix, list.delimiter, list.after, {}, 1};
  CO_TRY_ASSIGN(const object::ListVersionsPage page, co_await store.list_versions(std::move(one)));
  if (!page.versions.empty()) plan.gap = name_before(page.versions.front().info.key, list);
  if (!page.common_prefixes.empty()) plan.gap = name_before(page.common_prefixes.front(), list);
  if (plan.gap.empty()) {
    plan.entries_max = entries_of_page(fault_plan, list.keys_max);
  } else {
    note_page(fault_plan, 0);
  }
  co_return plan;
}

async::Task<Result<object::ListPage>> list_page(gateway::FaultPlan* fault_plan,
                                                object::ObjectStore& store,
                                                object::ListRequest list) {
  if (fault_plan != nullptr) {
    object::ListRequest same = list;
    CO_TRY_ASSIGN(PagePlan plan, co_await plan_page(fault_plan, store, std::move(same)));
    list.keys_max = plan.entries_max;
    if (!plan.gap.empty()) {
      object::ListPage empty;
      empty.truncated = true;
      empty.next = std::move(plan.gap);
      co_return std::move(empty);
    }
  }
  Result<object::ListPage> page = co_await store.list(std::move(list));
  if (page.ok()) note_page(fault_plan, page->objects.size() + page->common_prefixes.size());
  co_return std::move(page);
}

async::Task<Result<object::ListVersionsPage>> list_page(gateway::FaultPlan* fault_plan,
                                                        object::ObjectStore& store,
                                                        object::ListVersionsRequest list) {
  // A page that begins among the versions of one key has no name before it.
  const bool between_keys = list.version_id_marker.empty();
  object::ListRequest same{list.bucket, list.prefix, list.delimiter, list.key_marker,
                           list.versions_max};
  CO_TRY_ASSIGN(PagePlan plan,
                co_await plan_page(fault_plan, store, std::move(same), between_keys));
  list.versions_max = plan.entries_max;
  if (!plan.gap.empty()) {
    object::ListVersionsPage empty;
    empty.truncated = true;
    empty.next_key_marker = std::move(plan.gap);
    co_return std::move(empty);
  }
  Result<object::ListVersionsPage> page = co_await store.list_versions(std::move(list));
  if (page.ok()) note_page(fault_plan, page->versions.size() + page->common_prefixes.size());
  co_return std::move(page);
}

size_t entries_of_page(gateway::FaultPlan* fault_plan, size_t wanted) {
  if (fault_plan == nullptr) return wanted;
  return std::min(wanted, fault_plan->entries_of_page(false).value_or(wanted));
}

void note_page(gateway::FaultPlan* fault_plan, size_t entries) {
  if (fault_plan != nullptr) fault_plan->page_listed(entries);
}

}  // namespace strata::api
