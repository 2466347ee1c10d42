// WriteOp and ReadOp: builders for atomic compound operations on one RADOS object.
//
// Thread rule: one task at a time.
#pragma once

#include <map>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "common/base/bytes.h"
#include "common/net/ceph/call.h"
#include "common/runtime/async/event_loop.h"
#include "common/runtime/async/task.h"

namespace strata::ceph_store {

struct Entry {
  std::string name;
  std::string value;
};

// Converts a librados return code (-errno) to an Error.
[[nodiscard]] Error cluster_error(int rc, std::string_view what);
// For the client: the store takes no new data.
[[nodiscard]] Error no_space_error();
// No such object; a comparison did not hold; this client has been fenced.
inline constexpr int kErrNotFound = -2;
inline constexpr int kErrCompareFailed = -125;
inline constexpr int kErrBlocklisted = -108;

// Runs the task there, and waits for it. Not on an event loop.
[[nodiscard]] Status run_on(async::EventLoop& loop, async::Task<Status> task);

class WriteOp {
 public:
  explicit WriteOp(const ceph::Pool& pool) : WriteOp(pool.now()) {}
  explicit WriteOp(std::shared_ptr<ceph::PoolConnection> connection);
  ~WriteOp();
  WriteOp(const WriteOp&) = delete;
  WriteOp& operator=(const WriteOp&) = delete;

  // Sets the kind of an object that is not a record, such as a blob's stripe.
  void kept(ceph::ObjectKind how) noexcept { kept_ = how; }

  // Comparisons, in the order in which they are made: the first that fails gives the return code.
  void require_object();
  void require_attribute(const char* name, std::string_view value);
  // An empty value requires that the entry does not exist.
  void require_entry(std::string_view name, std::string_view value);

  // Makes the object if it is not there; new_only: -EEXIST if it is.
  void create(bool new_only);
  void set_attribute(const char* name, std::string_view value);
  void write(Bytes all);  // copied
  void remove_object();
  // Entries are removed before others are set.
  void set(std::string name, std::string value);
  void erase(std::string name);

  [[nodiscard]] async::Task<int> run(std::string object);

 private:
  void add_entries();
  std::shared_ptr<ceph::PoolConnection> connection_;
  const ceph::RadosFunctions& api_;
  rados_write_op_t op_;
  ceph::ObjectKind kept_ = ceph::ObjectKind::kRecord;
  std::vector<Entry> set_;
  std::vector<std::string> erased_;
};

class ReadOp {
 public:
  explicit ReadOp(const ceph::Pool& pool) : ReadOp(pool.now()) {}
  explicit ReadOp(std::shared_ptr<ceph::PoolConnection> connection);
  ~ReadOp();
  ReadOp(const ReadOp&) = delete;
  ReadOp& operator=(const ReadOp&) = delete;

  void kept(ceph::ObjectKind how) noexcept { kept_ = how; }
  // Call each of these at most once per operation.
  void read_named(std::vector<std::string> names);
  void read_after(const std::string& name, const std::string& start, uint64_t entries_max);
  // Names without their values, instead of read_after.
  void read_names_after(const std::string& name, uint64_t entries_max);
  void read_bytes(uint64_t offset, MutableBytes out);
  void read_attributes();

  [[nodiscard]] async::Task<int> run(std::string object);

  std::vector<Entry> named;  // those that are there
  std::vector<Entry> after;
  bool more = false;  // there are more after them
  size_t bytes = 0;
  std::map<std::string, std::string, std::less<>> attributes;

 private:
  // After a failed operation, librados's iterators must not be read, only freed.
  void take(bool succeeded, rados_omap_iter_t rows, std::vector<Entry>& to);
  void take_attributes(bool succeeded);
  std::shared_ptr<ceph::PoolConnection> connection_;
  const ceph::RadosFunctions& api_;
  rados_read_op_t op_;
  ceph::ObjectKind kept_ = ceph::ObjectKind::kRecord;
  std::vector<std::string> names_;
  rados_omap_iter_t named_rows_ = nullptr;
  rados_omap_iter_t after_rows_ = nullptr;
  rados_xattrs_iter_t attribute_rows_ = nullptr;
  unsigned char more_ = 0;
  int results_[4] = {};
};

// Creates the object unless it exists.
[[nodiscard]] async::Task<Status> make_object(std::shared_ptr<ceph::PoolConnection> connection,
                                              std::string object);

}  // namespace strata::ceph_store
