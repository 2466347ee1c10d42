// Looks up and decodes the records of a drive's index.
#include "objstore/store/local/drive/drive_records.h"

#include "objstore/store/local/drive/committer.h"

namespace strata::drive {

Result<DriveRecords::RowFound> DriveRecords::get_row(std::string_view key, Tier tier) const {
  TRY(health_.check());
  TRY_ASSIGN(Index::Found found, index_.get(Table::kRows, key, tier));
  RowFound out;
  if (found.state == Index::Found::State::kWouldBlock) out.would_block = true;
  if (found.state == Index::Found::State::kFound) {
    TRY_ASSIGN(out.row, decode_row(seed_, key, found.value));
  }
  return out;
}

Result<bool> DriveRecords::read_small(SmallRead& read, Tier tier, MutableBytes buffer) const {
  TRY(health_.check());
  return read.run(index_, seed_, tier, buffer);
}

Result<std::string> DriveRecords::small_record(const BlobName& blob) const {
  TRY(health_.check());
  TRY_ASSIGN(Index::Found found, index_.get(Table::kData, blob.id.key(), Tier::kDisk));
  if (found.state != Index::Found::State::kFound) {
    return Error(Code::kCorrupt, "a small blob is missing from the index");
  }
  TRY(decode_small(seed_, blob, found.value));
  return std::move(found.value);
}

Result<std::optional<BlobRecord>> DriveRecords::blob_record(const Id128& id) const {
  TRY_ASSIGN(Index::Found found, index_.get(Table::kBlobs, id.key(), Tier::kDisk));
  if (found.state != Index::Found::State::kFound) return std::optional<BlobRecord>();
  TRY_ASSIGN(BlobRecord record, decode_blob(seed_, id, found.value));
  return std::optional<BlobRecord>(record);
}

// A look-up goes by the tables' filters and hashes, and a walk by their order: both must miss it.
Result<bool> DriveRecords::is_unowned(const Id128& id) const {
  TRY_ASSIGN(const Index::Found found, index_.get(Table::kBlobs, id.key(), Tier::kDisk));
  if (found.state != Index::Found::State::kAbsent) return false;
  Cursor walk = index_.cursor(Table::kBlobs, Index::Keep::kCache, std::string(id.key()) + '\0');
  walk.seek(id.key());
  TRY(walk.status());
  return !walk.valid();
}

Result<DriveRecords::Position> DriveRecords::position() const {
  Cursor cursor = index_.cursor(Table::kLog);
  cursor.seek_last();
  if (!cursor.valid()) {
    TRY(cursor.status());
    return Position{};
  }
  TRY_ASSIGN(const uint64_t sequence, decode_log_key(cursor.key()));
  TRY_ASSIGN(const LogRecord last, decode_log(seed_, sequence, cursor.value()));
  return Position{.sequence = sequence, .agreed = last.agreed};
}

Status DriveRecords::read_log(uint64_t after,
                              const std::function<Status(const LogRecord&)>& each) const {
  Cursor cursor = index_.cursor(Table::kLog);
  for (cursor.seek(encode_log_key(after + 1)); cursor.valid(); cursor.next()) {
    TRY_ASSIGN(const uint64_t sequence, decode_log_key(cursor.key()));
    TRY_ASSIGN(const LogRecord entry, decode_log(seed_, sequence, cursor.value()));
    TRY(each(entry));
  }
  return cursor.status();
}

Result<uint64_t> DriveRecords::stored_log_start() const {
  TRY_ASSIGN(const Index::Found found, index_.get(Table::kMeta, kLogStartName, Tier::kDisk));
  if (found.state != Index::Found::State::kFound) return uint64_t{0};
  return decode_number(seed_, kLogStartName, found.value);
}

Result<bool> DriveRecords::filling() const {
  return has_mark(kFillingName);
}

Result<std::string> DriveRecords::filling_mark() const {
  TRY_ASSIGN(const Index::Found found, index_.get(Table::kMeta, kFillingName, Tier::kDisk));
  return found.state == Index::Found::State::kFound ? found.value : std::string();
}

Result<bool> DriveRecords::has_mark(std::string_view name) const {
  TRY_ASSIGN(const Index::Found found, index_.get(Table::kMeta, name, Tier::kDisk));
  return found.state == Index::Found::State::kFound;
}

}  // namespace strata::drive
