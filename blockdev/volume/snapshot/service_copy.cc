// SnapshotService: copies a snapshot, re-encrypted with another data key.
#include <fmt/format.h>

#include "blockdev/volume/snapshot/chunk_workers.h"
#include "blockdev/volume/snapshot/service.h"
#include "blockdev/volume/snapshot/uploads.h"
#include "common/base/log.h"
#include "common/base/parse.h"

namespace strata::snapshot {
namespace {

constexpr std::chrono::minutes kCopyCollectorWaitMax{10};

}  // namespace

Result<uint64_t> SnapshotService::copy_encrypted(const std::string& name,
                                                 const std::string& location,
                                                 const CopyOptions& options) {
  TRY(repository::check_snapshot_name(options.name));
  TRY_ASSIGN(Repository * from, repository(location));
  TRY_ASSIGN(const bool there, from->store().has_manifest(name));
  if (!there) return Error(Code::kNotFound, fmt::format("there is no snapshot '{}'", name));
  // Check before the job starts that the new key can be unsealed.
  TRY(open_data_key(data_keys(), options.data_key));
  auto work = [this, name, wanted = options, from](JobProgress& progress) mutable {
    const std::string claim = from->claims().create_key(wanted.id);
    const Status entered = from->claims().enter(
        claim, as_bytes(wanted.name), Deadline::after(kCopyCollectorWaitMax),
        std::chrono::milliseconds(200), [&] { return progress.cancelled.load(); });
    queue_.begin_use(from->name(), wanted.id);
    auto copied = entered.ok() ? copy_now(name, *from, wanted, progress) : entered.error();
    if (entered.ok()) (void)from->claims().leave(claim);
    end_use(*from, wanted.id, !copied.ok());
    wanted.hooks.end(copied);
    return copied;
  };
  return jobs_.begin(fmt::format("copy {} to {}", name, options.name), std::move(work));
}

Result<std::string> SnapshotService::copy_now(const std::string& name, Repository& repository,
                                              const CopyOptions& options, JobProgress& progress) {
  TRY_ASSIGN(const repository::Manifest source, repository.store().manifest(name));
  repository::Manifest out{.name = options.name,
                           .id = options.id,
                           .volume_name = std::string(kNoVolumeName),
                           .volume_id = std::string(kNoVolumeId),
                           .parent_id = source.id,
                           .size_bytes = source.size_bytes,
                           .created_ms = deps_.clock.wall_now().time_since_epoch().count(),
                           .data_key = options.data_key,
                           .chunks = source.chunks,
                           .sector_bytes = source.sector_bytes};
  progress.total_bytes.store(source.chunks.size() * repository::kChunkBytes);
  std::atomic<uint64_t> stored{0};
  const std::function<Result<ChunkWork>()> make_copy = [&]() -> Result<ChunkWork> {
    TRY_ASSIGN(auto made, Reencryptor::make(data_keys(), source.data_key, options.data_key));
    const std::shared_ptr<Reencryptor> reencryptor = std::move(made);
    return ChunkWork([&, reencryptor](size_t item, MutableBytes buffer) -> Status {
      if (progress.cancelled.load()) return Error(Code::kConflict, "the copy was cancelled");
      repository::ManifestEntry& entry = out.chunks[item];
      TRY(repository.store().get_chunk(entry.id, buffer));
      if (reencryptor) reencryptor->apply(entry.index, buffer);
      entry.id = repository::chunk_id(buffer);
      TRY_ASSIGN(const bool added, repository.store().put_chunk(entry.id, buffer));
      if (added) stored.fetch_add(repository::kChunkBytes);
      progress.done_bytes.fetch_add(repository::kChunkBytes);
      return {};
    });
  };
  const std::string claim = repository.claims().create_key(options.id);
  TRY(run_chunk_workers(out.chunks.size(), make_copy,
                        [&] { return repository.claims().renew(claim, as_bytes(options.name)); }));
  out.new_bytes = stored.load();
  TRY(worker::check_held(options.hooks.lock.get()));
  TRY(repository.store().put_manifest(out));
  log::info("snapshot.copied", {{"snapshot", out.name}, {"from", name}});
  return fmt::format("snapshot {}: a copy of {}, encrypted with another key: {}", out.name, name,
                     format_size(out.chunks.size() * repository::kChunkBytes));
}

}  // namespace strata::snapshot
