// Counts the present and the absent members of a list.
#include "objstore/store/local/protocol/quorum.h"

#include <algorithm>

namespace strata::store::local {

namespace {

struct MemberCount {
  size_t present = 0;
  size_t absent = 0;
};

MemberCount count_members(MemberSpan list, DriveIds present) {
  MemberCount count;
  for (const drive::MemberRecord& member : list) {
    if (member.is_lost()) continue;
    ++(std::ranges::find(present, member.drive) != present.end() ? count.present : count.absent);
  }
  return count;
}

}  // namespace

bool is_read_quorum(size_t present, size_t absent, size_t replicas) noexcept {
  return present > 0 && absent < write_quorum(replicas);
}

bool is_read_quorum(MemberSpan list, size_t replicas, DriveIds present) {
  const MemberCount count = count_members(list, present);
  return is_read_quorum(count.present, count.absent, replicas);
}

bool cover_everything(size_t serving, size_t members, size_t lost, size_t replicas) noexcept {
  return serving > 0 && (serving + replicas > members || serving + lost == members);
}

bool is_majority(MemberSpan list, size_t replicas, DriveIds present) {
  const MemberCount count = count_members(list, present);
  if (count.absent == 0) return count.present > 0;
  return replicas > 1 && count.present > count.absent && count.present >= write_quorum(replicas);
}

}  // namespace strata::store::local
