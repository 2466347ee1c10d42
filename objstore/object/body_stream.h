// BodyStream: streams a byte range of an object version across its blobs, decrypting if needed.
#pragma once

#include <memory>
#include <string>
#include <vector>

#include "common/base/crypto/secret.h"
#include "common/runtime/async/byte_source.h"
#include "objstore/object/ranges.h"
#include "objstore/object/records/record_format.h"
#include "objstore/store/store.h"

namespace strata::object {

// Opens one blob at a time and passes its pieces on as the store yields them. Holds the pin until
// it is destroyed, so that the version stays readable when it is replaced or deleted meanwhile.
class BodyStream final : public async::ByteSource {
 public:
  // The extent lies inside the record (CHECK). The store outlives this. `data_key` is set if and
  // only if the record is encrypted.
  BodyStream(store::Store& store, std::unique_ptr<store::ReadPin> pin, std::string placement,
             const ObjectRecord& record, Extent extent,
             std::optional<crypto::Secret> data_key = std::nullopt);

  [[nodiscard]] async::Task<Result<Bytes>> next() override;
  [[nodiscard]] async::Task<Result<async::PieceToSend>> next_to_send() override;
  [[nodiscard]] bool ended() const noexcept override;

 private:
  struct Run {
    std::optional<store::BlobRef> blob;  // absent: zeroes
    uint64_t offset = 0;                 // in the plain bytes
    uint64_t length = 0;
    uint64_t plain_bytes = 0;  // of the whole blob
  };

  using Source = std::unique_ptr<async::ByteSource>;
  [[nodiscard]] async::Task<Result<Source>> open_run(Run run);
  // Opens the next run if none is open. False: there is none.
  [[nodiscard]] async::Task<Result<bool>> open_next();
  // Accounts for a piece of the open run; an empty piece ends the run.
  [[nodiscard]] Status count(uint64_t piece_bytes);
  [[nodiscard]] async::Task<Result<crypto::Secret>> key_of_part(Run run);

  store::Store& store_;
  std::unique_ptr<store::ReadPin> pin_;
  std::string placement_;
  std::optional<crypto::Secret> data_key_;
  bool parts_ = false;  // each blob is encrypted by itself
  std::vector<Run> runs_;
  size_t next_run_ = 0;
  std::unique_ptr<async::ByteSource> open_;  // declared after pin_, so destroyed before it
  uint64_t open_left_ = 0;
};

}  // namespace strata::object
