// ExtentMap: where in a recording the bytes of a disk or file are. Unmapped ranges are zeroes.
//
// Thread rule: one thread at a time.
#pragma once

#include <cstdint>
#include <map>

namespace strata::crash_test {

class ExtentMap {
 public:
  struct Piece {
    uint64_t length = 0;
    uint64_t position = 0;
    int file = -1;  // for a map that points into several recordings
    bool operator==(const Piece&) const = default;
  };
  using Pieces = std::map<uint64_t, Piece>;  // by offset; none overlap, and none is empty

  void map(uint64_t offset, const Piece& piece);
  void unmap(uint64_t offset, uint64_t length);
  [[nodiscard]] const Pieces& pieces() const noexcept { return pieces_; }
  // The first piece that ends after the offset.
  [[nodiscard]] Pieces::const_iterator first_from(uint64_t offset) const;
  bool operator==(const ExtentMap&) const = default;

 private:
  // Divides the piece that spans the offset. Returns the first piece at or after it.
  Pieces::iterator split_at(uint64_t offset);
  Pieces pieces_;
};

}  // namespace strata::crash_test
