// SnapshotUploads: snapshots that clients write block by block, without a volume. Each step may
// arrive at a different server.
//
//   begin      stores the journal's head, which protects the chunks from the collector
//   put        stores the chunk, journals its position, then reads the head: if that is not
//              closing, complete() will see the block
//   complete   marks the head as closing, reads the blocks and stores the manifest, which makes it
//              an ordinary snapshot
//
// All but put() hold the upload's lock. This class is also the worker that expires idle uploads.
//
// Thread rule: start() once, before anything else; then from any thread; calls block.
#pragma once

#include <atomic>
#include <memory>
#include <optional>
#include <string>

#include "blockdev/volume/snapshot/service.h"
#include "blockdev/volume/snapshot/upload_journal.h"
#include "common/runtime/io/clock.h"
#include "common/runtime/worker/worker.h"

namespace strata::snapshot {

inline constexpr size_t kUploadsMax = 64;
// The volume name in the manifest of an uploaded snapshot.
inline constexpr std::string_view kNoVolumeName = "upload";
inline constexpr std::string_view kNoVolumeId = "00000000000000000000000000000000";
// Error reason: the client's UploadSummary does not match the blocks that it wrote.
inline constexpr std::string_view kUploadMismatch = "upload_differs";

// The block count and checksum that a client states when it completes an upload.
struct UploadSummary {
  uint64_t blocks = 0;
  std::optional<std::string> checksum;  // SHA-256 of their SHA-256s, by ascending index; raw
};

class SnapshotUploads final : public worker::Worker {
 public:
  // All outlive this.
  struct Deps {
    io::FileSystem& files;
    const io::Clock& clock;
    std::string folder;  // in which older releases kept uploads
    SnapshotService& snapshots;
  };
  explicit SnapshotUploads(Deps deps) : deps_(std::move(deps)) {}

  // Moves the uploads of the folder into the journal. The collector must not run yet.
  [[nodiscard]] Status start();

  // parent: the snapshot that supplies the initial content and the encryption; empty: zeroes.
  // kNotFound if it does not exist, kBusy past kUploadsMax.
  [[nodiscard]] Status begin(UploadSpec spec, const std::string& parent);
  // bytes: a plaintext chunk whose hash is `id`. percent: the progress that the client reports.
  // kNotFound if the upload does not exist, kOutOfRange for a block past its end.
  [[nodiscard]] Status put(const std::string& name, uint64_t index, const repository::ChunkId& id,
                           Bytes bytes, unsigned percent = 0);
  // After kInvalidArgument with kUploadMismatch the upload stays open.
  [[nodiscard]] Status complete(const std::string& name, const UploadSummary& claim);
  // Discards the upload. Succeeds if there is none.
  [[nodiscard]] Status abandon(const std::string& name);
  [[nodiscard]] Status abandon_all();
  // The progress reported by the client; nullopt if there is no such upload.
  [[nodiscard]] Result<std::optional<unsigned>> percent_of(const std::string& name);

  [[nodiscard]] std::string_view name() const noexcept override { return "snapshot-uploads"; }
  [[nodiscard]] std::string_view purpose() const noexcept override {
    return "ends snapshots that a client began to write and forgot";
  }
  [[nodiscard]] Result<worker::Step> step() override;
  void begin() override {}
  [[nodiscard]] worker::Progress progress() const override;

 private:
  using Lock = std::unique_ptr<worker::PeerLock>;
  [[nodiscard]] Result<Lock> lock(const std::string& name, Duration timeout = worker::kLockTimeout);
  [[nodiscard]] Result<Repository*> repository();
  [[nodiscard]] int64_t now_ms() const;
  // Nullopt for an unencrypted upload.
  [[nodiscard]] Result<std::optional<crypto::Secret>> key_of(const UploadSpec& spec) const;
  // Call after journaling a block: kNotFound unless the block will be in the snapshot.
  [[nodiscard]] Status confirm(Repository& own, const UploadSpec& spec, unsigned percent);
  // Reads the chunks that may be missing or damaged; kCorrupt if one is.
  [[nodiscard]] Status check_chunks(Repository& own, const UploadHead& head,
                                    const UploadedBlocks& written,
                                    const repository::Manifest& parent,
                                    const repository::Manifest& manifest);
  // Both need the upload's lock. unfinished() returns the head only if the upload is still open: a
  // server may have died between storing the manifest and removing the head.
  [[nodiscard]] Result<UploadHead> unfinished(Repository& own, const std::string& name);
  [[nodiscard]] Status forget(Repository& own, const UploadSpec& spec,
                              uint64_t garbage_chunks = Repository::kUnknownGarbage);

  // The steps of the background worker.
  [[nodiscard]] Status import_files();
  [[nodiscard]] Status import_file(Repository& own, const std::string& name);
  [[nodiscard]] Status expire_if_idle(Repository& own, const std::string& name);
  // Removes the journal objects of ended uploads. Returns whether more remain.
  [[nodiscard]] Result<bool> sweep(Repository& own);

  const Deps deps_;
  int64_t started_ms_ = 0;
  bool files_left_ = false;  // for the worker to try again
  std::atomic<uint64_t> in_progress_{0};
  std::atomic<uint64_t> given_up_{0};
};

}  // namespace strata::snapshot
