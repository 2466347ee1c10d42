// Validates, searches and writes trees of XML elements.
#include "objstore/object/bucket_config/xml_schema.h"

#include <algorithm>

#include "common/base/parse.h"
#include "common/base/strings.h"

namespace strata::bucket_config {
namespace {

using codec::XmlElement;

constexpr size_t kLeafTextBytesMax = 2048;

bool occurs_rightly(const SchemaRow& row, size_t count, size_t siblings) {
  switch (row.occurs) {
    case Occurs::kOnce:
      return count == 1;
    case Occurs::kAtMostOnce:
      return count <= 1;
    case Occurs::kAtLeastOnce:
      return count >= 1;
    case Occurs::kOneOfSiblings:
      return siblings <= 1;
    case Occurs::kAnyNumber:
      break;
  }
  return true;
}

bool is_plain_leaf(const XmlElement& element, std::string_view words) {
  if (!element.children.empty() || element.text.size() > kLeafTextBytesMax) return false;
  return words.empty() || (element.text.find(' ') == std::string::npos &&
                           words.find(" " + element.text + " ") != std::string_view::npos);
}

}  // namespace

bool fits_schema(std::span<const SchemaRow> schema, const XmlElement& element,
                 std::string_view type) {
  size_t known = 0;
  for (const SchemaRow& row : schema) {
    if (row.in != type) continue;
    size_t count = 0;
    for (const XmlElement& child : element.children) {
      if (child.name != row.name) continue;
      ++count;
      if (row.type.empty() ? !is_plain_leaf(child, row.words)
                           : !fits_schema(schema, child, row.type)) {
        return false;
      }
    }
    if (!occurs_rightly(row, count, element.children.size())) return false;
    known += count;
  }
  return known == element.children.size() && trim(element.text).empty();
}

const XmlElement* element_at(const XmlElement& root, std::string_view path) {
  const XmlElement* at = &root;
  for (const std::string_view name : split(path, '/')) {
    if (at != nullptr) at = at->child(name);
  }
  return at;
}

std::string text_at(const XmlElement& root, std::string_view path) {
  const XmlElement* const found = element_at(root, path);
  return found == nullptr ? std::string() : found->text;
}

void set_child(XmlElement& element, std::string_view name, std::string text) {
  const auto found = std::ranges::find(element.children, name, &XmlElement::name);
  XmlElement& child = found == element.children.end() ? element.children.emplace_back() : *found;
  child.name = name;
  child.text = std::move(text);
}

XmlElement without_server_elements(XmlElement configuration) {
  std::erase_if(configuration.children, [](const XmlElement& child) {
    return child.name == kSetByElement || child.name == kDueElement;
  });
  return configuration;
}

void write_children(codec::XmlWriter& xml, const XmlElement& element) {
  for (const XmlElement& child : element.children) {
    if (child.children.empty()) {
      xml.element(child.name, child.text);
      continue;
    }
    write_children(xml.open(child.name), child);
    xml.close();
  }
}

std::string render_tree(const XmlElement& root) {
  codec::XmlWriter xml(root.name, kXmlNamespace);
  write_children(xml, root);
  return xml.finish();
}

Result<XmlElement> read_tree(std::string_view stored) {
  Result<XmlElement> root = codec::parse_xml(stored);
  if (!root.ok()) return Error(Code::kCorrupt, "a configuration of the bucket cannot be read");
  return root;
}

std::string bucket_of_arn(std::string_view arn) {
  constexpr std::string_view kService = ":s3:::";
  const size_t at = arn.find(kService);
  if (!arn.starts_with("arn:") || at == std::string_view::npos) return {};
  return std::string(arn.substr(at + kService.size()));
}

}  // namespace strata::bucket_config
