// Converts between Error and RocksDB's status codes.
#include <fmt/format.h>

#include <algorithm>
#include <array>

#include "objstore/store/local/drive/index.h"
#include "objstore/store/local/drive/rocksdb_env.h"

namespace strata::drive {
namespace {

// RocksDB preserves any subcode of an I/O error. This one carries kBusy, for which it has no
// equivalent.
constexpr rocksdb::Status::SubCode kBusySubcode = rocksdb::Status::kMemoryLimit;

// Matches RocksDB's messages for an unknown manifest record with a valid checksum.
bool is_of_newer_format(std::string_view text) {
  constexpr std::array<std::string_view, 4> kSigns = {
      "VersionEdit: unknown tag", "custom field not supported", "Forward incompatible",
      "Column families not opened"};
  return std::ranges::any_of(
      kSigns, [&](std::string_view sign) { return text.find(sign) != std::string_view::npos; });
}

Code code_of(const rocksdb::Status& status) {
  if (!status.IsIOError()) return Code::kInternal;
  if (status.IsNoSpace()) return Code::kNoSpace;
  return status.subcode() == kBusySubcode ? Code::kBusy : Code::kIo;
}

}  // namespace

rocksdb::IOStatus to_io_status(const Error& error) {
  switch (error.code) {
    case Code::kBusy:
      return rocksdb::status_to_io_status(rocksdb::Status(
          rocksdb::Status::kIOError, kBusySubcode, rocksdb::Status::kNoError, error.message));
    case Code::kNotFound:
      return rocksdb::IOStatus::PathNotFound(error.message);
    case Code::kNoSpace:
      return rocksdb::IOStatus::NoSpace(error.message);
    default:
      return rocksdb::IOStatus::IOError(error.message);
  }
}
rocksdb::IOStatus to_io_status(const Status& status) {
  return status.ok() ? rocksdb::IOStatus::OK() : to_io_status(status.error());
}

Error to_error(const rocksdb::Status& status, std::string_view what) {
  if (status.getState() != nullptr && is_of_newer_format(status.getState())) {
    return newer_index(fmt::format("{}: its manifest has unknown records", what));
  }
  // For an I/O error keep Strata's own message, without RocksDB's name for the subcode.
  const bool own = status.IsIOError() && status.getState() != nullptr;
  std::string message = fmt::format("{}: {}", what, own ? status.getState() : status.ToString());
  if (status.IsCorruption() || status.IsPathNotFound()) {
    return Error(Code::kCorrupt, kReasonIndexDamaged, std::move(message));
  }
  return Error(code_of(status), std::move(message));
}

}  // namespace strata::drive
