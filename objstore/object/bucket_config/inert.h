// S3's configurations that concern only AWS's own infrastructure: acceleration, analytics,
// intelligent tiering and metrics. They are checked and kept, and have no effect. Inventories
// have the same calls and are kept with them; inventory.h interprets those.
//
// Source: Amazon S3 API reference, PutBucketAnalyticsConfiguration and its like. Thread rule: any
// thread.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "common/base/result.h"
#include "objstore/object/bucket_config/xml_schema.h"

namespace strata::bucket_config {

inline constexpr size_t kInertOfKindMax = 1000;
inline constexpr size_t kInertIdBytesMax = 64;

struct InertKind {
  std::string_view selector;    // the subresource: "metrics"
  std::string_view root;        // of its document
  std::string_view list_root;   // empty: a bucket has one, without an id
  std::string_view wrong_id{};  // error code for a mismatched id; empty: MalformedXML
};

// Looks up a kind by its subresource, which must be a known one (CHECK).
[[nodiscard]] const InertKind& inert_kind(std::string_view selector);

// Parses a client's document for this id.
[[nodiscard]] Result<codec::XmlElement> parse_inert(const InertKind& kind, std::string_view id,
                                                    std::string_view xml);

// All such configurations of a bucket, in the order of their kinds and ids.
class InertSet {
 public:
  // Parses the output of render(); null: none. kCorrupt otherwise.
  [[nodiscard]] static Result<InertSet> parse(const std::string* kept, size_t bytes_max);
  [[nodiscard]] std::string render() const;

  [[nodiscard]] const std::vector<codec::XmlElement>& all() const noexcept { return all_; }
  [[nodiscard]] const codec::XmlElement* find(const InertKind& kind, std::string_view id) const;
  // Adds the configuration, or replaces the one with the same kind and id. TooManyConfigurations
  // past kInertOfKindMax.
  [[nodiscard]] Status put(codec::XmlElement configuration);
  // Whether it was there.
  [[nodiscard]] bool erase(const InertKind& kind, std::string_view id);

 private:
  std::vector<codec::XmlElement> all_;
};

[[nodiscard]] Error too_many_configurations();

}  // namespace strata::bucket_config
