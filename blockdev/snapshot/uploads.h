// SnapshotUploads: snapshots that clients write block by block, without a volume. Every step may
// come to another server.
//
//   begin      the journal's head, which keeps the collector away from the chunks
//   put        the chunk is stored, the journal says where it belongs, and then the head is read:
//              if it is not closing, whoever completes the upload will see the block
//   complete   the head is marked as closing, the blocks are read, the manifest is stored: from
//              here on it is a snapshot as any other
//
// All but put() hold the upload's lock. An upload that its client forgot ends by itself: this is
// the worker that looks after them.
//
// Thread rule: start() once, before anything else; then from any thread; calls block.
#pragma once

#include <atomic>
#include <memory>
#include <optional>
#include <string>

#include "blockdev/snapshot/service.h"
#include "blockdev/snapshot/upload_journal.h"
#include "common/io/clock.h"
#include "common/worker/worker.h"

namespace strata::snapshot {

inline constexpr size_t kUploadsMax = 64;
// The volume that the manifest of such a snapshot names.
inline constexpr std::string_view kNoVolumeName = "upload";
inline constexpr std::string_view kNoVolumeId = "00000000000000000000000000000000";
// Of errors: what the client says of the whole is not what it has written.
inline constexpr std::string_view kUploadDiffers = "upload_differs";

// What a client says of all the blocks that it has written.
struct UploadClaim {
  uint64_t blocks = 0;
  std::optional<std::string> checksum;  // SHA-256 of their SHA-256s, by ascending index; raw
};

class SnapshotUploads final : public worker::Worker {
 public:
  // All outlive this.
  struct Ground {
    io::FileSystem& files;
    const io::Clock& clock;
    std::string folder;  // in which older releases kept uploads
    SnapshotService& snapshots;
  };
  explicit SnapshotUploads(Ground ground) : ground_(std::move(ground)) {}

  // Moves the uploads of the folder into the journal. The collector must not run yet.
  [[nodiscard]] Status start();

  // parent: the name of the snapshot that it begins as, and is encrypted as; empty: zeroes.
  // kNotFound if there is none, kBusy past kUploadsMax.
  [[nodiscard]] Status begin(UploadWish wish, const std::string& parent);
  // bytes: a chunk in the clear, of that id. percent: how far the client says it is. kNotFound if
  // there is no such upload (any more), kOutOfRange for a block past its end.
  [[nodiscard]] Status put(const std::string& name, uint64_t index, const chunks::ChunkId& id,
                           Bytes bytes, unsigned percent = 0);
  // kInvalidArgument with kUploadDiffers: it goes on.
  [[nodiscard]] Status complete(const std::string& name, const UploadClaim& claim);
  // It was never there. Succeeds if there is none.
  [[nodiscard]] Status abandon(const std::string& name);
  [[nodiscard]] Status abandon_all();
  // As its client has said; nothing if there is no such upload.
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
  [[nodiscard]] Result<Lock> lock(const std::string& name,
                                  Duration patience = worker::kLockPatience);
  [[nodiscard]] Result<Repository*> repository();
  [[nodiscard]] int64_t now_ms() const;
  // Nothing for one in the clear.
  [[nodiscard]] Result<std::optional<crypto::Secret>> key_of(const UploadWish& wish) const;
  // After a block: kNotFound unless it will be in the snapshot.
  [[nodiscard]] Status confirm(Repository& own, const UploadWish& wish, unsigned percent);
  // Reads the chunks that may be missing or damaged; kCorrupt if one is.
  [[nodiscard]] Status check_chunks(Repository& own, const UploadHead& head,
                                    const UploadedBlocks& written, const chunks::Manifest& parent,
                                    const chunks::Manifest& manifest);
  // These two under the upload's lock. The head of one that goes on: a server may have died between
  // the manifest and the end.
  [[nodiscard]] Result<UploadHead> unfinished(Repository& own, const std::string& name);
  [[nodiscard]] Status forget(Repository& own, const UploadWish& wish);

  // The worker's parts (uploads_upkeep.cc).
  [[nodiscard]] Status take_up_files();
  [[nodiscard]] Status take_up(Repository& own, const std::string& name);
  [[nodiscard]] Status end_if_forgotten(Repository& own, const std::string& name);
  // What ended uploads have left in the journal. Whether there is more.
  [[nodiscard]] Result<bool> sweep(Repository& own);

  const Ground ground_;
  int64_t started_ms_ = 0;
  bool files_left_ = false;  // for the worker to try again
  std::atomic<uint64_t> under_way_{0};
  std::atomic<uint64_t> given_up_{0};
};

}  // namespace strata::snapshot
