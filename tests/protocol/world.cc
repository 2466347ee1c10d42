// Ids, placements and the pool of identities.
#include "tests/protocol/world.h"

#include <algorithm>
#include <bit>

namespace strata::protocol_model {

namespace {

uint64_t hash_of(const drive::Identity& identity) {
  uint64_t hash = 0;
  const auto mix = [&hash](uint64_t value) {
    hash = (std::rotl(hash, 23) ^ value) * 0x9e3779b97f4a7c15;
  };
  const drive::History& history = identity.history;
  for (const uint64_t value :
       {identity.layout, history.promised, history.confirmed.id, history.confirmed.number,
        history.generation.id, history.generation.number, uint64_t{identity.switching}}) {
    mix(value);
  }
  mix(static_cast<uint64_t>(disk_of(identity.drive)));
  mix(disks_of(identity.members));
  mix(disks_of(identity.next));
  for (const drive::Generation& one : history.ancestors) mix(one.id << 8 | one.number);
  for (const drive::Attendance& one : history.attended)
    mix(one.generation.id << 8 | one.generation.number);
  for (const drive::Branch& branch : history.branches) {
    for (const uint64_t position : branch.positions) mix(position);
  }
  return hash;
}

}  // namespace

uint32_t IdentityPool::add(const drive::Identity& identity) {
  if (uses_scratch_) {
    if (scratch_used_ == scratch_.size()) scratch_.emplace_back();
    scratch_[scratch_used_] = identity;
    return kScratch + scratch_used_++;
  }
  const uint64_t hash = hash_of(identity);
  for (auto [one, end] = by_hash_.equal_range(hash); one != end; ++one) {
    if (identities_[one->second] == identity) return one->second;
  }
  identities_.push_back(identity);
  return by_hash_.emplace(hash, static_cast<uint32_t>(identities_.size() - 1))->second;
}

drive::Id128 drive_id(int disk) {
  return {{static_cast<std::byte>(disk), std::byte{1}}};
}

int disk_of(const drive::Id128& id) {
  return static_cast<int>(id.bytes[0]);
}

drive::Id128 slot_id(int disk) {
  return {{static_cast<std::byte>(disk), std::byte{2}}};
}

Mask disks_of(const std::vector<drive::MemberRecord>& list) {
  Mask disks = 0;
  for (const drive::MemberRecord& member : list) {
    if (!member.is_lost()) disks |= bit(disk_of(member.drive));
  }
  return disks;
}

Mask drives_of(const std::array<Disk, kDisksMax>& disks) {
  Mask mask = 0;
  for (int disk = 0; disk < kDisksMax; ++disk) mask |= disks[disk].identity != 0 ? bit(disk) : 0;
  return mask;
}

std::vector<drive::Id128> ids_of(Mask disks) {
  std::vector<drive::Id128> ids;
  ids.reserve(kDisksMax);
  for (int disk = 0; disk < kDisksMax; ++disk) {
    if (has(disks, disk)) ids.push_back(drive_id(disk));
  }
  return ids;
}

Mask holders(const std::vector<drive::MemberRecord>& list, uint32_t replicas, int write,
             int first_spare) {
  if (list.size() <= replicas) return disks_of(list);
  // A slot's bit is the lower, the more the write prefers it.
  const auto rank = [&](const drive::MemberRecord& member) {
    const int slot = disk_of(member.slot);
    return bit(kDisksMax + (write == 0 && slot < first_spare ? slot : -slot));
  };
  Mask passed_over = 0;
  for (const drive::MemberRecord& member : list) passed_over |= rank(member);
  for (uint32_t i = 0; i < replicas; ++i) passed_over &= passed_over - 1;
  Mask disks = 0;
  for (const drive::MemberRecord& member : list) {
    if ((rank(member) & passed_over) == 0 && !member.is_lost()) disks |= bit(disk_of(member.drive));
  }
  return disks;
}

std::string letters(Mask disks) {
  std::string text;
  for (int disk = 0; disk < kDisksMax; ++disk) {
    if (has(disks, disk)) text += static_cast<char>('a' + disk);
  }
  return text.empty() ? "-" : text;
}

}  // namespace strata::protocol_model
