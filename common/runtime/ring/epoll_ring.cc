// EpollRing: turns operations into jobs and routes them to StreamPoller or FileQueues.
#include "common/runtime/ring/epoll_ring.h"

#include <algorithm>
#include <array>
#include <cerrno>
#include <deque>
#include <utility>

#include "common/runtime/ring/file_queues.h"
#include "common/runtime/ring/stream_poller.h"

namespace strata::ring {
namespace {

// Rounds of completions, and of what they start, before the caller gets to its other work.
constexpr unsigned kRoundsPerTurn = 16;
// Jobs are allocated in blocks and reused, so the steady state allocates nothing.
constexpr size_t kJobsPerBlock = 64;

}  // namespace

class EpollRing final : public Ring {
 public:
  EpollRing() = default;
  EpollRing(const EpollRing&) = delete;
  EpollRing& operator=(const EpollRing&) = delete;
  ~EpollRing() override;
  [[nodiscard]] Status open();

  void accept(Operation& op, int listener) noexcept override;
  void receive(Operation& op, int fd, MutableBytes into, int flags) noexcept override;
  void send(Operation& op, int fd, Bytes from, int flags) noexcept override;
  void send_message(Operation& op, int fd, const msghdr* message, int flags) noexcept override;
  void read(Operation& op, int fd, MutableBytes into, uint64_t offset) noexcept override;
  void write(Operation& op, int fd, Bytes from, uint64_t offset, int rw_flags) noexcept override;
  void read_vector(Operation& op, int fd, const iovec* parts, uint32_t count,
                   uint64_t offset) noexcept override;
  void write_vector(Operation& op, int fd, const iovec* parts, uint32_t count, uint64_t offset,
                    int rw_flags) noexcept override;
  void read_registered(Operation& op, int fd, RegisteredAddress into, uint64_t bytes,
                       uint64_t offset) noexcept override;
  void write_registered(Operation& op, int fd, RegisteredAddress from, uint64_t bytes,
                        uint64_t offset, int rw_flags) noexcept override;
  void sync(Operation& op, int fd, bool data_only) noexcept override;
  void allocate(Operation& op, int fd, int mode, uint64_t offset,
                uint64_t length) noexcept override;
  void poll(Operation& op, int fd, uint32_t events) noexcept override;
  void cancel(Operation& target) noexcept override;
  [[nodiscard]] Status register_buffer(MutableBytes memory) noexcept override;
  void unregister_buffer(const std::byte* memory) noexcept override;
  [[nodiscard]] Status register_file(int fd) noexcept override { return files_.register_file(fd); }
  void unregister_file(int fd) noexcept override { files_.unregister_file(fd); }
  [[nodiscard]] Result<uint32_t> reserve_driver_buffers(uint32_t count) noexcept override;
  void submit() noexcept override;
  [[nodiscard]] Status run_once(Deadline until) noexcept override;
  void wake() noexcept override { completions_.notifier.notify(); }

 private:
  void command(Operation& op, int fd, uint32_t number, Bytes bytes,
               uint64_t address) noexcept override;
  [[nodiscard]] Job& start(Operation& op, Job::Call call, int fd) noexcept;
  void make_jobs();
  void begin_queued() noexcept;
  void complete_ended() noexcept REQUIRES(thread_);

