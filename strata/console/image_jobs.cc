// Runs imports and exports as child processes, and tracks their progress.
#include "strata/console/image_jobs.h"

#include <fmt/format.h>

#include <algorithm>
#include <nlohmann/json.hpp>

#include "blockdev/export/host/command.h"
#include "common/base/codec/json.h"
#include "strata/base/comparison_package.h"
#include "strata/control/control_volumes.h"

namespace strata::app {
namespace {

constexpr size_t kJobOutputBytesMax = 64 * kKiB;

// The process's last message, without the program name in front.
std::string last_message(std::string_view text) {
  constexpr std::string_view kOwnName = "strata: ";
  while (text.ends_with('\n')) text.remove_suffix(1);
  std::string_view line = text.substr(text.rfind('\n') + 1);
  if (line.starts_with(kOwnName)) line.remove_prefix(kOwnName.size());
  return std::string(line);
}

// Accepts the catalogue's volume names, none of which can be mistaken for an option.
Status check_image_volume(std::string_view name) {
  constexpr std::string_view kPlain =
      "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789_-.";
  const bool good = !name.empty() && name.find_first_not_of(kPlain) == std::string_view::npos &&
                    name.find_first_of("_-.") != 0;
  if (good) return {};
  return Error(Code::kInvalidArgument, "a volume's name has letters, digits, '.', '_' and '-'");
}

}  // namespace

Result<ImageJobSpec> parse_image_job(std::string_view json) {
  TRY_ASSIGN(const nlohmann::json request, codec::parse_json(json, codec::kJsonRequestBytesMax));
  ImageJobSpec spec;
  TRY_ASSIGN(const std::string action, codec::json_string(request, "action"));
  if (action != "import" && action != "export") {
    return Error(Code::kInvalidArgument, "an action is import or export");
  }
  spec.is_export = action == "export";
  TRY_ASSIGN(spec.volume, codec::json_string(request, "volume"));
  TRY(check_image_volume(spec.volume));
  TRY_ASSIGN(spec.location, codec::json_string(request, spec.is_export ? "file" : "source"));
  const bool is_url = spec.location.starts_with("http://") || spec.location.starts_with("https://");
  if (!spec.location.starts_with('/') && (spec.is_export || !is_url)) {
    return Error(Code::kInvalidArgument, spec.is_export
                                             ? "the path of a file begins with /"
                                             : "a source is a path that begins with /, or a URL");
  }
  if (request.contains("format")) {
    TRY_ASSIGN(spec.format, codec::json_string(request, "format"));
  }
  const bool only_read = !spec.is_export && (spec.format == "vhd" || spec.format == "vmdk");
  if (!only_read && spec.format != "auto" && spec.format != "raw" && spec.format != "qcow2") {
    return Error(Code::kInvalidArgument,
                 "a format is auto, raw or qcow2; of an import also vhd or vmdk");
  }
  if (request.contains("size_bytes")) {
    TRY_ASSIGN(spec.size_bytes, codec::json_u64(request, "size_bytes"));
  }
  TRY_ASSIGN(spec.on_ceph, wants_ceph(request));
  TRY_ASSIGN(spec.while_in_use, codec::json_flag(request, "while_in_use"));
  return spec;
}

std::vector<std::string> ImageJobs::command(const ImageJobSpec& spec) const {
  std::vector<std::string> words = {
      own_program(), "volume",      spec.is_export ? "export" : "import",
      spec.volume,   spec.location, "--format",
      spec.format,   "--data",      data_};
  if (spec.is_export && spec.while_in_use) words.emplace_back("--while-in-use");
  if (!spec.is_export && spec.on_ceph) words.emplace_back("--on=ceph");
  if (!spec.is_export && spec.size_bytes > 0) {
    words.emplace_back("--size");
    words.push_back(std::to_string(spec.size_bytes));
  }
  return words;
}

Status ImageJobs::start(uint64_t number, ImageJobSpec spec) {
  const MutexLock lock(mutex_);
  for (Running& one : jobs_) refresh(one);
  const auto running =
      std::ranges::count(jobs_, false, [](const Running& r) { return r.job.ended; });
  if (static_cast<size_t>(running) >= kRunningMax) {
    return Error(Code::kBusy, fmt::format("{} images are being copied; wait for one", running));
  }
  if (!spec.is_export && spec.total_bytes == 0) {
    const Result<io::FileInfo> source = files_.info(spec.location);
    if (source.ok()) spec.total_bytes = source->size_bytes;
  }
  Running next;
  next.job.number = number;
  next.job.what = spec.is_export ? "Export" : "Import";
  next.log = io::join_path(data_, fmt::format("image-job-{}.log", next.job.number));
  (void)files_.remove_file(next.log);  // of a server that was killed
  TRY_ASSIGN(next.program, host::ChildProgram::start(command(spec), next.log));
  next.job.spec = std::move(spec);
  jobs_.push_front(std::move(next));
  if (jobs_.size() > sessions::JobList::kKeptMax && jobs_.back().job.ended) jobs_.pop_back();
  return {};
}

void ImageJobs::refresh(Running& one) {
  if (one.job.ended) return;
  const std::optional<int> status = one.program.status();
  if (!status) {
    one.job.done_bytes = one.program.bytes_written();
    if (one.job.spec.total_bytes > 0) {
      one.job.done_bytes = std::min(one.job.done_bytes, one.job.spec.total_bytes);
    }
    return;
  }
  one.job.ended = true;
  one.job.failed = *status != 0;
  if (!one.job.failed) one.job.done_bytes = one.job.spec.total_bytes;
  const Result<ByteVector> output = io::read_file(files_, one.log, kJobOutputBytesMax);
  if (output.ok()) one.job.message = last_message(as_text(*output));
  // It was killed, or the disk had no space for its message.
  if (one.job.failed && one.job.message.empty()) {
    one.job.message = fmt::format("the copy ended with status {}", *status);
  }
  (void)files_.remove_file(one.log);
}

std::vector<sessions::Job> ImageJobs::list() {
  const MutexLock lock(mutex_);
  std::vector<sessions::Job> out;
  for (Running& one : jobs_) {
    refresh(one);
    const ImageJob& job = one.job;
    out.push_back({job.number,
                   job.ended ? sessions::JobState::kEnded : sessions::JobState::kRunning,
                   codec::encode_json(job)});
  }
  return out;
}

Status ImageJobs::import_now(const ImageJobSpec& spec) const {
  TRY_ASSIGN(const host::CommandOutput done, host::run_command(command(spec), host::kCopyTime));
  if (done.status == 0) return {};
  return Error(Code::kInvalidArgument, last_message(done.errors));
}

void ImageJobs::stop() {
  const MutexLock lock(mutex_);
  for (Running& one : jobs_) {
    one.program.end();
    refresh(one);
  }
}

}  // namespace strata::app
