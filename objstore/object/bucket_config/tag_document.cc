// Converts between TagList and Tagging XML.
#include "objstore/object/bucket_config/tag_document.h"

#include "objstore/object/bucket_config/xml_reading.h"

namespace strata::bucket_config {

namespace {
constexpr size_t kTagsXmlBytesMax = 128 * kKiB;
constexpr size_t kTagElementsMax = 500;
}  // namespace

std::string render_tags(const TagList& tags) {
  codec::XmlWriter xml("Tagging", kXmlNamespace);
  xml.open("TagSet");
  for (const auto& [key, value] : tags) {
    xml.open("Tag").element("Key", key).element("Value", value).close();
  }
  return xml.finish();
}

Result<TagList> parse_tags(std::string_view xml) {
  TRY_ASSIGN(const codec::XmlElement root,
             parse_root(xml, "Tagging", kTagsXmlBytesMax, kTagElementsMax));
  const codec::XmlElement* const set = root.child("TagSet");
  if (set == nullptr) return malformed();
  TagList tags;
  for (const codec::XmlElement& tag : set->children) {
    tags.emplace_back(tag.child_text("Key"), tag.child_text("Value"));
  }
  return tags;
}

}  // namespace strata::bucket_config
