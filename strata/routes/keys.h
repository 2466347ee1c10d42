// The control API's routes for master keys.
#pragma once

#include "common/gateway/route.h"

namespace strata::app::routes {

struct Key {
  std::string name;
  std::string generation;  // the newest
  uint64_t generations = 0;
  int64_t created_ms = 0;
  JSON_FIELDS(Key, name, generation, generations, created_ms)
};

struct KeyList {
  std::vector<Key> keys;
  JSON_FIELDS(KeyList, keys)
};

enum class KeyAction : uint8_t { kCreate, kRotate };
JSON_NAMES(KeyAction, "create", "rotate")

struct KeyChange {
  KeyAction action{};
  std::string name;
  JSON_FIELDS(KeyChange, required(action), required(name))
};

inline constexpr gateway::Route<gateway::Empty, KeyList> kListKeys{
    {"listKeys", "GET", "/v1/keys", "List the master keys"}};
inline constexpr gateway::Route<KeyChange, Key> kChangeKey{
    {"changeKey", "POST", "/v1/keys", "Create or rotate a master key"}};

}  // namespace strata::app::routes
