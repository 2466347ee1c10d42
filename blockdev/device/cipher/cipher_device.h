// CipherDevice: a BlockDevice that transparently encrypts an underlying disk (sector_cipher.h).
//
// Whole-sector requests are forwarded. Writes are encrypted into the queue's buffers, so the
// client's are never modified. A partial sector is read, modified and written back under a
// RangeGuard. Flush, cache and block status pass through: stored zeroes read as zeroes.
//
// Thread rule: as every BlockDevice.
#pragma once

#include <memory>

#include "blockdev/device/block_device.h"
#include "blockdev/device/file/range_guard.h"
#include "common/base/crypto/secret.h"

namespace strata::cipher {

class CipherDevice final : public device::BlockDevice {
 public:
  CipherDevice(std::unique_ptr<device::BlockDevice> stored, const crypto::Secret& data_key)
      : stored_(std::move(stored)), data_key_(data_key) {}

  [[nodiscard]] device::Geometry geometry() const noexcept override;
  [[nodiscard]] device::Capabilities capabilities() const noexcept override;
  [[nodiscard]] Result<std::unique_ptr<device::BlockQueue>> open_queue(ring::Ring& ring) override;

 private:
  friend class CipherQueue;
  const std::unique_ptr<device::BlockDevice> stored_;
  const crypto::Secret data_key_;
  device::RangeGuard guard_;
};

}  // namespace strata::cipher
