// Change: one commit in the form that a drive applies atomically.
#pragma once

#include <cstdint>
#include <memory>
#include <string>
#include <vector>

#include "common/base/bytes.h"
#include "common/base/result.h"
#include "objstore/store/local/drive/id128.h"

namespace strata::drive {

// Blobs of at most this many bytes live in the index, beside the rows: one flush for both.
inline constexpr uint64_t kSmallBlobBytesMax = kMiB;

struct BlobName {
  Id128 id;
  uint64_t size_bytes = 0;
  bool in_index = false;
  friend auto operator<=>(const BlobName&, const BlobName&) = default;
};

// The last acknowledged change that a drive is known to have flushed.
struct Receipt {
  Id128 drive;
  uint64_t sequence = 0;
  friend bool operator==(const Receipt&, const Receipt&) = default;
};

struct Change {
  uint64_t sequence = 0;   // its position in the order of all changes
  uint64_t agreed = 0;     // every change up to this one had been flushed on all drives in service
  uint64_t failed = 0;     // the last change of this epoch that reached too few drives, or 0
  uint64_t trim_to = 0;    // log entries up to this one are needed by nobody
  uint64_t placement = 0;  // hash of the placement's name
  bool marker = false;     // changes nothing: a point in the order that every drive has
  std::vector<Receipt> receipts{};  // of a marker

  struct Put {
    std::string key;
    std::string value;
    uint64_t value_digest = 0;  // xxh3 of the value
  };
  std::vector<Put> puts;
  std::vector<std::string> deletes;

  struct Adopt {
    BlobName blob;
    // in_index only: its record (small_blob.h).
    std::string header{};
    Bytes bytes{};
    std::shared_ptr<const void> keeper{};  // keeps `bytes` alive
    bool counted = false;                  // already charged to the MemoryAccount
    size_t read_from = SIZE_MAX;           // the drive whose page cache is to have it
  };
  std::vector<Adopt> adopts;
  std::vector<BlobName> drops;

  // The change's size in memory and, roughly, in a segment.
  [[nodiscard]] size_t weight() const noexcept {
    size_t bytes = 256;
    for (const Put& put : puts) bytes += 64 + put.key.size() + put.value.size();
    for (const std::string& key : deletes) bytes += 64 + key.size();
    for (const Adopt& adopt : adopts) bytes += 128 + adopt.bytes.size();
    return bytes + drops.size() * 128;
  }
  // The weight not charged to the MemoryAccount, which only the committers' queue limit bounds.
  [[nodiscard]] size_t uncounted_weight() const noexcept {
    size_t bytes = weight();
    for (const Adopt& adopt : adopts) bytes -= adopt.counted ? adopt.bytes.size() : 0;
    return bytes;
  }
};

// A change on its way through the committers of several drives.
class PendingChange {
 public:
  virtual ~PendingChange() = default;
  [[nodiscard]] virtual const Change& change() const noexcept = 0;
  // Called once by each committer it was given to, on its thread or loop: the change is flushed
  // on that drive (Durability::kRelaxed: written), or the drive has just gone out of service.
  virtual void ended(size_t drive_tag, const Status& status) noexcept = 0;
  // Durability::kRelaxed only: called once after each ended(), when that drive has flushed the
  // change or has gone out of service.
  virtual void flushed(size_t /*drive_tag*/) noexcept {}
  // Called when the write has waited too long for disk space, so that the client can be told. The
  // change is still applied, and ended() follows.
  virtual void overdue() noexcept {}
};

}  // namespace strata::drive
