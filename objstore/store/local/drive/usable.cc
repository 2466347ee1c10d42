// Probes a drive's folder with a test file, and classifies errors from opening it.
#include "objstore/store/local/drive/usable.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <string_view>

#include "common/base/bytes.h"

namespace strata::drive {

namespace {

// Shares the identity file's prefix, so a folder with a leftover test file still counts as empty.
constexpr std::string_view kTrialName = "identity.trial";
constexpr std::string_view kTrialText = "strata looks whether this drive can be used\n";

}  // namespace

Status check_usable(io::FileSystem& files, const std::string& path) {
  const std::string trial = io::join_path(path, kTrialName);
  TRY(io::write_file_atomic(files, trial, as_bytes(kTrialText)));
  const auto read = io::read_file(files, trial, kTrialText.size());
  TRY(files.remove_file(trial));
  if (!read.ok()) return read.error();
  if (as_text(*read) == kTrialText) return {};
  return Error(Code::kIo, fmt::format("{} does not hold what was just written to it", trial));
}

bool is_transient(const Error& error, io::FileSystem& files, const std::string& path) {
  constexpr std::array kPassing = {Code::kPermissionDenied, Code::kNotFound, Code::kAlreadyExists,
                                   Code::kInvalidArgument,  Code::kNoSpace,  Code::kBusy};
  if (std::ranges::find(kPassing, error.code) != kPassing.end()) return true;
  if (error.code != Code::kIo) return false;
  const Result<io::PinnedFolder> pinned = files.pin(path);
  if (!pinned.ok()) return pinned.error().code != Code::kIo;
  const std::string trial = io::join_path(path, kTrialName);
  const Status written = io::write_file_atomic(*pinned->files, trial, as_bytes(kTrialText));
  (void)pinned->files->remove_file(trial);
  return written.ok() || written.error().code != Code::kIo;
}

}  // namespace strata::drive
