// The librados calls behind WriteOp and ReadOp, and the mapping of their errors.
#include "objstore/store/ceph/rados_ops.h"

#include <fmt/format.h>

#include <cerrno>
#include <future>

namespace strata::ceph_store {
namespace {

constexpr uint8_t kEqual = LIBRADOS_CMPXATTR_OP_EQ;

struct NameList {
  explicit NameList(const std::vector<std::string>& names) {
    data.reserve(names.size());
    bytes.reserve(names.size());
    for (const std::string& name : names) {
      data.push_back(name.data());
      bytes.push_back(name.size());
    }
  }
  std::vector<const char*> data;
  std::vector<size_t> bytes;
};

async::detail::Detached run_for(async::Task<Status> task, std::promise<Status>& done) {
  Status outcome = co_await std::move(task);
  done.set_value(std::move(outcome));
}

}  // namespace

Status run_on(async::EventLoop& loop, async::Task<Status> task) {
  CHECK(!async::EventLoop::inside_any(), "an event loop must not block on a task: await it");
  std::promise<Status> done;
  async::Task<Status>* const source = &task;
  loop.post([source, &done] { run_for(std::move(*source), done); });
  return done.get_future().get();
}

Error no_space_error() {
  return {Code::kNoSpace, "the Ceph pool is full: delete something, or see `ceph df detail`"};
}

Error cluster_error(int rc, std::string_view what) {
  if (rc == -ENOSPC || rc == -EDQUOT) return no_space_error();
  if (rc == kErrBlocklisted) {
    return {Code::kClosed,
            "the other servers have cut this one off from the Ceph cluster, because it did not "
            "answer; it connects again: try again in a moment"};
  }
  if (rc == -ETIMEDOUT) {
    return {Code::kBusy, "the Ceph cluster does not answer: see `ceph status`, and try again"};
  }
  // Callers that expect a missing object handle this code before they get here.
  if (rc == kErrNotFound) {
    return {Code::kIo,
            fmt::format("{}: the Ceph pool, or an object that Strata keeps in it, is gone", what)};
  }
  return errno_error(-rc, what).with_context("the Ceph cluster refused it");
}

WriteOp::WriteOp(std::shared_ptr<ceph::PoolConnection> connection)
    : connection_(std::move(connection)), api_(connection_->api), op_(api_.create_write_op()) {}

WriteOp::~WriteOp() {
  api_.release_write_op(op_);
}

void WriteOp::require_object() {
  api_.write_op_assert_exists(op_);
}

void WriteOp::require_attribute(const char* name, std::string_view value) {
  api_.write_op_cmpxattr(op_, name, kEqual, value.data(), value.size());
}

void WriteOp::require_entry(std::string_view name, std::string_view value) {
  api_.write_op_omap_cmp2(op_, name.data(), kEqual, value.data(), name.size(), value.size(),
                          nullptr);
}

void WriteOp::create(bool new_only) {
  api_.write_op_create(op_, new_only ? 1 : 0, nullptr);
}

void WriteOp::set_attribute(const char* name, std::string_view value) {
  api_.write_op_setxattr(op_, name, value.data(), value.size());
}

void WriteOp::write(Bytes all) {
  api_.write_op_write_full(op_, reinterpret_cast<const char*>(all.data()), all.size());
}

void WriteOp::remove_object() {
  api_.write_op_remove(op_);
}

void WriteOp::set(std::string name, std::string value) {
  set_.push_back({std::move(name), std::move(value)});
}

void WriteOp::erase(std::string name) {
  erased_.push_back(std::move(name));
}

void WriteOp::add_entries() {
  if (!erased_.empty()) {
    const NameList names(erased_);
    api_.write_op_omap_rm_keys2(op_, names.data.data(), names.bytes.data(), erased_.size());
  }
  if (set_.empty()) return;
  std::vector<const char*> names;
  std::vector<const char*> values;
  std::vector<size_t> name_bytes;
  std::vector<size_t> value_bytes;
  for (const Entry& entry : set_) {
    names.push_back(entry.name.data());
    values.push_back(entry.value.data());
    name_bytes.push_back(entry.name.size());
    value_bytes.push_back(entry.value.size());
  }
  api_.write_op_omap_set2(op_, names.data(), values.data(), name_bytes.data(), value_bytes.data(),
                          set_.size());
}

async::Task<int> WriteOp::run(std::string object) {
  add_entries();
  ceph::WriteCall call(std::move(connection_), object, op_, kept_);
  const int rc = co_await call;
  co_return rc;
}

ReadOp::ReadOp(std::shared_ptr<ceph::PoolConnection> connection)
    : connection_(std::move(connection)), api_(connection_->api), op_(api_.create_read_op()) {}

ReadOp::~ReadOp() {
  api_.release_read_op(op_);
}

void ReadOp::read_named(std::vector<std::string> names) {
  names_ = std::move(names);
  const NameList list(names_);
  api_.read_op_omap_get_vals_by_keys2(op_, list.data.data(), names_.size(), list.bytes.data(),
                                      &named_rows_, &results_[0]);
}

void ReadOp::read_after(const std::string& name, const std::string& start, uint64_t entries_max) {
  api_.read_op_omap_get_vals2(op_, name.c_str(), start.c_str(), entries_max, &after_rows_, &more_,
                              &results_[1]);
}

void ReadOp::read_names_after(const std::string& name, uint64_t entries_max) {
  api_.read_op_omap_get_keys2(op_, name.c_str(), entries_max, &after_rows_, &more_, &results_[1]);
}

void ReadOp::read_bytes(uint64_t offset, MutableBytes out) {
  api_.read_op_read(op_, offset, out.size(), reinterpret_cast<char*>(out.data()), &bytes,
                    &results_[2]);
}

void ReadOp::read_attributes() {
  api_.read_op_getxattrs(op_, &attribute_rows_, &results_[3]);
}

void ReadOp::take(bool succeeded, rados_omap_iter_t rows, std::vector<Entry>& to) {
  if (rows == nullptr) return;
  char* name = nullptr;
  char* value = nullptr;
  size_t name_bytes = 0;
  size_t value_bytes = 0;
  while (succeeded && api_.omap_get_next2(rows, &name, &value, &name_bytes, &value_bytes) >= 0 &&
         name != nullptr) {
    to.push_back({std::string(name, name_bytes),
                  value == nullptr ? std::string() : std::string(value, value_bytes)});
  }
  api_.omap_get_end(rows);
}

void ReadOp::take_attributes(bool succeeded) {
  if (attribute_rows_ == nullptr) return;
  const char* name = nullptr;
  const char* value = nullptr;
  size_t value_bytes = 0;
  while (succeeded && api_.getxattrs_next(attribute_rows_, &name, &value, &value_bytes) >= 0 &&
         name != nullptr) {
    attributes.emplace(name, value == nullptr ? std::string() : std::string(value, value_bytes));
  }
  api_.getxattrs_end(attribute_rows_);
}

async::Task<int> ReadOp::run(std::string object) {
  ceph::ReadCall call(std::move(connection_), object, op_, kept_);
  int rc = co_await call;
  const bool succeeded = rc >= 0;
  take(succeeded, named_rows_, named);
  take(succeeded, after_rows_, after);
  take_attributes(succeeded);
  more = more_ != 0;
  for (const int result : results_) {
    if (rc >= 0 && result < 0) rc = result;
  }
  co_return rc;
}

async::Task<Status> make_object(std::shared_ptr<ceph::PoolConnection> connection,
                                std::string object) {
  WriteOp op(std::move(connection));
  op.create(false);
  const int rc = co_await op.run(std::move(object));
  if (rc < 0) co_return cluster_error(rc, "making an object");
  co_return Status();
}

}  // namespace strata::ceph_store
