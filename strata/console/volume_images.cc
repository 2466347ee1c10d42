#include "strata/console/volume_images.h"

#include <fmt/format.h>

#include <nlohmann/json.hpp>

#include "blockdev/host/unnamed_file.h"
#include "common/codec/json.h"
#include "common/io/space_ledger.h"
#include "strata/base/control_paths.h"
#include "strata/base/data_folder.h"
#include "strata/console/console_answer.h"
#include "strata/console/inner_exchange.h"
#include "strata/console/s3_target.h"

namespace strata::roof {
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

nlohmann::json job_json(const ImageJob& job) {
  return {{"job", job.number},
          {"what", job.wish.is_export ? "Export" : "Import"},
          {"volume", job.wish.volume},
          {"ended", job.ended},
          {"failed", job.failed},
          {"message", job.message},
          {"done_bytes", job.done_bytes},
          {"total_bytes", job.wish.total_bytes}};
}

// What the control API says of a volume. All outlive the task.
async::Task<Result<nlohmann::json>> describe_volume(http::Exchange& exchange,
                                                    const ImageGround& ground,
                                                    const std::string& name) {
  std::string path = fmt::format("{}/{}", kVolumesPath, name);
  CO_TRY_ASSIGN(const OwnAnswer answer,
                co_await ask_handler(ground.control, exchange, std::move(path)));
  if (answer.status >= 500) {
    co_return Error(Code::kBusy, fmt::format("the volume '{}' cannot be looked up now", name));
  }
  if (answer.status != 200) {
    co_return Error(Code::kNotFound, fmt::format("there is no volume '{}'", name));
  }
  co_return codec::parse_json(answer.body, codec::kJsonBytesMax);
}

async::Task<void> send_image(http::Exchange& exchange, const ImageGround& ground,
                             std::string name) {
  const Result<nlohmann::json> volume = co_await describe_volume(exchange, ground, name);
  if (!volume.ok()) {
    co_await respond_failure(exchange, volume.error());
    co_return;
  }
  const std::string writer = volume->value("writer", "");
  if (!writer.empty() && exchange.request().query != "while_in_use=1") {
    const std::string why = fmt::format(
        "the volume is in use for writing by {}: the copy would be of no one moment", writer);
    co_await respond_error(exchange, 409, "conflict", why);
    co_return;
  }
  auto open = [&ground, &name] { return ground.open_volume(name); };
  Result<std::unique_ptr<io::File>> file = co_await ground.pool.run(std::move(open));
  if (!file.ok()) {
    co_await respond_failure(exchange, file.error());
    co_return;
  }
  const auto size = volume->value("size_bytes", uint64_t{0});
  http::ResponseHead head;
  head.fields.add("content-type", "application/octet-stream");
  head.fields.add("content-disposition", attachment_named(name + ".raw"));
  head.fields.add("cache-control", "no-store");
  FileSource body(ground.pool, std::move(*file), size);
  // A client that is gone needs no answer.
  (void)co_await exchange.respond_stream(std::move(head), size, body);
}

// The body into the file, as far as the filesystem has room.
async::Task<Status> receive_image(http::Exchange& exchange, const ImageGround& ground,
                                  const host::UnnamedFile& file) {
  uint64_t at = 0;
  while (true) {
    CO_TRY_ASSIGN(const Bytes piece, co_await exchange.body().next());
    if (piece.empty()) co_return Status();
    auto work = [&ground, &file, piece, at]() -> Status {
      TRY_ASSIGN(const io::Space space, ground.files.space(ground.data));
      if (space.available_bytes < io::kReserveBytes + piece.size()) {
        return Error(Code::kNoSpace, "the server's disk has no room for the image");
      }
      TRY_ASSIGN(const auto target, ground.files.open(file.path(), {.write = true}));
      return target->write_at(at, piece);
    };
    CO_TRY(co_await ground.pool.run(std::move(work)));
    at += piece.size();
  }
}

async::Task<Status> import_body(http::Exchange& exchange, const ImageGround& ground,
                                const std::string& name) {
  constexpr mode_t kOwnerOnly = 0600;
  constexpr std::string_view kSize = "size_bytes=";
  const std::string folder = volumes_path(ground.data);
  CO_TRY_ASSIGN(const host::UnnamedFile file,
                host::UnnamedFile::create(
                    folder, fmt::format(".incoming-{}.part", exchange.request_id()), kOwnerOnly));
  CO_TRY(co_await receive_image(exchange, ground, file));
  ImageWish wish;
  wish.volume = name;
  wish.place = file.path();
  const std::string_view query = exchange.request().query;
  if (query.starts_with(kSize)) {
    wish.size_bytes = parse_u64(query.substr(0, query.find('&')).substr(kSize.size())).value_or(0);
  }
  // Only its name tells a fixed VHD that is cut short from a raw image.
  if (query.ends_with("format=vhd")) wish.format = "vhd";
  auto work = [&ground, &wish] { return ground.jobs.import_now(wish); };
  co_return co_await ground.pool.run(std::move(work));
}

Result<nlohmann::json> start_job(const ImageGround& ground, const std::string& text,
                                 uint64_t volume_bytes) {
  TRY_ASSIGN(ImageWish wish, read_image_wish(text));
  if (wish.is_export) wish.total_bytes = volume_bytes;
  TRY_ASSIGN(const uint64_t job, ground.jobs.start(std::move(wish)));
  return nlohmann::json{{"job", job}};
}

async::Task<void> begin_job(http::Exchange& exchange, const ImageGround& ground) {
  const Result<std::string> body =
      co_await http::read_all(exchange.body(), codec::kJsonRequestBytesMax);
  const Result<ImageWish> wish =
      body.ok() ? read_image_wish(*body) : Result<ImageWish>(body.error());
  if (!wish.ok()) {
    co_await respond_failure(exchange, wish.error());
    co_return;
  }
  uint64_t volume_bytes = 0;
  if (wish->is_export) {
    const Result<nlohmann::json> volume = co_await describe_volume(exchange, ground, wish->volume);
    if (!volume.ok()) {
      co_await respond_failure(exchange, volume.error());
      co_return;
    }
    volume_bytes = volume->value("size_bytes", uint64_t{0});
  }
  auto work = [&] { return start_job(ground, *body, volume_bytes); };
  const Result<nlohmann::json> begun = co_await ground.pool.run(std::move(work));
  if (begun.ok()) {
    co_await respond_json(exchange, 202, *begun);
  } else {
    co_await respond_failure(exchange, begun.error());
  }
}

}  // namespace

