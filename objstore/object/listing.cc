// ObjectStore::list: one page of a bucket's current objects.
#include <algorithm>

#include "objstore/object/listing_walk.h"
#include "objstore/object/records/row_keys.h"
#include "objstore/object/store_impl.h"

namespace strata::object {
namespace {

// A delete marker hides its key from this listing, and a common prefix with nothing else in it.
Result<bool> is_listed(const store::Row& row) {
  TRY_ASSIGN(const ListedObject object, decode_listed({}, row.value));
  return !object.delete_marker;
}

// Adds the row's object to the page, unless it is a delete marker.
Status add_object(const ListingWalk& walk, store::Row& found, ListPage& page) {
  CHECK(page.rows.size() < page.rows.capacity(), "a page's texts must stay where they are");
  const store::Row& row = page.rows.emplace_back(std::move(found));
  TRY_ASSIGN(const ListedObject object,
             decode_listed(rows::key_of_tail(walk.tail(row)), row.value));
  if (object.delete_marker) {
    page.rows.pop_back();
  } else {
    page.objects.push_back(object);
  }
  return {};
}

// The name of the entry that comes last.
std::string_view last_name(const ListPage& page) {
  const std::string_view key = page.objects.empty() ? std::string_view() : page.objects.back().key;
  if (page.common_prefixes.empty()) return key;
  return std::max<std::string_view>(key, page.common_prefixes.back());
}

// An entry beyond the page's limit shows that there is a next page.
void end_before_last(ListPage& page) {
  if (!page.objects.empty() && last_name(page) == page.objects.back().key) {
    page.objects.pop_back();
  } else {
    page.common_prefixes.pop_back();
  }
  page.truncated = true;
  page.next = last_name(page);
}

}  // namespace

async::Task<Result<ListPage>> ObjectStore::list(ListRequest request) {
  const KeyRange keys{request.prefix, true};
  const auto read = [this, &request] { return impl_->list(request); };
  Result<ListPage> page = co_await impl_->buckets.read_settled(request.bucket, keys, read);
  co_return std::move(page);
}

async::Task<Result<ListPage>> ObjectStore::Impl::list(const ListRequest& request) {
  const size_t entries_max = std::min(request.keys_max, kListKeysMax);
  ListPage page;
  if (entries_max == 0) co_return std::move(page);

  const std::string start =
      std::max(listing_start(request.prefix, request.delimiter, request.after), request.from);
  ListingWalk walk(store, rows::objects_prefix(request.bucket), request.prefix, request.delimiter,
                   start, entries_max + 1, is_listed);
  page.rows.reserve(entries_max + 1);
  page.objects.reserve(entries_max + 1);
  while (page.objects.size() + page.common_prefixes.size() <= entries_max) {
    CO_TRY_ASSIGN(const ListingWalk::Step found, walk.step());
    if (found.kind == ListingWalk::Step::Kind::kEnd) co_return std::move(page);
    if (found.kind == ListingWalk::Step::Kind::kFetch) {
      CO_TRY(co_await walk.fetch());
    } else if (found.kind == ListingWalk::Step::Kind::kCommonPrefix) {
      page.common_prefixes.emplace_back(found.name);
    } else {
      CO_TRY(add_object(walk, *found.row, page));
    }
  }
  end_before_last(page);
  co_return std::move(page);
}

}  // namespace strata::object
