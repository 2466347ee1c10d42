// Compares the drives' logs, decides how to catch up the drives that lag, and begins a new epoch.
#include "objstore/store/local/recovery.h"

#include <fmt/format.h>

#include <algorithm>

#include "common/base/log.h"
#include "objstore/store/local/catch_up.h"
#include "objstore/store/local/drive_union.h"
#include "objstore/store/local/order.h"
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
        filled_before_(members.all.size()),
        damage_(members.all.size()) {}
  Result<Recovered> run();

 private:
  void survey();
  void handle_unreadable_log(size_t number, const Error& error);
  [[nodiscard]] bool was_needed(size_t member) const;
  [[nodiscard]] bool no_authority_left() const;
  [[nodiscard]] bool only_a_union_knows() const;
  [[nodiscard]] Status unite_if_needed();
  [[nodiscard]] bool has_enough_authorities() const;
  [[nodiscard]] bool one_authority_for_all() const;
  [[nodiscard]] bool can_do_without(size_t member);
  [[nodiscard]] Status check_quorum() const;
  void bring_up_all(uint64_t furthest);
  void write_marker(size_t member, uint64_t sequence, uint64_t agreed);
  [[nodiscard]] Status complete_epoch(uint64_t epoch);
  [[nodiscard]] bool some_may_return() const;
  [[nodiscard]] Result<uint64_t> begin_epoch(uint64_t epoch);

  const Placement& placement_;
  std::vector<LogState> log_state_;
  std::vector<bool> filled_before_;  // by member: marked as being filled since an earlier start
  std::vector<std::string> damage_;  // by member: why it cannot say where it stands; else empty
};

// If only a log record is damaged, the drive can be refilled from the other replicas.
void Recovery::handle_unreadable_log(size_t number, const Error& error) {
  Member& member = members_.all[number];
  if (placement_.replicas() > 1 && is_damaged_record(error)) {
    damage_[number] = "its log is damaged: " + error.message;
    log::error("corrupt", {{"drive", member.path}, {"error", damage_[number]}});
    log_state_[number] = LogState{.filling = true, .position = last_log_key(*member.drive)};
    return;
  }
  member.drive->mark_index_damaged(error);
  member.drive->health().take_out("its log cannot be read: " + error.to_string());
}

void Recovery::survey() {
  uint64_t furthest = 0;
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
                             .position = position->sequence,
                             .agreed = position->agreed,
                             .log_start = *log_start};
    filled_before_[i] = *filling && position->sequence > 0 && !was_needed(i);
    furthest = std::max(furthest, position->sequence);
  }
  // A drive without an epoch marker took part in no completed start. If the others have only the
  // very first marker, no start has completed, so the drive lacks nothing.
  for (LogState& log_state : log_state_) {
    const bool others = placement_.replicas() > 1 && furthest > epoch_start(1);
    if (others && log_state.position == 0) log_state.filling = true;
  }
}

// Whether the filling mark is from an interrupted recovery that needed this drive. It may then hold
// the only copy of some data, unless every drive holds everything and one was further ahead.
bool Recovery::was_needed(size_t member) const {
  if (placement_.replicas() >= members_.all.size()) return false;
  const auto by_start = members_.all[member].drive->records().is_filled_at_start();
  return !by_start.ok() || *by_start;
}

// Drives are lost, and every drive that is left was being filled from them.
bool Recovery::no_authority_left() const {
  bool some_lost = false;
  bool some_fill = false;
  for (size_t i = 0; i < members_.all.size(); ++i) {
    const bool lost = members_.all[i].record.is_lost();
    const bool fills = usable(i) && log_state_[i].filling;
    if (!lost && !fills) return false;
    some_lost = some_lost || lost;
    some_fill = some_fill || fills;
  }
  return some_lost && some_fill;
}

// No drive is to be waited for, and too many are incomplete or lost: salvages have left them so.
// Drives that are empty, or whose log is damaged, need the operator's decision.
bool Recovery::only_a_union_knows() const {
  const bool enough = has_enough_authorities();
  const auto is_lost = [](const Member& member) { return member.record.is_lost(); };
  if (enough && std::ranges::none_of(members_.all, is_lost)) return false;
  uint64_t complete = UINT64_MAX;  // of the one furthest behind: a placement may have no other
  uint64_t salvaged = 0;           // of the one furthest ahead
  for (size_t i = 0; i < members_.all.size(); ++i) {
    if (members_.all[i].record.is_lost()) continue;
    const LogState& log_state = log_state_[i];
    if (!usable(i) || !damage_[i].empty() || log_state.position == 0) return false;
    if (!log_state.filling) complete = std::min(complete, log_state.position);
    // A salvage with an uncertain result marks the whole log as unreliable.
    if (log_state.filling && log_state.log_start >= log_state.position) {
      salvaged = std::max(salvaged, log_state.position);
    }
  }
  // The complete drives may have been absent while the salvaged ones were still serving.
  return (!enough && !one_authority_for_all()) || salvaged > complete;
}

