// A bucket's replication rules, and which of them apply to a version.
//
// Source: Amazon S3 user guide, "Replication configuration file elements". Thread rule: plain data.
#pragma once

#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "objstore/object/bucket_config/xml_schema.h"

namespace strata::bucket_config {

inline constexpr size_t kReplicationRulesMax = 1000;
inline constexpr size_t kReplicationDestinationsMax = 32;

struct ReplicationRule {
  using Tag = std::pair<std::string, std::string>;

  std::string id{};
  bool enabled = false;
  uint64_t priority = 0;
  std::string prefix{};
  std::vector<Tag> tags{};
  std::vector<std::string> excluded_prefixes{};
  std::vector<Tag> excluded_tags{};  // any one excludes
  bool delete_markers = false;
  bool kms_objects = false;
  bool replica_changes = false;  // of the metadata of versions that are replicas themselves

  std::string bucket{};         // the destination
  std::string account{};        // that must own it; empty: any
  std::string storage_class{};  // empty: the source's
  std::string kms_key{};        // likewise
  bool changes_owner = false;   // replicas belong to the destination's owner
};

struct Replication {
  std::string role{};                    // an ARN
  std::string set_by{};                  // see kSetByElement
  std::vector<ReplicationRule> rules{};  // the highest priority first

  // For each destination, the first enabled rule whose filter matches.
  [[nodiscard]] std::vector<const ReplicationRule*> rules_for(
      std::string_view key, std::span<const ReplicationRule::Tag> tags) const;
};

// Checks a client's document, with S3's errors, and gives an ID to each rule that lacks one.
[[nodiscard]] Result<codec::XmlElement> parse_replication(std::string_view xml);
[[nodiscard]] Replication replication_of(const codec::XmlElement& root);
// The same for a stored document. kCorrupt.
[[nodiscard]] Result<Replication> read_replication(std::string_view stored);

}  // namespace strata::bucket_config
