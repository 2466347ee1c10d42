// Collects the files, ranges and names that a traced command changes.
#include "blockdev/crash_test/trace/change_watcher.h"

#include <fcntl.h>
#include <sys/mman.h>

#include <algorithm>

#include "blockdev/crash_test/trace/call_format.h"
#include "blockdev/crash_test/trace/tracer.h"

namespace strata::crash_test {
namespace {

constexpr uint64_t kWatchedChangesMax = 1'000'000;

class ChangeWatcher final : public CallObserver {
 public:
  ChangeWatcher(WatchedFolder folder, FolderChanges& into)
      : folder_(std::move(folder)), changes_(into) {}

 private:
  [[nodiscard]] bool wants(CallKind kind) const override {
    return kind == CallKind::kProtect ? !read_only_.empty() : kind != CallKind::kSyncMapping;
  }

  CallFate before(const FileOperation& operation) override {
    const HeldFile& file = operation.first.file;
    const bool inside = folder_.holds(operation.first.path) || folder_.holds(operation.second.path);
    switch (operation.kind) {
      case CallKind::kUnreadable:
        changes_.unknown = true;
        return CallFate::kRun;
      case CallKind::kSetUpRing:
        return CallFate::kFollow;
      case CallKind::kSync:
      case CallKind::kSyncAll:
        return inside || !file.exists() ? CallFate::kSkip : CallFate::kRun;
      case CallKind::kMap:
        if (inside) {
          ((operation.flags & PROT_WRITE) != 0 ? changes_.mapped : read_only_)
              .insert(file.info.st_ino);
        }
        return CallFate::kRun;
      case CallKind::kProtect:
        if (read_only_.erase(file.info.st_ino) > 0) changes_.mapped.insert(file.info.st_ino);
        return CallFate::kRun;
      default:
        if (operation.kind == CallKind::kWrite && !file.is_regular()) return CallFate::kRun;
        return (inside || operation.is_unresolved()) && !changes_.unknown ? CallFate::kFollow
                                                                          : CallFate::kRun;
    }
  }

  void after(const FileOperation& operation, const CallEnd& end) override {
    if (end.failed() && operation.kind != CallKind::kAllocate) return;
    if (++count_ > kWatchedChangesMax) changes_.unknown = true;
    const HeldFile& file = operation.first.file;
    switch (operation.kind) {
      case CallKind::kWrite:
        return note_range(file, operation.offset, end.result.value_or(kTracedFileBytesMax));
      case CallKind::kSubmit:
      case CallKind::kClone:
      case CallKind::kAllocate:
      case CallKind::kTruncate:
        return note_range(file, operation.offset, operation.length);
      case CallKind::kOpen:
        if (!file.exists()) note_name(operation.first);
        if ((operation.flags & O_TRUNC) != 0) note_range(file, 0, kTracedFileBytesMax);
        return;
      case CallKind::kName:
        return note_name(operation.first);
      case CallKind::kRename:
        note_name(operation.first);
        note_move(operation.second, operation.first);  // for RENAME_EXCHANGE
        [[fallthrough]];
      case CallKind::kLink:
        note_name(operation.second);
        return note_move(operation.first, operation.second);
      case CallKind::kAttributes:
        changes_.attributes.insert(file.info.st_ino);
        return;
      default:
        changes_.unknown = true;
    }
  }

  void note_range(const HeldFile& file, uint64_t offset, uint64_t length) {
    if (!file.is_regular()) return;
    FolderChanges::Ranges& ranges = changes_.written[file.info.st_ino];
    if (length == 0 || offset >= kTracedFileBytesMax) return;
    const auto next = ranges.upper_bound(offset);
    const bool continues = next != ranges.begin() && std::prev(next)->second >= offset;
    uint64_t& end = continues ? std::prev(next)->second : ranges[offset];
    end = std::max(end, offset + std::min(length, kTracedFileBytesMax));
  }

  void note_name(const NamedFile& named) {
    if (named.path == folder_.path) {
      changes_.unknown = true;
    } else if (folder_.holds(named.path)) {
      changes_.names[named.parent.info.st_ino].insert(named.name);
    }
  }

  // Changes through a name outside the folder are not seen.
  void note_move(const NamedFile& from, const NamedFile& to) {
    if (from.file.exists() && folder_.holds(from.path) && !folder_.holds(to.path)) {
      changes_.unknown = true;
    }
  }

  const WatchedFolder folder_;
  FolderChanges& changes_;
  std::set<ino_t> read_only_;  // mapped files that mprotect can make writable
  uint64_t count_ = 0;
};

}  // namespace

Result<WatchedRun> run_and_watch(const harness::UserCommand& command, const std::string& folder) {
  TRY_ASSIGN(const HeldFile root, hold_folder(folder));
  WatchedRun run;
  ChangeWatcher watcher({root.path(), root.info.st_dev}, run.changes);
  TRY_ASSIGN(run.end, run_traced(command, watcher));
  return run;
}

}  // namespace strata::crash_test