// Without enough authoritative drives, the union of the drives' contents is all that remains.
Status Recovery::unite_if_needed() {
  if (!no_authority_left() && (placement_.replicas() == 1 || !only_a_union_knows())) return {};
  if (placement_.replicas() == 1 || std::ranges::count_if(members_.all, &Member::in_service) < 2) {
    for (LogState& log_state : log_state_) log_state.filling = false;
    return {};
  }
  const Status united = unite_drives(members_, placement_, log_state_);
  if (!united.ok()) return united.error().with_context("the drives cannot complete each other");
  survey();
  return {};
}

// A successful change is on a quorum, and in the worst case all missing drives belong to that
// quorum. With one replica each drive is authoritative for its own data, and other data is
// unavailable until its drive returns.
bool Recovery::has_enough_authorities() const {
  size_t authoritative = 0;
  size_t away = 0;
  for (size_t i = 0; i < members_.all.size(); ++i) {
    const bool is_authoritative = usable(i) && !log_state_[i].filling;
    authoritative += is_authoritative ? 1 : 0;
    away += is_authoritative || members_.all[i].record.is_lost() ? 0 : 1;
  }
  return authoritative > 0 && (away < placement_.quorum() || placement_.replicas() == 1);
}

// A drive is filled only from drives that cover all data, and no commit relies on it until then. So
// if all drives are present, those not being filled cover all data, however few they are. A drive
// without an epoch marker took no part in an earlier start, and proves nothing.
bool Recovery::one_authority_for_all() const {
  size_t authoritative = 0;
  for (size_t i = 0; i < members_.all.size(); ++i) {
    if (!usable(i) || members_.all[i].record.is_lost()) return false;
    if (log_state_[i].filling && !filled_before_[i]) return false;
    authoritative += log_state_[i].filling ? 0 : 1;
  }
  return authoritative > 0 && authoritative + placement_.replicas() > members_.all.size();
}

// Whether the others are enough while it is filled.
bool Recovery::can_do_without(size_t member) {
  log_state_[member].filling = true;
  const bool enough = has_enough_authorities();
  log_state_[member].filling = false;
  return enough;
}

Status Recovery::check_quorum() const {
  if (has_enough_authorities() || one_authority_for_all()) return {};
  std::string reasons;
  size_t authoritative = 0;
  size_t waiting = 0;
  size_t gone = 0;
  for (size_t i = 0; i < members_.all.size(); ++i) {
    const Member& member = members_.all[i];
    if (usable(i) && !log_state_[i].filling) {
      ++authoritative;
      continue;
    }
    if (member.record.is_lost()) continue;
    if (!usable(i)) ++(only_waits(member) ? waiting : gone);
    std::string state = member.state;
    if (member.drive) {
      const Status health = member.drive->health().check();
      state = !health.ok()         ? health.error().message
              : damage_[i].empty() ? "was salvaged, or was being filled when strata stopped"
                                   : damage_[i];
    }
    reasons += fmt::format("; drive {} ({}): {}", member.record.drive.to_hex(),
                           member.path.empty() ? "no folder" : member.path, state);
  }
  constexpr std::string_view kWhenGone =
      "bring the others back, or, if drives are gone for good, start with `--accept-loss ID` for "
      "each of those: what only they had is lost";
  constexpr std::string_view kWhenWaiting =
      "nothing is lost: end what hinders the others, then start again";
  constexpr std::string_view kWhenAllAreThere =
      "`strata drive salvage` a drive that is damaged; if one has nothing of use, take its folder "
      "away and start with `--accept-loss ID`";
  const std::string_view advice = gone > 0      ? kWhenGone
                                  : waiting > 0 ? kWhenWaiting
                                                : kWhenAllAreThere;
  return Error(
      Code::kIo,
      fmt::format("only {} of {} drives can be used, too few to know the current state; {}{}",
                  authoritative, members_.all.size(), advice, reasons));
}

