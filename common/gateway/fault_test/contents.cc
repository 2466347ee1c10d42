// Names items, and digests their content.
#include "common/gateway/fault_test/contents.h"

#include <fmt/format.h>

#include "common/base/codec/text.h"

namespace strata::fault_test {

bool is_log(const Item& item) {
  return item.kind == ItemKind::kOutput ||
         (item.kind == ItemKind::kFile && item.name.ends_with(".log"));
}

std::string label_of(const Item& item) {
  if (item.kind == ItemKind::kOutput) return item.name;
  return fmt::format("{} {}{}", codec::json_name(item.kind),
                     item.kind == ItemKind::kMessage ? "in " : "", item.name);
}

void ContentReader::add(std::string_view piece) {
  hash_.update(as_bytes(piece));
  bytes_ += piece.size();
  if (bytes_ <= (is_log(item_) ? kLogTextBytesMax : kItemTextBytesMax)) text_ += piece;
}

void ContentReader::finish() {
  const bool is_text =
      text_.size() == bytes_ && text_.find('\0') == std::string::npos && codec::is_utf8(text_);
  item_.bytes = bytes_;
  item_.digest = fmt::format("{:016x}", hash_.value());
  item_.text = is_text ? std::move(text_) : std::string();
}

void set_content(Item& item, std::string_view content) {
  ContentReader reader(item);
  reader.add(content);
  reader.finish();
}

}  // namespace strata::fault_test
