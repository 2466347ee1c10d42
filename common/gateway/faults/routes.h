// The control API of faults and profiles; docs/reference/faults.md and docs/reference/profiles.md
// describe it.
#pragma once

#include "common/gateway/faults/emulator.h"
#include "common/gateway/router.h"

namespace strata::faults {

using gateway::Channel;
using gateway::Empty;
using gateway::Route;

struct ById {
  std::string id;
  JSON_FIELDS(ById, required(id))
};

struct RuleList {
  std::vector<FaultInfo> faults;
  JSON_FIELDS(RuleList, faults)
};

using OperationsByApi = std::map<std::string, std::set<std::string>>;

struct ProfileChoice {
  std::string profile;  // empty: the choice ends
  std::string bucket{kEveryBucket};
  JSON_FIELDS(ProfileChoice, lenient::text(profile), lenient::text(bucket))
};

struct NamedProfile {
  std::string name;
  ProfileSpec spec;
  JSON_FIELDS(NamedProfile, required(name), flat(spec))
};

inline constexpr Route<Empty, RuleList> kListFaults{
    {"listFaults", "GET", "/v1/faults", "List the fault rules", Channel::kNetwork}};
inline constexpr Route<RuleSpec, FaultInfo> kAddFault{
    gateway::strict({"addFault", "POST", "/v1/faults", "Add a fault rule", Channel::kNetwork})};
inline constexpr Route<Empty, RuleList> kRemoveFaults{
    {"removeFaults", "DELETE", "/v1/faults", "Remove all fault rules", Channel::kNetwork}};
inline constexpr Route<ById, FaultInfo> kGetFault{
    {"getFault", "GET", "/v1/faults/{id}", "Show a fault rule", Channel::kNetwork}};
inline constexpr Route<ById, FaultInfo> kRemoveFault{
    {"removeFault", "DELETE", "/v1/faults/{id}", "Remove a fault rule", Channel::kNetwork}};
inline constexpr Route<Empty, OperationsByApi> kListOperations{
    {"listOperations", "GET", "/v1/faults/operations", "List the operations that rules can name",
     Channel::kNetwork}};
inline constexpr Route<Empty, ProfileList> kListProfiles{
    {"listProfiles", "GET", "/v1/profiles", "List the object profiles", Channel::kNetwork}};
inline constexpr Route<ProfileChoice, ProfileList> kChooseProfile{gateway::strict(
    {"chooseProfile", "POST", "/v1/profiles", "Choose an object profile", Channel::kNetwork})};
inline constexpr Route<lenient::AsGiven<NamedProfile>, ProfileList> kDefineProfile{gateway::strict(
    {"defineProfile", "PUT", "/v1/profiles/{name}", "Define a profile", Channel::kNetwork})};

// Adds these routes and the two kinds below. The emulator outlives them.
void add_emulation_routes(gateway::Router& router, Emulator& emulator);

// Google's and LocalStack's. From the network, only those emulators' own paths lead to them.
void add_retry_test_routes(gateway::Router& router, Faults& faults);
void add_chaos_routes(gateway::Router& router, Faults& faults);

}  // namespace strata::faults