async::Task<void> answer_image_jobs(http::Exchange& exchange, const ImageGround& ground) {
  if (exchange.request().method == "POST") {
    co_await begin_job(exchange, ground);
    co_return;
  }
  auto work = [&ground] { return ground.jobs.list(); };
  const std::vector<ImageJob> jobs = co_await ground.pool.run(std::move(work));
  nlohmann::json told;
  told["jobs"] = nlohmann::json::array();
  for (const ImageJob& job : jobs) told["jobs"].push_back(job_json(job));
  co_await respond_json(exchange, 200, told);
}

async::Task<void> answer_volume_image(http::Exchange& exchange, const ImageGround& ground) {
  std::string name = volume_in_path(exchange.request().path);
  if (name.empty()) {
    co_await respond_error(exchange, 404, "not_found", "a volume has an image and nothing else");
    co_return;
  }
  if (exchange.request().method != "PUT") {
    co_await send_image(exchange, ground, std::move(name));
    co_return;
  }
  const Status done = co_await import_body(exchange, ground, name);
  if (!done.ok()) {
    co_await respond_failure(exchange, done.error());
    co_return;
  }
  const Result<nlohmann::json> volume = co_await describe_volume(exchange, ground, name);
  if (volume.ok()) {
    co_await respond_json(exchange, 201, *volume);
  } else {
    co_await respond_failure(exchange, volume.error());
  }
}

}  // namespace strata::roof
