// ImageTasks: background tasks that import disk images from buckets into snapshots, and export
// snapshots as images.
//
// Tasks are records in the store; the last kEndedTasksKept that have ended stay. The server that
// works on one holds its lock. One whose server has stopped or died begins again: on another server
// of the store, or at the next start. Error reasons are EC2's codes.
//
// Thread rule: opened, started and stopped by one thread; then from any thread that may block.
#pragma once

#include <map>
#include <memory>
#include <string>
#include <vector>

#include "blockdev/api/image_tasks/bucket_files.h"
#include "blockdev/api/resources/cloud_snapshots.h"
#include "blockdev/device/image/disk_image.h"
#include "common/base/codec/json_fields.h"
#include "common/base/mutex.h"
#include "common/runtime/worker/jobs.h"

namespace strata::cloud {

inline constexpr size_t kEndedTasksKept = 200;
inline constexpr std::string_view kImportPrefix = "import-snap-";
inline constexpr std::string_view kExportPrefix = "export-ami-";

enum class TaskState : uint8_t { kActive, kCompleted, kFailed, kCancelled };
JSON_NAMES(TaskState, "active", "completed", "failed", "cancelled")

struct ImageTask {
  std::string id;  // its prefix says whether it is an import
  std::string account;
  std::string description;
  CloudTags tags;
  std::string token;    // the same token gives the same task; empty: none
  std::string request;  // digest of the request parameters
  image::Format format = image::Format::kRaw;
  BucketFile file;
  std::string prefix = {};            // of an export: the requested key prefix
  std::string image = {};             // of an export: "ami-..."
  std::string snapshot = {};          // an import's result, or an export's source
  std::string disk_description = {};  // of an import
  std::string master = {};  // master key of the snapshot that is made; empty: in the clear
  int64_t made_ms = 0;
  TaskState state = TaskState::kActive;
  std::string problem = {};  // why it failed
  uint64_t file_bytes = 0;   // once it is known
  unsigned percent = 0;      // progress of a running task

  [[nodiscard]] bool is_import() const { return id.starts_with(kImportPrefix); }
  // Tasks of older releases lack the members that are not required.
  JSON_FIELDS(ImageTask, required(id), required(account), required(description), tags,
              required(token), required(request), required(format), required(file.bucket),
              required(file.key), required(prefix), required(image), required(snapshot),
              required(disk_description), master, required(made_ms), required(state),
              required(problem), required(file_bytes), percent)
};

class ImageTasks {
 public:
  // The arguments outlive this. The task list that older releases kept in the data folder is
  // migrated, or quarantined if it cannot be read.
  [[nodiscard]] static Result<std::unique_ptr<ImageTasks>> open(CloudSnapshots& snapshots,
                                                                const BucketFiles& files);
  ~ImageTasks() { stop(); }
  ImageTasks(const ImageTasks&) = delete;
  ImageTasks& operator=(const ImageTasks&) = delete;

  // Resumes the tasks that peers or an earlier run left unfinished.
  void start();
  // Interrupts the running tasks; the next start() restarts them.
  void stop();
  // Ends the running tasks, before a reset empties the store.
  [[nodiscard]] Status clear();
  // kBusy while a task runs on this server.
  [[nodiscard]] Status check_idle() const { return running_.check_idle(); }

  // Starts a task and fills in its missing members. Access to the file must already be checked.
  // kBusy when too many are running.
  [[nodiscard]] Result<ImageTask> begin(ImageTask wanted, bool import);
  // Newest last.
  [[nodiscard]] Result<std::vector<ImageTask>> list(const std::string& account, bool import);
  // Returns the task as it was before. kIncorrectState if it has ended.
  [[nodiscard]] Result<ImageTask> cancel(const std::string& account, const std::string& id);

  [[nodiscard]] const BucketFiles& files() const noexcept { return files_; }

 private:
  ImageTasks(CloudSnapshots& snapshots, const BucketFiles& files);
  using Tasks = std::map<std::string, ImageTask>;  // by id

  [[nodiscard]] Status load();
  [[nodiscard]] Result<Tasks> all();
  // Holds the task in memory for this server's clients until it can be stored, as on a full disk.
  void keep(const ImageTask& task);
  [[nodiscard]] Status store_kept();
  void trim(const Tasks& tasks);
  // Work of the retry queue; true when done. The first finds abandoned tasks. The second publishes
  // a task's progress, and checks whether a peer has cancelled it.
  [[nodiscard]] bool scan_for_work();
  [[nodiscard]] bool report(const std::string& id);
  [[nodiscard]] Status resume();
  [[nodiscard]] Status run(const std::string& id, std::shared_ptr<worker::PeerLock> mine);

  // On the job's thread (task_work.cc).
  [[nodiscard]] Result<std::string> work(const std::string& id, const worker::PeerLock& mine,
                                         worker::JobProgress& progress);
  [[nodiscard]] Status import_disk(ImageTask& task, worker::JobProgress& progress);
  [[nodiscard]] Status copy_disk(const CloudSnapshot& into, image::DiskImage& disk,
                                 worker::JobProgress& progress);
  [[nodiscard]] Status export_disk(ImageTask& task, worker::JobProgress& progress);

  CloudSnapshots& snapshots_;
  const BucketFiles& files_;
  const std::string path_;
  RepositoryRecords<ImageTask> stored_;
  mutable Mutex mutex_;
  Tasks unstored_ GUARDED_BY(mutex_);
  bool has_file_ GUARDED_BY(mutex_) = false;  // an older release's task list
  std::atomic<bool> stopping_{false};
  SteadyTime next_scan_{};  // used only by the retry queue's thread
  RetryQueue retries_;
  worker::Jobs running_{"snapshot.job_failed"};  // last: its threads use all of the above
};

}  // namespace strata::cloud
