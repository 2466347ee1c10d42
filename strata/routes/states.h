// The control API's routes for saved states.
#pragma once

#include <string>
#include <vector>

#include "common/gateway/route.h"

namespace strata::app::routes {

struct StateRequest {
  std::string name{};
  std::string file{};  // to write the state to, or to read it from; only on the control socket
  JSON_FIELDS(StateRequest, required(name), omit_empty(file))
};

struct SavedState {
  std::string name{};
  int64_t saved_ms = 0;  // by the real clock
  uint64_t buckets = 0;
  uint64_t objects = 0;  // with older versions and delete markers
  uint64_t bytes = 0;    // of the objects
  std::string damage{};  // why it cannot be restored, if that is known
  JSON_FIELDS(SavedState, name, saved_ms, buckets, objects, bytes, omit_empty(damage))
};

struct SavedStateList {
  std::vector<SavedState> states{};
  JSON_FIELDS(SavedStateList, states)
};

inline constexpr gateway::Route<gateway::Empty, SavedStateList> kListStates{
    {"listStates", "GET", "/v1/states", "List the saved states", gateway::Channel::kNetwork}};
inline constexpr gateway::Route<StateRequest, SavedState> kSaveState{
    {"saveState", "POST", "/v1/states/{name}/save", "Save all that a reset erases",
     gateway::Channel::kNetwork, 200, codec::UnknownMembers::kRefuse}};
inline constexpr gateway::Route<StateRequest, SavedState> kRestoreState{
    {"restoreState", "POST", "/v1/states/{name}/restore", "Replace all data by a saved state",
     gateway::Channel::kNetwork, 200, codec::UnknownMembers::kRefuse}};
inline constexpr gateway::Route<gateway::Named, gateway::Empty> kRemoveState{
    {"removeState", "DELETE", "/v1/states/{name}", "Remove a saved state",
     gateway::Channel::kNetwork}};

}  // namespace strata::app::routes
