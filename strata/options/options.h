// The options of `strata serve`: one table, from which come the command line, the STRATA_*
// variables, the keys of the TOML file and the table in docs/reference/options.md.
//
// Precedence: command line, then environment, then file, then default. A list given in a higher
// layer replaces the list of a lower one as a whole.
#pragma once

#include <array>
#include <chrono>
#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "blockdev/export/nbd/negotiation.h"
#include "common/base/bytes.h"
#include "common/base/codec/json_codec.h"
#include "common/base/log.h"
#include "common/base/network.h"
#include "common/base/parse.h"
#include "common/base/result.h"
#include "common/runtime/io/file_system.h"
#include "common/runtime/ring/engine.h"
#include "objstore/services/notifications/webhook_list.h"
#include "strata/options/emulator_options.h"
#include "strata/options/like.h"
#include "strata/options/tls_files.h"

namespace strata::app {

inline constexpr size_t kDrivesMax = 32;
inline constexpr size_t kThreadsMax = 64;
inline constexpr size_t kListItemsMax = 1000;    // of any list but the drives
inline constexpr size_t kOptionBytesMax = 4096;  // one value
inline constexpr size_t kConfigBytesMax = kMiB;  // the TOML file
// The least memory with which every part of the server works.
inline constexpr uint64_t kMemoryBytesMin = 96 * kMiB;
// Bounds of the read cache for the drives' indexes.
inline constexpr uint64_t kIndexCacheBytesMin = 8 * kMiB;
inline constexpr uint64_t kIndexCacheBytesMax = kTiB;
inline constexpr uint32_t kNbdConnectionsMax = 65536;
// Minimum lengths of credentials that other machines may use; on loopback any length will do.
inline constexpr size_t kUserBytesMin = 3;
inline constexpr size_t kPasswordBytesMin = 8;

inline constexpr std::string_view kCephPrefix = "ceph:";

// Anonymous access to a bucket.
enum class PublicAccess : uint8_t { kNone, kRead, kWrite, kUpload };  // kUpload: write, not read
JSON_NAMES(PublicAccess, "none", "read", "write", "upload")

// Whether clients of Google Cloud Storage on this machine may do without credentials. kAuto: where
// the owner's are the built-in ones.
enum class LocalClients : uint8_t { kAuto, kLocal, kKeys };

struct VolumeOption {
  std::string name;
  uint64_t size_bytes = 0;
};

// Where Signature Version 2 is accepted.
enum class SignatureV2 : uint8_t { kOff, kUrls, kOn };

// Who gets the web console: nobody; those whose connection is safe enough for a password;
// everybody.
enum class ConsoleUse : uint8_t { kOff, kOn, kInsecure };

// An option that is accepted, but does not do what was probably meant.
struct OptionWarning {
  std::string option;  // as it was given: "--nbd-memory", "STRATA_NBD_MEMORY"
  std::string note;
};
void log_option_warning(const OptionWarning& warning);

// The options, parsed and complete. A listener that is absent is switched off.
struct ServeOptions {
  std::string data;
  bool temporary = false;                // `data` is never flushed, and is removed at the end
  std::vector<std::string> drives;       // folders; never empty
  bool drives_given = false;             // else they are the data folder's own
  uint32_t replicas = 0;                 // 1 to the number of drives
  bool replicas_given = false;           // else `replicas` applies only to new drives
  std::vector<std::string> accept_loss;  // ids of drives that are gone for good
  bool relaxed = false;                  // writes may be acknowledged before they are flushed
  std::string store_pool;                // a Ceph pool that is used instead of drives; or empty
  std::string data_pool;                 // for its large bodies; empty: as that pool has recorded
  std::optional<HostPort> s3;
  std::optional<HostPort> admin;
  ConsoleUse console = ConsoleUse::kOn;  // on the admin port
  std::optional<HostPort> website;
  std::optional<HostPort> gcs;        // Google Cloud Storage
  std::optional<HostPort> gcs_plain;  // the same without TLS, for `strata fake-gcs-server`
  bool gcs_given = false;             // else GCS is skipped if its port is taken
  LocalClients gcs_clients = LocalClients::kAuto;
  std::string google_accounts;    // a folder; empty: the one in the data folder, if there is one
  std::optional<HostPort> azure;  // Azure Blob Storage
  bool azure_given = false;       // as for Google
  LocalClients azure_clients = LocalClients::kAuto;
  std::string azure_token_key;  // a file; empty: likewise
  bool azure_hns = false;
  bool azure_versioning = false;
  bool azure_oauth_basic = false;
  std::optional<HostPort> gce;  // Google Compute Engine's disks; its clients are those of gcs
  bool gce_given = false;       // as for Cloud Storage
  // The start goes on without these ports if they are taken.
  bool admin_optional = false;
  bool nbd_optional = false;
  std::optional<HostPort> nbd;
  std::optional<std::string> nbd_socket;
  std::map<std::string, std::string, std::less<>> public_urls;  // by listener, as "s3"
  std::vector<Network> trusted_proxies;
  Like like = Like::kStrata;
  EmulatorOptions emulator;
  std::string region = "us-east-1";
  bool any_region = true;                 // no region was configured, so clients may name any
  std::string account;                    // of the server's own keys
  std::vector<std::string> domains;       // BUCKET.DOMAIN addresses a bucket; in lower case
  std::vector<std::string> cors_origins;  // as given; see web_origins
  bool cors_given = false;
  TlsFiles tls_files;                         // for S3; certificate and key, or neither
  nbd::TlsMode nbd_tls = nbd::TlsMode::kOff;  // of the TCP listener
  bool nbd_tls_given = false;
  TlsFiles nbd_tls_files;
  uint32_t nbd_connections = 0;          // of all exports
  uint32_t nbd_export_connections = 0;   // of one; 0: those of all
  uint64_t nbd_memory_bytes = 0;         // buffers of all connections
  uint64_t nbd_export_memory_bytes = 0;  // of those of one export; 0: that of all
  std::vector<VolumeOption> memory_volumes;
  bool volumes_direct = true;   // images bypass the page cache
  std::string rbd_pool;         // of a Ceph cluster, for volumes; empty: none
  bool rbd_pool_given = false;  // else it is that of the objects
  SignatureV2 sigv2 = SignatureV2::kOff;
  bool sigv2_given = false;
  bool new_buckets_open = false;     // ACLs enabled, no public access block
  bool list_usable_buckets = false;  // to users who may not list all
  std::string s3_checks = "usual";   // or lenient, or strict
  bool s3_checks_given = false;      // else it is the default, or that of --like
  log::Level log_level = log::Level::kInfo;
  log::Format log_format = log::Format::kHuman;
  uint32_t threads = 1;
  ring::EngineChoice io = ring::EngineChoice::kAuto;
  uint64_t memory_bytes = 0;  // of the whole process
  size_t index_cache_bytes = 0;
  size_t index_write_bytes = 0;  // of each drive's index; see store::local::ReplicaSetOptions
  std::vector<std::string> buckets;
  std::map<std::string, PublicAccess, std::less<>> public_buckets;  // of those that will be made
  std::string init;          // a file's path, or the document itself; empty: none
  std::string init_scripts;  // a folder; empty: none, or LocalStack's
  std::vector<VolumeOption> volumes;
  std::string prices;  // a file's path; empty: the built-in prices
  std::optional<std::chrono::milliseconds> scrub_period;      // absent: only when asked
  uint64_t event_backlog = 0;                                 // of one target
  std::optional<std::chrono::milliseconds> multipart_expiry;  // absent: uploads stay
  std::string kms_key_file;                                   // master keys of encrypted objects
  bool kms_key_file_given = false;
  std::chrono::milliseconds lifecycle_day{};      // how long a lifecycle rule's day is
  std::chrono::milliseconds cloud_state_delay{};  // how long transitional states are shown
  bool testing = false;  // enables reset, the movable clock and the unauthenticated test API
  std::vector<std::string> object_profiles;  // "NAME" or "BUCKET=NAME"
  std::string profile_file;                  // more profiles; empty: none
  std::string root_user;                     // empty: not given under this name
  std::string root_password;                 // secret: never printed
  bool weak_credentials_anywhere = false;    // else they are allowed only on loopback
  bool public_metrics = false;               // on the S3 port too, where MinIO has them
  notifications::Webhooks webhooks;          // secret: never printed
  std::string sqs_endpoint;                  // a URL; empty: the built-in queues get the events
  std::string pubsub_endpoint;               // a URL; empty: none
  std::vector<OptionWarning> warnings;       // for the log, once it has started

