// Catalog: the keys and the cipher layer of encrypted volumes. Layers above it see plaintext.
#include <fmt/format.h>

#include <algorithm>

#include "blockdev/device/cipher/cipher_device.h"
#include "blockdev/device/cipher/sector_cipher.h"
#include "blockdev/volume/catalog_state.h"
#include "common/base/aligned_memory.h"
#include "common/runtime/io/sparse.h"

namespace strata::volume {
namespace {

constexpr uint64_t kReadAtOnce = kMiB;
static_assert(io::kHoleBytes % cipher::kUnitBytes == 0);

// Encrypts in place, which also overwrites the plaintext. Zeroes stay as they are.
Status encrypt_file(io::File& file, const crypto::Secret& key) {
  TRY_ASSIGN(const uint64_t length, file.size());
  const uint64_t size = round_up(length, cipher::kUnitBytes);
  if (size != length) TRY(file.truncate(size));
  cipher::SectorCipher cipher(key);
  const AlignedMemory memory = allocate_aligned(kReadAtOnce);
  for (uint64_t at = 0; at < size; at += kReadAtOnce) {
    at = round_down(io::skip_hole(file.descriptor(), at, size), io::kHoleBytes);
    if (at == size) break;
    const MutableBytes bytes{memory.get(), std::min(kReadAtOnce, size - at)};
    TRY_ASSIGN(const size_t got, file.read_at(at, bytes));
    if (got != bytes.size()) return Error(Code::kIo, "the image became shorter while it was read");
    for (auto run = io::next_nonzero_run(bytes, 0, at); run;
         run = io::next_nonzero_run(bytes, run.end, at)) {
      const MutableBytes piece = bytes.subspan(run.begin, run.size());
      cipher::reencrypt(at + run.begin, piece, nullptr, &cipher);
      TRY(file.write_at(at + run.begin, piece));
    }
  }
  // Each sector of a unit is encrypted on its own, so the padding can go again.
  if (size != length) TRY(file.truncate(round_up(length, cipher::kSectorBytes)));
  return file.sync();
}

}  // namespace

crypto::DataKeys* Catalog::data_keys() const noexcept {
  return impl_->options.data_keys;
}

Result<crypto::Secret> Catalog::Impl::open_data_key(const Metadata& metadata) const {
  if (options.data_keys == nullptr) {
    return Error(Code::kUnsupported, "there are no keys for encrypted volumes");
  }
  Result<crypto::Secret> key = options.data_keys->open(*metadata.data_key);
  if (key.ok()) return key;
  return key.error().with_context(fmt::format("the volume '{}' cannot be opened", metadata.name));
}

Status Catalog::Impl::prepare_encrypted(const Metadata& metadata, const CreateOptions& wanted) {
  if (wanted.device && wanted.device->kind != DiskKind::kDevice) {
    return Error(Code::kInvalidArgument,
                 "an image that is served in place cannot be encrypted; `strata volume import "
                 "--encrypted` makes an encrypted copy");
  }
  if (wanted.device && wanted.device->adopt) {
    return Error(Code::kInvalidArgument,
                 "what is on a device cannot be adopted by an encrypted volume: it is not "
                 "encrypted with that volume's key. Make a volume of it without encryption, and an "
                 "encrypted one of a snapshot of that");
  }
  // Never write data with a key that cannot be unsealed.
  TRY_ASSIGN(const crypto::Secret key, open_data_key(metadata));
  if (wanted.image.empty()) return {};
  TRY_ASSIGN(const auto image,
             files.open(io::join_path(folder.root(), wanted.image), {.write = true}));
  return encrypt_file(*image, key);
}

Status Catalog::Impl::unlock(const Metadata& metadata, OpenDevice& open) const {
  if (!metadata.data_key) return {};
  TRY_ASSIGN(const crypto::Secret key, open_data_key(metadata));
  open.disk = std::make_unique<cipher::CipherDevice>(std::move(open.disk), key);
  return {};
}

}  // namespace strata::volume
