// AttachmentStore: reads, writes and locks the records in DATA/attached.
#include "blockdev/export/host/attachment.h"

#include <fcntl.h>
#include <fmt/format.h>
#include <sys/stat.h>
#include <unistd.h>

#include <filesystem>

#include "common/base/bytes.h"
#include "common/base/unique_fd.h"

namespace strata::host {
namespace {

namespace fs = std::filesystem;

constexpr uint64_t kStateBytesMax = 64 * kKiB;

}  // namespace

AttachmentStore::AttachmentStore(io::FileSystem& files, const std::string& data)
    : files_(files), data_(data), folder_(real_path(data + "/attached")) {}

std::string AttachmentStore::path(const std::string& volume, std::string_view ending) const {
  return fmt::format("{}/{}{}", folder_, volume, ending);
}

std::string AttachmentStore::disk_path(const std::string& volume) const {
  return path(volume, ".disk");
}

std::string AttachmentStore::log_path(const std::string& volume) const {
  return path(volume, ".log");
}

Result<std::unique_ptr<io::FileLock>> AttachmentStore::lock(const std::string& volume) {
  TRY(io::create_directories(files_, folder_));
  auto lock = files_.lock(path(volume, ".lock"));
  if (!lock.ok() && lock.error().code == Code::kConflict) {
    return Error(Code::kConflict,
                 fmt::format("the volume '{}' is being attached or detached just now", volume));
  }
  return lock;
}

Result<std::optional<Attachment>> AttachmentStore::load(const std::string& volume) {
  const auto bytes = io::read_file(files_, path(volume, ".json"), kStateBytesMax);
  if (!bytes.ok() && bytes.error().code == Code::kNotFound) return std::optional<Attachment>();
  if (!bytes.ok()) return bytes.error();
  TRY_ASSIGN(Attachment out, codec::decode_json<Attachment>(as_text(*bytes), codec::kOwnJson));
  return std::optional<Attachment>(std::move(out));
}

Status AttachmentStore::save(const Attachment& attachment) {
  const std::string text = codec::encode_json(attachment, 2) + "\n";
  const std::string temporary = path(attachment.volume, ".json.tmp");
  (void)files_.remove_file(temporary);
  // Exclusive, so that the file that is given away is a new one, never the target of a link.
  TRY_ASSIGN(const auto file,
             files_.open(temporary, {.write = true, .create = true, .exclusive = true}));
  share_with_server(*file);
  TRY(file->write_at(0, as_bytes(text)));
  TRY(file->sync());
  TRY(files_.rename(temporary, path(attachment.volume, ".json")));
  return files_.sync_directory(folder_);
}

// Where this fails, the server says that it cannot read the record.
void AttachmentStore::share_with_server(io::File& record) const {
  struct stat data{};
  if (stat(data_.c_str(), &data) != 0 || data.st_uid == geteuid()) return;
  const UniqueFd folder(
      open((data_ + "/attached").c_str(), O_RDONLY | O_DIRECTORY | O_NOFOLLOW | O_CLOEXEC));
  if (!folder.valid() || fchown(record.descriptor(), data.st_uid, data.st_gid) != 0) return;
  (void)fchmod(folder.get(), 0755);
}

std::vector<Attachment> AttachmentStore::all() {
  std::vector<Attachment> out;
  const auto names = files_.list(folder_);
  if (!names.ok()) return out;
  constexpr std::string_view kEnding = ".json";
  for (const std::string& name : *names) {
    if (!name.ends_with(kEnding)) continue;
    auto known = load(name.substr(0, name.size() - kEnding.size()));
    if (known.ok() && *known) out.push_back(std::move(**known));
  }
  return out;
}

Status AttachmentStore::remove_if_there(const std::string& file) {
  const Status removed = files_.remove_file(file);
  return removed.ok() || removed.error().code == Code::kNotFound ? Status() : removed;
}

Status AttachmentStore::remove_served_file(const std::string& volume) {
  TRY(remove_if_there(disk_path(volume)));
  return remove_if_there(log_path(volume));
}

Status AttachmentStore::forget(const std::string& volume) {
  TRY(remove_served_file(volume));
  TRY(remove_if_there(path(volume, ".json.tmp")));
  TRY(remove_if_there(path(volume, ".json")));
  return files_.sync_directory(folder_);
}

std::string real_path(const std::string& path) {
  std::error_code failed;
  const fs::path absolute = fs::absolute(path).lexically_normal();
  fs::path real = fs::weakly_canonical(absolute, failed);
  if (failed) real = absolute;
  std::string out = real.string();
  if (out.size() > 1 && out.ends_with('/')) out.pop_back();
  return out;
}

}  // namespace strata::host