// Catch up from logs first, because a full comparison resets the compared drive's log. Stop once
// too few drives are left: a drive caught up from them would get ahead of changes that it lacks.
void Recovery::bring_up_all(uint64_t furthest) {
  if (placement_.replicas() == 1) return;  // each drive is authoritative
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
  size_t leaders = 0;
  for (size_t i = 0; i < log_state_.size(); ++i) {
    if (!usable(i) || log_state_[i].filling) continue;
    const bool leads = log_state_[i].position == furthest;
    if (leads && (++leaders == 1 || !log_state_[i].is_tentative())) continue;  // authoritative
    if (!check_quorum().ok()) return;
    if (!catch_up.logs_reach(i)) {
      to_compare.push_back(i);
      continue;
    }
    // Without space for it now, it is filled while the store serves, if the others are enough.
    auto done = catch_up.by_log(i, OnNoSpace::kFail);
    if (lacks_space(done) && !can_do_without(i)) done = catch_up.by_log(i, OnNoSpace::kSkip);
    if (!done.ok() && !lacks_space(done)) must(i, done.error());
    if (lacks_space(done) || (done.ok() && !*done)) to_compare.push_back(i);
  }
  for (const size_t target : to_compare) {
    if (!check_quorum().ok()) return;
    if (can_do_without(target)) {
      log_state_[target].filling = true;
      must(target, drive(target).set_mark(drive::kFillingName, true));
    } else {
      must(target, catch_up.by_comparison(target));
    }
  }
}

// A failure takes the drive out, which check_quorum() then counts.
void Recovery::write_marker(size_t member, uint64_t sequence, uint64_t agreed) {
  const LogRecord marker{.sequence = sequence,
                         .agreed = agreed,
                         .placement = 0,
                         .marker = true,
                         .rows = {},
                         .blobs = {}};
  drive::Batch batch = drive(member).index().batch();
  batch.put(Table::kLog, drive::encode_log_key(sequence),
            drive::encode_log(drive(member).seed(), marker));
  (void)drive(member).write_now(batch);
}

// A start that failed may have left its marker on a single drive. Enough drives must have that
// epoch before any gets the next, or that drive could outrank a later start that is made without
// it.
Status Recovery::complete_epoch(uint64_t epoch) {
  if (placement_.replicas() == 1) return {};  // positions are not compared
  for (size_t i = 0; i < log_state_.size(); ++i) {
    if (!usable(i) || log_state_[i].filling) continue;
    if (epoch_of(last_log_key(drive(i))) >= epoch) continue;
    write_marker(i, epoch_start(epoch), log_state_[i].agreed);
  }
  return check_quorum();
}

bool Recovery::some_may_return() const {
  for (size_t i = 0; i < log_state_.size(); ++i) {
    if (!usable(i) && !members_.all[i].record.is_lost()) return true;
  }
  return false;
}

// Returns the sequence of the last marker. If this start fails, the next may begin the same epoch
// with a change that only an absent drive has. So while one is absent, there are three markers,
// each written once enough drives have the one before. The first takes the epoch. The second
// outranks the first markers of other starts. Only the third moves the drives' agreed points.
Result<uint64_t> Recovery::begin_epoch(uint64_t epoch) {
  uint64_t start = epoch_start(epoch);
  const uint64_t last = start + (placement_.replicas() > 1 && some_may_return() ? 2 : 0);
  for (; start < last; ++start) {
    for (size_t i = 0; i < log_state_.size(); ++i) {
      if (usable(i)) write_marker(i, start, log_state_[i].agreed);
    }
    TRY(check_quorum());
  }
  for (size_t i = 0; i < log_state_.size(); ++i) {
    if (usable(i)) write_marker(i, start, start);
  }
  TRY(check_quorum());
  return start;
}

Result<Recovered> Recovery::run() {
  survey();
  TRY(unite_if_needed());
  TRY(check_quorum());
  uint64_t furthest = 0;
  for (size_t i = 0; i < log_state_.size(); ++i) {
    if (usable(i) && !log_state_[i].filling) furthest = std::max(furthest, log_state_[i].position);
  }
  if (furthest > 0) bring_up_all(furthest);
  TRY(check_quorum());
  // A drive that is to be filled keeps its mark until that is done, whatever its log says
  // meanwhile.
  for (size_t i = 0; i < log_state_.size(); ++i) {
    if (!usable(i) || !log_state_[i].filling) continue;
    furthest = std::max(furthest, log_state_[i].position);
    (void)drive(i).set_mark(drive::kFillingName, true);  // a failure takes it out
  }
  for (const Member& coming : members_.incoming) {
    if (!coming.in_service()) continue;
    TRY_ASSIGN(const drive::DriveRecords::Position position, coming.drive->records().position());
    furthest = std::max(furthest, position.sequence);
  }
  TRY(complete_epoch(epoch_of(furthest)));
  TRY_ASSIGN(const uint64_t start, begin_epoch(epoch_of(furthest) + 1));
  Recovered recovered{.start = start, .joining = {}, .damaged = 0};
  for (const LogState& log_state : log_state_) recovered.joining.push_back(log_state.filling);
  for (const std::string& damage : damage_) recovered.damaged += damage.empty() ? 0 : 1;
  return recovered;
}

}  // namespace

Result<Recovered> recover(Members& members, const Placement& placement) {
  return Recovery(members, placement).run();
}

}  // namespace strata::store::local
