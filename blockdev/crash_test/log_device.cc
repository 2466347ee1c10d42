// LogDevice: records requests and marks in order, and serves reads from the recording.
#include "blockdev/crash_test/log_device.h"

#include <sys/prctl.h>

#include <cerrno>

#include "common/base/zeros.h"

namespace strata::crash_test {
namespace {

class LogQueue final : public device::BlockQueue {
 public:
  explicit LogQueue(LogDevice& disk) noexcept : disk_(disk) {}
  void submit(device::IoRequest& request) noexcept override {
    request.complete(request, disk_.serve(request));
  }

 private:
  LogDevice& disk_;
};

}  // namespace

Result<std::unique_ptr<device::BlockQueue>> LogDevice::open_queue(ring::Ring& /*ring*/) {
  // This thread's writes to the recording must not wait for dirty pages that only it can clean.
  (void)prctl(PR_SET_IO_FLUSHER, 1, 0, 0, 0);
  return std::unique_ptr<device::BlockQueue>(std::make_unique<LogQueue>(*this));
}

int32_t LogDevice::serve(const device::IoRequest& request) {
  using device::Op;
  if (request.op == Op::kCache || request.op == Op::kBlockStatus) return -EOPNOTSUPP;
  const MutexLock lock(mutex_);
  if (health_.ok()) {
    health_ =
        request.op == Op::kRead ? content_.read(request.offset, request.buffer) : record(request);
  }
  if (health_.ok()) return 0;
  return health_.error().code == Code::kNoSpace ? -ENOSPC : -EIO;
}

Status LogDevice::record(const device::IoRequest& request) {
  TRY(record_marks());
  if (request.op == device::Op::kFlush) {
    TRY(writer_.append({.kind = EntryKind::kFlush}));
    return {};
  }
  const bool has_data = request.op == device::Op::kWrite && !is_zero(request.buffer);
  Entry entry{.kind = has_data ? EntryKind::kWrite : EntryKind::kZero,
              .fua = request.fua,
              .offset = request.offset,
              .length = device::length_of(request)};
  TRY_ASSIGN(entry.position, writer_.append(entry, has_data ? Bytes(request.buffer) : Bytes()));
  content_.apply(writer_.descriptor(), entry, entry.offset, entry.length);
  return {};
}

// A step follows a sync, whose requests have brought in the earlier marks. So steps go first.
Status LogDevice::record_marks() {
  TRY(record_lines(steps_, EntryKind::kStep));
  return record_lines(marks_, EntryKind::kMark);
}

Status LogDevice::record_lines(std::optional<harness::MarkPipe>& pipe, EntryKind kind) {
  if (!pipe) return {};
  TRY_ASSIGN(const std::vector<std::string> lines, pipe->take());
  for (const std::string& line : lines) {
    TRY(writer_.append({.kind = kind, .length = line.size()}, as_bytes(line)));
  }
  return {};
}

Status LogDevice::begin(harness::MarkPipe marks, std::optional<harness::MarkPipe> steps) {
  const MutexLock lock(mutex_);
  TRY(health_);
  TRY(writer_.append({.kind = EntryKind::kBegin}));
  marks_ = std::move(marks);
  steps_ = std::move(steps);
  return {};
}

Status LogDevice::catch_up() {
  const MutexLock lock(mutex_);
  if (health_.ok()) health_ = record_marks();
  return health_;
}

Status LogDevice::finish() {
  TRY(catch_up());
  const MutexLock lock(mutex_);
  if (marks_) TRY(marks_->check_complete());
  TRY(writer_.append({.kind = EntryKind::kEnd}));
  return {};
}

}  // namespace strata::crash_test
