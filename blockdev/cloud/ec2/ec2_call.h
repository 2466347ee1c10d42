// Ec2Call: one call of EC2's API, understood, and what its operation works with.
//
// Parameters are numbered lists: "VolumeId.1", "Filter.1.Value.2". Thread rule: used by one thread.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "blockdev/cloud/disks/cloud_images.h"
#include "blockdev/cloud/disks/cloud_snapshots.h"
#include "blockdev/cloud/disks/cloud_volumes.h"
#include "blockdev/cloud/images/image_tasks.h"
#include "common/access/caller.h"
#include "common/access/global_context.h"
#include "common/codec/xml.h"
#include "common/front/parameters.h"

namespace strata::cloud {

inline constexpr size_t kEc2ListMax = 1000;

struct Ec2Call {
  const front::Form& parameters;
  const access::Caller& caller;
  const access::RequestFacts& connection;
  CloudVolumes& volumes;
  CloudSnapshots& snapshots;
  CloudImages& images;
  ImageTasks& tasks;
  codec::XmlWriter& xml;

  [[nodiscard]] const CloudGround& ground() const noexcept { return snapshots.ground(); }
  [[nodiscard]] const std::string& account() const noexcept { return caller.account; }
  // One region, one zone: this server.
  [[nodiscard]] std::string region() const { return std::string(connection.region); }
  [[nodiscard]] std::string zone() const { return region() + "a"; }

  [[nodiscard]] const std::string* find(std::string_view name) const;
  // Empty if it is absent.
  [[nodiscard]] std::string text(std::string_view name) const;
  // MissingParameter if it is absent.
  [[nodiscard]] Result<std::string> need(std::string_view name) const;
  [[nodiscard]] Result<std::optional<uint64_t>> number(std::string_view name) const;
  [[nodiscard]] Result<bool> flag(std::string_view name) const;
  // Encrypted and KmsKeyId.
  [[nodiscard]] Result<EncryptionWish> encryption_wish() const;
  // As answers name a master key.
  [[nodiscard]] std::string key_arn(std::string_view master) const {
    return CloudEncryption::key_arn(account(), region(), master);
  }
  // NAME.1, NAME.2 ...
  [[nodiscard]] std::vector<std::string> list(std::string_view name) const;
  // PREFIX.1.Key, PREFIX.1.Value ...
  [[nodiscard]] CloudTags tags(const std::string& prefix) const;
  // Of the TagSpecification for resources of that type; a specification of another type is refused.
  [[nodiscard]] Result<CloudTags> new_tags(std::string_view resource_type) const;
  // The same for the same request, whatever its token.
  [[nodiscard]] std::string digest() const;
};

}  // namespace strata::cloud
