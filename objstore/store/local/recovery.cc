// Compares the drives' logs, begins a generation, catches up the drives that lag, and marks the
// epoch.
#include "objstore/store/local/recovery.h"

#include <fmt/format.h>

#include <algorithm>

#include "common/base/log.h"
#include "objstore/store/local/catch_up.h"
#include "objstore/store/local/drive_generation.h"
#include "objstore/store/local/drive_log.h"
#include "objstore/store/local/drive_union.h"
#include "objstore/store/local/protocol/loss.h"
#include "objstore/store/local/protocol/sequence.h"
#include "objstore/store/local/reconcile.h"

namespace strata::store::local {

namespace {

using drive::LogRecord;
using drive::Table;

// Whether the drive is only temporarily unusable, with no sign that it has failed or is gone.
bool only_waits(const Member& member) {
  return member.drive ? member.drive->health().waits() : member.away == Away::kWaiting;
}

// The sequence of the last entry, by its key alone.
uint64_t last_log_key(const drive::Drive& drive) {
  drive::Cursor cursor = drive.index().cursor(Table::kLog);
  cursor.seek_last();
  const auto sequence =
      cursor.valid() ? drive::decode_log_key(cursor.key()) : Result<uint64_t>(uint64_t{0});
  return sequence.ok() ? *sequence : 0;
}

class Recovery : RecoveryPart {
 public:
  Recovery(Members& members, const Placement& placement)
      : RecoveryPart(members),
        placement_(placement),
        log_state_(members.all.size()),
        damage_(members.all.size()) {}
  Result<Recovered> run();

 private:
  void survey();
  void handle_unreadable_log(size_t number, const Error& error);
  [[nodiscard]] bool was_needed(size_t member) const;
  // The states of the logs, without the drives that have gone out of service since.
  [[nodiscard]] std::span<LogState> logs();
  [[nodiscard]] OpenDrives in_service() const;
  [[nodiscard]] uint64_t last_sequence() const;
  [[nodiscard]] std::string reason_of(size_t member) const;
  [[nodiscard]] std::string describe(size_t number) const;
  [[nodiscard]] Status check_quorum();
  [[nodiscard]] std::string absent_drives() const;
  [[nodiscard]] Error cannot_undo_switch() const;
  [[nodiscard]] Status check_named();
  [[nodiscard]] Status check_receipts();
  void log_losses(Decision decision) const;
  [[nodiscard]] Status settle_members();
  [[nodiscard]] Decision begin_epoch();
  [[nodiscard]] Status recount();
  [[nodiscard]] Status unite();
  void bring_up_all();
  void mark_filling();
  [[nodiscard]] Result<uint64_t> write_markers();

