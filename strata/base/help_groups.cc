// The tables of headings for commands and for the server's options.
#include "strata/base/help_groups.h"

#include <algorithm>
#include <array>
#include <functional>
#include <string_view>
#include <utility>

#include "common/base/strings.h"
#include "strata/base/short_help.h"

namespace strata::app {
namespace {

struct HelpGroup {
  std::string_view heading;
  std::string_view names;
};

constexpr auto kCommandGroups = std::to_array<HelpGroup>({
    {"Run a server", "serve exec env status health stop"},
    {"Buckets and access", "bucket watch events account user session explain-access key"},
    {"Block volumes", "volume snapshot instance"},
    {"Test a program", "fault-test crash-test fault profile trace clock reset state"},
    {"Choose storage", "compare cost durability"},
    {"Maintain the data", "drive scrub verify worker inspect move"},
    {"Stand in for another server", "server azurite fake-gcs-server"},
    {"Look things up", "help operations manual completion version"},
});

constexpr auto kServerOptionGroups = std::to_array<HelpGroup>({
    {"Data",
     "data temporary drive replicas durability accept-loss store data-pool kms-key-file "
     "scrub-period multipart-expiry"},
    {"Addresses", "s3 gcs azure gce website nbd nbd-socket admin domain public-url trusted-proxy"},
    {"Contents at start", "buckets volumes init init-scripts"},
    {"Emulation and tests",
     "like testing object-profile profile-file region account new-buckets s3-checks list-buckets "
     "lifecycle-day cloud-state-delay prices azure-hns azure-versioning"},
    {"TLS", "tls-cert tls-key nbd-tls nbd-tls-cert nbd-tls-key nbd-tls-client-ca nbd-tls-psk"},
    {"Access",
     "root-user-file root-password-file weak-credentials console sigv2 cors gcs-clients "
     "google-accounts azure-clients azure-token-key oauth"},
    {"Volumes",
     "volume-cache rbd-pool memory-volumes nbd-connections nbd-export-connections nbd-memory "
     "nbd-export-memory"},
    {"Events", "webhook webhook-token-file sqs-endpoint pubsub-endpoint event-backlog"},
    {"Process", "memory index-cache threads io log-level log-format ready-fd"},
});

}  // namespace

void group_commands(Command& program) {
  std::vector<Command> left = std::exchange(program.actions, {});
  for (const HelpGroup& group : kCommandGroups) {
    for (const std::string_view name : split(group.names, ' ')) {
      const auto found = std::ranges::find(left, name, &Command::name);
      if (found == left.end()) continue;
      program.actions.emplace_back(std::move(*found)).group = group.heading;
      left.erase(found);
    }
  }
  for (Command& other : left) {
    program.actions.emplace_back(std::move(other)).group = "Other commands";
  }
}

void group_options(Command& command, bool runs_server) {
  std::vector<CommandOption> left = std::exchange(command.options, {});
  std::vector<CommandOption> of_server;
  for (const HelpGroup& group : kServerOptionGroups) {
    for (const std::string_view name : split(runs_server ? group.names : "", ' ')) {
      const auto found = std::ranges::find_if(left, [&](const CommandOption& one) {
        return one.names.back() == "--" + std::string(name) && (one.rare || one.group == "Options");
      });
      if (found == left.end()) continue;
      of_server.emplace_back(std::move(*found)).group = group.heading;
      left.erase(found);
    }
  }
  const auto is_help = [](const CommandOption& one) {
    return one.names.back().starts_with("--help");
  };
  std::stable_partition(left.begin(), left.end(), std::not_fn(is_help));
  for (CommandOption& option : left) {
    if (option.group == kMoreOptions) option.group = "Options";
  }
  left.insert(left.end(), of_server.begin(), of_server.end());
  while (!left.empty()) {
    const std::string heading = left.front().group;
    const auto is_under = [&](const CommandOption& one) { return one.group == heading; };
    std::ranges::copy_if(left, std::back_inserter(command.options), is_under);
    std::erase_if(left, is_under);
  }
}

}  // namespace strata::app
