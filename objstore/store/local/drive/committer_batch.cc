// Committer: builds the index batch for a group of changes.
#include <algorithm>

#include "objstore/store/local/drive/committer.h"

namespace strata::drive {

std::string gone_row(std::string_view key) {
  return "a" + std::string(key);
}

std::string gone_blob(const Id128& id) {
  return "b" + std::string(id.key());
}

namespace {

// The change's rows, blobs and log entry; with_gone: and what it removes, in kGone.
void add_change(Batch& batch, const Committer::Deps& drive, const Change& change, bool with_gone) {
  const RecordSeed seed = drive.seed;
  const auto record_of = [&](const BlobName& blob) {
    return encode_blob(seed, blob.id,
                       BlobRecord{.size_bytes = blob.size_bytes,
                                  .in_index = blob.in_index,
                                  .sequence = change.sequence,
                                  .placement = change.placement});
  };
  if (with_gone) {
    for (const std::string& key : change.deletes) batch.put(Table::kGone, gone_row(key), {});
    for (const BlobName& blob : change.drops) batch.put(Table::kGone, gone_blob(blob.id), {});
  }
  for (const Change::Put& put : change.puts) {
    const std::string header =
        encode_row_header(seed, put.key, change.sequence, change.placement, put.value_digest);
    batch.put(Table::kRows, put.key, header, put.value);
  }
  for (const std::string& key : change.deletes) batch.remove(Table::kRows, key);
  for (const Change::Adopt& adopt : change.adopts) {
    if (adopt.blob.in_index) {
      batch.lend_value(adopt.blob.id.key(), as_bytes(adopt.header), adopt.bytes,
                       adopt.read_from == drive.drive_tag);
    }
    batch.put(Table::kBlobs, adopt.blob.id.key(), record_of(adopt.blob));
  }
  for (const BlobName& blob : change.drops) {
    batch.remove(Table::kBlobs, blob.id.key());
    batch.put(Table::kDropped, blob.id.key(), record_of(blob));
  }
  batch.put(Table::kLog, encode_log_key(change.sequence), encode_log(seed, log_record_of(change)));
}

}  // namespace

void Committer::fill_batch() {
  for (const BlobName& blob : freeing_) {
    batch_.remove(Table::kDropped, blob.id.key());
    if (blob.in_index) batch_.remove(Table::kData, blob.id.key());
  }
  trim_to_ = 0;
  for (const auto& pending : group_) {
    add_change(batch_, deps_, pending->change(), remembers_gone_);
    trim_to_ = std::max(trim_to_, pending->change().trim_to);
  }
  if (trim_to_ < log_start_ + kTrimStride) {
    trim_to_ = 0;
    return;
  }
  batch_.remove_range(Table::kLog, encode_log_key(0), encode_log_key(trim_to_ + 1));
  batch_.put(Table::kMeta, kLogStartName, encode_number(deps_.seed, kLogStartName, trim_to_));
}

Status Committer::note_outcome(Status written, bool synced) {
  if (synced) ++groups_;
  if (!written.ok()) {
    deps_.failed(written.error());
    return written;
  }
  if (!group_.empty()) last_sequence_ = group_.back()->change().sequence;
  if (trim_to_ > 0) log_start_ = trim_to_;
  uint64_t bytes = 0;
  for (const BlobName& blob : freeing_) bytes += blob.in_index ? blob.size_bytes : 0;
  if (bytes > 0) deps_.freed(bytes);
  return written;
}

}  // namespace strata::drive
