// Reads and writes the metadata copies in ROOT.known.
#include "blockdev/volume/known_volumes.h"

#include "blockdev/volume/catalog.h"
#include "common/base/log.h"

namespace strata::volume {
namespace {

constexpr std::string_view kCopyEnding = ".metadata";

}  // namespace

std::string KnownVolumes::path(const std::string& name) const {
  return io::join_path(folder_, name).append(kCopyEnding);
}

Result<std::vector<std::string>> KnownVolumes::names() const {
  std::vector<std::string> out;
  const auto listed = files_.list(folder_);
  if (!listed.ok() && listed.error().code == Code::kNotFound) return out;
  if (!listed.ok()) return listed.error();
  for (const std::string& file : *listed) {
    if (!file.ends_with(kCopyEnding)) continue;
    std::string name = file.substr(0, file.size() - kCopyEnding.size());
    if (check_volume_name(name).ok()) out.push_back(std::move(name));
  }
  return out;
}

Result<Metadata> KnownVolumes::read(const std::string& name) const {
  TRY_ASSIGN(const ByteVector bytes, io::read_file(files_, path(name), kMetadataBytesMax));
  TRY_ASSIGN(Metadata metadata, decode_metadata(bytes));
  if (metadata.name == name) return metadata;
  return Error(Code::kCorrupt, path(name) + " belongs to another volume");
}

void KnownVolumes::keep(const Metadata& metadata) const {
  const std::string text = encode_metadata(metadata);
  const auto there = read(metadata.name);
  if (there.ok() && encode_metadata(*there) == text) return;
  Status kept = io::create_directories(files_, folder_);
  if (kept.ok()) kept = io::write_file_atomic(files_, path(metadata.name), as_bytes(text));
  if (kept.ok()) return;
  log::warning("volume.metadata_not_copied",
               {{"volume", metadata.name}, {"error", kept.error().message}});
}

Status KnownVolumes::forget(const std::string& name) const {
  const Status removed = files_.remove_file(path(name));
  if (removed.ok()) return files_.sync_directory(folder_);
  return removed.error().code == Code::kNotFound ? Status() : removed;
}

}  // namespace strata::volume
