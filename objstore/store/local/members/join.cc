// Decides for each key of a backfill whether to copy or remove it, and applies the result.
#include "objstore/store/local/members/join.h"

#include <algorithm>
#include <optional>

#include "common/base/digest/checksum.h"
#include "common/base/log.h"
#include "objstore/store/local/members/barrier.h"
#include "objstore/store/local/scrub/repair.h"

namespace strata::store::local {

using drive::Table;

namespace {
// Progress is capped at this until the end, because the number of keys is an estimate.
constexpr uint64_t kAlmostPercent = 99;
// How long a step waits for the changes that were in flight when the join began.
constexpr Duration kAgreeWait = std::chrono::seconds(5);
}  // namespace

Join::Join(Core& core, size_t instance, bool for_next, uint64_t begun_at,
           std::optional<uint64_t> agreed)
    : core_(core), instance_(instance), for_next_(for_next), begun_at_(begun_at), agreed_(agreed) {}

Result<std::unique_ptr<Join>> Join::begin(Core& core, size_t instance, bool for_next,
                                          std::optional<uint64_t> agreed) {
  drive::Drive& drive = core.drive(instance);
  TRY(run_on_drive(core, instance,
                   [&drive](drive::Index&) { return drive.committer().remember_gone(true); }));
  const uint64_t begun_at = core.order.last_change();
  log::info("drive.join", {{"path", drive.path()}});
  return std::unique_ptr<Join>(new Join(core, instance, for_next, begun_at, agreed));
}

bool Join::wants(uint64_t placement) const {
  const View& view = core_.view();
  if (!for_next_) return view.current.holds(instance_, placement);
  return view.next && view.next->holds(instance_, placement);
}

// Whether to copy a row whose source copies are all damaged, so that the drive does not return an
// older version or no row. A move waits instead (move_check.h).
bool Join::needs_damaged_row(const Seen& seen) const {
  if (!seen.here) {
    // The row's placement is unknown, so it surely belongs only on a drive that holds everything.
    return core_.view().current.assignments.size() == core_.replicas &&
           seen.there.size() == core_.serving().size();
  }
  const auto here = drive::decode_row(core_.seed(), seen.key, *seen.here);
  if (!here.ok() || !wants(here->placement)) return false;
  return std::ranges::any_of(seen.there, [&](const auto& there) {
    if (!core_.view().current.holds(there.first, here->placement)) return false;
    const auto changed = last_mention(core_.drive(there.first), table_, seen.key, here->sequence);
    return changed.ok() && *changed != 0;
  });
}

Status Join::decide_row(const Seen& seen, std::vector<Item>& items) const {
  const View& view = core_.view();
  std::optional<drive::RowRecord> truth;
  const std::string* record = nullptr;
  const std::string* damaged = nullptr;
  for (const auto& [instance, raw] : seen.there) {
    const auto row = drive::decode_row(core_.seed(), seen.key, raw);
    if (!row.ok()) damaged = &raw;  // met again, and healed, by a read
    if (!row.ok() || !view.current.holds(instance, row->placement)) continue;
    if (truth && truth->sequence >= row->sequence) continue;
    truth = *row;
    record = &raw;
  }
  if (truth) {
    if (wants(truth->placement) && seen.here != *record) {
      items.push_back(Item{.key = seen.key, .record = *record, .small = {}, .blob = {}});
    }
    return {};
  }
  if (damaged != nullptr && !for_next_ && needs_damaged_row(seen)) {
    items.push_back(Item{.key = seen.key, .record = *damaged, .small = {}, .blob = {}});
  }
  if (damaged != nullptr || !seen.here) return {};
  const auto here = drive::decode_row(core_.seed(), seen.key, *seen.here);
  if (!here.ok() || (wants(here->placement) && here->sequence <= begun_at_)) {
    items.push_back(Item{.key = seen.key, .record = {}, .small = {}, .blob = {}});
  }
  return {};
}

Status Join::decide_blob(const Seen& seen, std::vector<Item>& items) {
  const auto id = drive::Id128::from_key(seen.key);
  if (!id) return {};
  const View& view = core_.view();
  std::optional<drive::BlobRecord> truth;
  const std::string* record = nullptr;
  std::vector<size_t> holders;
  bool damaged = false;
  for (const auto& [instance, raw] : seen.there) {
    const auto blob = drive::decode_blob(core_.seed(), *id, raw);
    if (!blob.ok()) damaged = true;
    if (!blob.ok() || !view.current.holds(instance, blob->placement)) continue;
    truth = *blob;
    record = &raw;
    holders.push_back(instance);
  }
  Item item{.key = seen.key, .record = {}, .small = {}, .blob = {}};
  item.blob.id = *id;
  if (truth) {
    if (!wants(truth->placement) || seen.here == *record) return {};
    item.record = *record;
    item.blob.size_bytes = truth->size_bytes;
    item.blob.in_index = truth->in_index;
    std::erase(holders, instance_);
    if (truth->in_index) {
      TRY_ASSIGN(io::SpaceHold space_hold, core_.drive(instance_).space().hold(truth->size_bytes));
      item.space_hold = std::make_shared<io::SpaceHold>(std::move(space_hold));
      TRY(copy_small(holders, item));
      items.push_back(std::move(item));
    } else {
      TRY(begin_file(std::move(item), seen.number, holders));
    }
    return {};
  }
  if (damaged || !seen.here) return {};
  const auto here = drive::decode_blob(core_.seed(), *id, *seen.here);
  if (!here.ok() || (wants(here->placement) && here->sequence <= begun_at_)) {
    item.blob.in_index = here.ok() && here->in_index;
    items.push_back(std::move(item));
  }
  return {};
}

// The items of one step, on the drive's writing thread.
struct Join::Apply {
  Core& core;
  size_t instance;
  Table table;
  uint64_t begun_at;
  std::vector<Item> items;
  uint64_t changed = 0;

