// Turns the traced calls of a workload into the events of a recording.
#include "blockdev/crash_test/trace/call_recorder.h"

#include <fcntl.h>
#include <sys/mman.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <cstdio>

#include "blockdev/crash_test/trace/mapped_files.h"
#include "blockdev/crash_test/trace/tracer.h"
#include "common/runtime/harness/mark_pipe.h"

namespace strata::crash_test {
namespace {

// How often the whole folder is searched for a file that no traced call has made.
constexpr int kFolderSearchesMax = 100;

std::array<const HeldFile*, 4> files_of_operation(const FileOperation& operation) {
  return {&operation.first.parent, &operation.second.parent, &operation.first.file,
          &operation.second.file};
}

class CallRecorder final : public CallObserver {
 public:
  CallRecorder(const RecordingPlan& plan, const HeldFile& root, int file, harness::MarkPipe marks)
      : plan_(plan),
        folder_{root.path(), root.info.st_dev},
        marks_(std::move(marks)),
        mark_pipe_(hold_path(plan.mark_pipe).key()),
        writer_(file, plan.block_bytes) {
    tree_.adopt(root);
    writer_.begin(plan.limit_bytes);
  }

  Result<RecordedRun> record(const harness::UserCommand& workload) {
    TRY(writer_.status());
    TRY_ASSIGN(harness::CommandResult end, run_traced(workload, *this));
    if (end.failure.empty()) {
      TRY(marks_.check_complete());
      mapped_.compare_thoroughly();
      tree_.expect_no_changes();
      tree_.catch_up_all();
      // Programs such as su are unreadable for a moment, and touch no file of the folder.
      if (met_unreadable_ && unseen_.has(Unseen::kChangedFile)) {
        unseen_.add(Unseen::kUnreadableProcess);
      }
      writer_.finish(unseen_.sentences());
      TRY(writer_.status());
    }
    return RecordedRun{std::move(end), unseen_.has(Unseen::kRingRefused)};
  }

 private:
  [[nodiscard]] bool wants(CallKind kind) const override {
    if (kind == CallKind::kProtect) return mapped_.has_read_only();
    return kind != CallKind::kSyncMapping || !mapped_.empty();
  }

  Status check() override {
    take_marks();
    return writer_.status();
  }

  // The pipe is emptied before each call starts, so marks and calls are in their exact order.
  void take_marks() {
    const Result<std::vector<std::string>> lines = marks_.take();
    if (!lines.ok()) return writer_.fail_unless(lines.error());
    for (const std::string& line : *lines) {
      writer_.add_mark(line);
      if (plan_.on_mark) writer_.fail_unless(plan_.on_mark(line));
    }
  }

  CallFate before(const FileOperation& operation) override {
    take_marks();
    const HeldFile& file = operation.first.file;
    switch (operation.kind) {
      case CallKind::kUnreadable:
        met_unreadable_ = true;
        return CallFate::kRun;
      case CallKind::kSetUpRing:
        unseen_.add(Unseen::kRingRefused);
        return CallFate::kRefuse;
      case CallKind::kSyncAll:
        return before_sync_all(operation);
      case CallKind::kProtect:
      case CallKind::kSyncMapping:
        return before_call_on_mapping(operation);
      case CallKind::kWrite:
        if (file.key() == mark_pipe_) mapped_.compare_if_cheap();
        return file.is_regular() ? before_call_on_files(operation) : CallFate::kRun;
      default:
        return before_call_on_files(operation);
    }
  }

  CallFate before_sync_all(const FileOperation& operation) {
    const HeldFile& file = operation.first.file;
    if (file.exists() && file.info.st_dev != folder_.device && tree_.find(file) == kNoInode) {
      return CallFate::kRun;
    }
    mapped_.compare_all();
    tree_.unsynced_outside().clear();
    writer_.set_call(operation.text(folder_));
    writer_.add_event({.effect = Effect::kSyncAll});
    return plan_.runs_syncs ? CallFate::kRun : CallFate::kSkip;
  }

  CallFate before_call_on_mapping(const FileOperation& operation) {
    const InodeId inode = mapped_.find(operation.first.file.info.st_ino);
    if (inode == kNoInode) return CallFate::kRun;
    if (operation.kind == CallKind::kProtect) {
      expect_mapped_writes(inode);
      return CallFate::kRun;
    }
    mapped_.compare_if_cheap();  // pages outside the range may reach the disk first
    mapped_.compare(inode, {operation.offset, operation.length});
    return CallFate::kFollow;  // programs do get its address wrong, and ignore the error
  }

