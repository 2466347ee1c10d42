// Verifies the tables, keys and blob data of a move in bounded steps.
#include "objstore/store/local/members/move_check.h"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "common/base/codec/text.h"
#include "common/base/log.h"
#include "objstore/store/local/healer.h"
#include "objstore/store/local/scrub/scrub_records.h"
#include "objstore/store/local/scrub/union_walk.h"

namespace strata::store::local {

using drive::Table;

namespace {
// Bounds of one step, and of one walk within it.
constexpr uint64_t kCheckedBytesMax = 4 * kMiB;
constexpr size_t kCheckedPiecesMax = 4096;
constexpr size_t kWalkedKeysMax = 512;

Status verify_manifest_and_replay(drive::Drive& drive) {
  TRY(drive.index().verify_manifest());
  if (drive.index().verify_replay().ok()) return {};
  TRY(drive.checkpoint());  // then no start needs the damaged record
  TRY(drive.index().verify_replay());
  return {};
}
}  // namespace

Status check_move_has_targets(const View& view) {
  if (!view.next) return {};
  const std::vector<Assignment>& next = view.next->assignments;
  const auto gives_up_data = [&](const Assignment& member) {
    const auto takes_slot = [&](const Assignment& p) {
      return p.member.slot == member.member.slot;
    };
    return !member.member.is_lost() && std::ranges::none_of(next, takes_slot);
  };
  const auto is_lost = [](const Assignment& assignment) { return assignment.member.is_lost(); };
  if (std::ranges::none_of(view.current.assignments, gives_up_data) ||
      std::cmp_less(std::ranges::count_if(next, is_lost), view.next->placement.replicas())) {
    return {};
  }
  return Error(Code::kConflict,
               fmt::format("some data of the drive that leaves would belong on lost drives only; "
                           "first `strata drive drain` or `replace` the lost drive {}",
                           std::ranges::find_if(next, is_lost)->member.drive.to_hex()));
}

// What one drive has under a key.
struct MoveCheck::Copy {
  std::string record{};  // empty: nothing
  uint64_t sequence = 0;
  uint64_t placement = 0;
  std::optional<drive::BlobName> blob{};
};

MoveCheck::MoveCheck(Core& core, std::map<size_t, uint64_t> gaining)
    : core_(core), gaining_(std::move(gaining)) {
  begin();
}

void MoveCheck::begin() {
  sources_ = core_.serving();
  unchecked_ = sources_;
  unproven_.clear();
  for (const auto& [instance, begun_at] : gaining_) unproven_.push_back(instance);
  tables_.reset();
  table_damage_.clear();
  walked_ = Table::kBlobs;
  from_.clear();
  keys_.clear();
  bodies_.clear();
  file_.reset();
  unreadable_.clear();
}

// Accepts damaged tables or unreadable data, whichever blocks the move. Accepting both at once
// could silently give up blobs that a salvage would recover.
bool MoveCheck::accept_loss(size_t instance) {
  if (!blamed_.contains(instance)) return false;
  (held_by_tables_ ? bad_tables_accepted_ : loss_accepted_) = true;
  return true;
}

Error MoveCheck::hold_for_tables() {
  held_by_tables_ = true;
  return Error(Code::kCorrupt,
               fmt::format("the move waits, because drive {0} has a damaged index ({1}). After "
                           "`strata drive accept-loss {0}` it goes on if all records and bodies "
                           "can be read; else cancel it, and salvage the drive",
                           core_.instance(table_damage_on_).path, table_damage_));
}

Error MoveCheck::hold_for_unreadable() {
  held_by_tables_ = false;
  keys_.assign(unreadable_.begin(), unreadable_.end());
  unreadable_.clear();
  return Error(
      Code::kCorrupt,
      fmt::format(
          "the move waits, because drive {0} has damaged records or bodies of which there "
          "is no good copy ({1}{2}); {3}. To go on without what cannot be read, `strata "
          "drive accept-loss {0}`",
          core_.instance(*blamed_.begin()).path, walked_ ? "at least " : "", keys_.size(),
          bad_tables_accepted_
              ? "a salvage may get them back, but only before the move has ended"
              : "`strata verify` finds their objects, which may be deleted or overwritten"));
}

Result<MoveCheck::Outcome> MoveCheck::step(uint64_t& bytes) {
  const std::unique_ptr<ReadPin> pin = core_.pins.pin();
  const uint64_t end = bytes + kCheckedBytesMax;
  for (size_t pieces = 0; pieces < kCheckedPiecesMax && bytes < end; ++pieces) {
    if (outcome_ != Outcome::kNoneYet) break;
    TRY(check_sources());
    TRY(next_piece(bytes));
  }
  return outcome_;
}

Status MoveCheck::check_sources() {
  std::erase_if(sources_,
                [this](size_t instance) { return !core_.instance(instance).in_service(); });
  if (core_.view().current.knows_all(sources_.size())) return {};
  Error why = table_damage_.empty()
                  ? core_.too_few_drives_for_all("too few drives are in service to check the move")
                  : hold_for_tables();
  begin();
  return why;
}

Status MoveCheck::next_piece(uint64_t& bytes) {
  if (!unchecked_.empty()) return check_tables(bytes);
  if (!bodies_.empty()) return check_body(bytes);
  if (!keys_.empty()) {
    TRY(compare(keys_.front(), bytes));
    keys_.pop_front();
  } else if (walked_ && unreadable_.size() < kUnreadableMax) {
    walk(bytes);
  } else if (!unreadable_.empty()) {
    return hold_for_unreadable();
  } else if (!unproven_.empty()) {
    return check_gaining_index(bytes);
  } else {
    outcome_ = Outcome::kComplete;
  }
  return {};
}

void MoveCheck::distrust(size_t instance, const Error& error) {
  report_bad(core_, {BadCopy{instance, error}}, "table", "of a move");
  std::erase(sources_, instance);
  if (core_.view().current.knows_all(sources_.size())) return;
  blamed_.insert(instance);
  table_damage_ = error.message;
  table_damage_on_ = instance;
}

Status MoveCheck::check_tables(uint64_t& bytes) {
  const size_t instance = unchecked_.back();
  if (!tables_) tables_.emplace(core_.drive(instance));
  const Result<bool> ended = tables_->step(bytes);
  if (ended.ok() && !*ended) return {};
  if (!ended.ok() && ended.error().code == Code::kBusy) return ended.error();
  tables_.reset();
  unchecked_.pop_back();
  if (!ended.ok() && !bad_tables_accepted_) distrust(instance, ended.error());
  return {};
}

// Look-ups are served from memory. A start needs the files.
Status MoveCheck::check_gaining_index(uint64_t& bytes) {
  const size_t instance = unproven_.back();
  drive::Drive& drive = core_.drive(instance);
  if (!tables_) tables_.emplace(drive);
  const Result<bool> ended = tables_->step(bytes);
  if (ended.ok() && !*ended) return {};
  tables_.reset();
  Status good = ended.ok() ? verify_manifest_and_replay(drive) : ended.error();
  if (!good.ok()) {
    const Code code = good.error().code;
    if (code != Code::kCorrupt && code != Code::kIo && code != Code::kNotFound) return good;
    drive.mark_index_damaged(good.error());
    const bool known = bad_tables_accepted_ && std::ranges::count(sources_, instance) > 0;
    // With more copies the next start fills it from the others.
    if (core_.replicas == 1 && !known) {
      return Error(Code::kCorrupt,
                   fmt::format("the move waits, because drive {} does not keep what it is given "
                               "({}); cancel the move",
                               drive.path(), good.error().message));
    }
  }
  unproven_.pop_back();
  return {};
}

// A drive whose walk stops is not trusted as a source, though the walk may go on behind the damage.
// Once bad tables are accepted, it is enough that the others know the keys which it misses.
void MoveCheck::walk(uint64_t& bytes) {
  UnionWalk all(core_, sources_, *walked_, from_);
  std::optional<std::string> key = all.next_key();
  const auto misses_nothing = [&] {
    const size_t stopped = all.stopped().size();
    return stopped == 0 ||
           (bad_tables_accepted_ && core_.view().current.knows_all(sources_.size() - stopped));
  };
  while (key && misses_nothing() && keys_.size() < kWalkedKeysMax &&
         all.bytes() < kCheckedBytesMax) {
    (void)all.take(*key);
    from_ = *key + '\0';
    keys_.push_back({*walked_, std::move(*key)});
    key = all.next_key();
  }
  bytes += all.bytes();
  if (!misses_nothing()) {
    for (const HeldCopy& stop : all.stopped()) distrust(stop.member, *stop.error);
    return;
  }
  if (key) return;
  from_.clear();
  walked_ = walked_ == Table::kBlobs ? std::optional(Table::kRows) : std::nullopt;
}

Result<MoveCheck::Copy> MoveCheck::copy_on(size_t instance, const Key& key) const {
  TRY_ASSIGN(drive::Index::Found found,
             core_.drive(instance).index().get(key.table, key.name, drive::Tier::kDisk));
  if (found.state != drive::Index::Found::State::kFound) return Copy{};
  if (key.table == Table::kRows) {
    TRY_ASSIGN(const drive::RowRecord row, drive::decode_row(core_.seed(), key.name, found.value));
    return Copy{std::move(found.value), row.sequence, row.placement};
  }
  const std::optional<drive::Id128> id = drive::Id128::from_key(key.name);
  if (!id) return Error(Code::kCorrupt, "the key of a blob's record is not its id");
  TRY_ASSIGN(const drive::BlobRecord blob, drive::decode_blob(core_.seed(), *id, found.value));
  return Copy{std::move(found.value), blob.sequence, blob.placement,
              drive::BlobName{.id = *id, .size_bytes = blob.size_bytes, .in_index = blob.in_index}};
}

Status MoveCheck::compare(const Key& key, uint64_t& bytes) {
  const View& view = core_.view();
  Copy truth;
  std::vector<size_t> bad;
  Status damage;
  for (const size_t instance : sources_) {
    Result<Copy> copy = copy_on(instance, key);
    if (!copy.ok() && copy.error().code == Code::kBusy) return copy.error();
    if (!copy.ok()) {
      bad.push_back(instance);
      damage = copy.error();
    } else if (copy->sequence > truth.sequence && view.current.holds(instance, copy->placement)) {
      truth = std::move(*copy);
    }
  }
  bytes += truth.record.size();
  if (truth.record.empty()) {
    // The key was deleted, provided that the readable drives cover all data.
    if (!bad.empty() && !view.current.knows_all(sources_.size() - bad.size())) {
      note_unreadable(key, bad, damage.error());
    }
    return {};
  }
  for (const auto& [instance, begun_at] : gaining_) {
    // A later change goes to the drive itself, and the switch waits for it.
    if (truth.sequence > begun_at || view.current.holds(instance, truth.placement)) continue;
    if (view.next->holds(instance, truth.placement)) TRY(look_for(key, truth, instance));
  }
  return {};
}

Status MoveCheck::look_for(const Key& key, const Copy& truth, size_t instance) {
  const Result<Copy> copy = copy_on(instance, key);
  if (!copy.ok() && copy.error().code != Code::kCorrupt) return copy.error();
  if (copy.ok() && copy->sequence >= truth.sequence) {
    if (truth.blob) bodies_.push_back({key, instance, *truth.blob, truth.placement});
    return {};
  }
  const std::string gone =
      truth.blob ? drive::gone_blob(truth.blob->id) : drive::gone_row(key.name);
  TRY_ASSIGN(const drive::Index::Found deleted,
             core_.drive(instance).index().get(Table::kGone, gone, drive::Tier::kDisk));
  if (deleted.state != drive::Index::Found::State::kFound) outcome_ = Outcome::kCopyAgain;
  return {};
}

// True when all of it has been read.
Result<bool> MoveCheck::read_body(const Body& body, uint64_t& bytes) {
  const drive::Drive& drive = core_.drive(body.instance);
  if (body.blob.in_index) {
    bytes += body.blob.size_bytes;
    TRY(drive.records().small_record(body.blob));
    return true;
  }
  if (!file_) {
    TRY_ASSIGN(drive::BlobFileCheck opened, drive.blobs().check(body.blob));
    file_.emplace(std::move(opened));
  }
  const uint64_t before = file_->bytes_read();
  Result<bool> ended = file_->step({});
  bytes += file_->bytes_read() - before;
  return ended;
}

Status MoveCheck::check_body(uint64_t& bytes) {
  Body& body = bodies_.front();
  const Result<bool> ended = read_body(body, bytes);
  if (ended.ok() && !*ended) return {};
  file_.reset();
  if (!ended.ok()) {
    drive::Drive& drive = core_.drive(body.instance);
    TRY(drive.health().check());
    if (ended.error().code == Code::kBusy) return ended.error();
    TRY_ASSIGN(const auto owned, drive.records().blob_record(body.blob.id));
    if (owned && std::exchange(body.copied_again, false)) {
      return ended.error().with_context("drive " + drive.path() +
                                        " does not keep what it is given");
    }
    if (owned) {
      Status copied = copy_data(core_, body.blob, body.placement, body.instance, 0);
      body.copied_again = copied.ok();
      if (copied.ok()) return {};
      TRY(drive.health().check());
      const Code code = copied.error().code;
      if (code == Code::kNoSpace || code == Code::kBusy || code == Code::kTimeout) return copied;
      std::vector<size_t> holders = core_.in_service(body.placement);
      if (holders.empty()) return core_.too_few_drives(body.placement);
      note_unreadable(body.key, holders, copied.error());
    }
  }
  bodies_.pop_front();
  return {};
}

void MoveCheck::note_unreadable(Key key, const std::vector<size_t>& instances, const Error& error) {
  const bool is_row = key.table == Table::kRows;
  const std::string_view kind = is_row ? "row" : "blob";
  const std::string shown = is_row ? key.name : codec::to_hex(key.name);
  if (loss_accepted_) {
    log::error("drive.left_behind",
               {{"drive", core_.instance(instances.front()).path}, {kind, shown}});
    return;
  }
  if (!std::exchange(key.reported, true)) {
    report_bad(core_, {BadCopy{instances.front(), error}}, kind, shown);
  }
  // The damage that blocked the move may have been repaired.
  if (unreadable_.empty()) blamed_.clear();
  blamed_.insert(instances.begin(), instances.end());
  unreadable_.push_back(std::move(key));
}

}  // namespace strata::store::local
