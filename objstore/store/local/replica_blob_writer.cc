// Buffers an upload in runs of blocks, claims disk space, and writes the runs to all drives.
#include "objstore/store/local/replica_blob_writer.h"

#include <fmt/format.h>

#include <algorithm>
#include <cstring>

#include "common/runtime/async/file_io.h"
#include "common/runtime/async/take_memory.h"
#include "objstore/store/local/blob_allocation.h"
#include "objstore/store/local/blob_steps.h"

namespace strata::store::local {

using async::Task;

namespace {
static_assert(drive::kSmallBlobBytesMax <= drive::kRunBytesMax);
// Runs in flight at once while memory is tight.
constexpr size_t kTightRunsMax = 2;
// A client that sent nothing between two polls has paused.
constexpr Duration kPausePollInterval = std::chrono::milliseconds(250);
// How often an upload that lacks space checks whether a refused upload has freed some.
constexpr Duration kSpacePollInterval = std::chrono::milliseconds(2);

// Sets a flag for the duration of a scope.
class ScopedFlag {
 public:
  explicit ScopedFlag(bool& flag) noexcept : flag_(flag) { flag_ = true; }
  ~ScopedFlag() { flag_ = false; }
  ScopedFlag(const ScopedFlag&) = delete;
  ScopedFlag& operator=(const ScopedFlag&) = delete;

