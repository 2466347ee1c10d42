// Cluster: a connection to a Ceph cluster, and its pools.
//
// A full pool never makes an operation wait. Ceph refuses one that would make an object, or make
// one longer, with ENOSPC or EDQUOT; all others go on, changes of attributes and entries too.
//
// Thread rule: every method from any thread. Those that return a Result ask the monitors and block
// for some milliseconds, or until kConnectMax where no monitor responds.
#pragma once

#include <atomic>
#include <chrono>
#include <cstdint>
#include <memory>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "common/base/mutex.h"
#include "common/base/result.h"
#include "common/net/ceph/liveness_token.h"
#include "common/net/ceph/rados_functions.h"

namespace strata::ceph {

inline constexpr std::chrono::seconds kConnectMax{30};
// Flags that force a write in a full pool. Only for the small writes needed to keep serving.
inline constexpr int kEvenIfFull = LIBRADOS_OPERATION_FULL_TRY | LIBRADOS_OPERATION_FULL_FORCE;

class Cluster;

// A pool, or a namespace in it, over one connection.
struct PoolConnection {
  PoolConnection(std::shared_ptr<Cluster> its_cluster, rados_ioctx_t its_handle);
  ~PoolConnection();
  PoolConnection(const PoolConnection&) = delete;
  PoolConnection& operator=(const PoolConnection&) = delete;

  const std::shared_ptr<Cluster> cluster;
  const RadosFunctions& api;
  const rados_ioctx_t handle;
  // The handle of the data pool, once that has been opened (data_pool.h).
  std::atomic<rados_ioctx_t> data_handle{nullptr};
  // The cluster has refused this client, because another one has fenced it.
  std::atomic<bool> fenced{false};
  // Whether the last operation completed without a timeout.
  std::atomic<bool> responsive{true};
};

class Pool {
 public:
  ~Pool();
  Pool(const Pool&) = delete;
  Pool& operator=(const Pool&) = delete;
  [[nodiscard]] const RadosFunctions& api() const noexcept { return api_; }
  [[nodiscard]] const std::string& name() const noexcept { return name_; }
  // The current connection. It stays usable as long as it is referenced.
  [[nodiscard]] std::shared_ptr<PoolConnection> now() const;
  // Only for callers that never use renew().
  [[nodiscard]] rados_ioctx_t handle() const { return now()->handle; }
  [[nodiscard]] Cluster& cluster() const { return *now()->cluster; }

  // Switches to another connection to the same pool. In-flight operations finish on the old one.
  void renew(const Pool& other);
  // Ends connections that nobody uses any more. Blocks; outside event loops.
  void end_unused();

 private:
  friend class Cluster;
  Pool(std::string name, std::shared_ptr<PoolConnection> connection);
  const RadosFunctions& api_;
  const std::string name_;
  mutable Mutex mutex_;
  std::shared_ptr<PoolConnection> now_ GUARDED_BY(mutex_);
  std::vector<std::shared_ptr<PoolConnection>> before_ GUARDED_BY(mutex_);
};

// Overrides the default of a Ceph option. A non-default value in ceph.conf takes precedence.
struct Preference {
  static constexpr std::string_view kAnyValue{};

  const char* option;
  std::string_view usual;  // with kAnyValue, nothing takes precedence
  const char* value;
};

class Cluster : public std::enable_shared_from_this<Cluster> {
 public:
  // Connects with the configuration that Ceph's own tools would use: CEPH_CONF or
  // /etc/ceph/ceph.conf, the keyring that it names, and the user of CEPH_ARGS ("--id NAME"), else
  // client.admin. timeout: how long an operation waits for unresponsive OSDs, unless ceph.conf says
  // something else; 0: for ever, as a disk does.
  [[nodiscard]] static Result<std::shared_ptr<Cluster>> connect(
      std::chrono::seconds timeout = {}, std::span<const Preference> preferences = {});
  ~Cluster();
  Cluster(const Cluster&) = delete;
  Cluster& operator=(const Cluster&) = delete;

  [[nodiscard]] const RadosFunctions& api() const noexcept { return api_; }
  [[nodiscard]] rados_t handle() const noexcept { return handle_; }

  // kNotFound, saying how to make it, if there is no such pool. The namespace may be empty.
  [[nodiscard]] Result<std::unique_ptr<Pool>> open_pool(const std::string& name,
                                                        const std::string& rados_namespace = {});
  // Like open_pool(), but returns a raw handle that the caller must destroy.
  [[nodiscard]] Result<rados_ioctx_t> open_handle(const std::string& name,
                                                  const std::string& rados_namespace);

  // This client's address, which other clients pass to fence(), and its cluster-wide unique id.
  [[nodiscard]] Result<std::string> address() const;
  [[nodiscard]] uint64_t number() const { return api_.get_instance_id(handle_); }
  // Blocklists the client at this address. After success the cluster executes none of its requests.
  [[nodiscard]] Status fence(const std::string& address);

  // Lasts as long as this connection.
  [[nodiscard]] const LivenessToken& liveness_token() const noexcept { return liveness_token_; }
  // The value of a numeric Ceph option for this client; 0 if there is no such option.
  [[nodiscard]] uint64_t setting(const char* option) const;

  // Returns a monitor's response as JSON. command: JSON as `ceph` sends it, {"prefix": "status"}.
  [[nodiscard]] Result<std::string> mon_command(const std::string& command);

 private:
  Cluster(const RadosFunctions& api, rados_t handle) : api_(api), handle_(handle) {}
  const RadosFunctions& api_;
  rados_t handle_;
  LivenessToken liveness_token_;
};

// The user that Ceph's programs would take from the text of CEPH_ARGS, without "client."; "admin"
// if it names none.
[[nodiscard]] std::string user_of_arguments(const std::string& arguments);

}  // namespace strata::ceph
