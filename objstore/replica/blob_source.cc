#include "objstore/replica/blob_source.h"

#include "common/async/take_memory.h"
#include "objstore/replica/ask_in_turn.h"
#include "objstore/replica/file_source.h"

namespace strata::replica {

namespace {

using async::ByteSource;
using async::Task;

class OwnedSource final : public ByteSource {
 public:
  OwnedSource(MemoryLease memory, ByteVector bytes, uint64_t offset, uint64_t length)
      : memory_(std::move(memory)),
        bytes_(std::move(bytes)),
        left_(Bytes(bytes_).subspan(offset, length)) {}
  Task<Result<Bytes>> next() override { co_return std::exchange(left_, Bytes()); }
  [[nodiscard]] bool ended() const noexcept override { return left_.empty(); }

 private:
  MemoryLease memory_;
  ByteVector bytes_;
  Bytes left_;
};

// The small blob: at once if the first drive has it in memory, else from pool threads.
Task<Result<ByteVector>> read_small_anywhere(Core& core, uint64_t placement, drive::BlobName blob) {
  std::vector<BadCopy> bad;
  std::vector<size_t> drives = core.in_service(placement);
  while (!drives.empty()) {
    auto quick = core.drive(drives.front()).get_small(blob, drive::Tier::kMemory);
    if (quick.ok() && quick->would_block) break;
    if (quick.ok()) {
      if (!bad.empty()) heal_blob(core, bad, placement, blob);
      co_return std::move(quick->bytes);
    }
    bad.push_back(BadCopy{drives.front(), quick.error()});
    drives.erase(drives.begin());
  }
  std::function<Result<ByteVector>(size_t)> ask = [&core,
                                                   blob](size_t member) -> Result<ByteVector> {
    TRY_ASSIGN(auto found, core.drive(member).get_small(blob, drive::Tier::kDisk));
    return std::move(found.bytes);
  };
  auto asked = co_await ask_in_turn<ByteVector>(core, std::move(drives), std::move(ask));
  asked.bad.insert(asked.bad.begin(), bad.begin(), bad.end());
  if (asked.value) {
    if (!asked.bad.empty()) heal_blob(core, asked.bad, placement, blob);
    co_return std::move(*asked.value);
  }
  report_bad(core, asked.bad, "blob", blob.id.to_hex());
  co_return nobody_has_it(core, asked, placement, "no drive has a good copy of the data");
}

}  // namespace

Task<Result<std::unique_ptr<ByteSource>>> open_blob_source(Core& core, uint64_t placement,
                                                           drive::BlobName blob, uint64_t offset,
                                                           uint64_t length) {
  if (offset > blob.size_bytes || length > blob.size_bytes - offset) {
    co_return Error(Code::kOutOfRange, "the range lies outside the blob");
  }
  std::unique_ptr<ByteSource> source;
  if (blob.in_index || length == 0) {
    MemoryLease memory;
    ByteVector bytes;
    if (length > 0) {
      if (blob.size_bytes >= MemoryAccount::kCountedBytesMin) {
        CO_TRY_ASSIGN(memory, co_await async::take_memory(core.memory, blob.size_bytes));
      }
      CO_TRY_ASSIGN(bytes, co_await read_small_anywhere(core, placement, blob));
    } else {
      offset = 0;
    }
    source = std::make_unique<OwnedSource>(std::move(memory), std::move(bytes), offset, length);
  } else {
    CO_TRY_ASSIGN(source, co_await open_file_source(core, placement, blob, offset, length));
  }
  co_return std::move(source);
}

}  // namespace strata::replica
