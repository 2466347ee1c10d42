// Connects to Ceph, opens pools, sends monitor commands and blocklists clients.
#include "common/net/ceph/cluster.h"

#include <fmt/format.h>

#include <algorithm>
#include <cerrno>
#include <cstdlib>
#include <iterator>
#include <sstream>
#include <utility>

#include "common/base/user_input.h"

namespace strata::ceph {
namespace {

// How long a client stays blocklisted. Its sessions have ended by then, so it cannot write later.
constexpr uint32_t kFenceSeconds = 7 * 24 * 3600;
constexpr std::chrono::seconds kMonitorTimeout{10};

Error not_connected(int error, const std::string& user) {
  Error failed = errno_error(-error, "connecting");
  if (error == -ENOENT) {
    failed.message = fmt::format("no key of the user client.{} was found, or no monitor", user);
  }
  if (error == -ETIMEDOUT) failed.message = "no monitor answers";
  return failed.with_context(
      "the Ceph cluster cannot be used: look whether `ceph status` works with the same ceph.conf "
      "and keyring");
}

// Ceph's 0 means to wait for ever.
void set_if_none(const RadosFunctions& api, rados_t handle, const char* option,
                 std::chrono::seconds value) {
  char now[32] = {};
  const bool given =
      api.conf_get(handle, option, now, sizeof(now)) >= 0 && std::strtod(now, nullptr) > 0;
  if (!given) api.conf_set(handle, option, std::to_string(value.count()).c_str());
}

void set_if_usual(const RadosFunctions& api, rados_t handle, const Preference& wanted) {
  char now[32] = {};
  if (wanted.usual == Preference::kAnyValue ||
      (api.conf_get(handle, wanted.option, now, sizeof(now)) >= 0 && now == wanted.usual)) {
    api.conf_set(handle, wanted.option, wanted.value);
  }
}

}  // namespace

std::string user_of_arguments(const std::string& arguments) {
  constexpr std::string_view kClient = "client.";
  std::istringstream words(arguments);
  std::string word;
  while (words >> word) {
    const size_t equals = word.find('=');
    const std::string option = word.substr(0, equals);
    const bool is_user =
        option == "--id" || option == "--user" || option == "--name" || option == "-n";
    if (!is_user) continue;
    std::string user = equals == std::string::npos ? "" : word.substr(equals + 1);
    if (equals == std::string::npos) words >> user;
    if (user.starts_with(kClient)) user.erase(0, kClient.size());
    if (!user.empty()) return user;
  }
  return "admin";
}

PoolConnection::PoolConnection(std::shared_ptr<Cluster> its_cluster, rados_ioctx_t its_handle)
    : cluster(std::move(its_cluster)), api(cluster->api()), handle(its_handle) {}

PoolConnection::~PoolConnection() {
  if (data_handle != nullptr) api.ioctx_destroy(data_handle.load());
  api.ioctx_destroy(handle);
}

Pool::Pool(std::string name, std::shared_ptr<PoolConnection> connection)
    : api_(connection->api), name_(std::move(name)), now_(std::move(connection)) {}

Pool::~Pool() = default;

std::shared_ptr<PoolConnection> Pool::now() const {
  const MutexLock lock(mutex_);
  return now_;
}

void Pool::renew(const Pool& other) {
  std::shared_ptr<PoolConnection> next = other.now();
  const MutexLock lock(mutex_);
  before_.push_back(std::exchange(now_, std::move(next)));
}

void Pool::end_unused() {
  std::vector<std::shared_ptr<PoolConnection>> unused;
  const MutexLock lock(mutex_);
  const auto used = [](const auto& connection) { return connection.use_count() > 1; };
  const auto first = std::stable_partition(before_.begin(), before_.end(), used);
  unused.assign(std::make_move_iterator(first), std::make_move_iterator(before_.end()));
  before_.erase(first, before_.end());
}

Result<std::shared_ptr<Cluster>> Cluster::connect(std::chrono::seconds timeout,
                                                  std::span<const Preference> preferences) {
  TRY_ASSIGN(const RadosFunctions* const api, rados_functions());
  const std::string user = user_of_arguments(environment_variable("CEPH_ARGS"));
  rados_t handle = nullptr;
  int error = api->create(&handle, user.c_str());
  if (error < 0) return not_connected(error, user);
  const std::shared_ptr<Cluster> cluster(new Cluster(*api, handle));
  error = api->conf_read_file(handle, nullptr);
  if (error < 0) {
    return errno_error(-error, "reading ceph.conf")
        .with_context(
            "the Ceph cluster is not known here: put its ceph.conf into /etc/ceph, or name "
            "it in CEPH_CONF");
  }
  api->conf_parse_env(handle, nullptr);
  const std::string seconds = std::to_string(kConnectMax.count());
  api->conf_set(handle, "client_mount_timeout", seconds.c_str());
  if (timeout.count() > 0) set_if_none(*api, handle, "rados_osd_op_timeout", timeout);
  set_if_none(*api, handle, "rados_mon_op_timeout", kMonitorTimeout);
  for (const Preference& wanted : preferences) set_if_usual(*api, handle, wanted);
  error = api->connect(handle);
  if (error < 0) return not_connected(error, user);
  TRY_ASSIGN(const std::string address, cluster->address());
  cluster->liveness_token_ = LivenessToken(address);
  return cluster;
}

Cluster::~Cluster() {
  api_.shutdown(handle_);
}

Result<rados_ioctx_t> Cluster::open_handle(const std::string& name,
                                           const std::string& rados_namespace) {
  rados_ioctx_t handle = nullptr;
  const int error = api_.ioctx_create(handle_, name.c_str(), &handle);
  if (error == -ENOENT) {
    return Error(Code::kNotFound,
                 fmt::format("the Ceph cluster has no pool {0}: make it with `ceph osd pool create "
                             "{0}` and `ceph osd pool application enable {0} strata`",
                             name));
  }
  if (error < 0) return errno_error(-error, fmt::format("opening the pool {}", name));
  if (!rados_namespace.empty()) api_.ioctx_set_namespace(handle, rados_namespace.c_str());
  api_.set_pool_full_try(handle);
  return handle;
}

Result<std::unique_ptr<Pool>> Cluster::open_pool(const std::string& name,
                                                 const std::string& rados_namespace) {
  TRY_ASSIGN(rados_ioctx_t handle, open_handle(name, rados_namespace));
  auto connection = std::make_shared<PoolConnection>(shared_from_this(), handle);
  return std::unique_ptr<Pool>(new Pool(name, std::move(connection)));
}

Result<std::string> Cluster::address() const {
  char* text = nullptr;
  const int error = api_.getaddrs(handle_, &text);
  if (error < 0) return errno_error(-error, "asking for the client's address");
  std::string address(text);
  std::free(text);  // NOLINT(cppcoreguidelines-no-malloc): the library allocated it so
  return address;
}

uint64_t Cluster::setting(const char* option) const {
  char text[32] = {};
  return api_.conf_get(handle_, option, text, sizeof(text)) < 0 ? 0
                                                                : std::strtoull(text, nullptr, 10);
}

Status Cluster::fence(const std::string& address) {
  std::string copy = address;
  int error = api_.blocklist_add(handle_, copy.data(), kFenceSeconds);
  // Later requests carry the OSD map that blocklists the client, and an OSD that has seen that map
  // rejects it.
  if (error >= 0) error = api_.wait_for_latest_osdmap(handle_);
  if (error < 0) {
    return errno_error(-error, fmt::format("keeping the client {} away from the cluster", address));
  }
  return {};
}

Result<std::string> Cluster::mon_command(const std::string& command) {
  const char* text = command.c_str();
  char* output = nullptr;
  char* status = nullptr;
  size_t output_bytes = 0;
  size_t status_bytes = 0;
  const int error =
      api_.mon_command(handle_, &text, 1, "", 0, &output, &output_bytes, &status, &status_bytes);
  std::string response = output == nullptr ? "" : std::string(output, output_bytes);
  const std::string why = status == nullptr ? "" : std::string(status, status_bytes);
  api_.buffer_free(output);
  api_.buffer_free(status);
  if (error < 0) return errno_error(-error, "asking a Ceph monitor").with_context(why);
  return response;
}

}  // namespace strata::ceph
