// The start-up banner of `strata serve`: endpoints, and example commands to paste.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "blockdev/export/nbd/negotiation.h"
#include "common/base/parse.h"
#include "common/runtime/ring/engine.h"
#include "objstore/store/store.h"
#include "strata/options/credentials.h"

namespace strata::app {

struct BannerInfo {
  std::string program = "strata";  // as it was called, so that the lines can be pasted
  std::string version;
  std::string data;
  bool temporary = false;
  std::optional<HostPort> s3;  // with the ports that were really bound
  bool s3_tls = false;
  std::optional<HostPort> website;  // where buckets are websites; absent: off, and no line
  std::optional<HostPort> gcs;      // Google Cloud Storage; absent: off, and no line
  std::optional<HostPort> azure;    // Azure Blob Storage; likewise
  std::optional<HostPort> gce;      // Compute Engine's disks; likewise
  // Whether Google's and Azure's clients get in as they are set up for emulators, without a key.
  bool google_open = true;
  bool azure_open = true;
  std::optional<HostPort> admin;
  bool console = false;  // on the admin port
  std::optional<HostPort> nbd;
  nbd::TlsMode nbd_tls = nbd::TlsMode::kOff;  // of NBD over TCP
  std::optional<std::string> nbd_socket;
  std::vector<std::string> volumes;  // names
  std::string region;
  bool any_region = false;  // a client may name another
  Credentials credentials;
  store::StoreStatus store;
  ring::EngineInUse io;
  std::vector<std::string> durability_warnings;  // of the folders, see io::durability_warnings
  std::vector<std::string> warnings;             // about volumes and the data folder
  std::string testing;                           // what --testing allows; empty: off
  bool can_compare = true;                       // the comparison is installed
  int64_t ready_ms = 0;
};

// The address for a client on this machine: loopback in place of a wildcard.
[[nodiscard]] std::string reachable(const HostPort& address);

// Whole lines. Holds the secret key only if it is the built-in one.
[[nodiscard]] std::string banner(const BannerInfo& info);
// Describes the guarantee for acknowledged writes; begins with "strict", "relaxed" or "none".
[[nodiscard]] std::string_view durability_description(const store::StoreStatus& store,
                                                      bool temporary) noexcept;

}  // namespace strata::app