  bool running_ = false;
  CompletionQueue completions_;
  using JobBlock = std::array<Job, kJobsPerBlock>;
  std::deque<JobBlock> jobs_;  // grows to the peak number of jobs in flight
  Job* free_ = nullptr;        // by `next`
  JobList queued_;
  JobList ended_;
  StreamPoller streams_{completions_.notifier, ended_};
  FileQueues files_{completions_, ended_};
  std::array<MutableBytes, kBuffersMax> buffers_{};
};

Status EpollRing::open() {
  TRY(completions_.notifier.open());
  make_jobs();
  return streams_.open();
}

EpollRing::~EpollRing() {
  for (JobBlock& block : jobs_) {
    for (Job& job : block) {
      if (job.op != nullptr && job.stage == Job::Stage::kAtPool) (void)files_.withdraw(job);
    }
  }
}

void EpollRing::make_jobs() {
  for (Job& job : jobs_.emplace_back()) job.next = std::exchange(free_, &job);
}

Job& EpollRing::start(Operation& op, Job::Call call, int fd) noexcept {
  CHECK(op.complete != nullptr);
  if (free_ == nullptr) make_jobs();
  Job& job = *std::exchange(free_, free_->next);
  job = Job{};
  job.op = &op;
  job.call = call;
  job.fd = fd;
  op.started = &job;
  ++in_flight_;
  queued_.add(job);
  return job;
}

void EpollRing::accept(Operation& op, int listener) noexcept {
  (void)start(op, Job::Call::kAccept, listener);
}

void EpollRing::receive(Operation& op, int fd, MutableBytes into, int flags) noexcept {
  Job& job = start(op, Job::Call::kReceive, fd);
  job.part = {into.data(), into.size()};
  job.flags = flags;
}

void EpollRing::send(Operation& op, int fd, Bytes from, int flags) noexcept {
  Job& job = start(op, Job::Call::kSend, fd);
  job.part = {const_cast<std::byte*>(from.data()), from.size()};
  job.flags = flags;
}

void EpollRing::send_message(Operation& op, int fd, const msghdr* message, int flags) noexcept {
  Job& job = start(op, Job::Call::kSend, fd);
  job.message = message;
  job.flags = flags;
}

void EpollRing::read(Operation& op, int fd, MutableBytes into, uint64_t offset) noexcept {
  Job& job = start(op, Job::Call::kRead, fd);
  job.part = {into.data(), into.size()};
  job.offset = offset;
}

void EpollRing::write(Operation& op, int fd, Bytes from, uint64_t offset, int rw_flags) noexcept {
  Job& job = start(op, Job::Call::kWrite, fd);
  job.part = {const_cast<std::byte*>(from.data()), from.size()};
  job.offset = offset;
  job.flags = rw_flags;
}

void EpollRing::read_vector(Operation& op, int fd, const iovec* parts, uint32_t count,
                            uint64_t offset) noexcept {
  Job& job = start(op, Job::Call::kRead, fd);
  job.parts = parts;
  job.part_count = count;
  job.offset = offset;
}

void EpollRing::write_vector(Operation& op, int fd, const iovec* parts, uint32_t count,
                             uint64_t offset, int rw_flags) noexcept {
  Job& job = start(op, Job::Call::kWrite, fd);
  job.parts = parts;
  job.part_count = count;
  job.offset = offset;
  job.flags = rw_flags;
}

// This engine has no driver buffers, so registered addresses are plain pointers.
void EpollRing::read_registered(Operation& op, int fd, RegisteredAddress into, uint64_t bytes,
                                uint64_t offset) noexcept {
  // NOLINTNEXTLINE(performance-no-int-to-ptr): the address is one
  read(op, fd, {reinterpret_cast<std::byte*>(into.address), bytes}, offset);
}

void EpollRing::write_registered(Operation& op, int fd, RegisteredAddress from, uint64_t bytes,
                                 uint64_t offset, int rw_flags) noexcept {
  // NOLINTNEXTLINE(performance-no-int-to-ptr): the address is one
  write(op, fd, {reinterpret_cast<const std::byte*>(from.address), bytes}, offset, rw_flags);
}

void EpollRing::sync(Operation& op, int fd, bool data_only) noexcept {
  start(op, Job::Call::kSync, fd).data_only = data_only;
}

void EpollRing::allocate(Operation& op, int fd, int mode, uint64_t offset,
                         uint64_t length) noexcept {
  Job& job = start(op, Job::Call::kAllocate, fd);
  job.flags = mode;
  job.offset = offset;
  job.length = length;
}

void EpollRing::poll(Operation& op, int fd, uint32_t events) noexcept {
  start(op, Job::Call::kPoll, fd).flags = static_cast<int>(events);
}

void EpollRing::command(Operation& op, int /*fd*/, uint32_t /*number*/, Bytes /*bytes*/,
                        uint64_t /*address*/) noexcept {
  Job& job = start(op, Job::Call::kPoll, -1);
  queued_.remove(job);
  job.end(-EOPNOTSUPP, ended_);
}

void EpollRing::cancel(Operation& target) noexcept {
  if (target.started == nullptr) return;
  Job& job = *static_cast<Job*>(target.started);
  switch (job.stage) {
    case Job::Stage::kQueued:
      queued_.remove(job);
      break;
    case Job::Stage::kAtStream:
      streams_.withdraw(job);
      break;
    case Job::Stage::kAtPool:
      // A job that a thread has started cannot be cancelled.
      if (!files_.withdraw(job)) return;
      break;
    case Job::Stage::kAtKernel:
    case Job::Stage::kEnded:
      return;
  }
  job.end(-ECANCELED, ended_);
}

Result<uint32_t> EpollRing::reserve_driver_buffers(uint32_t /*count*/) noexcept {
  return Error(Code::kUnsupported, "drivers put buffers into an io_uring only");
}

Status EpollRing::register_buffer(MutableBytes memory) noexcept {
  const auto slot = std::find_if(buffers_.begin(), buffers_.end(),
                                 [](const MutableBytes& one) { return one.empty(); });
  if (slot == buffers_.end()) {
    return Error(Code::kBusy, "the ring has as many registered buffers as it may");
  }
  *slot = memory;
  return {};
}

void EpollRing::unregister_buffer(const std::byte* memory) noexcept {
  for (MutableBytes& one : buffers_) {
    if (one.data() == memory) one = {};
  }
}

void EpollRing::submit() noexcept {
  if (running_) begin_queued();
}

void EpollRing::begin_queued() noexcept {
  while (Job* const job = queued_.take()) {
    switch (job->call) {
      case Job::Call::kRead:
      case Job::Call::kWrite:
      case Job::Call::kSync:
      case Job::Call::kAllocate:
        if (!files_.begin(*job)) streams_.begin(*job);
        break;
      default:
        streams_.begin(*job);
    }
  }
  files_.dispatch();
}

void EpollRing::complete_ended() noexcept {
  // Jobs that complete meanwhile are handled in the next round.
  Job* const last = ended_.last();
  for (bool more = last != nullptr; more;) {
    Job& job = *ended_.take();
    more = &job != last;
    Operation& op = *job.op;
    const int32_t result = job.result;
    job.op = nullptr;
    job.next = std::exchange(free_, &job);
    op.started = nullptr;
    --in_flight_;
    op.complete(op, result);
  }
}

Status EpollRing::run_once(Deadline until) noexcept {
  thread_.check();
  if (!timers_.empty()) until = until.earlier(Deadline::at(timers_.next_due()));
  running_ = true;
  begin_queued();
  files_.collect();
  TRY(streams_.wait(until, !ended_.empty()));
  files_.collect();
  for (unsigned round = 0; round < kRoundsPerTurn && !ended_.empty(); ++round) {
    complete_ended();
    begin_queued();
  }
  if (!timers_.empty()) timers_.fire_due(std::chrono::steady_clock::now());
  return {};
}

Result<std::unique_ptr<Ring>> make_epoll_ring() {
  auto ring = std::make_unique<EpollRing>();
  TRY(ring->open());
  return std::unique_ptr<Ring>(std::move(ring));
}

}  // namespace strata::ring
