// A read-only file system wrapper that corrects known flipped bits on read (flipped_bits.h).
#pragma once

#include <vector>

#include "common/runtime/io/read_only_file_system.h"
#include "objstore/store/local/drive/flipped_bits.h"

namespace strata::drive {

// Thread rule: that of the file system below, which outlives it.
class CorrectedFileSystem final : public io::FileSystem {
 public:
  CorrectedFileSystem(io::FileSystem& below, std::vector<FlippedBit> bits)
      : below_(below), bits_(std::move(bits)) {}

  [[nodiscard]] Result<std::unique_ptr<io::File>> open(const std::string& path,
                                                       io::OpenOptions options) override;
  Status rename(const std::string& from, const std::string& to) override {
    return below_.rename(from, to);
  }
  Status link(const std::string& from, const std::string& to) override {
    return below_.link(from, to);
  }
  Status remove_file(const std::string& path) override { return below_.remove_file(path); }
  Status create_directory(const std::string& path) override {
    return below_.create_directory(path);
  }
  Status remove_directory(const std::string& path) override {
    return below_.remove_directory(path);
  }
  Result<std::vector<std::string>> list(const std::string& path) override {
    return below_.list(path);
  }
  Result<io::FileInfo> info(const std::string& path) override { return below_.info(path); }
  Status sync_directory(const std::string& path) override { return below_.sync_directory(path); }
  Result<std::unique_ptr<io::FileLock>> lock(const std::string& path) override {
    return below_.lock(path);
  }
  Result<io::Space> space(const std::string& path) override { return below_.space(path); }

 private:
  io::ReadOnlyFileSystem below_;
  const std::vector<FlippedBit> bits_;
};

}  // namespace strata::drive
