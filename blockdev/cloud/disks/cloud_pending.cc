// CloudSnapshots: tracks, resumes and cancels pending snapshots, on any server of the store.
//
// A job holds the lock of its snapshot from before the metadata record is written until the
// manifest or the reason of its failure is there. So a metadata record with neither, whose lock is
// free, belongs to a server that has stopped or died. If the volume is in a cluster, the server
// that finds the record resumes the job.
#include <algorithm>

#include "blockdev/cloud/disks/cloud_errors.h"
#include "blockdev/cloud/disks/cloud_snapshots.h"
#include "common/base/wait_until.h"

namespace strata::cloud {
namespace {

constexpr std::chrono::seconds kInstantWait{50};  // clients wait for a minute
constexpr std::chrono::seconds kCancelWait{20};
// For another server to notice that its snapshot was deleted; it may be dead.
constexpr std::chrono::seconds kCancelElsewhereWait{5};
constexpr std::chrono::seconds kSettleTime{2};
// 100 percent is reported only once the manifest is stored.
constexpr unsigned kPendingPercentMax = 99;
constexpr const char* kServerStopped = "It was not complete when the server stopped.";

std::string job_lock(const std::string& name) {
  return "snapshot/" + name;
}

unsigned percent_done(const snapshot::JobStatus& job) {
  if (job.total_bytes == 0) return 0;
  return static_cast<unsigned>(
      std::min<uint64_t>(job.done_bytes * 100 / job.total_bytes, kPendingPercentMax));
}

}  // namespace

CloudSnapshots::~CloudSnapshots() {
  reports_.stop();
  // The jobs call back into this object when they end.
  UniqueLock lock(mutex_);
  for (const auto& [name, job] : jobs_) (void)ground_.snapshots.jobs().cancel(job);
  job_ended_.wait(lock, [this]() REQUIRES(mutex_) { return jobs_running_ == 0; });
}

std::optional<snapshot::JobStatus> CloudSnapshots::job_of(const std::string& name) const {
  const MutexLock lock(mutex_);
  const auto found = jobs_.find(name);
  if (found == jobs_.end()) return std::nullopt;
  auto job = ground_.snapshots.jobs().show(found->second);
  return job.ok() ? std::optional(std::move(*job)) : std::nullopt;
}

Result<CloudSnapshot> CloudSnapshots::run_job(const CloudNote& note, const BeginJob& begin) {
  TRY_ASSIGN(const SharedLock alone, ground_.peers().lock(job_lock(note.id)));
  TRY(notes_.put(note.id, note));
  if (const Status begun = begin_locked(note.id, alone, begin); !begun.ok()) {
    (void)notes_.remove(note.id);
    return begun.error();
  }
  return pending(note.id, note);
}

Status CloudSnapshots::begin_locked(const std::string& name, const SharedLock& alone,
                                    const BeginJob& begin) {
  const auto ended = [this, name, held = alone.get()](const Status& outcome) {
    end_job(name, outcome, ground_.snapshots.is_left(*held));
  };
  UniqueLock lock(mutex_);
  ++jobs_running_;
  lock.unlock();
  const Result<uint64_t> job = begin({.lock = alone, .ended = ended});
  lock.lock();
  if (!job.ok()) {
    --jobs_running_;
    return job.error();
  }
  // Only the last ones can be looked at anyway.
  if (jobs_.size() > 4 * snapshot::kEndedJobsKept) {
    std::erase_if(jobs_,
                  [&](const auto& one) { return !ground_.snapshots.jobs().show(one.second).ok(); });
  }
  jobs_[name] = *job;
  lock.unlock();
  if (ground_.peers().shared()) reports_.add(name);
  return {};
}

Result<bool> CloudSnapshots::resume(const std::string& name, const CloudNote& note) {
  if (ground_.catalog.cluster() == nullptr) return false;
  TRY_ASSIGN(const SharedLock alone, ground_.peers().lock(job_lock(name), {}));
  TRY(ground_.catalog.catch_up());
  const std::vector<volume::VolumeKey> volumes = ground_.catalog.keys();
  const auto source = std::ranges::find(volumes, note.source, [](const volume::VolumeKey& one) {
    return cloud_id(kVolumePrefix, one.id);
  });
  if (source == volumes.end()) return false;
  TRY_ASSIGN(const bool can, ground_.snapshots.can_resume(source->name, name, note.whole_id));
  if (!can) return false;
  TRY(ground_.snapshots.drop_claim(note.host, note.whole_id));
  TRY(notes_.update(name, [this](CloudNote& going) {
    going.host = ground_.host;
    return Status();
  }));
  TRY(begin_locked(name, alone, [&](const snapshot::JobTies& ties) {
    return ground_.snapshots.create(source->name, name, own_place_name(), 0,
                                    {.id = note.whole_id, .resumed = true, .ties = ties});
  }));
  return true;
}

Result<bool> CloudSnapshots::resume_all(const std::string& volume) {
  if (ground_.catalog.cluster() == nullptr) return false;
  TRY_ASSIGN(const auto complete, ground_.snapshots.list(own_place_name()));
  TRY_ASSIGN(CloudNotes::All notes, notes_.all());
  for (const snapshot::SnapshotInfo& info : complete) notes.erase(info.name);
  bool any = false;
  for (const auto& [name, note] : notes) {
    if (!note->problem.empty() || !note->deleted_by.empty() || note->source.empty()) continue;
    if (!volume.empty() && note->source != volume) continue;
    TRY_ASSIGN(const auto one, unfinished(name, *note));
    any = any || (one && !one->complete && one->state == SnapshotState::kPending);
  }
  return any;
}

void CloudSnapshots::end_job(const std::string& name, const Status& outcome, bool left) {
  const auto note = notes_.find(name);
  if (note.ok() && (*note == nullptr || !(*note)->deleted_by.empty())) {
    (void)purge(name);
  } else if (!outcome.ok() && !left) {
    (void)notes_.update(name, [&](CloudNote& failed) {
      if (failed.problem.empty()) failed.problem = outcome.error().message;
      return Status();
    });
  }
  const MutexLock lock(mutex_);
  --jobs_running_;
  job_ended_.notify_all();
}

bool CloudSnapshots::report(const std::string& name) {
  const auto job = job_of(name);
  if (!job || job->ended) return true;
  const auto note = notes_.find(name);
  if (!note.ok()) return false;
  if (*note == nullptr || !(*note)->deleted_by.empty() || !(*note)->problem.empty()) {
    (void)ground_.snapshots.jobs().cancel(job->id);
    return true;
  }
  const unsigned percent = percent_done(*job);
  if (percent <= (*note)->percent) return false;
  (void)notes_.update(name, [percent](CloudNote& going) {
    going.percent = percent;
    return Status();
  });
  return false;
}

CloudSnapshot CloudSnapshots::pending(const std::string& name, const CloudNote& note) {
  CloudSnapshot out;
  out.id = note.id;
  out.name = name;
  out.note = note;
  out.size_bytes = note.size_bytes;
  out.started_ms = note.made_ms;
  out.key = note.key;
  out.volume = note.source.empty() ? std::string(kVolumeOfUploads) : note.source;
  out.percent = std::min(note.percent, kPendingPercentMax);
  out.state = SnapshotState::kPending;
  return out;
}

Result<bool> CloudSnapshots::goes_on(CloudSnapshot& snapshot) {
  if (snapshot.note.source.empty()) {
    TRY_ASSIGN(const auto uploaded, ground_.uploads.percent_of(snapshot.name));
    if (uploaded) {
      snapshot.uploading = true;
      snapshot.percent = std::min(*uploaded, kPendingPercentMax);
      return true;
    }
  }
  if (!snapshot.note.problem.empty()) return false;
  // With peers, every server reports the stored progress, so that it never goes back.
  if (const auto job = job_of(snapshot.name); job && !ground_.peers().shared()) {
    snapshot.percent = percent_done(*job);
  }
  return ground_.peers().is_locked(job_lock(snapshot.name));
}

Result<std::optional<CloudSnapshot>> CloudSnapshots::unfinished(const std::string& name,
                                                                const CloudNote& note) {
  using Found = std::optional<CloudSnapshot>;
  // Only a snapshot that was complete gets its metadata record later.
  if (note.made_ms == 0) return Found();
  CloudSnapshot out = pending(name, note);
  TRY_ASSIGN(const bool going, goes_on(out));
  if (going) return Found(std::move(out));
  // It may have ended well, or been deleted, since the caller looked.
  const auto info = ground_.snapshots.show(name, own_place_name());
  if (info.ok()) return Found(completed(*info, &note));
  if (info.error().code != Code::kNotFound) {
    out.state = SnapshotState::kFailed;
    out.problem = info.error().message;
    return info.error().code == Code::kCorrupt || info.error().code == Code::kUnsupported
               ? Result<Found>(std::move(out))
               : info.error();
  }
  TRY_ASSIGN(const auto now, notes_.find(name));
  if (now == nullptr || !now->deleted_by.empty()) return Found();
  if (now->problem.empty()) {
    // An obstacle to resuming, such as a peer that is doing so, is temporary.
    const Result<bool> resumed = resume(name, *now);
    if (!resumed.ok() || *resumed) return Found(std::move(out));
  }
  out.state = SnapshotState::kFailed;
  out.problem = now->problem;
  if (!out.problem.empty()) return Found(std::move(out));
  // On a full disk the reason could not be stored.
  const auto job = job_of(name);
  out.problem = job && job->failed ? job->message : kServerStopped;
  bury(name, note, out.problem);
  return Found(std::move(out));
}

void CloudSnapshots::bury(const std::string& name, const CloudNote& note,
                          const std::string& problem) {
  // The lock ensures that a job that had merely stalled cannot store a manifest.
  const auto alone = ground_.peers().lock(job_lock(name), {});
  if (!alone.ok()) return;
  (void)ground_.snapshots.drop_claim(note.host, note.whole_id);
  if (!note.deleted_by.empty()) {
    (void)purge(name);
    return;
  }
  (void)notes_.update(name, [&problem](CloudNote& failed) {
    if (failed.problem.empty()) failed.problem = problem;
    return Status();
  });
}

void CloudSnapshots::finish_deleting(const std::string& name, const CloudNote& note) {
  const Result<bool> going = ground_.peers().is_locked(job_lock(name));
  if (going.ok() && !*going) bury(name, note, {});
}

Status CloudSnapshots::purge(const std::string& name) {
  TRY(ground_.uploads.abandon(name));
  Status removed = ground_.snapshots.remove(name, own_place_name());
  if (!removed.ok() && removed.error().code != Code::kNotFound) return removed;
  return notes_.remove(name);
}

Status CloudSnapshots::take_back(const CloudSnapshot& made) {
  const auto job = job_of(made.name);
  if (job) (void)ground_.snapshots.jobs().cancel(job->id);
  auto alone = ground_.peers().lock(job_lock(made.name), job ? kCancelWait : Duration());
  if (!alone.ok()) {
    // It is gone for clients. The job removes it, or else whoever finds its lock free.
    Status marked = notes_.update(made.name, [this](CloudNote& note) {
      note.deleted_by = ground_.host;
      return Status();
    });
    if (!marked.ok() && marked.error().code != Code::kNotFound) return marked;
    alone = ground_.peers().lock(job_lock(made.name), kCancelElsewhereWait);
    if (!alone.ok()) return {};
  }
  if (!job) TRY(ground_.snapshots.drop_claim(made.note.host, made.note.whole_id));
  return purge(made.name);
}

void CloudSnapshots::settle(const std::vector<std::string>& ids) {
  const auto own = ground_.snapshots.repository(own_place_name());
  const auto under_way = [&](const std::string& id) {
    if (const auto job = job_of(id)) return !job->ended;
    if (!own.ok() || !ground_.peers().shared()) return false;
    // Asking for a lock costs more than this.
    const Result<bool> made = (*own)->store().has_manifest(id);
    if (!made.ok() || *made) return false;
    const Result<bool> locked = ground_.peers().is_locked(job_lock(id));
    return locked.ok() && *locked;
  };
  (void)wait_until([&] { return std::ranges::none_of(ids, under_way); }, kSettleTime);
}

Status CloudSnapshots::wait_for_instant(const CloudSnapshot& made) {
  std::optional<snapshot::JobStatus> job;
  const bool past = wait_until(
      [&] {
        job = job_of(made.name);
        return !job || job->instant || job->ended;
      },
      kInstantWait);
  const bool failed = job && job->failed;
  if (past && !failed) return {};
  return cloud::error(
      cloud::kIncorrectState,
      failed ? job->message : "The volume is not ready for a snapshot yet; try again later.");
}

}  // namespace strata::cloud
