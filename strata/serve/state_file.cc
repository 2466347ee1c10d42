// Writes and reads a state's file. A stop of the server ends either.
#include "strata/serve/state_file.h"

#include <fmt/format.h>

#include <filesystem>

#include "common/base/codec/text.h"
#include "common/runtime/io/in_order.h"
#include "objstore/services/states/saved_states.h"
#include "strata/serve/state_attachment.h"

namespace strata::app {
namespace {

template <typename Buffer>
std::function<Status(Buffer)> until_server_stops(const Runtime& runtime,
                                                 std::function<Status(Buffer)> transfer) {
  return [&runtime, transfer = std::move(transfer)](Buffer buffer) {
    return runtime.draining ? Error(Code::kClosed, "the server stops") : transfer(buffer);
  };
}

Status fill_state_file(Services& services, const std::string& name, io::File& file) {
  TRY_ASSIGN(states::SavedStates* const store, services.objects->states());
  TRY_ASSIGN(const std::string text, store->prepare(name));
  TRY_ASSIGN(const CheckedAttachment attachment, check_attachment(services, text));
  const auto out = until_server_stops(services.runtime, io::write_in_order(file));
  TRY(store->write(name, std::cref(out)));
  TRY(attachment.volumes->export_data(out));
  return file.sync();
}

}  // namespace

Status check_state_path(const std::string& path) {
  if (!path.starts_with('/') || path.find('\0') != std::string::npos) {
    return Error(Code::kInvalidArgument, "the file needs an absolute path");
  }
  std::error_code unknown;
  if (!std::filesystem::is_directory(io::parent_path(path), unknown)) {
    return Error(Code::kNotFound, "there is no folder " + io::parent_path(path));
  }
  const std::filesystem::file_status there = std::filesystem::symlink_status(path, unknown);
  if (!std::filesystem::exists(there) || std::filesystem::is_regular_file(there)) return {};
  return Error(Code::kInvalidArgument, path + " is no regular file");
}

Status write_state_file(Services& services, const std::string& name, const std::string& path) {
  io::FileSystem& files = services.runtime.files;
  // The servers of parallel tests may write the same file.
  const std::string partial = fmt::format(
      "{}.{}{}", path, codec::to_hex(services.runtime.random.bytes(4)), io::kTemporarySuffix);
  TRY_ASSIGN(const auto file,
             files.open(partial, {.write = true, .create = true, .exclusive = true}));
  Status written = fill_state_file(services, name, *file);
  if (written.ok()) written = files.rename(partial, path);
  if (written.ok()) return files.sync_directory(io::parent_path(path));
  (void)files.remove_file(partial);
  return written;
}

Status read_state_file(Services& services, const std::string& name, const std::string& path) {
  TRY_ASSIGN(states::SavedStates* const store, services.objects->states());
  TRY_ASSIGN(const auto file, services.runtime.files.open(path, {}));
  const auto in = until_server_stops(services.runtime, io::read_in_order(*file));
  const states::AcceptAttachment accept = [&](const std::string& text) -> Status {
    TRY_ASSIGN(const CheckedAttachment attachment, check_attachment(services, text));
    TRY(attachment.volumes->import_data(in));
    std::byte more{};
    return in({&more, 1}).ok() ? Error(Code::kCorrupt, "there are bytes after its end") : Status();
  };
  const Result<states::StateInfo> read = store->read(name, std::cref(in), accept);
  if (read.ok()) return {};
  Error error = read.error().with_context(path);
  if (error.code == Code::kCorrupt) error.code = Code::kInvalidArgument;  // not the server's damage
  return error;
}

}  // namespace strata::app
