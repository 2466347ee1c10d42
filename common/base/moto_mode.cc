// Holds the settings of moto mode, and writes its report.
#include "common/base/moto_mode.h"

#include <fcntl.h>
#include <unistd.h>

#include <atomic>
#include <cerrno>
#include <set>
#include <utility>

#include "common/base/escape.h"
#include "common/base/mutex.h"
#include "common/base/unique_fd.h"

namespace strata::moto_mode {
namespace {

constexpr std::string_view kWaivable = "waivable";  // the name of an error's value
constexpr size_t kWhatBytesMax = 512;
constexpr size_t kRecentLinesMax = 1024;

// Several servers may append to one file. Its reader appends too, after each test, so a line is
// repeated only if somebody else has written since.
class Report {
 public:
  Status open(const std::string& path) {
    const MutexLock lock(mutex_);
    if (path == path_) return {};
    UniqueFd file;
    if (!path.empty()) {
      file.reset(::open(path.c_str(), O_WRONLY | O_APPEND | O_NONBLOCK | O_CLOEXEC));
      if (!file.valid()) return errno_error(errno, path);
    }
    file_ = std::move(file);
    path_ = path;
    recent_.clear();
    return {};
  }

  Status add(std::string_view what) {
    std::string line = escape_text(what.substr(0, kWhatBytesMax)) + '\n';
    const MutexLock lock(mutex_);
    if (!file_.valid()) return {};
    const off_t end = ::lseek(file_.get(), 0, SEEK_END);
    if (end != own_end_ || recent_.size() == kRecentLinesMax) recent_.clear();
    if (recent_.contains(line)) return {};
    const ssize_t written = ::write(file_.get(), line.data(), line.size());
    if (written != std::ssize(line)) return errno_error(written < 0 ? errno : ENOSPC, path_);
    own_end_ = end + written;
    recent_.insert(std::move(line));
    return {};
  }

 private:
  Mutex mutex_;
  std::string path_ GUARDED_BY(mutex_);
  UniqueFd file_ GUARDED_BY(mutex_);
  off_t own_end_ GUARDED_BY(mutex_) = 0;
  std::set<std::string> recent_ GUARDED_BY(mutex_);
};

struct Mode {
  std::atomic<bool> on{false};
  std::atomic<bool> lenient{false};
  std::atomic<bool> ever_lenient{false};
  std::atomic<uint64_t> part_bytes_min{UINT64_MAX};
  Report report;
};

Mode& the_mode() noexcept {
  static Mode mode;
  return mode;
}

}  // namespace

Status configure(const Settings& settings) {
  Mode& mode = the_mode();
  TRY(mode.report.open(settings.report));
  mode.on = true;
  if (settings.lenient) mode.ever_lenient = true;
  mode.lenient = settings.lenient;
  mode.part_bytes_min = settings.part_bytes_min.value_or(UINT64_MAX);
  return {};
}

bool is_on() noexcept {
  return the_mode().on;
}

bool is_lenient() noexcept {
  return the_mode().lenient;
}

bool was_lenient() noexcept {
  return the_mode().ever_lenient;
}

bool takes_part_of(uint64_t bytes) noexcept {
  return bytes >= the_mode().part_bytes_min;
}

Status waive(Error refusal, std::string_view what) {
  if (is_lenient()) return the_mode().report.add(what);
  return std::move(refusal).with(kWaivable, "");
}

std::string_view advice_for(const Error& error) noexcept {
  if (!is_on() || error.find(kWaivable) == nullptr) return {};
  return "AWS refuses this, but moto takes it. To make Strata take it, set MOTO_STRATA_LENIENT=1, "
         "or import mock_aws from moto and run pytest --strata-moto. Neither works with "
         "--strata-moto-strict.";
}

}  // namespace strata::moto_mode
