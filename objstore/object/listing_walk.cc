// Batched row scans for listings, with seeks past common prefixes.
#include "objstore/object/listing_walk.h"

#include <algorithm>

#include "common/base/check.h"
#include "objstore/object/records/row_keys.h"
#include "objstore/object/records/types.h"

namespace strata::object {
namespace {

// Not UTF-8, so greater than the first byte of any key.
constexpr std::string_view kPastEveryKey = "\xff";

// Truncates a marker at its first NUL or at kKeyBytesMax. The same keys still sort after it.
std::string_view cut_to_key(std::string_view name) {
  return name.substr(0, std::min({name.find('\0'), name.size(), kKeyBytesMax}));
}

bool can_begin_a_key(std::string_view prefix) {
  return prefix.size() <= kKeyBytesMax && prefix.find('\0') == std::string_view::npos;
}

}  // namespace

std::string listing_start(std::string_view prefix, std::string_view delimiter,
                          std::string_view after) {
  after = cut_to_key(after);
  if (after.empty() || after < prefix) return std::string(prefix);
  if (!delimiter.empty() && after.starts_with(prefix)) {
    const size_t found = after.find(delimiter, prefix.size());
    if (found != std::string_view::npos) {
      std::string end = rows::prefix_end(std::string(after.substr(0, found + delimiter.size())));
      return end.empty() ? std::string(kPastEveryKey) : end;
    }
  }
  // A row name goes on with NUL after its key: this is past all rows of `after` itself, and before
  // all longer keys.
  return std::string(after) + '\x01';
}

ListingWalk::ListingWalk(store::Store& store, std::string head, std::string prefix,
                         std::string delimiter, std::string_view start, size_t entries_hint,
                         Counts counts)
    : store_(store),
      head_(std::move(head)),
      prefix_(std::move(prefix)),
      delimiter_(std::move(delimiter)),
      from_(head_),
      to_(rows::prefix_end(head_ + prefix_)),
      counts_(counts),
      entries_left_(entries_hint),
      rows_wanted_(
          std::clamp(entries_hint, kRowsMin, delimiter_.empty() ? kRowsMax : kRowsToRollUp)) {
  CHECK(!head_.empty());
  from_ += start;
  if (!can_begin_a_key(prefix_)) at_end_ = true;
}

// Batches grow, since rows may be filtered out, up to the number of entries still wanted. A batch
// that was mostly skipped makes the next one smaller.
size_t ListingWalk::rows_for_next_batch() const {
  if (passed_over_ * 2 > batch_.size()) return std::max(rows_wanted_ / 2, kRowsMin);
  const size_t more = std::min(rows_wanted_ * 2, kRowsMax);
  return entries_left_ == 0 ? more : std::min(more, std::max(entries_left_, kRowsMin));
}

async::Task<Status> ListingWalk::fetch() {
  if (!batch_.empty()) rows_wanted_ = rows_for_next_batch();
  batch_.clear();
  at_ = 0;
  passed_over_ = 0;
  if (at_end_ || from_ >= to_) {
    at_end_ = true;
    co_return Status();
  }
  store::ScanRequest request;
  request.from = from_;
  request.to = to_;
  request.rows_max = rows_wanted_;
  CO_TRY_ASSIGN(batch_, co_await store_.scan(std::move(request)));
  if (batch_.size() < rows_wanted_) at_end_ = true;
  co_return Status();
}

std::string_view ListingWalk::common_prefix_of(std::string_view key) const {
  if (delimiter_.empty()) return {};
  const size_t found = key.find(delimiter_, prefix_.size());
  if (found == std::string_view::npos) return {};
  return key.substr(0, found + delimiter_.size());
}

Result<ListingWalk::Step> ListingWalk::step() {
  for (; at_ < batch_.size(); ++at_) {
    store::Row& row = batch_[at_];
    if (row.key < from_) {
      ++passed_over_;
      continue;
    }
    const std::string_view key = rows::key_of_tail(tail(row));
    const std::string_view rolled_up = common_prefix_of(key);
    if (!rolled_up.empty() && counts_ != nullptr) {
      TRY_ASSIGN(const bool counts, counts_(row));
      if (!counts) {
        from_.assign(row.key).push_back('\0');
        continue;
      }
    }
    ++at_;
    if (entries_left_ > 0) --entries_left_;
    if (!rolled_up.empty()) {
      common_prefix_ = rolled_up;
      from_ = rows::prefix_end(head_ + common_prefix_);
      return Step{Step::Kind::kCommonPrefix, common_prefix_, nullptr};
    }
    // Rows are sorted, so from_ needs updating only at the end of a batch.
    if (at_ == batch_.size()) from_.assign(row.key).push_back('\0');
    return Step{Step::Kind::kKey, key, &row};
  }
  return Step{at_end_ ? Step::Kind::kEnd : Step::Kind::kFetch, {}, nullptr};
}

async::Task<Result<std::optional<ListingWalk::Entry>>> ListingWalk::next() {
  while (true) {
    CO_TRY_ASSIGN(const Step found, step());
    if (found.kind == Step::Kind::kEnd) co_return std::optional<Entry>();
    if (found.kind == Step::Kind::kFetch) {
      CO_TRY(co_await fetch());
      continue;
    }
    Entry entry;
    entry.name = found.name;
    entry.is_common_prefix = found.kind == Step::Kind::kCommonPrefix;
    if (found.row != nullptr) entry.row = std::move(*found.row);
    co_return std::optional<Entry>(std::move(entry));
  }
}

}  // namespace strata::object
