// The identity file of a drive: which cluster it belongs to, which drive it is, who the members
// are.
//
// A member is a slot, which placements are hashed to, and the drive that fills it. A replacement
// takes over the slot under a new drive id, so the old drive is recognised if it reappears. The
// history says which of the drives' lists is the valid one (objstore/store/local/protocol).
//
// There are two copies of the file, and a damaged one is repaired from the other. If both are valid
// but differ, `identity` wins: a power cut came before the other was written.
//
// It is text, so that a person with a drive in hand can tell what it is
// (docs/internals/drive-format.md).
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "common/base/bytes.h"
#include "common/base/result.h"
#include "common/runtime/io/file_system.h"
#include "objstore/store/local/drive/id128.h"

namespace strata::drive {

inline constexpr uint32_t kSegmentsFormat = 2;  // the first with segments
inline constexpr uint32_t kDriveFormat = 3;     // the first with a history
inline constexpr size_t kDrivesMax = 32;
inline constexpr size_t kIdentityBytesMax = 16 * kKiB;
inline constexpr std::string_view kIdentityName = "identity";
inline constexpr std::string_view kIdentityCopyName = "identity.copy";

// Weights are capacities in MiB, see objstore/store/local/placement.h.
inline constexpr uint64_t kWeightMax = uint64_t{1} << 40;
inline constexpr uint64_t kLayoutMax = uint64_t{1} << 48;

struct MemberRecord {
  Id128 slot;
  Id128 drive;
  uint64_t weight = 1;  // 1 to kWeightMax
  // Whether an operator has declared the slot's drive lost, along with the data that only it held.
  // `drive` then holds the slot's id, which no drive has, so the old drive is refused if it
  // reappears.
  [[nodiscard]] bool is_lost() const noexcept { return drive == slot; }
  void lose() noexcept { drive = slot; }
  friend bool operator==(const MemberRecord&, const MemberRecord&) = default;
};

// A generation's number becomes the epoch of sequences, which has 24 bits.
inline constexpr uint64_t kGenerationMax = (uint64_t{1} << 24) - 1;
inline constexpr size_t kAncestorsMax = 64;

// A stretch of the store's life with the same drives. Number 0 stands for none.
struct Generation {
  uint64_t number = 0;
  uint64_t id = 0;  // random: it tells apart two histories that have reached the same number
  friend bool operator==(const Generation&, const Generation&) = default;
};

struct Attendance {
  Id128 drive;
  Generation generation;  // the last one that the drive has promised
  friend bool operator==(const Attendance&, const Attendance&) = default;
};

inline constexpr size_t kBranchesMax = 8;

// Where a start found the members' logs. Its epoch continues them from there.
struct Branch {
  uint64_t epoch = 0;
  uint64_t slots = 0;               // a hash of the members' slots, which decide the placement
  std::vector<uint64_t> positions;  // by member; 0 if it was absent or incomplete
  friend bool operator==(const Branch&, const Branch&) = default;
};

struct History {
  uint64_t promised = 0;              // the highest number that this drive has been given
  Generation confirmed;               // the last one in which this drive may have taken writes
  Generation generation;              // the one that wrote the lists
  std::vector<Generation> ancestors;  // the last kAncestorsMax before it, the oldest first
  std::vector<Attendance> attended;   // of the members
  std::vector<Branch> branches{};     // at most kBranchesMax, the oldest first
  friend bool operator==(const History&, const History&) = default;
};

struct Identity {
  Id128 cluster;
  Id128 drive;
  uint32_t format = kDriveFormat;
  uint32_t replicas = 0;
  uint64_t layout = 1;                // the version of the lists below
  std::vector<MemberRecord> members;  // in an order that only additions and removals change
  std::vector<MemberRecord> next;     // the members when the move in progress ends; else empty
  bool switching = false;             // the move is ending: `next` may be valid already
  History history;
  // Whether the drive is a member now, or will be. One that is not has left the cluster.
  [[nodiscard]] bool has_member(const Id128& id) const;
  [[nodiscard]] bool is_member() const { return has_member(drive); }
  friend bool operator==(const Identity&, const Identity&) = default;
};

[[nodiscard]] std::string render_identity(const Identity& identity);
// kUnsupported for a newer format, kCorrupt for anything that render_identity did not write.
[[nodiscard]] Result<Identity> parse_identity(std::string_view text);

// Whether the last line is the checksum of those before it, whatever the format.
[[nodiscard]] bool identity_checksum_holds(std::string_view text);

// The identity of the drive in this folder, from either file. kNotFound when neither is there; else
// what is wrong with the file `identity`.
[[nodiscard]] Result<Identity> read_identity(io::FileSystem& files, const std::string& path);
// Both files, one after the other, flushed.
[[nodiscard]] Status write_identity(io::FileSystem& files, const std::string& path,
                                    const Identity& identity);
// Rewrites each identity file that differs from `identity`. Returns how many were damaged or
// missing.
[[nodiscard]] Result<uint32_t> repair_identity(io::FileSystem& files, const std::string& path,
                                               const Identity& identity);

}  // namespace strata::drive