  CallFate before_call_on_files(const FileOperation& operation) {
    if (!catch_up_on_files(operation) && !replaces_folder(operation)) {
      note_outside(operation);
      return operation.is_unresolved() ? CallFate::kFollow : CallFate::kRun;
    }
    const InodeId inode = tree_.find(operation.first.file);
    if (operation.kind == CallKind::kMap) {
      mapped_.add(inode, operation.first.file);
      if ((operation.flags & PROT_WRITE) != 0) expect_mapped_writes(inode);
      return CallFate::kRun;
    }
    if ((operation.kind == CallKind::kWrite && operation.may_block) ||
        (operation.kind == CallKind::kSubmit && !operation.is_sync)) {
      tree_.expect_changes(inode);
    }
    // Unsynced writes can be kept in any order, so a comparison between two would add little.
    if (operation.kind != CallKind::kWrite && operation.kind != CallKind::kSubmit) {
      mapped_.compare_if_cheap();
    }
    if (operation.kind == CallKind::kSync || operation.is_sync) mapped_.compare(inode);
    if (operation.kind != CallKind::kSync) return CallFate::kFollow;
    writer_.set_call(operation.text(folder_));
    writer_.add_event({.effect = Effect::kSync, .inode = inode});
    return plan_.runs_syncs ? CallFate::kRun : CallFate::kSkip;
  }

  // A temporary file may be renamed into the folder later. If in doubt, it counts as synced.
  void note_outside(const FileOperation& operation) {
    const HeldFile& file = operation.first.file;
    if (!file.is_regular() || file.info.st_dev != folder_.device) return;
    const CallKind kind = operation.kind;
    std::set<HeldFile::Key>& unsynced = tree_.unsynced_outside();
    // The number of a removed or replaced file is used again.
    if (kind == CallKind::kRename) unsynced.erase(operation.second.file.key());
    if (kind == CallKind::kName || kind == CallKind::kSync || kind == CallKind::kMap ||
        kind == CallKind::kSubmit || operation.synchronous) {
      unsynced.erase(file.key());
    } else if (kind == CallKind::kWrite && file.info.st_size == 0) {
      unsynced.insert(file.key());
    }
  }

  void expect_mapped_writes(InodeId inode) {
    tree_.expect_changes(inode);
    mapped_.make_writable(inode);
  }

  [[nodiscard]] bool replaces_folder(const FileOperation& operation) const {
    return (operation.kind == CallKind::kName || operation.kind == CallKind::kRename) &&
           (operation.first.path == folder_.path || operation.second.path == folder_.path);
  }

  // False if none of them is in the folder.
  bool catch_up_on_files(const FileOperation& operation) {
    for (const NamedFile* named : {&operation.first, &operation.second}) {
      const HeldFile& nearest = named->file.exists() ? named->file : named->parent;
      if (folder_.holds(named->path) && named->path != folder_.path && nearest.info.st_nlink > 0 &&
          tree_.find(nearest) == kNoInode && searches_ < kFolderSearchesMax) {
        ++searches_;
        tree_.catch_up_all();
      }
    }
    bool any = false;
    for (const HeldFile* file : files_of_operation(operation)) {
      const InodeId inode = tree_.find(*file);
      if (inode == kNoInode) continue;
      tree_.catch_up(inode, *file);
      any = true;
    }
    return any;
  }

  void after(const FileOperation& operation, const CallEnd& end) override {
    std::vector<std::pair<InodeId, const HeldFile*>> touched;
    for (const HeldFile* file : files_of_operation(operation)) {
      const InodeId inode = tree_.find(*file);
      if (inode != kNoInode) touched.emplace_back(inode, file);
    }
    writer_.set_call(operation.text(folder_));
    // A fallocate or clone that runs out of space has done a part of its work.
    if (end.result == -ENOSPC) {
      record_effect(operation, {end.thread, std::nullopt});
    } else if (!end.failed()) {
      record_effect(operation, end);
    }
    const bool takes_name =
        operation.kind == CallKind::kName || operation.kind == CallKind::kRename;
    for (const auto& [inode, file] : touched) {
      tree_.settle(inode, *file);
      if (takes_name && !tree_.has_name(inode)) mapped_.remove(inode);
    }
    if (!end.failed() && replaces_folder(operation)) tree_.catch_up_all();
  }

