// Join: copies blob data to the drive being backfilled.
#include <algorithm>

#include "common/base/digest/checksum.h"
#include "common/base/log.h"
#include "objstore/store/local/members/join.h"

namespace strata::store::local {

namespace {

// A source that cannot be read now may have the only good copy, which the move would then remove.
// So unless another source supplies the blob, the step fails and is tried again.
void note_if_unread(Status& unread, const drive::BlobName& blob, const Error& error) {
  if (error.code == Code::kCorrupt || error.code == Code::kNotFound) return;
  unread = error.with_context("no copy of blob " + blob.id.to_hex() + " can be read");
}

}  // namespace

void Join::report_bad_source(size_t source, const drive::BlobName& blob, const Error& error) const {
  log::error("corrupt", {{"drive", core_.instance(source).path},
                         {"blob", blob.id.to_hex()},
                         {"error", error.to_string()}});
}

// Owned even without a copy, as is a file: a read of it must report damage, not absence.
Status Join::copy_small(const std::vector<size_t>& from, Item& item) {
  Status unread;
  for (const size_t source : from) {
    auto small = core_.drive(source).records().small_record(item.blob);
    bytes_ += 2 * item.blob.size_bytes;
    if (small.ok()) {
      item.small = std::move(small).value();
      return {};
    }
    report_bad_source(source, item.blob, small.error());
    note_if_unread(unread, item.blob, small.error());
  }
  return unread;
}

// Open the file on all sources now, so that it stays readable if the blob is dropped meanwhile. No
// pin is held between steps, and nothing owns the copy of a dropped blob.
Status Join::begin_file(Item item, uint64_t number, const std::vector<size_t>& from) {
  auto copying = std::make_unique<Copying>();
  for (const size_t source : from) {
    auto reader = core_.drive(source).blobs().open(item.blob);
    if (reader.ok()) {
      copying->sources.push_back({source, std::move(reader).value()});
    } else if (reader.error().code == Code::kBusy) {
      return reader.error();
    } else {
      report_bad_source(source, item.blob, reader.error());
      note_if_unread(copying->unread, item.blob, reader.error());
    }
  }
  copying->item = std::move(item);
  copying->number = number;
  copying_ = std::move(copying);
  return {};
}

Result<bool> Join::copy_on() {
  Copying& now = *copying_;
  const drive::BlobName& blob = now.item.blob;
  drive::Drive& target = core_.drive(instance_);
  if (!now.copy && !now.sources.empty()) {
    TRY(target.space().take(blob.size_bytes));
    TRY_ASSIGN(drive::BlobCopy copy, target.blobs().begin_copy(blob));
    now.copy.emplace(std::move(copy));
  }
  while (now.failures < now.sources.size()) {
    const uint64_t before = now.copy->blocks_copied();
    Result<bool> copied = now.copy->step(now.sources.front().reader, kJoinFileBytesMax);
    bytes_ += 2 * std::min<uint64_t>(blob.size_bytes, kJoinFileBytesMax);
    TRY(target.health().check());
    if (copied.ok() || now.copy->blocks_copied() > before) now.failures = 0;
    if (copied.ok()) {
      now.item.has_file = *copied;
      return copied;
    }
    if (copied.error().code == Code::kNoSpace || copied.error().code == Code::kBusy) return copied;
    // The next source resumes at the block that failed. This one may still supply later blocks.
    report_bad_source(now.sources.front().instance, blob, copied.error());
    std::ranges::rotate(now.sources, now.sources.begin() + 1);
    note_if_unread(now.unread, blob, copied.error());
    ++now.failures;
  }
  TRY(now.unread);
  return true;
}

Result<Join::StepResult> Join::step_of_copy() {
  const Result<bool> copied = copy_on();
  Status done;
  if (!copied.ok()) {
    done = copied.error();
  } else if (!*copied) {
    return StepResult{.complete = false, .bytes = bytes_};
  } else {
    std::vector<Item> items;
    items.push_back(copying_->item);
    done = apply(std::move(items));
  }
  if (!done.ok()) {
    from_ = copying_->item.key;
    keys_seen_ = copying_->number;
  }
  copying_.reset();
  table_done_ = false;  // the next step decides that
  if (!done.ok()) return done.error();
  return StepResult{.complete = false, .bytes = bytes_};
}

}  // namespace strata::store::local
