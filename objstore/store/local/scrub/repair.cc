// Checks a record and the log for newer changes, then applies a repair.
#include "objstore/store/local/scrub/repair.h"

#include <algorithm>
#include <future>

namespace strata::store::local {

namespace {

using drive::Table;

bool names(const drive::LogRecord& entry, Table table, std::string_view key) {
  if (table == Table::kRows) {
    return std::ranges::any_of(entry.rows, [&](const std::string& row) { return row == key; });
  }
  return std::ranges::any_of(entry.blobs,
                             [&](const drive::BlobName& blob) { return blob.id.key() == key; });
}

// On the committer's thread.
Result<Repaired> repair_now(drive::Drive& drive, drive::Index& index, const RecordRepair& repair) {
  TRY(drive.health().check());
  if (raw_record(drive, repair.table, repair.key) != repair.observed) return Repaired::kCancelled;
  if (repair.observed_at != 0) {
    if (drive.committer().log_start() > repair.observed_at) return Repaired::kCancelled;
    TRY_ASSIGN(const uint64_t mention,
               last_mention(drive, repair.table, repair.key, repair.observed_at));
    if (mention != 0) return Repaired::kCancelled;
  }
  drive::Batch batch = index.batch();
  if (repair.record) {
    batch.put(repair.table, repair.key, *repair.record);
  } else {
    batch.remove(repair.table, repair.key);
  }
  const Status written = index.write(batch, true);
  if (!written.ok()) {
    drive.health().index_failed(written.error());
    return written.error();
  }
  return Repaired::kDone;
}

}  // namespace

std::string raw_record(const drive::Drive& drive, Table table, std::string_view key) {
  const auto found = drive.index().get(table, key, drive::Tier::kDisk);
  if (!found.ok()) return found.error().to_string();
  return found->state == drive::Index::Found::State::kFound ? "=" + found->value : "";
}

bool was_not_read(std::string_view raw) {
  return raw.starts_with(code_name(Code::kBusy));
}

bool is_owned_nowhere(const Core& core, size_t member, const std::string& key) {
  drive::Cursor cursor =
      core.drive(member).index().cursor(Table::kBlobs, drive::Index::Keep::kNoCache, key + '\0');
  cursor.seek(key);
  if (cursor.valid() || !cursor.status().ok()) return false;
  const std::optional<drive::Id128> id = drive::Id128::from_key(key);
  if (!id) return true;
  return std::ranges::none_of(core.serving(), [&](size_t other) {
    const auto record = core.drive(other).records().blob_record(*id);
    return !record.ok() || (*record && core.view().current.holds(member, (*record)->placement));
  });
}

Result<uint64_t> last_mention(const drive::Drive& drive, Table table, std::string_view key,
                              uint64_t after) {
  uint64_t last = 0;
  size_t entries = 0;
  TRY(drive.records().read_log(after, [&](const drive::LogRecord& entry) -> Status {
    if (++entries > kRepairLogEntriesMax) return Error(Code::kTooLarge, "the log is long");
    if (names(entry, table, key)) last = entry.sequence;
    return {};
  }));
  return last;
}

Result<Repaired> repair_record(Core& core, RecordRepair repair) {
  drive::Drive& drive = core.drive(repair.member);
  // Shared, because the task may still run after the wait times out.
  const auto outcome = std::make_shared<std::promise<Result<Repaired>>>();
  std::future<Result<Repaired>> done = outcome->get_future();
  auto task = [&drive, outcome, repair = std::move(repair)](drive::Index& index) {
    outcome->set_value(repair_now(drive, index, repair));
  };
  if (!drive.committer().run(std::move(task))) {
    return Error(Code::kBusy, "too much waits for the drive's writing thread");
  }
  if (done.wait_for(kRepairWait) != std::future_status::ready) {
    return Error(Code::kTimeout, "the drive's writing thread did not answer in time");
  }
  return done.get();
}

}  // namespace strata::store::local
