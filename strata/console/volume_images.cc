// Streams volume images to and from the browser, and starts and lists image jobs.
#include "strata/console/volume_images.h"

#include <fmt/format.h>

#include <nlohmann/json.hpp>

#include "blockdev/export/host/local_image.h"
#include "common/base/codec/json.h"
#include "strata/base/data_folder.h"
#include "strata/console/console_response.h"
#include "strata/console/s3_target.h"
#include "strata/routes/volumes.h"

namespace strata::app {
namespace {

constexpr size_t kPieceBytes = 1 * kMiB;
constexpr std::string_view kImageEnding = "/image";

// A volume, piece by piece; each read waits on a pool thread.
class FileSource final : public async::ByteSource {
 public:
  FileSource(async::BlockingPool& pool, std::unique_ptr<io::File> file, uint64_t length)
      : pool_(pool), file_(std::move(file)), left_(length), buffer_(kPieceBytes) {}
  [[nodiscard]] async::Task<Result<Bytes>> next() override {
    const size_t wanted = std::min<uint64_t>(left_, buffer_.size());
    if (wanted == 0) co_return Bytes();
    auto work = [this, wanted] { return file_->read_at(at_, MutableBytes(buffer_).first(wanted)); };
    CO_TRY_ASSIGN(const size_t got, co_await pool_.run(std::move(work)));
    if (got == 0) co_return Error(Code::kIo, "a volume became shorter while it was read");
    at_ += got;
    left_ -= got;
    co_return Bytes(buffer_).first(got);
  }
  [[nodiscard]] bool ended() const noexcept override { return left_ == 0; }

