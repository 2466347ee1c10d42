// Runs imports and exports as child processes, and tracks their progress.
#include "strata/console/image_jobs.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <nlohmann/json.hpp>

#include "blockdev/export/host/command.h"
#include "blockdev/export/host/image_source.h"
#include "blockdev/export/host/image_target.h"
#include "common/base/codec/json.h"
#include "common/base/strings.h"
#include "strata/base/comparison_package.h"
#include "strata/base/terminal.h"
#include "strata/routes/volumes.h"

namespace strata::app {
namespace {

constexpr size_t kJobOutputBytesMax = 64 * kKiB;

struct ImageJobRequest {
  ImageJobSpec spec;
  std::string action, file, source;
  routes::VolumeLocation on{};
  JSON_FIELDS(ImageJobRequest, required(action), required(spec.volume), file, source, spec.format,
              spec.size_bytes, on, spec.while_in_use)
};

// Accepts the catalogue's volume names, none of which can be mistaken for an option.
Status check_image_volume(std::string_view name) {
  if (!name.empty() && is_alphanumeric(name.front()) && is_alphanumeric_or(name, "_-.")) return {};
  return Error(Code::kInvalidArgument, "a volume's name has letters, digits, '.', '_' and '-'");
}

}  // namespace

Result<ImageJobSpec> parse_image_job(std::string_view json) {
  TRY_ASSIGN(const nlohmann::json tree, codec::parse_json(json, codec::kJsonRequestBytesMax));
  TRY_ASSIGN(const auto request, codec::read_json<ImageJobRequest>(tree));
  if (!is_one_of(request.action, {"import", "export"})) {
    return Error(Code::kInvalidArgument, "an action is import or export");
  }
  ImageJobSpec spec = request.spec;
  spec.is_export = request.action == "export";
  spec.location = spec.is_export ? request.file : request.source;
  spec.on_ceph = request.on == routes::VolumeLocation::kCeph;
  TRY(check_image_volume(spec.volume));
  const bool is_url = spec.location.starts_with("http://") || spec.location.starts_with("https://");
  if (!spec.location.starts_with('/') && (spec.is_export || !is_url)) {
    return Error(Code::kInvalidArgument, spec.is_export
                                             ? "the path of a file begins with /"
                                             : "a source is a path that begins with /, or a URL");
  }
  const auto formats = spec.is_export ? host::export_format_names() : host::image_format_names();
  if (spec.format != "auto" && !is_one_of(spec.format, formats)) {
    return Error(Code::kInvalidArgument,
                 fmt::format("a format is auto, {}", fmt::join(formats, ", ")));
  }
  return spec;
}

std::vector<std::string> ImageJobs::command(const ImageJobSpec& spec) const {
  std::vector<std::string> words = {
      own_program(), "volume",      spec.is_export ? "export" : "import",
      spec.volume,   spec.location, "--format",
      spec.format,   "--data",      data_};
  if (spec.is_export && spec.while_in_use) words.emplace_back("--while-in-use");
  // The command has the server's rights, and whoever uses the console does not.
  if (!spec.is_export) words.emplace_back("--self-contained");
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
  return host::with_file_name(Error(Code::kInvalidArgument, last_message(done.errors)),
                              spec.location, "the uploaded file");
}

void ImageJobs::stop() {
  const MutexLock lock(mutex_);
  for (Running& one : jobs_) {
    one.program.end();
    refresh(one);
  }
}

}  // namespace strata::app
