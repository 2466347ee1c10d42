// Checks that the given folders are drives of one cluster and one history.
#include "objstore/store/local/given_folders.h"

#include <fmt/format.h>

#include <algorithm>

namespace strata::store::local {

namespace {

// Whether a folder with this error is skipped like a missing drive. One that is locked, has a newer
// format or holds foreign files was given by mistake, and is not skipped.
bool is_passed_over(const Error& error) {
  return error.code != Code::kConflict && error.code != Code::kUnsupported &&
         error.reason != drive::kReasonForeignFolder;
}

Status check_pair(const GivenFolder& one, const GivenFolder& other) {
  const drive::Identity& a = *one.found.identity;
  const drive::Identity& b = *other.found.identity;
  if (a.drive == b.drive) {
    return Error(Code::kConflict, fmt::format("{} and {} are copies of the same drive; remove one "
                                              "of them from the list of drives",
                                              one.option->path, other.option->path));
  }
  if (a.cluster != b.cluster) {
    return Error(Code::kConflict,
                 fmt::format("drive {} belongs to another cluster than {}; start with the drives "
                             "of one cluster only",
                             other.option->path, one.option->path));
  }
  return {};
}

// Sets the kinship of the folders, and returns the newest identity; nullopt for two histories.
std::optional<drive::Identity> trace_folders(const std::vector<GivenFolder*>& folders) {
  std::vector<drive::Identity> identities;
  identities.reserve(folders.size());
  for (const GivenFolder* folder : folders) identities.push_back(*folder->found.identity);
  const Lineage lineage = trace_history(identities);
  for (size_t i = 0; i < folders.size(); ++i) folders[i]->kinship = lineage.kinship[i];
  if (std::ranges::count(lineage.kinship, Kinship::kOtherHistory) > 0) return std::nullopt;
  return std::move(identities[lineage.newest]);
}

}  // namespace

Result<std::vector<GivenFolder>> lock_folders(const ReplicaSetOptions& options) {
  std::vector<GivenFolder> folders;
  for (const DriveFolderOption& option : options.drives) {
    GivenFolder folder{.option = &option, .found = {}, .trouble = {}};
    auto found = drive::lock_folder(*option.files, option.path);
    if (found.ok()) {
      folder.found = std::move(found).value();
    } else if (is_passed_over(found.error())) {
      folder.trouble = std::move(found).error();
      auto identity = drive::read_identity(*option.files, option.path);
      if (identity.ok()) folder.found.identity = std::move(identity).value();
    } else {
      return std::move(found).error();
    }
    folders.push_back(std::move(folder));
  }
  return folders;
}

bool is_loss_accepted(const ReplicaSetOptions& options, const drive::Id128& drive) {
  const std::string id = drive.to_hex();
  return std::ranges::any_of(options.accept_loss, [&](const std::string& prefix) {
    return prefix.size() >= kIdPrefixMin && id.starts_with(prefix);
  });
}

Error two_histories(const std::vector<GivenFolder>& folders) {
  const auto side = [&](bool other) {
    std::string names;
    for (const GivenFolder& folder : folders) {
      if (!folder.found.identity || folder.kinship == Kinship::kGivenUp) continue;
      if ((folder.kinship == Kinship::kOtherHistory) != other) continue;
      names += fmt::format("{}{} ({})", names.empty() ? "" : ", ", folder.option->path,
                           folder.found.identity->drive.to_hex());
    }
    return names.empty() ? "the others" : names;
  };
  return Error(
      Code::kConflict, kReasonOtherHistory,
      fmt::format("these drives have two histories, as after the restore of a backup: {} went on "
                  "without {}, and the other way round. To keep one side, start with "
                  "`--accept-loss ID` for each drive of the other: all objects and changes that "
                  "only those drives have are lost. To see each side first, do that on copies of "
                  "the folders. To decide later, start with the drives that served last. A start "
                  "also opens the folders that the data folder's file `drives` names",
                  side(false), side(true)));
}

Result<std::optional<drive::Identity>> find_record(std::vector<GivenFolder>& folders,
                                                   const ReplicaSetOptions& options,
                                                   bool gives_up) {
  std::vector<GivenFolder*> drives;
  for (GivenFolder& folder : folders) {
    if (!folder.found.identity) continue;
    for (const GivenFolder* earlier : drives) TRY(check_pair(*earlier, folder));
    drives.push_back(&folder);
  }
  if (drives.empty()) return std::optional<drive::Identity>();
  if (gives_up) {
    for (GivenFolder* folder : drives) folder->kinship = Kinship::kGivenUp;
    std::erase_if(drives, [&](const GivenFolder* folder) {
      return is_loss_accepted(options, folder->found.identity->drive);
    });
  }
  std::optional<drive::Identity> record = drives.empty() ? std::nullopt : trace_folders(drives);
  if (!record) return two_histories(folders);
  if (options.replicas_asked && record->replicas != options.replicas) {
    return Error(Code::kInvalidArgument,
                 fmt::format("these drives keep {} copies of everything, {} were asked for; start "
                             "with --replicas {}",
                             record->replicas, options.replicas, record->replicas));
  }
  return record;
}

}  // namespace strata::store::local
