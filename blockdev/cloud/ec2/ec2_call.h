// Ec2Call: one call of EC2's API, understood, and what its operation works with.
//
// Parameters are numbered lists: "VolumeId.1", "Filter.1.Value.2". Thread rule: used by one thread.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "blockdev/cloud/disks/cloud_images.h"
#include "blockdev/cloud/disks/cloud_launches.h"
#include "blockdev/cloud/disks/cloud_snapshots.h"
#include "blockdev/cloud/disks/cloud_volumes.h"
#include "blockdev/cloud/images/image_tasks.h"
#include "common/access/caller.h"
#include "common/access/global_context.h"
#include "common/codec/xml.h"
#include "common/front/parameters.h"

namespace strata::cloud {

inline constexpr size_t kEc2ListMax = 1000;
// How long a call waits for its turn to make a snapshot; clients wait for a minute.
inline constexpr std::chrono::seconds kEc2Patience{20};

// words: with spaces between.
[[nodiscard]] bool is_among(std::string_view words, std::string_view word) noexcept;
// With the items of each list numbered from 1 without gaps, as EC2 reads any numbers.
[[nodiscard]] front::Form renumbered(const front::Form& parameters);

struct Ec2Call {
  const front::Form& parameters;
  const access::Caller& caller;
  const access::RequestFacts& connection;
  CloudVolumes& volumes;
  CloudSnapshots& snapshots;
  CloudImages& images;
  ImageTasks& tasks;
  CloudLaunches& launches;
  codec::XmlWriter& xml;

  [[nodiscard]] const CloudGround& ground() const noexcept { return snapshots.ground(); }
  [[nodiscard]] const std::string& account() const noexcept { return caller.account; }
  // The one that the call was signed for.
  [[nodiscard]] std::string region() const { return std::string(connection.region); }
  // Of what was made in that zone; what was made in none is in the region's first.
  [[nodiscard]] std::string zone_of(const std::string& zone) const {
    return zone.empty() ? region() + "a" : zone;
  }
  // What the account has in the region, by id.
  [[nodiscard]] Result<std::vector<CloudVolume>> volumes_here() const;
  [[nodiscard]] Result<std::vector<CloudSnapshot>> snapshots_here() const;
  [[nodiscard]] Result<std::vector<CloudInstance>> instances_here() const;

  [[nodiscard]] const std::string* find(std::string_view name) const;
  // Empty if it is absent.
  [[nodiscard]] std::string text(std::string_view name) const;
  // MissingParameter if it is absent.
  [[nodiscard]] Result<std::string> need(std::string_view name) const;
  [[nodiscard]] Result<std::optional<uint64_t>> number(std::string_view name) const;
  [[nodiscard]] Result<bool> flag(std::string_view name) const;
  // Encrypted and KmsKeyId, after the prefix.
  [[nodiscard]] Result<EncryptionWish> encryption_wish(const std::string& prefix = {}) const;
  // As answers name a master key.
  [[nodiscard]] std::string key_arn(std::string_view master) const {
    return CloudEncryption::key_arn(account(), region(), master);
  }
  // NAME.1, NAME.2 ...
  [[nodiscard]] std::vector<std::string> list(std::string_view name) const;
  // PREFIX.1.Key, PREFIX.1.Value ...
  [[nodiscard]] CloudTags tags(const std::string& prefix) const;
  // Of the TagSpecification for resources of that type; a type that is not among `others`
  // either is refused.
  [[nodiscard]] Result<CloudTags> new_tags(std::string_view resource_type,
                                           std::string_view others = {}) const;
  // UnknownParameter if an item of the list has a member that is not among `served`.
  [[nodiscard]] Status check_members(std::string_view list_name, std::string_view served) const;
  // The same for the same request, whatever its token.
  [[nodiscard]] std::string digest() const;
};

}  // namespace strata::cloud
