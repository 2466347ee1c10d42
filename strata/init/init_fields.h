// Typed accessors for the fields of one entry in an `--init` document. what: names the entry in
// messages.
#pragma once

#include <initializer_list>
#include <nlohmann/json_fwd.hpp>
#include <string>
#include <string_view>
#include <vector>

#include "common/base/result.h"

namespace strata::app {

[[nodiscard]] inline Error bad_init(std::string text) {
  return Error(Code::kInvalidArgument, std::move(text));
}
[[nodiscard]] Status check_keys(const std::string& what, const nlohmann::json& entry,
                                std::initializer_list<std::string_view> known);
// A key that is absent is empty or false.
[[nodiscard]] Result<std::string> text_key(const std::string& what, const nlohmann::json& entry,
                                           const char* key, bool needed = false);
[[nodiscard]] Result<bool> switch_key(const std::string& what, const nlohmann::json& entry,
                                      const char* key);
[[nodiscard]] Result<std::vector<std::string>> texts_key(const std::string& what,
                                                         const nlohmann::json& entry,
                                                         const char* key);

}  // namespace strata::app