  // Whether a change since the join began wrote or deleted it here: nothing is to be done then.
  Result<bool> is_settled(drive::Index& index, const Item& item) {
    const std::string gone =
        table == Table::kRows ? drive::gone_row(item.key) : drive::gone_blob(item.blob.id);
    TRY_ASSIGN(const drive::Index::Found deleted,
               index.get(Table::kGone, gone, drive::Tier::kDisk));
    if (deleted.state == drive::Index::Found::State::kFound) return true;
    TRY_ASSIGN(const drive::Index::Found here, index.get(table, item.key, drive::Tier::kDisk));
    if (here.state != drive::Index::Found::State::kFound) return false;
    if (table == Table::kRows) {
      const auto row = drive::decode_row(core.seed(), item.key, here.value);
      return row.ok() && row->sequence > begun_at;
    }
    const auto blob = drive::decode_blob(core.seed(), item.blob.id, here.value);
    return blob.ok() && blob->sequence > begun_at;
  }

  Status run(drive::Index& index) {
    drive::Drive& drive = core.drive(instance);
    drive::Batch batch = index.batch();
    std::vector<drive::Id128> unowned;
    for (const Item& item : items) {
      TRY_ASSIGN(const bool settled, is_settled(index, item));
      if (settled) {
        if (item.has_file) {
          TRY_ASSIGN(const auto owned, drive.records().blob_record(item.blob.id));
          if (!owned) unowned.push_back(item.blob.id);
        }
        continue;
      }
      ++changed;
      if (item.record.empty()) {
        batch.remove(table, item.key);
        if (table == Table::kBlobs) batch.remove(Table::kData, item.key);
        if (table == Table::kBlobs && !item.blob.in_index) unowned.push_back(item.blob.id);
        continue;
      }
      batch.put(table, item.key, item.record);
      if (!item.small.empty()) batch.put(Table::kData, item.key, item.small);
      if (table == Table::kBlobs) batch.remove(Table::kDropped, item.key);
    }
    // Flushed with the next change, or when the join is completed.
    const Status written = index.write(batch, false);
    if (!written.ok()) return drive.health().write_failed(written.error());
    for (const drive::Id128& id : unowned) drive.blobs().remove(id);
    return {};
  }
};

Status Join::apply(std::vector<Item> items) {
  if (items.empty()) return {};
  for (const Item& item : items) bytes_ += item.record.size();
  const auto work =
      std::make_shared<Apply>(Apply{core_, instance_, table_, begun_at_, std::move(items)});
  TRY(run_on_drive(core_, instance_, [work](drive::Index& index) { return work->run(index); }));
  changed_ += work->changed;
  return {};
}

Result<Join::StepResult> Join::step() {
  bytes_ = 0;
  TRY(core_.drive(instance_).health().check());
  if (copying_) return step_of_copy();
  // Wait for the flush too: a copy is never rechecked, so it must not survive a power cut that its
  // source does not.
  if (!core_.order.wait_until_durable(begun_at_, Deadline::after(kAgreeWait))) {
    return StepResult{};  // retried in the next step
  }
  return step_of_keys();
}

Result<Join::StepResult> Join::step_of_keys() {
  TRY_ASSIGN(const std::vector<size_t> from, sources());
  // Nothing that is seen from here on is freed before it has been copied.
  const std::unique_ptr<ReadPin> pin = core_.pins.pin();
  const std::string restart = from_;
  const size_t failed_before = failed_.size();
  TRY(read_logs(from));
  Result<std::vector<Seen>> gathered = changes_ ? gather_changed(from) : gather(from);
  if (!gathered.ok()) {
    from_ = restart;  // the keys before the failure have not been copied
    TRY_ASSIGN(const std::vector<size_t> others, sources());
    if (failed_.size() > failed_before && others != from) return StepResult{.bytes = bytes_};
  }
  TRY_ASSIGN(const std::vector<Seen> found, std::move(gathered));
  std::vector<Item> items;
  size_t looked_at = 0;
  Status decided;
  for (const Seen& seen : found) {
    decided = table_ == Table::kRows ? decide_row(seen, items) : decide_blob(seen, items);
    if (!decided.ok()) break;
    ++looked_at;
    // A file takes steps of its own; else about a MiB is a step.
    if (copying_ || bytes_ >= 4 * kJoinBytesMax) break;
  }
  if (looked_at < found.size()) {
    from_ = found[looked_at].key;
    keys_seen_ = found[looked_at].number;
    table_done_ = false;
  }
  const Status applied = apply(std::move(items));
  if (!applied.ok()) {
    from_ = restart;
    copying_.reset();
    return applied.error();
  }
  if (!decided.ok()) return decided.error();
  if (copying_) return StepResult{.complete = false, .bytes = bytes_};
  if (table_done_ && table_ == Table::kBlobs) {
    table_ = Table::kRows;
    table_done_ = false;
    from_.clear();
  }
  note_progress(from);
  return StepResult{.complete = table_done_, .bytes = bytes_};
}

// Estimates progress from the total number of keys, of which each source holds a share.
void Join::note_progress(const std::vector<size_t>& sources) {
  if (changes_) {
    const uint64_t all = std::max<size_t>(1, changes_->blobs.size() + changes_->rows.size());
    percent_ = static_cast<uint32_t>(std::min(keys_seen_ * 100 / all, kAlmostPercent));
    return;
  }
  uint64_t keys = 0;
  for (const size_t source : sources) {
    const drive::Index& index = core_.drive(source).index();
    keys += index.estimated_keys(Table::kBlobs) + index.estimated_keys(Table::kRows);
  }
  const uint64_t members = core_.view().current.assignments.size();
  const uint64_t all = std::max<uint64_t>(1, keys * members / (core_.replicas * sources.size()));
  percent_ = static_cast<uint32_t>(std::min(keys_seen_ * 100 / all, kAlmostPercent));
}

}  // namespace strata::store::local
