// The state of the model: a few drives, at most one server, and two writes.
#pragma once

#include <array>
#include <cstdint>
#include <deque>
#include <string>
#include <unordered_map>

#include "objstore/store/local/drive/identity.h"

namespace strata::protocol_model {

inline constexpr int kDisksMax = 7;
inline constexpr int kWritesMax = 2;

using Mask = uint32_t;  // a bit for each disk, or for each write
[[nodiscard]] constexpr Mask bit(int number) noexcept {
  return 1U << number;
}
[[nodiscard]] constexpr bool has(Mask mask, int number) noexcept {
  return (mask & bit(number)) != 0;
}

static_assert(kDisksMax * kWritesMax <= 16, "Disk::receipts has too few bits");
// Says that the disk has the write, and that this was acknowledged.
[[nodiscard]] constexpr Mask receipt_bit(int disk, int write) noexcept {
  return bit(disk * kWritesMax + write);
}

// A sequence in two bytes: the epoch and the counter.
using Position = uint16_t;

enum class Mark : uint16_t { kNone, kFilling, kFillingAtStart, kOlderCopy, kIndexLost };

struct Disk {
  uint32_t identity = 0;  // in the IdentityPool; 0: the folder is empty
  Mask writes = 0;
  Mask logged = 0;        // the writes that its log names
  Mask ended = 0;         // of those, the ones with a later entry of the same epoch
  uint16_t receipts = 0;  // of its last marker: see receipt_bit
  Position position = 0;
  Position log_start = 0;  // its log is complete only after this
  Mark mark = Mark::kNone;
  friend bool operator==(const Disk&, const Disk&) = default;
};

struct Server {
  uint32_t record = 0;  // 0: no server runs
  Mask in_service = 0;
  Mask joining = 0;
  Mask receipts = 0;
  Position last = 0;
  uint16_t has_epoch = 0;
  uint8_t owes_receipt = 0;  // for this write
  uint8_t counts_next = 0;   // commits need the drives of both lists
  uint16_t changed = 0;      // since the generation began
};

// How many events of each kind a history may still have.
struct Budget {
  uint8_t starts = 0;
  uint8_t writes = 0;
  uint8_t faults = 0;  // a kill, or the failure of a drive, at any step within an event
  uint8_t outages = 0;
  uint8_t returns = 0;
  uint8_t commands = 0;
  uint8_t lost_indexes = 0;
  uint8_t restores = 0;  // of any of the drives, from one backup
  uint16_t live = 0;     // 1: the backup is made while a server runs; 0: while none does
  uint16_t losses = 0;   // how many of the starts may have --accept-loss, with any drives
};

// It has no padding, so that its bytes can be hashed.
struct World {
  std::array<Disk, kDisksMax> disks{};
  std::array<Disk, kDisksMax> backup{};
  Server server;
  Budget budget;
  std::array<Position, kWritesMax> sequences{};  // 0: not written yet
  Mask acknowledged = 0;
  Mask degraded = 0;         // of those, the ones that a holder has missed
  Mask receipted = 0;        // and the ones whose receipt all holders have
  Mask restored = 0;         // disks that are older copies, until a start has seen to them
  uint16_t generations = 0;  // proposed so far: the id of the last
  uint8_t has_backup = 0;
  uint8_t sealed =
      0;  // the disks, if the server of a live backup has just stopped with all members
  // Drives may lack acknowledged writes and not know it: after a restore, or if they are given up.
  uint8_t may_be_stale = 0;
  uint8_t may_refuse = 0;  // a start with all drives may need the operator's word
  uint8_t given_up = 0;    // how often
  uint8_t forfeited = 0;   // the writes that --accept-loss has cost
};
static_assert(std::has_unique_object_representations_v<World>);

// Numbers the identities, so that a World stays small.
class IdentityPool {
 public:
  IdentityPool() : identities_(1) {}
  [[nodiscard]] uint32_t add(const drive::Identity& identity);
  [[nodiscard]] const drive::Identity& operator[](uint32_t number) const {
    return number < kScratch ? identities_[number] : scratch_[number - kScratch];
  }
  // While this is on, add() is quicker, and its numbers are valid only until the next call.
  void use_scratch(bool on) noexcept {
    uses_scratch_ = on;
    scratch_used_ = 0;
  }

 private:
  static constexpr uint32_t kScratch = 1U << 31;

  bool uses_scratch_ = false;
  uint32_t scratch_used_ = 0;
  std::deque<drive::Identity> scratch_;
  std::deque<drive::Identity> identities_;
  std::unordered_multimap<uint64_t, uint32_t> by_hash_;
};

// Disk N holds the drive drive_id(N), and first fills the slot slot_id(N).
[[nodiscard]] drive::Id128 drive_id(int disk);
[[nodiscard]] drive::Id128 slot_id(int disk);
[[nodiscard]] int disk_of(const drive::Id128& id);
// The disks of the members that are not lost.
[[nodiscard]] Mask disks_of(const std::vector<drive::MemberRecord>& list);
// The disks that are not empty.
[[nodiscard]] Mask drives_of(const std::array<Disk, kDisksMax>& disks);
[[nodiscard]] std::vector<drive::Id128> ids_of(Mask disks);
// The disks of the list on which the write belongs. The two writes prefer opposite ends of the
// list, and both prefer a drive that is added.
[[nodiscard]] Mask holders(const std::vector<drive::MemberRecord>& list, uint32_t replicas,
                           int write, int first_spare);
// "ab" for the first two disks.
[[nodiscard]] std::string letters(Mask disks);

}  // namespace strata::protocol_model
