// Reads string lists, numbers, flags and objects from JSON members.
#include "objstore/api/gcs/call/json_members.h"

#include "common/base/strings.h"
#include "common/gateway/parameters.h"
#include "objstore/api/gcs/request/errors.h"

namespace strata::gcs {

Result<std::vector<std::string>> texts_in(const Json& object, const char* name) {
  std::vector<std::string> texts;
  const auto found = object.find(name);
  if (found == object.end() || found->is_null()) return texts;
  if (!found->is_array() || found->size() > kTextsMax) {
    return invalid("Invalid value for " + std::string(name) + ": it is a list.");
  }
  for (const Json& item : *found) {
    if (!item.is_string()) return invalid("The list " + std::string(name) + " holds no text.");
    texts.push_back(item.get<std::string>());
  }
  return texts;
}

Result<std::optional<uint64_t>> long_in(const Json& object, const char* name) {
  const auto found = object.find(name);
  if (found == object.end() || found->is_null()) return std::optional<uint64_t>();
  if (found->is_number_unsigned()) return std::optional<uint64_t>(found->get<uint64_t>());
  const std::optional<uint64_t> number = gateway::parse_long(text_in(object, name));
  if (!number) return invalid("Invalid value for " + std::string(name) + ".");
  return number;
}

Result<std::optional<int64_t>> number_in(const Json& object, const char* name) {
  const auto found = object.find(name);
  if (found == object.end() || found->is_null()) return std::optional<int64_t>();
  constexpr uint64_t kMost = 2'147'483'647;
  std::optional<uint64_t> number;
  if (found->is_number_integer() && found->get<int64_t>() >= 0) number = found->get<uint64_t>();
  if (found->is_string()) number = gateway::parse_long(found->get_ref<const std::string&>());
  if (!number || *number > kMost) {
    return invalid("Invalid value for " + std::string(name) + ": it is a number.");
  }
  return std::optional<int64_t>(static_cast<int64_t>(*number));
}

Result<std::optional<bool>> flag_in(const Json& object, const char* name) {
  const auto found = object.find(name);
  if (found == object.end() || found->is_null()) return std::optional<bool>();
  if (found->is_boolean()) return std::optional<bool>(found->get<bool>());
  const std::string text = upper_case(text_in(object, name));
  if (text == "TRUE" || text == "FALSE") return std::optional<bool>(text == "TRUE");
  return invalid("Invalid value for " + std::string(name) + ": it is true or false.");
}

Result<Json> object_in(const Json& object, const char* name) {
  const auto found = object.find(name);
  if (found == object.end()) return Json();
  if (found->is_null() || found->is_object()) return Json(*found);
  return invalid("Invalid value for " + std::string(name) + ": it is an object.");
}

std::string upper_case(std::string text) {
  for (char& c : text) c = is_lower(c) ? static_cast<char>(c - 'a' + 'A') : c;
  return text;
}

}  // namespace strata::gcs
