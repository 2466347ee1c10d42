// Names, reads and replaces the files of saved states.
#include "objstore/services/states/state_folder.h"

#include <fmt/format.h>

#include <algorithm>

#include "common/base/log.h"
#include "common/base/parse.h"
#include "common/base/strings.h"

namespace strata::states {
namespace {

constexpr std::string_view kStateSuffix = ".state";
constexpr std::string_view kLooseSuffix = ".loose";

Status ok_if_missing(Status status) {
  if (!status.ok() && status.error().code == Code::kNotFound) return {};
  return status;
}

}  // namespace

Status check_state_name(std::string_view name) {
  const bool fits = !name.empty() && name.size() <= kNameBytesMax;
  if (fits && name.front() != '.' && is_alphanumeric_or(name, "._-")) return {};
  return Error(Code::kInvalidArgument,
               fmt::format("the name of a state has 1 to {} characters of a-z A-Z 0-9 . _ -, and "
                           "does not begin with a dot",
                           kNameBytesMax));
}

std::string StateFolder::state_path(const std::string& name) const {
  return io::join_path(path_, name).append(kStateSuffix);
}

std::string StateFolder::loose_path(uint64_t number) const {
  return io::join_path(path_, std::to_string(number)).append(kLooseSuffix);
}

std::string StateFolder::new_loose_path() {
  loose_.push_back(loose_.empty() ? 1 : loose_.back() + 1);
  return loose_path(loose_.back());
}

Result<std::vector<std::string>> StateFolder::open() {
  std::vector<std::string> names;
  const Result<std::vector<std::string>> listed = files_.list(path_);
  if (!listed.ok() && listed.error().code == Code::kNotFound) return names;
  if (!listed.ok()) return listed.error();
  for (const std::string& file : *listed) {
    const std::string stem = file.substr(0, file.rfind('.'));
    const std::optional<uint64_t> number = parse_u64(stem);
    if (file.ends_with(kStateSuffix) && check_state_name(stem).ok()) names.push_back(stem);
    if (file.ends_with(kLooseSuffix) && number) loose_.push_back(*number);
    if (file.ends_with(io::kTemporarySuffix) &&
        (stem.ends_with(kStateSuffix) || stem.ends_with(kLooseSuffix))) {
      TRY(files_.remove_file(io::join_path(path_, file)));
    }
  }
  std::ranges::sort(loose_);
  // A killed server may have left a rename unflushed, on which drops will now rely.
  TRY(files_.sync_directory(path_));
  return names;
}

Result<Manifest> StateFolder::read(const std::string& name) {
  TRY_ASSIGN(const ByteVector bytes, io::read_file(files_, state_path(name), kMemoryBytesMax));
  return read_manifest(read_from(bytes));
}

Status StateFolder::write(const std::string& name, const Manifest& manifest) {
  TRY(io::create_directories(files_, path_));
  return io::write_file_atomic(files_, state_path(name), as_bytes(encode_manifest(manifest)));
}

Status StateFolder::remove(const std::string& name) {
  TRY(ok_if_missing(files_.rename(state_path(name), new_loose_path())));
  return ok_if_missing(files_.sync_directory(path_));
}

Status StateFolder::add_loose(std::span<const PlacedBlob> blobs) {
  if (blobs.empty()) return {};
  TRY(io::create_directories(files_, path_));
  return io::write_file_atomic(files_, new_loose_path(), as_bytes(encode_blob_list(blobs)));
}

Result<std::vector<PlacedBlob>> StateFolder::read_loose() {
  std::vector<PlacedBlob> all;
  for (const uint64_t number : loose_) {
    const std::string path = loose_path(number);
    const Result<ByteVector> bytes = io::read_file(files_, path, kMemoryBytesMax);
    if (!bytes.ok() && bytes.error().code == Code::kNotFound) continue;
    if (!bytes.ok()) return bytes.error();
    Result<std::vector<PlacedBlob>> blobs = read_blob_list(read_from(*bytes));
    if (blobs.ok()) {
      std::ranges::move(*blobs, std::back_inserter(all));
    } else {
      log::warning("state.space_lost", {{"path", path}, {"error", blobs.error().to_string()}});
    }
  }
  return all;
}

// Without a flush: a list that comes back after a power cut does no harm.
Status StateFolder::forget_loose() {
  for (; !loose_.empty(); loose_.pop_back()) {
    TRY(ok_if_missing(files_.remove_file(loose_path(loose_.back()))));
  }
  return {};
}

}  // namespace strata::states
