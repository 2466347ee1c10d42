// Patches the corrected bytes into the data read from the underlying files.
#include "objstore/store/local/drive/corrected_file_system.h"

namespace strata::drive {

namespace {

// The file below was opened to read, and refuses the rest.
class CorrectedFile final : public io::File {
 public:
  CorrectedFile(std::unique_ptr<io::File> below, std::vector<FlippedBit> bits)
      : below_(std::move(below)), bits_(std::move(bits)) {}

  Result<size_t> read_at(uint64_t offset, MutableBytes out) override {
    TRY_ASSIGN(const size_t got, below_->read_at(offset, out));
    for (const FlippedBit& bit : bits_) {
      if (bit.offset >= offset && bit.offset - offset < got) out[bit.offset - offset] = bit.right;
    }
    return got;
  }
  Status write_at(uint64_t offset, Bytes data) override { return below_->write_at(offset, data); }
  Status sync_data() override { return below_->sync_data(); }
  Status sync() override { return below_->sync(); }
  Status truncate(uint64_t size_bytes) override { return below_->truncate(size_bytes); }
  Status allocate(uint64_t offset, uint64_t length) override {
    return below_->allocate(offset, length);
  }
  Result<uint64_t> size() override { return below_->size(); }

 private:
  const std::unique_ptr<io::File> below_;
  const std::vector<FlippedBit> bits_;
};

// RocksDB puts two slashes behind a folder at times.
std::string with_single_slashes(std::string_view path) {
  std::string plain;
  for (const char letter : path) {
    if (letter != '/' || !plain.ends_with('/')) plain.push_back(letter);
  }
  return plain;
}

}  // namespace

Result<std::unique_ptr<io::File>> CorrectedFileSystem::open(const std::string& path,
                                                            io::OpenOptions options) {
  TRY_ASSIGN(std::unique_ptr<io::File> file, below_.open(path, options));
  std::vector<FlippedBit> in_file;
  for (const FlippedBit& bit : bits_) {
    if (with_single_slashes(bit.path) == with_single_slashes(path)) in_file.push_back(bit);
  }
  if (!in_file.empty()) file = std::make_unique<CorrectedFile>(std::move(file), std::move(in_file));
  return file;
}

}  // namespace strata::drive
