// BitmapFile: a persistent chunk bitmap whose bits are only ever set. The format is in
// docs/internals/snapshot-format.md.
//
// The two kinds differ in how they treat a page with a bad checksum:
//   changes    chunks that may have changed. One copy. A damaged page counts as all changed, which
//              is safe and only makes the next snapshot slower.
//   hydration  chunks whose data is in the image. Two copies, written in turn, so a crash tears at
//              most one. If both are damaged: kCorrupt, since no default is safe.
//
// Thread rule: one thread at a time.
#pragma once

#include <memory>
#include <set>
#include <span>
#include <string>
#include <vector>

#include "blockdev/volume/snapshot/bitmap.h"
#include "common/runtime/io/file_system.h"

namespace strata::snapshot {

enum class BitmapKind : uint32_t { kChanges = 1, kHydration = 2 };

struct BitmapIdentity {
  BitmapKind kind = BitmapKind::kChanges;
  std::string volume_id;  // 32 hexadecimal digits
  uint64_t generation = 0;
};

inline constexpr size_t kBitmapPageBytes = 4096;
inline constexpr size_t kBitmapPageHeadBytes = 64;
inline constexpr uint64_t kBitsPerPage = (kBitmapPageBytes - kBitmapPageHeadBytes) * 8;
inline constexpr uint64_t kBitmapPagesMax = (Bitmap::kBits + kBitsPerPage - 1) / kBitsPerPage;

// The content of an all-clear bitmap file, for a volume that is about to be created.
[[nodiscard]] ByteVector empty_bitmap_file(const BitmapIdentity& identity);

class BitmapFile {
 public:
  // Creates an all-clear file, overwriting any crash leftover. The file and its directory entry are
  // durable on return.
  [[nodiscard]] static Result<std::unique_ptr<BitmapFile>> create(io::FileSystem& files,
                                                                  const std::string& path,
                                                                  const BitmapIdentity& identity);
  // Loads the file. A change bitmap that is missing, truncated or of another identity has all bits
  // set.
  [[nodiscard]] static Result<std::unique_ptr<BitmapFile>> open(io::FileSystem& files,
                                                                const std::string& path,
                                                                const BitmapIdentity& identity);

  // Sets the bits durably. If the disk is full, the next call writes them again. After any other
  // failure every further call fails.
  [[nodiscard]] Status set(std::span<const ChunkRange> ranges);
  // The durable bits, plus those of failed calls.
  [[nodiscard]] const Bitmap& bits() const noexcept { return *bits_; }

 private:
  BitmapFile(std::unique_ptr<io::File> file, BitmapIdentity identity, std::unique_ptr<Bitmap> bits)
      : file_(std::move(file)), identity_(std::move(identity)), bits_(std::move(bits)) {}
  [[nodiscard]] Status load();
  [[nodiscard]] Status load_page(uint64_t page, Bytes copies);
  [[nodiscard]] Status save();
  [[nodiscard]] Status write_pages(uint32_t copy);
  [[nodiscard]] Status record_length(uint64_t length);

  std::unique_ptr<io::File> file_;
  const BitmapIdentity identity_;
  std::unique_ptr<Bitmap> bits_;
  uint64_t length_ = 0;         // as recorded in the file header
  std::set<uint64_t> unsaved_;  // pages
  uint32_t next_copy_ = 0;      // to be written first: a failed write may have torn it
  bool broken_ = false;
};

// Checks that the page has this identity and index, and if so ORs its bits into `into`. For fuzzing
// and inspection.
[[nodiscard]] bool decode_bitmap_page(Bytes page, const BitmapIdentity& identity, uint64_t index,
                                      Bitmap& into);
[[nodiscard]] ByteVector encode_bitmap_page(const BitmapIdentity& identity, uint64_t index,
                                            const Bitmap& bits);

}  // namespace strata::snapshot
