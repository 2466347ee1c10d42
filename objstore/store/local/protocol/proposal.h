// Proposals: the lists of members that a new generation is to have, and whose consent that takes.
//
// A `record` is an identity of which only the lists and the history count, not the drive's id.
#pragma once

#include <vector>

#include "objstore/store/local/protocol/quorum.h"

namespace strata::store::local {

struct Proposal {
  drive::Identity record;  // the new lists, with the history so far
  // The new list of a switch that is being undone. A drive that is absent may have ended it.
  std::vector<drive::MemberRecord> undone{};
  bool commanded = false;  // by an operator
};

// The same members. A switch that has not ended becomes a move again.
[[nodiscard]] Proposal keep_members(const drive::Identity& record);
[[nodiscard]] Proposal begin_move(const drive::Identity& record,
                                  std::vector<drive::MemberRecord> next);
[[nodiscard]] Proposal cancel_move(const drive::Identity& record);
// A move ends in two generations. From the first on, a start needs the drives of both lists.
[[nodiscard]] Proposal begin_switch(const drive::Identity& record);
[[nodiscard]] Proposal end_switch(const drive::Identity& record);

// For a start that finds a switch which has not ended, and has the word that the drive which was
// leaving is gone. With one copy, only the new list has that drive's data.
[[nodiscard]] Proposal finish_switch(const drive::Identity& record);

// Declares the drive lost. If it was only on its way in, that cancels the move.
void give_up(Proposal& proposal, const drive::Id128& drive);
// One of two drives is no majority, but with two copies it has every write. So if it is complete,
// and an operator has said that the other is to be replaced, the other is given up when absent.
void give_up_replaced_twin(Proposal& proposal, DriveIds complete, DriveIds present);

// Whether these drives may make the proposal valid.
[[nodiscard]] bool may_decide(const Proposal& proposal, DriveIds drives);

}  // namespace strata::store::local