  void record_effect(const FileOperation& operation, const CallEnd& end) {
    const InodeId inode = tree_.find(operation.first.file);
    switch (operation.kind) {
      case CallKind::kOpen:
        return record_open(operation, inode, end);
      case CallKind::kName:
        return tree_.update_name(operation.first);
      case CallKind::kLink:
        return tree_.update_name(operation.second, inode);
      case CallKind::kRename:
        return tree_.rename(operation.first, operation.second,
                            (operation.flags & RENAME_EXCHANGE) != 0);
      case CallKind::kAttributes:
        return;
      case CallKind::kSetXattr:
        unseen_.add(Unseen::kXattr, folder_.shown(operation.first.path));
        return;
      case CallKind::kSyncMapping:
        if (end.result) record_msync(operation);
        return;
      default:
        if (inode != kNoInode) record_content(operation, inode, end);
    }
  }

  void record_open(const FileOperation& operation, InodeId inode, const CallEnd& end) {
    if (operation.makes_unnamed_file()) {
      const NamedFile made =
          StoppedThread(end.thread).file_of(static_cast<int>(end.result.value_or(-1)));
      if (made.file.is_regular()) tree_.adopt(made.file);
    } else if (inode == kNoInode) {
      tree_.update_name(operation.first);
    } else if ((operation.flags & O_TRUNC) != 0 && operation.first.file.is_regular()) {
      content_.resize(inode, operation.first.file.current_info().st_size);
    }
  }

  void record_msync(const FileOperation& operation) {
    const InodeId inode = mapped_.find(operation.first.file.info.st_ino);
    if (inode == kNoInode || operation.offset + operation.length > kTracedFileBytesMax) return;
    writer_.add_event({.effect = Effect::kSyncRange,
                       .inode = inode,
                       .offset = operation.offset,
                       .length = operation.length});
  }

  void record_content(const FileOperation& operation, InodeId inode, const CallEnd& end) {
    const HeldFile& file = operation.first.file;
    const FileRange range{operation.offset, operation.length};
    if (!end.result) {
      if (file.is_regular()) content_.compare(inode, file, {.offset = range.offset});
    } else if (operation.kind == CallKind::kWrite) {
      content_.read_back(inode, file, {range.offset, static_cast<uint64_t>(*end.result)},
                         operation.synchronous);
    } else if (operation.kind == CallKind::kSubmit) {
      if (operation.request < *end.result) record_request(operation, inode);
    } else if (operation.kind == CallKind::kTruncate) {
      content_.resize(inode, range.offset);
    } else if (operation.kind == CallKind::kAllocate && range.length != kTracedFileBytesMax) {
      content_.zero(inode, range);
      // The recording is ahead of the file while libaio extends it.
      content_.resize(inode,
                      std::max<uint64_t>(content_.size_of(inode), file.current_info().st_size));
    } else {
      content_.compare(inode, file, range);
    }
  }

  // A program can learn of a completion without a system call. Any later moment than this one could
  // therefore come after its mark, and raise a false alarm.
  void record_request(const FileOperation& operation, InodeId inode) {
    unseen_.add(Unseen::kAioCompletion, folder_.shown(operation.first.path));
    if (operation.is_sync) {
      writer_.add_event({.effect = Effect::kSync, .inode = inode});
    } else {
      content_.write(inode, operation.appends ? content_.size_of(inode) : operation.offset,
                     as_bytes(operation.data), operation.synchronous);
    }
  }

  const RecordingPlan& plan_;
  const WatchedFolder folder_;
  harness::MarkPipe marks_;
  const HeldFile::Key mark_pipe_;
  CallWriter writer_;
  UnseenList unseen_;
  ContentLog content_{writer_};
  TreeLog tree_{folder_, writer_, content_, unseen_};
  MappedFiles mapped_{folder_, writer_, content_, unseen_, !plan_.runs_syncs};
  int searches_ = 0;
  bool met_unreadable_ = false;
};

}  // namespace

Result<RecordedRun> record_calls(const harness::UserCommand& workload, const RecordingPlan& plan) {
  TRY_ASSIGN(const HeldFile root, hold_folder(plan.folder));
  (void)unlink(plan.mark_pipe.c_str());
  TRY_ASSIGN(harness::MarkPipe marks, harness::MarkPipe::create(plan.mark_pipe));
  const UniqueFd file(open(plan.recording.c_str(), O_RDWR | O_CREAT | O_EXCL | O_CLOEXEC, 0600));
  if (!file.valid()) return errno_error(errno, "making the recording " + plan.recording);
  Result<RecordedRun> run = CallRecorder(plan, root, file.get(), std::move(marks)).record(workload);
  if (!run.ok() || !run->end.failure.empty()) (void)unlink(plan.recording.c_str());
  return run;
}

}  // namespace strata::crash_test