  const Placement& placement_;
  std::vector<LogState> log_state_;
  std::vector<std::string> damage_;  // by member: why it cannot say where it stands; else empty
  Receipts receipts_;
  uint64_t epoch_ = 1;
  StartMode mode_ = StartMode::kWrites;
  bool unites_ = false;
};

// If only a log record is damaged, the drive can be refilled from the other replicas.
void Recovery::handle_unreadable_log(size_t number, const Error& error) {
  Member& member = members_.all[number];
  if (placement_.replicas() > 1 && is_damaged_record(error)) {
    damage_[number] = "its log is damaged: " + error.message;
    log::error("corrupt", {{"drive", member.path}, {"error", damage_[number]}});
    log_state_[number] =
        LogState{.filling = true, .doubtful = true, .position = last_log_key(*member.drive)};
    return;
  }
  member.drive->mark_index_damaged(error);
  member.drive->health().take_out("its log cannot be read: " + error.to_string());
}

void Recovery::survey() {
  for (size_t i = 0; i < members_.all.size(); ++i) {
    Member& member = members_.all[i];
    if (!member.in_service()) continue;
    const auto position = member.drive->records().position();
    const auto log_start = member.drive->records().stored_log_start();
    const auto filling = member.drive->records().filling();
    if (!position.ok() || !log_start.ok() || !filling.ok()) {
      const Error& error = !position.ok()    ? position.error()
                           : !log_start.ok() ? log_start.error()
                                             : filling.error();
      handle_unreadable_log(i, error);
      continue;
    }
    log_state_[i] = LogState{.filling = *filling,
                             .excused = *filling && position->sequence > 0 && !was_needed(i),
                             .position = position->sequence,
                             .agreed = position->agreed,
                             .log_start = *log_start};
    if (member.older_copy) distrust_older_copy(log_state_[i], member.accepted_copy);
    add_last_receipts(receipts_, change_log_of(*member.drive), position->sequence,
                      members_.proposal.record);
  }
  distrust_empty_logs(logs(), placement_.replicas());
}

// Whether the filling mark is from an interrupted recovery, so that commits have relied on the
// drive. One that was being compared is not needed if every drive holds everything: another was
// further ahead.
bool Recovery::was_needed(size_t member) const {
  const auto mark = members_.all[member].drive->records().filling_mark();
  return !mark.ok() || *mark == drive::kFillingOlderCopy ||
         (*mark == drive::kFillingAtStart && placement_.replicas() < members_.all.size());
}

std::span<LogState> Recovery::logs() {
  for (size_t i = 0; i < log_state_.size(); ++i) {
    log_state_[i].lost = members_.all[i].record.is_lost();
    log_state_[i].usable = usable(i);
  }
  return log_state_;
}

OpenDrives Recovery::in_service() const {
  OpenDrives drives;
  for (const std::vector<Member>* list : {&members_.all, &members_.incoming}) {
    for (const Member& member : *list) {
      if (member.in_service()) drives.push_back(member.drive.get());
    }
  }
  return drives;
}

uint64_t Recovery::last_sequence() const {
  uint64_t last = 0;
  for (const drive::Drive* drive : in_service()) last = std::max(last, last_log_key(*drive));
  return last;
}

// Why the member is not complete.
std::string Recovery::reason_of(size_t number) const {
  const Member& member = members_.all[number];
  if (!member.drive) return member.state;
  if (const Status health = member.drive->health().check(); !health.ok()) {
    return health.error().message;
  }
  if (!damage_[number].empty()) return damage_[number];
  if (member.accepted_copy) return "an older copy, whose later changes the others may have";
  if (member.older_copy) return older_copy_state(member.record);
  return "was salvaged, or was being filled when strata stopped";
}

std::string Recovery::describe(size_t number) const {
  const Member& member = members_.all[number];
  return fmt::format("; drive {} ({}): {}", member.record.drive.to_hex(),
                     member.path.empty() ? "no folder" : member.path, reason_of(number));
}

Status Recovery::check_quorum() {
  if (knows_everything(logs(), placement_.replicas())) return {};
  std::string reasons;
  size_t authoritative = 0;
  size_t waiting = 0;
  size_t gone = 0;
  size_t older = 0;
  for (size_t i = 0; i < members_.all.size(); ++i) {
    const Member& member = members_.all[i];
    if (log_state_[i].is_complete()) ++authoritative;
    if (log_state_[i].is_complete() || member.record.is_lost()) continue;
    if (member.older_copy && !member.accepted_copy) {
      ++older;
    } else if (!usable(i)) {
      ++(only_waits(member) ? waiting : gone);
    }
    reasons += describe(i);
  }
  constexpr std::string_view kWhenGone =
      "bring the others back, or, if drives are gone for good, start with `--accept-loss ID` for "
      "each of those: what only they had is lost, and so may be what they shared only with a drive "
      "that is still missing then";
  constexpr std::string_view kWhenWaiting =
      "nothing is lost: end what hinders the others, then start again";
  constexpr std::string_view kWhenAllAreThere =
      "`strata drive salvage` a drive that is damaged; if one has nothing of use, take its folder "
      "away and start with `--accept-loss ID`";
  constexpr std::string_view kWhenOlder = "to go back to a backup, restore all drives from it";
  const std::string_view advice = gone > 0      ? kWhenGone
                                  : waiting > 0 ? kWhenWaiting
                                  : older > 0   ? kWhenOlder
                                                : kWhenAllAreThere;
  return Error(
      Code::kIo,
      fmt::format("only {} of {} drives can be used, too few to know the current state; {}{}",
                  authoritative, members_.all.size(), advice, reasons));
}

std::string Recovery::absent_drives() const {
  std::string absent;
  for (const std::vector<Member>* list : {&members_.all, &members_.incoming}) {
    for (const Member& member : *list) {
      if (member.in_service() || member.record.is_lost()) continue;
      absent += fmt::format("; drive {} ({})", member.record.drive.to_hex(),
                            member.path.empty() ? "no folder" : member.path);
    }
  }
  return absent;
}

Error Recovery::cannot_undo_switch() const {
  return Error(Code::kIo,
               "a move of drives was ending when strata stopped, and drives that are missing may "
               "have ended it and taken writes; bring them back, or, if they are gone for good, "
               "start with `--accept-loss ID` for each: what only they had is lost" +
                   absent_drives());
}

Status Recovery::check_named() {
  std::string options;
  std::string reasons;
  for (const size_t member : drives_to_name(logs(), placement_.replicas())) {
    options += " --accept-loss " + members_.all[member].record.drive.to_hex();
    reasons += describe(member);
  }
  if (options.empty()) return {};
  return Error(
      Code::kConflict,
      fmt::format("the complete drives may lack acknowledged writes. "
                  "Bring back the newest folder of each drive below. If that is gone for good, "
                  "and what only it has with it, add `{}`, and take away a folder whose log is "
                  "empty or damaged{}",
                  options.substr(1), reasons));
}

Status Recovery::check_receipts() {
  const std::vector<size_t> older = short_of_receipts(receipts_, members_.proposal.record, logs());
  for (const size_t member : older) {
    log::warning("drive.older_copy",
                 {{"path", members_.all[member].path},
                  {"effect", "later changes are lost unless another drive has them"}});
  }
  if (!must_wait_for_absent(older, logs(), placement_.replicas())) return {};
  return Error(
      Code::kIo,
      fmt::format("{} is an older copy of its drive, and what it lacks may be only on drives that "
                  "are missing; bring them back, or, if they are gone for good, start with "
                  "`--accept-loss ID` for each: what only they have is lost{}",
                  members_.all[older.front()].path, absent_drives()));
}

// Begins a generation that continues the logs of the drives in service.
Decision Recovery::begin_epoch() {
  Proposal& proposal = members_.proposal;
  const uint64_t last = last_sequence();
  epoch_ = next_generation(identities_of(in_service()), last);
  if (!unites_) add_branch(proposal.record, epoch_, logs());  // a union leaves nothing behind
  const Decision decision =
      begin_generation_on(in_service(), proposal, last, members_.generation_id);
  epoch_ = decision == Decision::kValid ? proposal.record.history.generation.number
                                        : next_generation(identities_of(in_service()), last);
  mode_ = start_mode(proposal, decision);
  return decision;
}

// Call it before a drive is moved on: others may have failed since the generation began.
Status Recovery::recount() {
  TRY(check_quorum());
  // Each round leaves out at least one more drive.
  while (!unites_ && is_branch_outdated(members_.proposal.record, logs())) {
    members_.proposal = keep_members(members_.proposal.record);
    (void)begin_epoch();
    TRY(check_quorum());
  }
  if (mode_ != StartMode::kReadOnly || !may_skip_a_write(logs(), placement_.replicas())) return {};
  return Error(
      Code::kIo,
      fmt::format("{} is behind, and what it lacks may be only on drives that are lost or missing; "
                  "bring the missing ones back, or, if they are gone for good, add "
                  "`--accept-loss ID` for each: what only they have is lost. "
                  "Until then, a start without the drive that is behind may serve some reads{}",
                  members_.all[lagging_members(logs()).front()].path, absent_drives()));
}

void Recovery::log_losses(Decision decision) const {
  for (const GivenUp& lost : members_.given_up) {
    const bool stored = decision == Decision::kValid;
    log::warning(
        stored ? "drive.lost" : "drive.loss_not_stored",
        {{"id", lost.id.to_hex()},
         {"path", lost.path},
         {"note", stored ? "this is recorded, even if the start now fails"
                         : "too many drives are missing: keep --accept-loss until they are back"}});
  }
}

// Makes the lists of members valid, before any data moves by them, and chooses the epoch.
Status Recovery::settle_members() {
  if (members_.is_new) return {};  // no drive can know of another generation
  Proposal& proposal = members_.proposal;
  std::vector<drive::Id128> complete;
  for (size_t i = 0; i < log_state_.size(); ++i) {
    if (logs()[i].is_complete()) complete.push_back(members_.all[i].record.drive);
  }
  give_up_replaced_twin(proposal, complete, ids_of(in_service()));
  members_.apply_losses();
  // A failure takes the drive out. The promise will hide that a drive is an older copy.
  for (size_t i = 0; i < log_state_.size(); ++i) {
    if (!usable(i) || !members_.all[i].older_copy) continue;
    drive::Batch mark = drive(i).index().batch();
    mark.put(Table::kMeta, drive::kFillingName, drive::kFillingOlderCopy);
    (void)drive(i).write_now(mark);
  }
  for (drive::Drive* drive : in_service()) (void)mark_strays_if_moved(*drive, proposal.record);
  // With one copy, the server may yet refuse to start without the drives that are absent.
  proposal.commanded = false;
  const Decision decision = begin_epoch();
  if (mode_ == StartMode::kRefused) return cannot_undo_switch();
  log_losses(decision);
  return {};
}

// Without enough complete drives, the union of the drives' contents is all that remains.
Status Recovery::unite() {
  // Without one that has just failed, the others would get ahead of what only it has.
  for (size_t i = 0; i < log_state_.size(); ++i) {
    if (usable(i) || members_.all[i].record.is_lost()) continue;
    return Error(
        Code::kIo,
        "the drives cannot complete each other without this one: mend it, then start again" +
            describe(i));
  }
  for (Member& member : members_.all) member.older_copy = false;
  if (placement_.replicas() == 1 || std::ranges::count_if(members_.all, &Member::in_service) < 2) {
    for (LogState& log_state : log_state_) log_state.filling = false;
    return {};
  }
  const Status united = unite_drives(members_, placement_, log_state_);
  if (!united.ok()) return united.error().with_context("the drives cannot complete each other");
  survey();
  return {};
}

// Catch up from logs first, because a full comparison resets the compared drive's log. Stop once
// too few drives are left: a drive caught up from them would get ahead of changes that it lacks.
void Recovery::bring_up_all() {
  const size_t replicas = placement_.replicas();
  if (replicas == 1) return;  // each drive is authoritative
  CatchUp catch_up(members_, placement_, log_state_);
  std::vector<size_t> to_compare;
  const auto must = [this](size_t target, const Status& up) {
    if (up.ok()) return;
    const std::string reason = "it could not be brought up to date: " + up.error().message;
    if (up.error().code == Code::kNoSpace) {
      drive(target).health().let_wait(reason);
    } else {
      drive(target).health().take_out(reason);
    }
  };
  const auto lacks_space = [](const Result<bool>& done) {
    return !done.ok() && done.error().code == Code::kNoSpace;
  };
  for (const size_t i : lagging_members(logs())) {
    if (!recount().ok()) return;
    if (!usable(i)) continue;
    if (!catch_up.logs_reach(i)) {
      to_compare.push_back(i);
      continue;
    }
    // Without space for it now, it is filled while the store serves, if the others are enough.
    auto done = catch_up.by_log(i, OnNoSpace::kFail);
    if (lacks_space(done) && !can_do_without(logs(), replicas, i))
      done = catch_up.by_log(i, OnNoSpace::kSkip);
    if (!done.ok() && !lacks_space(done)) must(i, done.error());
    if (lacks_space(done) || (done.ok() && !*done)) to_compare.push_back(i);
  }
  for (const size_t target : to_compare) {
    if (!recount().ok()) return;
    if (!usable(target)) continue;
    if (can_do_without(logs(), replicas, target)) {
      log_state_[target].filling = true;
      must(target, drive(target).set_mark(drive::kFillingName, true));
    } else {
      must(target, catch_up.by_comparison(target));
    }
  }
}

// A drive that is to be filled keeps its mark until that is done, whatever its log says meanwhile.
// A failure takes it out.
void Recovery::mark_filling() {
  for (size_t i = 0; i < log_state_.size(); ++i) {
    if (usable(i) && log_state_[i].filling) (void)drive(i).set_mark(drive::kFillingName, true);
  }
  for (const Member& coming : members_.incoming) {
    if (coming.in_service()) (void)coming.drive->set_mark(drive::kFillingName, true);
  }
}

// Returns the sequence of the last marker. Until enough drives have the first, a later start may
// prefer a change that only an absent drive has. So only the second moves the agreed points.
Result<uint64_t> Recovery::write_markers() {
  const uint64_t last = epoch_start(epoch_) + (placement_.replicas() > 1 ? 1 : 0);
  for (uint64_t sequence = epoch_start(epoch_); sequence <= last; ++sequence) {
    for (size_t i = 0; i < log_state_.size(); ++i) {
      if (!usable(i)) continue;
      const LogRecord marker{.sequence = sequence,
                             .agreed = sequence == last ? last : log_state_[i].agreed,
                             .placement = 0,
                             .marker = true,
                             .rows = {},
                             .blobs = {},
                             .receipts = receipts_};
      drive::Batch batch = drive(i).index().batch();
      batch.put(Table::kLog, drive::encode_log_key(sequence),
                drive::encode_log(drive(i).seed(), marker));
      (void)drive(i).write_now(batch);  // a failure takes it out
    }
    TRY(check_quorum());
  }
  return last;
}

Result<Recovered> Recovery::run() {
  survey();
  unites_ = needs_union(logs(), placement_.replicas());
  if (!unites_) {
    TRY(check_quorum());
    TRY(check_named());
    TRY(check_receipts());
  }
  TRY(settle_members());
  if (unites_) TRY(unite());
  TRY(check_quorum());
  bring_up_all();
  TRY(recount());
  mark_filling();
  Recovered recovered{.start = epoch_start(epoch_), .receipts = receipts_};
  if (mode_ == StartMode::kWrites) {
    TRY_ASSIGN(recovered.start, write_markers());
  } else {
    recovered.read_only_agreed = recovered.start;
    for (const LogState& log : logs()) {
      if (log.usable)
        recovered.read_only_agreed = std::min(*recovered.read_only_agreed, log.agreed);
    }
  }
  for (const LogState& log_state : log_state_) recovered.joining.push_back(log_state.filling);
  for (const std::string& damage : damage_) recovered.damaged += damage.empty() ? 0 : 1;
  return recovered;
}

}  // namespace

Result<Recovered> recover(Members& members, const Placement& placement) {
  return Recovery(members, placement).run();
}

}  // namespace strata::store::local