  // "ceph:POOL", or `of_drives` if the objects are on this machine.
  [[nodiscard]] std::string store_name(std::string_view of_drives) const {
    return store_pool.empty() ? std::string(of_drives) : std::string(kCephPrefix) + store_pool;
  }
  // Empty: the listener has none.
  [[nodiscard]] std::string public_url(std::string_view listener) const;
  // Behind a proxy, a local connection may come from any client.
  [[nodiscard]] bool behind_proxy() const {
    return !public_urls.empty() || !trusted_proxies.empty();
  }
  // True while no TCP listener can be reached from another machine.
  [[nodiscard]] bool only_loopback() const;
};

// Where a value came from, lowest precedence first.
enum class Layer { kDefault, kForeign, kFile, kEnvironment, kCommandLine };

struct OptionSpec {
  std::string_view name;           // "nbd-socket": --nbd-socket, STRATA_NBD_SOCKET, nbd_socket
  std::string_view value_name;     // "HOST:PORT"; empty: a flag, on or off
  std::string_view default_value;  // as parsed; empty: derived, see default_note
  std::string_view default_note;   // what the docs say instead of default_value, if not empty
  std::string_view help;           // one sentence without a full stop
  bool list = false;               // repeated options, comma-separated variable, TOML array
  bool on_command_line = true;     // false for secrets: command lines are visible to every user
  bool usual = false;              // --help shows it; the others are in --help-all
  // Parses the values into the options. The error says what is wrong with the value only.
  Status (*apply)(ServeOptions& into, std::span<const std::string> values) = nullptr;

