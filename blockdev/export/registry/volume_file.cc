// An io::File that reads a volume through blocking device I/O.
#include "blockdev/export/registry/volume_file.h"

#include <algorithm>

#include "blockdev/volume/snapshot/blocking_io.h"

namespace strata::exports {
namespace {

Error only_read() {
  return Error(Code::kUnsupported, "a volume that is opened as a file can only be read");
}

class VolumeFile final : public io::File {
 public:
  explicit VolumeFile(std::unique_ptr<device::ExportLease> lease) : lease_(std::move(lease)) {}

  [[nodiscard]] Result<size_t> read_at(uint64_t offset, MutableBytes out) override {
    TRY_ASSIGN(const uint64_t end, size());
    const size_t bytes = offset >= end ? 0 : std::min<uint64_t>(out.size(), end - offset);
    if (bytes == 0) return size_t{0};
    // A queue belongs to one thread, and the next call may come on another.
    TRY_ASSIGN(const auto io, snapshot::BlockingIo::open(lease_->device()));
    const snapshot::BlockingIo::Piece piece{offset, out.first(bytes)};
    TRY(io->read({&piece, 1}));
    return bytes;
  }
  [[nodiscard]] Result<uint64_t> size() override { return lease_->device().geometry().size_bytes; }
  [[nodiscard]] Status write_at(uint64_t, Bytes) override { return only_read(); }
  [[nodiscard]] Status sync_data() override { return {}; }
  [[nodiscard]] Status sync() override { return {}; }
  [[nodiscard]] Status truncate(uint64_t) override { return only_read(); }
  [[nodiscard]] Status allocate(uint64_t, uint64_t) override { return only_read(); }

 private:
  const std::unique_ptr<device::ExportLease> lease_;
};

}  // namespace

Result<std::unique_ptr<io::File>> open_volume_file(volume::Catalog& catalog,
                                                   const std::string& volume) {
  TRY_ASSIGN(auto lease, catalog.hold(volume));
  return std::unique_ptr<io::File>(std::make_unique<VolumeFile>(std::move(lease)));
}

}  // namespace strata::exports