 private:
  async::BlockingPool& pool_;
  const std::unique_ptr<io::File> file_;
  uint64_t at_ = 0;
  uint64_t left_;
  ByteVector buffer_;
};

// NAME of /console/volumes/NAME/image; empty for other paths.
std::string volume_in_path(std::string_view path) {
  path.remove_prefix(kVolumeImagesPath.size());
  if (!path.starts_with('/') || !path.ends_with(kImageEnding)) return {};
  path.remove_prefix(1);
  if (path.size() <= kImageEnding.size()) return {};
  path.remove_suffix(kImageEnding.size());
  return path.find('/') == std::string_view::npos ? std::string(path) : std::string();
}

// Asks the control API. The arguments outlive the task.
async::Task<Result<routes::Volume>> look_up_volume(const ImageDeps& deps, const std::string& name) {
  async::MemorySource nothing{Bytes()};
  gateway::ResponseTask asked =
      deps.control.call(gateway::Channel::kConsole, "GET",
                        fmt::format("{}/{}", routes::kListVolumes.info.path, name), nothing);
  CO_TRY_ASSIGN(const gateway::Response response, co_await std::move(asked));
  if (response.head.status >= 500) {
    co_return Error(Code::kBusy, fmt::format("the volume '{}' cannot be looked up now", name));
  }
  if (response.head.status != 200) {
    co_return Error(Code::kNotFound, fmt::format("there is no volume '{}'", name));
  }
  co_return codec::decode_json<routes::Volume>(response.body, codec::kOwnJson);
}

gateway::ResponseTask send_image(const gateway::Request& request, const ImageDeps& deps,
                                 std::string name) {
  CO_TRY_ASSIGN(const routes::Volume volume, co_await look_up_volume(deps, name));
  const std::string& writer = volume.writer;
  if (!writer.empty() && request.head.query != "while_in_use=1") {
    co_return Error(
        Code::kConflict,
        fmt::format("the volume is in use for writing by {}: the copy would be of no one moment",
                    writer));
  }
  auto open = [&deps, &name] { return deps.open_volume(name); };
  CO_TRY_ASSIGN(std::unique_ptr<io::File> file, co_await deps.pool.run(std::move(open)));
  gateway::Response response = gateway::text_response(200, "application/octet-stream", {});
  response.head.headers.add("content-disposition", attachment_named(name + ".raw"));
  response.head.headers.add("cache-control", "no-store");
  response.length = volume.size_bytes;
  response.stream = std::make_unique<FileSource>(deps.pool, std::move(file), *response.length);
  co_return std::move(response);
}

// Writes the body to the file, without its zeroes, as long as the filesystem has space.
async::Task<Status> receive_image(async::ByteSource& body, const ImageDeps& deps,
                                  const std::string& folder, host::UnnamedFile& file) {
  uint64_t at = 0;
  while (true) {
    CO_TRY_ASSIGN(const Bytes piece, co_await body.next());
    auto work = [&folder, &file, piece, at] {
      return piece.empty() ? file.set_size(at) : host::write_sparse(file, folder, at, piece);
    };
    CO_TRY(co_await deps.pool.run(std::move(work)));
    if (piece.empty()) co_return Status();
    at += piece.size();
  }
}

gateway::ResponseTask import_body(const gateway::Request& request, const ImageDeps& deps,
                                  std::string name) {
  constexpr mode_t kOwnerOnly = 0600;
  constexpr std::string_view kSize = "size_bytes=";
  const std::string folder = volumes_path(deps.data);
  CO_TRY_ASSIGN(
      host::UnnamedFile file,
      host::UnnamedFile::create(folder, fmt::format(".incoming-{}.part", request.id), kOwnerOnly));
  CO_TRY(co_await receive_image(request.body, deps, folder, file));
  ImageJobSpec spec;
  spec.volume = name;
  spec.location = file.path();
  const std::string_view query = request.head.query;
  if (query.starts_with(kSize)) {
    spec.size_bytes = parse_u64(query.substr(0, query.find('&')).substr(kSize.size())).value_or(0);
  }
  spec.on_ceph = query.find("on=ceph") != std::string_view::npos;
  // Only the file name distinguishes a truncated fixed VHD from a raw image.
  if (query.ends_with("format=vhd")) spec.format = "vhd";
  auto work = [&deps, &spec] { return deps.jobs.import_now(spec); };
  CO_TRY(co_await deps.pool.run(std::move(work)));
  CO_TRY_ASSIGN(const routes::Volume volume, co_await look_up_volume(deps, name));
  co_return json_response(201, codec::write_json(volume));
}

gateway::ResponseTask begin_job(const gateway::Request& request, const ImageDeps& deps) {
  CO_TRY_ASSIGN(const std::string body,
                co_await http::read_all(request.body, codec::kJsonRequestBytesMax));
  CO_TRY_ASSIGN(ImageJobSpec spec, parse_image_job(body));
  if (spec.is_export) {
    CO_TRY_ASSIGN(const routes::Volume volume, co_await look_up_volume(deps, spec.volume));
    spec.total_bytes = volume.size_bytes;
  }
  auto work = [&] {
    return deps.all_jobs.add([&](uint64_t number) { return deps.jobs.start(number, spec); });
  };
  CO_TRY_ASSIGN(const uint64_t job, co_await deps.pool.run(std::move(work)));
  nlohmann::json reply;
  reply["job"] = job;
  co_return json_response(202, reply);
}

gateway::ResponseTask list_jobs(const ImageDeps& deps) {
  auto work = [&deps] { return deps.all_jobs.list(); };
  CO_TRY_ASSIGN(const std::vector<sessions::Job> jobs, co_await deps.pool.run(std::move(work)));
  nlohmann::json reply;
  reply["jobs"] = nlohmann::json::array();
  for (const sessions::Job& job : jobs) {
    CO_TRY_ASSIGN(nlohmann::json one, codec::parse_json(job.text, codec::kJsonBytesMax));
    if (job.state == sessions::JobState::kLost) {
      one["ended"] = one["failed"] = true;
      one["message"] = "the server that made the copy no longer answers";
    }
    reply["jobs"].push_back(std::move(one));
  }
  co_return json_response(200, reply);
}

}  // namespace

gateway::ResponseTask handle_image_jobs(const gateway::Request& request, const ImageDeps& deps) {
  return request.head.method == "POST" ? begin_job(request, deps) : list_jobs(deps);
}

gateway::ResponseTask handle_volume_image(const gateway::Request& request, const ImageDeps& deps) {
  const std::string name = volume_in_path(request.head.path);
  if (name.empty()) co_return Error(Code::kNotFound, "a volume has an image and nothing else");
  gateway::ResponseTask work = request.head.method == "PUT" ? import_body(request, deps, name)
                                                            : send_image(request, deps, name);
  Result<gateway::Response> response = co_await std::move(work);
  co_return std::move(response);
}

}  // namespace strata::app
