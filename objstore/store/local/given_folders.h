// The folders that a start is given: locks them, and finds from their identities the valid list of
// members. No drive is opened for that, so one that is refused stays as it is.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "objstore/store/local/membership.h"
#include "objstore/store/local/protocol/history.h"

namespace strata::store::local {

struct GivenFolder {
  const DriveFolderOption* option = nullptr;
  drive::DriveFolder found;
  std::optional<Error> trouble;  // why it is unusable; its identity may still be known
  Kinship kinship = Kinship::kSameHistory;
  bool log_checked = false;  // for signs of another history
};

// Fails for a folder that was given by mistake: one in use, of a newer format, or with other files.
[[nodiscard]] Result<std::vector<GivenFolder>> lock_folders(const ReplicaSetOptions& options);

// The identity with the valid lists, or nullopt if no folder has one. Sets each folder's kinship.
// kConflict for drives of two clusters or two histories, and for two copies of one drive.
// gives_up: the drives that `--accept-loss` names are the side of two histories that is not kept.
[[nodiscard]] Result<std::optional<drive::Identity>> find_record(std::vector<GivenFolder>& folders,
                                                                 const ReplicaSetOptions& options,
                                                                 bool gives_up);

// Whether `--accept-loss` names the drive.
[[nodiscard]] bool is_loss_accepted(const ReplicaSetOptions& options, const drive::Id128& drive);

// The refusal of a start in which the folders marked kOtherHistory contradict the rest. It has
// kReasonOtherHistory.
[[nodiscard]] Error two_histories(const std::vector<GivenFolder>& folders);

}  // namespace strata::store::local
