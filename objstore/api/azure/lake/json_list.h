// JsonList: writes the JSON of Data Lake listings, {"NAME":[{"key":"value"}]}.
#pragma once

#include <string>
#include <string_view>

namespace strata::azure {

class JsonList {
 public:
  explicit JsonList(std::string_view name);
  JsonList& open();
  JsonList& text(std::string_view key, std::string_view value);
  JsonList& close();
  [[nodiscard]] std::string finish() &&;

 private:
  void quoted(std::string_view text);
  std::string out_;
};

}  // namespace strata::azure
