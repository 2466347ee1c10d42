// Checks an XML document against a table, for configurations that are stored and returned as the
// client sent them. Thread rule: any thread.
#pragma once

#include <span>
#include <string>
#include <string_view>

#include "objstore/object/bucket_config/xml_reading.h"

namespace strata::bucket_config {

enum class Occurs : uint8_t { kOnce, kAtMostOnce, kAnyNumber, kAtLeastOnce, kOneOfSiblings };

// One child element allowed inside the type `in`. An element whose type has no rows holds text.
struct SchemaRow {
  std::string_view in;
  std::string_view name;
  Occurs occurs;
  std::string_view type{};
  std::string_view words{};  // allowed values, with a space around each; empty: any
};

// No type may contain itself, so that the schema bounds the recursion depth.
[[nodiscard]] bool fits_schema(std::span<const SchemaRow> schema, const codec::XmlElement& element,
                               std::string_view type);

// The first element at a path such as "Destination/Bucket"; null, or no text, if there is none.
[[nodiscard]] const codec::XmlElement* element_at(const codec::XmlElement& root,
                                                  std::string_view path);
[[nodiscard]] std::string text_at(const codec::XmlElement& root, std::string_view path);
// Adds the child if it is missing.
void set_child(codec::XmlElement& element, std::string_view name, std::string text);

// Children that the server adds to a stored configuration. No schema lets a client send them.
// The account whose root user set it, if the deliveries may use that user's rights.
inline constexpr std::string_view kSetByElement = "Strata.SetBy";
// When an inventory's next report is due, in ISO 8601.
inline constexpr std::string_view kDueElement = "Strata.Due";
[[nodiscard]] codec::XmlElement without_server_elements(codec::XmlElement configuration);

// Writes the contents of an element, without attributes.
void write_children(codec::XmlWriter& xml, const codec::XmlElement& element);
[[nodiscard]] std::string render_tree(const codec::XmlElement& root);
// Parses the output of render_tree(). kCorrupt otherwise.
[[nodiscard]] Result<codec::XmlElement> read_tree(std::string_view stored);

// The name in "arn:aws:s3:::NAME", of any partition. Empty for other text.
[[nodiscard]] std::string bucket_of_arn(std::string_view arn);

}  // namespace strata::bucket_config
