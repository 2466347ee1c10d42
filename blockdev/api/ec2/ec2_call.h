// Ec2Call: the parsed parameters of one EC2 call, and the services that its operation uses.
//
// Parameters are numbered lists: "VolumeId.1", "Filter.1.Value.2". Thread rule: used by one thread.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "blockdev/api/image_tasks/image_tasks.h"
#include "blockdev/api/resources/cloud_images.h"
#include "blockdev/api/resources/cloud_launches.h"
#include "blockdev/api/resources/cloud_snapshots.h"
#include "blockdev/api/resources/cloud_volumes.h"
#include "common/auth/access/caller.h"
#include "common/auth/access/global_context.h"
#include "common/base/codec/xml.h"
#include "common/gateway/aws_query.h"
#include "common/gateway/ignored.h"

namespace strata::cloud {

inline constexpr size_t kEc2ListMax = 1000;
// How long a call waits for its turn to make a snapshot; clients wait for a minute.
inline constexpr std::chrono::seconds kEc2SnapshotWait{20};

struct Ec2Call {
  const gateway::Form& parameters;
  const access::Caller& caller;
  const access::RequestInfo& connection;
  CloudVolumes& volumes;
  CloudSnapshots& snapshots;
  CloudImages& images;
  ImageTasks& tasks;
  CloudLaunches& launches;
  codec::XmlWriter& xml;
  http::Summary& summary;
  bool strict = false;  // see ApiDeps

  [[nodiscard]] const CloudDeps& deps() const noexcept { return snapshots.deps(); }
  [[nodiscard]] const std::string& account() const noexcept { return caller.account; }
  // The region that the call was signed for.
  [[nodiscard]] std::string region() const { return std::string(connection.region); }
  // A resource without a zone is reported in the region's first zone.
  [[nodiscard]] std::string zone_of(const std::string& zone) const {
    return zone.empty() ? region() + "a" : zone;
  }
  // The account's resources in the region, sorted by id. ids: only these, which must exist; empty:
  // all.
  using Ids = std::vector<std::string>;
  [[nodiscard]] Result<std::vector<CloudVolume>> volumes_in_region(const Ids& ids = {}) const;
  [[nodiscard]] Result<std::vector<CloudSnapshot>> snapshots_in_region(const Ids& ids = {}) const;
  [[nodiscard]] Result<std::vector<CloudInstance>> instances_in_region(const Ids& ids = {}) const;

  [[nodiscard]] const std::string* find(std::string_view name) const {
    return parameters.get(name);
  }
  // A parameter's value; `otherwise` if it is absent or empty.
  [[nodiscard]] std::string text(std::string_view name, std::string_view otherwise = {}) const {
    const std::string_view value = parameters.text(name);
    return std::string(value.empty() ? otherwise : value);
  }
  // A required parameter's value; MissingParameter if it is absent.
  [[nodiscard]] Result<std::string> need(std::string_view name) const;
  [[nodiscard]] Result<std::optional<uint64_t>> number(std::string_view name) const;
  [[nodiscard]] Result<bool> flag(std::string_view name, bool if_absent = false) const;
  // Encrypted and KmsKeyId, after the prefix.
  [[nodiscard]] Result<EncryptionSpec> encryption_spec(const std::string& prefix = {}) const;
  // A master key's ARN, for responses.
  [[nodiscard]] std::string key_arn(std::string_view master) const {
    return CloudEncryption::key_arn(account(), region(), master);
  }
  // See Form::items().
  [[nodiscard]] std::vector<std::string> items(std::string_view name,
                                               std::string_view member) const {
    return parameters.items(name, member, kEc2ListMax);
  }
  // NAME.1, NAME.2 ...
  [[nodiscard]] std::vector<std::string> list(std::string_view name) const;
  // PREFIX.1.Key, PREFIX.1.Value ...
  [[nodiscard]] CloudTags tags(const std::string& prefix) const;
  // The tags of the TagSpecification for that resource type. Any further type must be in `others`.
  [[nodiscard]] Result<CloudTags> new_tags(std::string_view resource_type,
                                           std::string_view others = {}) const;
  // UnknownParameter if an item of the list has a member that is not among `served`, and not
  // "false".
  [[nodiscard]] Status check_members(std::string_view list_name, std::string_view served) const;
  // Reports a served parameter, by its name in ec2.toml, that has no effect in this call.
  void note_ignored(std::string_view name) const {
    gateway::note_ignored(summary, gateway::ParameterLocation::kBody, name);
  }
  // A digest of the parameters without the client token, to recognize a repeated request.
  [[nodiscard]] std::string digest() const;
};

}  // namespace strata::cloud
