// Moves: the operations that add, drain, replace and return drives. Each either readmits a drive or
// begins a move: a redistribution of data that the resync worker carries out.
//
// One move at a time. It begins with a generation that has its list of members, so that a restart
// goes on with it. A command that is refused has changed no list.
//
// Thread rule: any thread that may block.
#pragma once

#include <string>

#include "objstore/store/local/core.h"
#include "objstore/store/local/members/resync.h"

namespace strata::store::local {

inline constexpr std::string_view kReasonOlderCopy = "older_copy";

class Moves {
 public:
  Moves(Core& core, Resync& resync, drive::IndexCache& cache)
      : core_(core), resync_(resync), cache_(cache) {}

  // See ReplicaSet.
  [[nodiscard]] Status add(DriveFolderOption folder);
  [[nodiscard]] Status drain(const std::string& which);
  [[nodiscard]] Status replace(const std::string& which, DriveFolderOption folder);
  // What to do with an out-of-date copy of a drive's folder, when no other drive has what it lacks.
  // A refusal has kReasonOlderCopy.
  enum class OlderCopy : uint8_t { kRefuse, kAccept };
  [[nodiscard]] Status bring_back(const DriveFolderOption& folder, OlderCopy older_copy);
  // kConflict with kReasonOtherHistory if this drive must not return. Its folder is not touched.
  [[nodiscard]] Status check_history(const std::string& path, const drive::Identity& identity);
  [[nodiscard]] Status accept_loss(const std::string& which);

 private:
  // "drive PATH (ID)"
  [[nodiscard]] std::string called(const Assignment& assignment) const;
  // Finds a member or an incoming drive by id, id prefix or path.
  [[nodiscard]] Result<Assignment> find(const std::string& which) const;
  [[nodiscard]] Status check_no_move() const REQUIRES(resync_.members_mutex());
  // kIo if this out-of-service drive may hold data that the serving drives lack.
  [[nodiscard]] Status check_known_without(const Assignment& leaving) const;
  // An empty folder, locked.
  [[nodiscard]] Result<drive::DriveFolder> lock_new_folder(const DriveFolderOption& folder)
      REQUIRES(resync_.members_mutex());
  [[nodiscard]] Result<std::unique_ptr<drive::Drive>> open_drive(const DriveFolderOption& folder,
                                                                 drive::DriveFolder found,
                                                                 const drive::Identity& identity)
      REQUIRES(resync_.members_mutex());
  // kIo if too few drives are in service to begin a move to these members.
  [[nodiscard]] Status check_may_move(const std::vector<Assignment>& next)
      REQUIRES(resync_.members_mutex());
  // The present view with a move to these members.
  [[nodiscard]] std::unique_ptr<View> plan_move(std::vector<Assignment> next) const;
  // Makes the folder the drive of next[number], whose weight is the folder's if it has none, and
  // begins the move to `next`.
  [[nodiscard]] Status begin_move_to(const DriveFolderOption& folder, std::vector<Assignment> next,
                                     size_t number) REQUIRES(resync_.members_mutex());
  // Puts the move into force: marks, identities, view.
  [[nodiscard]] Status store_move(std::unique_ptr<View> move) REQUIRES(resync_.members_mutex());
  [[nodiscard]] Status give_up_move() REQUIRES(resync_.members_mutex());
  [[nodiscard]] Status check_space_without(const Assignment& leaving) const;
  // A drive that is out of service closes its files and unlocks its folder, so that what is there
  // is read again. kBusy when something in progress does not end.
  [[nodiscard]] Status close_drive(const Assignment& assignment) REQUIRES(resync_.members_mutex());
  // The same for the drive that was at this path, and for the one whose identity is there now.
  [[nodiscard]] Status close_drives_at(const DriveFolderOption& folder)
      REQUIRES(resync_.members_mutex());
  // Validates a returning drive's folder, and finds the member that it belongs to.
  [[nodiscard]] Result<Assignment> assignment_of_returned(const DriveFolderOption& folder,
                                                          const drive::DriveFolder& found) const;
  // Opens the folder of a returning drive, and has it join, or serve if it has the only copy.
  [[nodiscard]] Status readmit(const DriveFolderOption& folder, drive::DriveFolder found,
                               const Assignment& assignment, OlderCopy older_copy)
      REQUIRES(resync_.members_mutex());
  // The drive that was just opened stands in for the one at the old instance.
  [[nodiscard]] Status replace_instance(size_t old_instance, size_t new_instance, Role role,
                                        bool strays) REQUIRES(resync_.members_mutex());

  Core& core_;
  Resync& resync_;
  drive::IndexCache& cache_;
};

}  // namespace strata::store::local