 private:
  bool& flag_;
};

}  // namespace

async::detail::Detached ReplicaBlobWriter::run_stream(std::shared_ptr<Files> files,
                                                      std::shared_ptr<Step> step, size_t stream) {
  Core& core = files->core;
  File& file = files->all[stream];
  drive::Drive& drive = core.drive(file.member);
  Status result = drive.health().check();
  if (result.ok() && !step->unneeded[stream]) {
    if (step->kind == StepKind::kOpen) {
      result = co_await open_file(core, file.member, files->id, file.writer);
    } else if (!file.writer) {
      result = Error(Code::kBusy, "the blob's file could not be made");
    } else if (step->kind == StepKind::kWrite) {
      const uint64_t offset = drive::BlobLayout::block_offset(step->first_block);
      if (files->expected_bytes) {
        result = co_await allocate_ahead(core, *file.writer, offset + step->padded.size(),
                                         *files->expected_bytes, file.allocated_bytes);
        step->holds[stream].release();  // the filesystem counts it now
      }
      if (result.ok()) {
        result =
            co_await async::write_file_at(core.pool, file.writer->file(), offset, step->padded);
      }
    } else {
      auto finish = [&file, &step] {
        return file.writer->finish(step->size_bytes, step->checksums);
      };
      result = co_await core.pool.run(std::move(finish));
    }
    if (!result.ok()) (void)drive.health().write_failed(result.error());
  }
  if (step->kind == StepKind::kWrite) step->holds[stream].release();
  step->stream_ended(stream, std::move(result));
  step.reset();
  files.reset();
  core.background.leave();
}

ReplicaBlobWriter::ReplicaBlobWriter(Core& core, uint64_t placement,
                                     std::optional<uint64_t> expected_bytes)
    : core_(core),
      placement_(placement),
      expected_bytes_(expected_bytes),
      id_(core.new_blob_id()),
      live_(core.live_writers, id_) {}

ReplicaBlobWriter::~ReplicaBlobWriter() {
  if (timer_loop_ != nullptr) timer_loop_->clear_timer(*this);
  if (!files_ || files_->adopted) return;
  // The last holder removes the files; that should be a thread that may block.
  (void)core_.background.run([files = std::move(files_)] {});
}

Task<Status> ReplicaBlobWriter::append(Bytes bytes) {
  CHECK(!finished_, "nothing is appended to a finished blob");
  if (bytes.size() > drive::kBlobBytesMax - size_bytes_) {
    co_return Error(Code::kTooLarge,
                    fmt::format("a blob holds at most {} bytes", drive::kBlobBytesMax));
  }
  size_bytes_ += bytes.size();
  if (stays_short()) {
    // Reserve enough for a run, so that the upload never waits for memory while holding some.
    if (size_bytes_ >= MemoryAccount::kCountedBytesMin && run_.memory.bytes() == 0) {
      CO_TRY(co_await take_run_memory(RunBuffers::kFewBytes));
    }
    if (small_.empty()) {
      small_.reserve(std::min(expected_bytes_.value_or(0), drive::kWholeBlobBytesMax));
    }
    small_.insert(small_.end(), bytes.begin(), bytes.end());
    co_return Status();
  }
  if (!files_ && std::max(size_bytes_, expected_bytes_.value_or(0)) > core_.small_blob_bytes_max) {
    CO_TRY(co_await open_files());
  }
  if (!small_.empty()) {
    if (!files_ && run_.memory.bytes() > 0 && !core_.memory_is_tight() &&
        run_.memory.grow_to(core_.memory, drive::kRunBytesMax)) {
      run_capacity_ = drive::kRunBytesMax;
    }
    const ByteVector begun = std::exchange(small_, ByteVector());
    CO_TRY(co_await gather(begun));
  }
  co_return co_await gather(bytes);
}

// A blob announced as a small blob of several blocks goes into a run buffer from its first byte.
bool ReplicaBlobWriter::stays_short() const noexcept {
  const uint64_t expected = expected_bytes_.value_or(0);
  return size_bytes_ <= drive::kWholeBlobBytesMax &&
         (expected <= drive::kWholeBlobBytesMax || expected > core_.small_blob_bytes_max);
}

MutableBytes ReplicaBlobWriter::next_buffer() noexcept {
  if (!run_.buffer || finished_) return {};
  return run_.buffer.bytes().subspan(run_bytes_);
}

Task<Status> ReplicaBlobWriter::gather(Bytes bytes) {
  const ScopedFlag gathering(gathering_);
  while (!bytes.empty()) {
    if (!run_.buffer) CO_TRY(co_await begin_run());
    const MutableBytes unfilled = run_.buffer.bytes().subspan(run_bytes_);
    const Bytes now = bytes.first(std::min(unfilled.size(), bytes.size()));
    if (now.data() != unfilled.data()) std::memcpy(unfilled.data(), now.data(), now.size());
    run_bytes_ += now.size();
    if (files_) {
      sum_blocks(Bytes(run_.buffer.bytes()).first(round_down(run_bytes_, drive::kBlockBytes)));
    }
    bytes = bytes.subspan(now.size());
    // The first run may be the whole blob.
    if (now.size() == unfilled.size() && (files_ || !bytes.empty())) CO_TRY(co_await write_run());
  }
  co_return Status();
}

void ReplicaBlobWriter::sum_blocks(Bytes run) {
  const uint64_t summed = checksums_.size() - blocks_started_;
  const Bytes blocks = run.subspan(summed * drive::kBlockBytes);
  if (blocks.empty()) return;
  const std::vector<uint64_t> sums =
      drive::checksums_of(core_.seed(), id_, checksums_.size(), blocks);
  checksums_.insert(checksums_.end(), sums.begin(), sums.end());
}

// Reserves memory for a run, at most the expected rest of the blob.
Task<Status> ReplicaBlobWriter::take_run_memory(uint64_t wanted) {
  const uint64_t begun = blocks_started_ * drive::kBlockBytes;
  if (expected_bytes_ && *expected_bytes_ > begun) {
    wanted = std::min(wanted, *expected_bytes_ - begun);
  }
  run_capacity_ = RunBuffers::size_for(wanted);
  CO_TRY_ASSIGN(run_.memory, co_await async::take_memory(core_.memory, run_capacity_));
  co_return Status();
}

Task<Status> ReplicaBlobWriter::begin_run() {
  if (run_.memory.bytes() == 0) {
    const bool tight = core_.memory_is_tight();
    CO_TRY(co_await take_run_memory(tight ? RunBuffers::kFewBytes : drive::kRunBytesMax));
  }
  run_.buffer = core_.buffers.take(run_capacity_);
  run_bytes_ = rest_.size();
  if (!rest_.empty()) std::memcpy(run_.buffer.bytes().data(), rest_.data(), rest_.size());
  rest_ = ByteVector();
  rest_memory_.shrink_to(0);
  if (timer_loop_ == nullptr) arm_pause_timer();
  co_return Status();
}

void ReplicaBlobWriter::arm_pause_timer() {
  timer_loop_ = &async::EventLoop::current();
  polled_bytes_ = size_bytes_;
  timer_loop_->set_timer(*this, Deadline::after(kPausePollInterval));
}

void ReplicaBlobWriter::expired() noexcept {
  timer_loop_ = nullptr;
  if (!run_.buffer || finished_) return;  // the next run rearms the timer
  if (gathering_ || size_bytes_ != polled_bytes_ || steps_.size() >= kRunsInFlightMax) {
    return arm_pause_timer();
  }
  const uint64_t whole = round_down(run_bytes_, drive::kBlockBytes);
  if (whole > 0 && !files_) start_opening();
  if (opening_ && !steps_.front()->done.await_ready()) return arm_pause_timer();
  // On a full disk the run stays in memory, and the client gets the error when it resumes.
  if (whole > 0 && !claim_space(whole).ok()) return arm_pause_timer();
  const Bytes rest = Bytes(run_.buffer.bytes()).subspan(whole, run_bytes_ - whole);
  rest_.assign(rest.begin(), rest.end());
  if (core_.memory != nullptr) {
    core_.memory->take_always(rest_.size());
    rest_memory_ = MemoryLease(*core_.memory, rest_.size());
  }
  run_bytes_ = 0;
  Run run = std::exchange(run_, Run());
  if (whole > 0) start_run(std::move(run), whole);
}

void ReplicaBlobWriter::start_opening() {
  opening_ = true;
  files_ = std::make_shared<Files>(core_, id_);
  files_->expected_bytes = expected_bytes_;
  for (const size_t member : core_.writers(placement_)) {
    files_->all.push_back(File{.member = member, .writer = std::nullopt, .status = {}});
    claims_.emplace_back(core_.drive(member).space().share());
  }
  start_step(std::make_shared<Step>(StepKind::kOpen, files_->all.size()));
}

Task<Status> ReplicaBlobWriter::open_files() {
  const ScopedFlag gathering(gathering_);
  start_opening();
  co_return co_await await_steps(0);
}

Status ReplicaBlobWriter::claim_space(uint64_t bytes) {
  const uint64_t there = blocks_started_ * drive::kBlockBytes + bytes;
  const uint64_t expected = expected_bytes_.value_or(0);
  const uint64_t end = drive::BlobLayout::block_offset(blocks_started_) + bytes;
  // Preallocated space is claimed now, and not again when it is written.
  const uint64_t until =
      std::max(end, expected_bytes_ ? allocated_after(end, expected, held_until_) : end);
  const uint64_t wanted = end + std::min(there, expected - std::min(expected, there));
  const uint64_t later = wanted - std::min(wanted, until);
  std::vector<io::SpaceHold> holds(claims_.size());
  const std::vector<size_t> serving = core_.in_service(placement_);
  for (size_t stream = 0; stream < claims_.size(); ++stream) {
    File& file = files_->all[stream];
    drive::Drive& drive = core_.drive(file.member);
    if (!file.status.ok() || !drive.in_service()) continue;
    Result<io::SpaceHold> fits =
        drive.space().check_claim(claims_[stream], until - held_until_, later);
    if (fits.ok()) {
      holds[stream] = std::move(fits).value();
      continue;
    }
    if (std::ranges::find(serving, file.member) == serving.end()) {
      file.status = fits.error();  // it is being filled: the others go on
      claims_[stream].release();
      continue;
    }
    // Release the space now, so that concurrent uploads can use it.
    for (io::SpaceClaim& claim : claims_) claim.release();
    return fits.error();
  }
  next_holds_ = std::move(holds);
  held_until_ = until;
  return {};
}

// Concurrent uploads find the disk full at the same time. They fail one at a time, so that those
// that fit can finish.
Task<Status> ReplicaBlobWriter::claim_space_or_yield(uint64_t bytes) {
  const Deadline end = Deadline::after(io::kClaimAge);
  while (core_.upload_yields.exchange(true)) {
    if (end.passed(std::chrono::steady_clock::now())) co_return claim_space(bytes);
    co_await async::sleep_until(Deadline::after(kSpacePollInterval));
  }
  Status fits = claim_space(bytes);
  files_->yields = !fits.ok();
  if (fits.ok()) core_.upload_yields = false;
  co_return fits;
}

Task<Status> ReplicaBlobWriter::write_run() {
  if (!files_) start_opening();
  if (opening_) CO_TRY(co_await await_steps(0));
  CO_TRY(co_await await_steps((core_.memory_is_tight() ? kTightRunsMax : kRunsInFlightMax) - 1));
  const uint64_t bytes = round_up(run_bytes_, drive::kBlobAlignment);
  if (!claim_space(bytes).ok()) CO_TRY(co_await claim_space_or_yield(bytes));
  start_run(std::exchange(run_, Run()), std::exchange(run_bytes_, 0));
  co_return Status();
}

void ReplicaBlobWriter::start_run(Run run, uint64_t bytes) {
  const size_t drives = files_->all.size();
  const auto step = std::make_shared<Step>(StepKind::kWrite, drives + (observer_ ? 1 : 0));
  const size_t padded = round_up(bytes, drive::kBlobAlignment);
  std::memset(run.buffer.bytes().data() + bytes, 0, padded - bytes);
  step->run = std::move(run);
  step->holds = std::exchange(next_holds_, {});
  step->padded = step->run.buffer.bytes().first(padded);
  step->first_block = blocks_started_;
  sum_blocks(step->padded);
  blocks_started_ = checksums_.size();
  const Bytes content = step->padded.first(bytes);
  start_step(step);
  if (observer_)
    observer_->observe(content, [step, drives] { step->stream_ended(drives, Status()); });
}

Task<Status> ReplicaBlobWriter::finish_in_memory() {
  const std::vector<size_t> members = core_.in_service(placement_);
  // The commit reserves the space. A blob of known length was checked when it was created.
  if (size_bytes_ > expected_bytes_.value_or(0)) CO_TRY(core_.check_fits(members, size_bytes_));
  // Prefetching longer blobs would evict hot data from the page cache.
  if (!members.empty() && size_bytes_ <= drive::kWholeBlobBytesMax) read_from_ = members.front();
  if (observer_) {
    async::Completion<bool> seen;
    observer_->observe(run_.buffer ? run_.buffer.bytes().first(run_bytes_) : Bytes(small_),
                       [&seen] { seen.set(true); });
    (void)co_await seen;
  }
  co_return Status();
}

Task<Result<BlobRef>> ReplicaBlobWriter::finish() {
  CHECK(!finished_, "a blob is finished once");
  BlobRef ref{.id = BlobId{id_.bytes}, .size_bytes = size_bytes_, .in_index = false};
  const ScopedFlag gathering(gathering_);
  if (!rest_.empty()) CO_TRY(co_await begin_run());
  if (!files_) {
    CO_TRY(co_await finish_in_memory());
    ref.in_index = true;
  } else {
    if (run_bytes_ > 0) CO_TRY(co_await write_run());
    CO_TRY(co_await await_steps(0));
    const auto step = std::make_shared<Step>(StepKind::kFinish, files_->all.size());
    step->size_bytes = size_bytes_;
    step->checksums = std::move(checksums_);
    start_step(step);
    CO_TRY(co_await await_steps(0));
  }
  finished_ = true;
  co_return ref;
}

bool ReplicaBlobWriter::is_on(size_t instance) const {
  if (std::ranges::find(files_->copied_to, instance) != files_->copied_to.end()) return true;
  return std::ranges::any_of(files_->all, [&](const File& file) {
    return file.member == instance && file.status.ok() && core_.drive(instance).in_service();
  });
}

Status ReplicaBlobWriter::copy_to(size_t instance) {
  const drive::BlobName name{.id = id_, .size_bytes = size_bytes_, .in_index = false};
  Status copied = core_.too_few_drives(placement_);
  for (const File& file : files_->all) {
    if (!is_on(file.member)) continue;
    auto reader = core_.drive(file.member).blobs().open(name);
    copied =
        reader.ok() ? core_.drive(instance).blobs().rewrite(name, *reader) : Status(reader.error());
    if (copied.ok() || !core_.drive(instance).in_service()) break;
  }
  return copied;
}

Task<Status> ReplicaBlobWriter::ensure_copies(std::vector<size_t> instances) {
  if (!files_) co_return Status();  // its bytes travel with the commit
  for (const size_t instance : instances) {
    if (is_on(instance) || !core_.drive(instance).in_service()) continue;
    auto job = [this, instance] { return copy_to(instance); };
    const Status copied = co_await core_.pool.run(std::move(job));
    if (copied.ok()) {
      files_->copied_to.push_back(instance);
      continue;
    }
    const std::vector<size_t> serving = core_.in_service(placement_);
    if (std::ranges::find(serving, instance) != serving.end()) co_return copied;
    const std::string reason = "it could not take a new blob: " + copied.error().message;
    if (copied.error().code == Code::kNoSpace) {
      core_.drive(instance).health().let_wait(reason);
    } else {
      core_.drive(instance).health().take_out(reason);
    }
  }
  co_return Status();
}

drive::Change::Adopt ReplicaBlobWriter::adopt() {
  CHECK(finished_, "only a finished blob can be owned");
  drive::Change::Adopt adopt;
  adopt.blob = drive::BlobName{.id = id_, .size_bytes = size_bytes_, .in_index = !files_};
  if (files_) {
    files_->adopted = true;
    return adopt;
  }
  adopt.counted = run_.memory.bytes() > 0;
  adopt.read_from = read_from_;
  const auto kept =
      std::make_shared<std::pair<Run, ByteVector>>(std::move(run_), std::move(small_));
  const auto& [run, bytes] = *kept;
  adopt.bytes = run.buffer ? run.buffer.bytes().first(run_bytes_) : Bytes(bytes);
  adopt.header = drive::encode_small_header(core_.seed(), id_, adopt.bytes);
  adopt.keeper = kept;
  return adopt;
}

void ReplicaBlobWriter::disown() noexcept {
  if (files_) files_->adopted = false;
}

void ReplicaBlobWriter::start_step(std::shared_ptr<Step> step) {
  const size_t streams = files_->all.size();
  if (step->unneeded.empty()) step->done.set(true);  // it has no streams
  for (size_t stream = 0; stream < streams; ++stream) {
    step->unneeded[stream] = !files_->all[stream].status.ok();
  }
  steps_.push_back(step);
  for (size_t stream = 0; stream < streams; ++stream) {
    core_.background.enter();
    core_.drive_loop().post([files = files_, step, stream] { run_stream(files, step, stream); });
  }
}

Task<Status> ReplicaBlobWriter::await_steps(size_t left) {
  while (steps_.size() > left) {
    const std::shared_ptr<Step> step = steps_.front();
    {
      const StepTimer timer(*step, *files_);
      auto& done = step->done;
      (void)co_await done;
    }
    steps_.pop_front();
    opening_ = false;
    for (size_t stream = 0; stream < files_->all.size(); ++stream) {
      File& file = files_->all[stream];
      if (file.status.ok()) file.status = step->result_of(stream);
    }
    CO_TRY(check_files());
  }
  co_return Status();
}

Status ReplicaBlobWriter::check_files() {
  size_t good = 0;
  const std::vector<size_t> serving = core_.in_service(placement_);
  for (const File& file : files_->all) {
    if (std::ranges::find(serving, file.member) == serving.end()) continue;
    // A failed drive has left service and was skipped above. A full or busy one fails the upload.
    if (!file.status.ok()) return file.status.error();
    ++good;
  }
  if (good < core_.quorum()) return core_.too_few_drives(placement_);
  return {};
}

}  // namespace strata::store::local
