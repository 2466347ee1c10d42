// Opens blob files for uploads, and sizes their preallocation.
#include "objstore/store/local/blob_allocation.h"

#include <algorithm>

namespace strata::store::local {

using async::Task;

namespace {
// A file is preallocated by half its current length, within these bounds. This gives long extents,
// and a stalled upload wastes little space.
constexpr uint64_t kAheadBytesMin = 256 * kKiB;
constexpr uint64_t kAheadBytesMax = 16 * kMiB;
}  // namespace

Task<Status> open_file(Core& core, size_t member, drive::Id128 id,
                       std::optional<drive::BlobFileWriter>& out) {
  auto open = [&core, &out, member, id]() -> Status {
    TRY_ASSIGN(drive::BlobFileWriter writer, core.drive(member).blobs().create(id));
    out.emplace(std::move(writer));
    return {};
  };
  co_return co_await core.pool.run(std::move(open));
}

uint64_t allocated_after(uint64_t end, uint64_t expected_bytes, uint64_t allocated) {
  if (end <= allocated) return allocated;
  const uint64_t whole = drive::BlobLayout{expected_bytes}.file_bytes();
  const uint64_t ahead = std::clamp(end / 2, kAheadBytesMin, kAheadBytesMax);
  return std::max(allocated, std::min(whole, end + ahead));
}

Task<Status> allocate_ahead(Core& core, drive::BlobFileWriter& writer, uint64_t end,
                            uint64_t expected_bytes, uint64_t& allocated) {
  const uint64_t to = allocated_after(end, expected_bytes, allocated);
  if (to == allocated) co_return Status();
  const uint64_t from = std::exchange(allocated, to);
  auto allocate = [&writer, from, to] { return writer.allocate(from, to); };
  co_return co_await core.pool.run(std::move(allocate));
}

}  // namespace strata::store::local
