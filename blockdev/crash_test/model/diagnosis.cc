// Narrows a failing cut by bisection: first to the change whose loss matters, then to the call that
// should have waited for it.
#include "blockdev/crash_test/model/diagnosis.h"

#include <fmt/format.h>

#include <algorithm>

#include "blockdev/crash_test/model/effects.h"
#include "blockdev/crash_test/model/event_text.h"

namespace strata::crash_test {
namespace {

constexpr std::string_view kFlawNames[] = {"file_not_synced", "folder_not_synced", "not_atomic",
                                           "torn_write"};
constexpr const char* kAtomicRemedy =
    "No fsync mends this. Write a new file, sync it and rename it over the old one, or let "
    "recovery handle this state.";

// The checker passes after cut_at(passing) and fails after cut_at(failing). Returns a number
// between them at which it fails, next to one at which it passes.
Result<uint64_t> bisect_cuts(uint64_t passing, uint64_t failing, const FailsAfter& fails,
                             const std::function<FolderCut(uint64_t)>& cut_at) {
  while (std::max(passing, failing) - std::min(passing, failing) > 1) {
    const uint64_t middle = (passing + failing) / 2;
    TRY_ASSIGN(const bool failed, fails(cut_at(middle)));
    (failed ? failing : passing) = middle;
  }
  return failing;
}

FolderCut narrowed(FolderCut cut, uint64_t floor, uint64_t point) {
  cut.point = point;
  cut.floor = floor;
  cut.names = std::clamp(cut.names, floor, point);
  return cut;
}

bool comes_from(const CallLog& log, uint64_t index, std::string_view call) {
  return index < log.workload.size() && log.workload[index].effect != Effect::kMark &&
         log.texts[log.workload[index].text].starts_with(call);
}

Status require_traced(const CallLog& log, uint64_t from, uint64_t to) {
  for (uint64_t index = from; index < to; ++index) {
    if (!comes_from(log, index, kUnseenCall)) continue;
    return Error(Code::kUnsupported,
                 fmt::format("the change of `{}` was not traced, so this may be a false alarm",
                             InodePaths(log, index + 1).of(log.workload[index].inode)));
  }
  return {};
}

// The event before the point makes the checker fail.
Diagnosis describe_moment(const FolderModel& model, uint64_t point) {
  const CallLog& log = model.log();
  const FileEvent& event = log.workload[point - 1];
  const std::string call = event_text(log, point - 1);
  const InodePaths paths(log, point);
  Diagnosis out;
  out.cut = FolderCut::without_loss(point);
  out.calls = calls_around(model, out.cut, point - 1);
  if (event.inode == kNoInode) {
    out.flaw = Flaw::kFileNotSynced;
    out.finding = call + " came before the change that it promises";
    out.remedy = "Flush the program's own buffers and sync the file before the mark.";
    return out;
  }
  if (changes_bytes(event) && comes_from(log, point, kMappedWriteCall)) {
    out.flaw = Flaw::kFileNotSynced;
    out.path = paths.of(log.workload[point].inode);
    out.finding = fmt::format(
        "`{}` was written through a mapping, but was not synced before the write at {} of `{}`",
        out.path, event.offset, paths.of(event.inode));
    out.remedy =
        "Call msync on new pages before writing what refers to them. "
        "Pages that must change together need a log or a copy.";
    return out;
  }
  uint64_t next = point;
  while (next < log.workload.size() && is_sync_event(log.workload[next])) ++next;
  out.path = paths.of(event.inode);
  out.finding = fmt::format("the change of `{}` is not atomic: the cut fell after {} and before {}",
                            out.path, call, event_text(log, next));
  const bool renamed_early = event.effect == Effect::kRename && next < log.workload.size() &&
                             changes_bytes(log.workload[next]) &&
                             log.workload[next].inode == event.inode;
  out.remedy =
      renamed_early
          ? fmt::format("Flush the program's own buffers and sync the file before {}.", call)
          : kAtomicRemedy;
  return out;
}

// The checker fails at that point although nothing is lost.
Result<Diagnosis> diagnose_moment(const FolderModel& model, uint64_t failing,
                                  const FailsAfter& fails) {
  const CallLog& log = model.log();
  Diagnosis out;
  TRY_ASSIGN(const bool fails_at_once, failing == 0 ? Result<bool>(true) : fails(out.cut));
  if (fails_at_once) {
    out.finding = "the checker fails before the workload's first change";
    out.remedy =
        "The checker must accept the folder as --setup left it, with no mark. If it "
        "expects what the workload saves, set a mark after the save and test for it.";
    out.calls = calls_around(model, out.cut, 0);
    return out;
  }
  TRY_ASSIGN(const uint64_t point, bisect_cuts(0, failing, fails, FolderCut::without_loss));
  // An untraced change is recorded late, so any that follows may be what the checker misses.
  TRY(require_traced(log, point - 1, log.workload.size()));
  return describe_moment(model, point);
}

std::string_view what_happened(Effect effect) {
  switch (effect) {
    case Effect::kLink:
      return "created in";
    case Effect::kUnlink:
      return "removed from";
    case Effect::kRename:
      return "renamed into";
    case Effect::kResize:
      return "resized";
    default:
      return "written";
  }
}

// The event at the cut's floor is the one whose loss matters.
Diagnosis describe_loss(const FolderModel& model, const FolderCut& cut) {
  const CallLog& log = model.log();
  const FileEvent& event = log.workload[cut.floor];
  const InodePaths paths(log, cut.floor + 1);
  const std::string call = event_text(log, cut.floor);
  const std::string too_early = event_text(log, cut.point - 1);
  Diagnosis out;
  out.cut = cut;
  out.calls = calls_around(model, cut, cut.floor);
  out.path = paths.of(changes_names(event) ? changed_entry(event).folder : event.inode);
  if (changes_names(event)) {
    const std::string folder = out.path == "." ? "$CRASH_DIR" : out.path;
    out.flaw = Flaw::kFolderNotSynced;
    out.finding = fmt::format("`{0}` was {1} `{2}`, but `{2}` was not synced before {3}",
                              paths.name_of(changed_entry(event)), what_happened(event.effect),
                              folder, too_early);
    out.remedy = fmt::format("Open the folder `{}` and fsync it after {}.", folder, call);
  } else if (cut.point == cut.floor + 1) {
    out.flaw = Flaw::kTornWrite;
    out.finding =
        fmt::format("a write of {} bytes to `{}` is not atomic: it was torn into blocks of {}",
                    event.length, out.path, model.block_bytes());
    out.remedy = kAtomicRemedy;
  } else {
    out.flaw = Flaw::kFileNotSynced;
    out.finding = fmt::format("`{0}` was {1}, but `{0}` was not synced before {2}", out.path,
                              what_happened(event.effect), too_early);
    out.remedy =
        comes_from(log, cut.floor, kMappedWriteCall)
            ? fmt::format("Call msync with MS_SYNC on the changed pages of `{}`.", out.path)
            : fmt::format("Call fsync on the file `{}` after {}.", out.path, call);
  }
  return out;
}

}  // namespace

std::string_view flaw_name(Flaw flaw) {
  return kFlawNames[static_cast<size_t>(flaw)];
}

Result<Diagnosis> diagnose_cut(const FolderModel& model, const FolderCut& cut,
                               const FailsAfter& fails) {
  if (model.state_after(cut).lost.empty()) return diagnose_moment(model, cut.point, fails);
  TRY_ASSIGN(const bool fails_anyway, fails(FolderCut::without_loss(cut.point)));
  if (fails_anyway) return diagnose_moment(model, cut.point, fails);
  // With all names kept, a lost write shows at the rename that needs it, not at a later sync.
  if (cut.names < cut.point) {
    FolderCut with_names = cut;
    with_names.names = cut.point;
    TRY_ASSIGN(const bool fails_with_names, fails(with_names));
    if (fails_with_names) return diagnose_cut(model, with_names, fails);
  }

  std::vector<uint64_t> unsynced;
  for (uint64_t index = cut.floor; index < cut.point; ++index) {
    if (model.durable().of_event[index] > cut.point) unsynced.push_back(index);
  }
  const auto keeping = [&](uint64_t count) { return narrowed(cut, unsynced[count], cut.point); };
  TRY_ASSIGN(const uint64_t kept, bisect_cuts(unsynced.size(), 0, fails, keeping));
  const uint64_t culprit = unsynced[kept];

  // A sync after the culprit would not help if a cut just before it fails too.
  TRY_ASSIGN(const bool fails_before, fails(FolderCut::without_loss(culprit)));
  if (fails_before) return diagnose_moment(model, culprit, fails);
  const auto ending = [&](uint64_t point) { return narrowed(cut, culprit, point); };
  TRY_ASSIGN(const uint64_t point, bisect_cuts(culprit, cut.point, fails, ending));
  // That earlier cut may fail for another reason. Each round moves the point back.
  if (point < cut.point) return diagnose_cut(model, ending(point), fails);
  TRY(require_traced(model.log(), culprit, culprit + 1));
  return describe_loss(model, ending(point));
}

}  // namespace strata::crash_test
