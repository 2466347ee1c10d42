// CipherDevice: its geometry and capabilities, and the opening of queues.
#include "blockdev/device/cipher/cipher_device.h"

#include "blockdev/device/cipher/cipher_queue.h"

namespace strata::cipher {

device::Geometry CipherDevice::geometry() const noexcept {
  return stored_->geometry();
}

device::Capabilities CipherDevice::capabilities() const noexcept {
  device::Capabilities out = stored_->capabilities();
  // Registered buffers cannot be encrypted: only the kernel can access them.
  out.registered_alignment = 0;
  return out;
}

Result<std::unique_ptr<device::BlockQueue>> CipherDevice::open_queue(ring::Ring& ring) {
  TRY_ASSIGN(auto stored, stored_->open_queue(ring));
  auto queue = std::make_unique<CipherQueue>(*this, ring, std::move(stored));
  TRY(queue->start());
  return std::unique_ptr<device::BlockQueue>(std::move(queue));
}

}  // namespace strata::cipher
