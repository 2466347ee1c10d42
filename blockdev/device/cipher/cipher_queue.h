// CipherQueue: the per-ring queue of a CipherDevice, which encrypts writes and decrypts reads.
//
// A request is cut into pieces, of which several are in flight at once:
//
//   read    into the client's buffer, decrypted there; partial sectors into a piece's buffer
//   write   encrypted into a piece's buffer, written from there; of parts of sectors the piece is
//           read first
//   zeroes  whole sectors in one piece, passed on; parts of sectors as for a write
//
// When no piece is free, requests wait for one in the order in which they came.
#pragma once

#include <array>
#include <cstdint>
#include <memory>

#include "blockdev/device/cipher/cipher_device.h"
#include "blockdev/device/cipher/sector_cipher.h"
#include "common/base/aligned_memory.h"

namespace strata::cipher {

class CipherQueue final : public device::BlockQueue {
 public:
  CipherQueue(CipherDevice& device, ring::Ring& ring, std::unique_ptr<device::BlockQueue> stored);
  ~CipherQueue() override;
  CipherQueue(const CipherQueue&) = delete;
  CipherQueue& operator=(const CipherQueue&) = delete;

  [[nodiscard]] Status start();
  void submit(device::IoRequest& request) noexcept override;

 private:
  static constexpr size_t kPieces = 128;
  // Size of a piece's buffer. Its pages take memory only once they are touched.
  static constexpr uint64_t kPieceBytes = 64 * kKiB;
  // Size of a read into the client's buffer: small enough that decrypting it stalls nothing else.
  static constexpr uint64_t kReadBytes = 256 * kKiB;

  struct Piece : device::IoRequest {
    CipherQueue* queue = nullptr;
    device::IoRequest* outer = nullptr;
    Piece* next_free = nullptr;
    std::byte* memory = nullptr;  // kPieceBytes
    // The part of the request's range that this piece covers: [from, end).
    uint64_t from = 0;
    uint64_t end = 0;
    bool reads_first = false;
  };
  struct Wakeup : ring::Operation {
    CipherQueue* queue = nullptr;
  };

  void advance(device::IoRequest& request, bool first) noexcept;
  void wait_for_piece(device::IoRequest& request, bool first) noexcept;
  void start_piece(device::IoRequest& request, Piece& piece) noexcept;
  void start_read(Piece& piece, uint64_t end) noexcept;
  void start_zeroes(Piece& piece, uint64_t end) noexcept;
  void read_sectors(Piece& piece) noexcept;
  void write_changed(Piece& piece) noexcept;
  void send(Piece& piece) noexcept;
  void completed(Piece& piece, int32_t error) noexcept;
  void end_piece(Piece& piece, int32_t error) noexcept;
  void release(device::IoRequest& request) noexcept;
  void run_granted() noexcept;
  void arm_wakeup() noexcept;

  CipherDevice& device_;
  ring::Ring& ring_;
  const std::unique_ptr<device::BlockQueue> stored_;
  SectorCipher cipher_;
  device::RangeGuard::QueueState guard_state_;
  AlignedMemory memory_;  // of all pieces
  std::array<Piece, kPieces> pieces_;
  Piece* free_ = nullptr;
  device::IoRequest* first_waiting_ = nullptr;  // for a piece, by state.next_queued
  device::IoRequest* last_waiting_ = nullptr;
  bool in_waiting_ = false;
  uint32_t parked_ = 0;  // requests that wait for their range
  bool wakeup_armed_ = false;
  Wakeup wakeup_;
};

}  // namespace strata::cipher