  [[nodiscard]] std::string variable() const;  // "STRATA_NBD_SOCKET"
  [[nodiscard]] std::string key() const;       // "nbd_socket"
};

[[nodiscard]] std::span<const OptionSpec> option_table() noexcept;
// Position in the table, or nullopt. `key` is the TOML key.
[[nodiscard]] std::optional<size_t> find_option_by_key(std::string_view key) noexcept;

inline constexpr size_t kOptionCount = 79;

// Values as text, each from the highest layer that gave one.
class OptionValues {
 public:
  // Keeps the values unless a higher layer has already given some.
  void set(size_t option, Layer layer, std::vector<std::string> values);
  // The same from a variable of another server's, which is named in errors; the lowest layer.
  void set_foreign(size_t option, std::string variable, std::vector<std::string> values);
  // Takes every STRATA_* variable of the table that is set and not empty.
  void read_environment(const std::function<const char*(const char*)>& get_variable);
  // Takes each secret from the file that its twin option names (root-password-file), unless a
  // higher layer has given the secret itself.
  [[nodiscard]] Status read_secret_files(io::FileSystem& files);
  // What was given for the option of that TOML key; empty: nothing.
  [[nodiscard]] const std::vector<std::string>& given(std::string_view key) const;
  // Whether that came from another server's variable.
  [[nodiscard]] bool is_foreign(std::string_view key) const;
  // Where the option's value came from, for messages: "--memory", "STRATA_MEMORY".
  [[nodiscard]] std::string origin(size_t option) const;
  // Parses everything and derives what was left open. kInvalidArgument says where the bad value
  // came from and what would be good.
  [[nodiscard]] Result<ServeOptions> resolve() const;

 private:
  struct Entry {
    Layer layer = Layer::kDefault;
    std::vector<std::string> values;
    bool given = false;
    std::string variable{};  // of kForeign
  };
  std::array<Entry, kOptionCount> entries_;
};

// Reads the TOML text into the file layer. kInvalidArgument names the line for a syntax error, and
// the key for one that is unknown or has a value of the wrong type. `name` is the file's, for
// messages.
[[nodiscard]] Status read_toml(std::string_view text, std::string_view name, OptionValues& into);

// The same for a file. kNotFound if it is not there.
[[nodiscard]] Status read_config_file(io::FileSystem& files, const std::string& path,
                                      OptionValues& into);

// "off", "optional" or "required", as --nbd-tls takes it.
[[nodiscard]] std::string_view nbd_tls_name(nbd::TlsMode mode) noexcept;

// Marks a failed start as the fault of an option or of its file, if the error's code allows that
// reading. The program then exits with the status for wrong usage.
inline constexpr std::string_view kBadOptionReason = "bad_option";
[[nodiscard]] Error blame_option(Error error);

// Adds to a listen error the option that sets another address.
[[nodiscard]] Error listen_error(const Error& error, std::string_view option);

// Whether the value of --init is the document itself: it has a line break or begins with a brace.
[[nodiscard]] bool is_init_text(std::string_view value) noexcept;

// "a,b , c" -> a b c; empty items are dropped.
[[nodiscard]] std::vector<std::string> split_list(std::string_view text);

}  // namespace strata::app
