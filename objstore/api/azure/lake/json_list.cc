// The output and string escaping of JsonList.
#include "objstore/api/azure/lake/json_list.h"

#include <fmt/format.h>

#include <utility>

namespace strata::azure {

JsonList::JsonList(std::string_view name) {
  out_ = "{";
  quoted(name);
  out_ += ":[";
}

JsonList& JsonList::open() {
  out_ += out_.ends_with('}') ? ",{" : "{";
  return *this;
}

JsonList& JsonList::text(std::string_view key, std::string_view value) {
  if (!out_.ends_with('{')) out_ += ',';
  quoted(key);
  out_ += ':';
  quoted(value);
  return *this;
}

JsonList& JsonList::close() {
  out_ += '}';
  return *this;
}

std::string JsonList::finish() && {
  out_ += "]}";
  return std::move(out_);
}

void JsonList::quoted(std::string_view text) {
  out_ += '"';
  for (const char c : text) {
    if (static_cast<unsigned char>(c) < 0x20) {
      out_ += fmt::format("\\u{:04x}", static_cast<unsigned char>(c));
      continue;
    }
    if (c == '"' || c == '\\') out_ += '\\';
    out_ += c;
  }
  out_ += '"';
}

}  // namespace strata::azure
