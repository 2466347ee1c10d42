// Records: encodes the rows, and reads and conditionally writes them.
#include "blockdev/volume/rbd/records.h"

#include <fmt/format.h>

#include <cerrno>
#include <condition_variable>
#include <sstream>

#include "blockdev/volume/record_text.h"
#include "common/base/log.h"
#include "common/base/mutex.h"

namespace strata::rbd {
namespace {

using volume::ClusterVolume;

constexpr const char* kVolumeRow = "volume.";
constexpr const char* kNameRow = "name.";
constexpr const char* kWriterRow = "writer.";
constexpr const char* kUsersRow = "users.";
constexpr const char* kRemovedRow = "removed.";
constexpr const char* kImageKey = "image";
// librbd removes an image by way of this object, which it cannot make in a full pool.
constexpr const char* kTrashObject = "rbd_trash";
constexpr uint8_t kEqual = LIBRADOS_CMPXATTR_OP_EQ;
constexpr uint64_t kRowsMax = 1000;  // of one response
constexpr int kUsersTriesMax = 200;

// The end of one operation on an object, awaited by the thread that began it.
class ObjectWait {
 public:
  explicit ObjectWait(const ceph::RadosFunctions& api) : api_(api) {}
  // begin(completion) starts it.
  template <typename Begin>
  [[nodiscard]] int run(Begin begin) {
    rados_completion_t completion = nullptr;
    int result = api_.aio_create_completion2(this, &ObjectWait::ended, &completion);
    if (result < 0) return result;
    result = begin(completion);
    if (result >= 0) {
      UniqueLock lock(mutex_);
      changed_.wait(lock, [this]() REQUIRES(mutex_) { return ended_; });
      result = result_;
    }
    api_.aio_release(completion);
    return result;
  }

 private:
  static void ended(rados_completion_t completion, void* wait) {
    auto& self = *static_cast<ObjectWait*>(wait);
    const MutexLock lock(self.mutex_);
    self.result_ = self.api_.aio_get_return_value(completion);
    self.ended_ = true;
    self.changed_.notify_one();
  }
  const ceph::RadosFunctions& api_;
  Mutex mutex_;
  std::condition_variable changed_;
  bool ended_ GUARDED_BY(mutex_) = false;
  int result_ GUARDED_BY(mutex_) = 0;
};

// Rows as librados takes them.
struct RowPointers {
  explicit RowPointers(const Records::Rows& rows) {
    for (const auto& [key, value] : rows) {
      keys.push_back(key.data());
      key_bytes.push_back(key.size());
      values.push_back(value.data());
      value_bytes.push_back(value.size());
    }
  }
  std::vector<const char*> keys;
  std::vector<size_t> key_bytes;
  std::vector<const char*> values;
  std::vector<size_t> value_bytes;
};

std::string encode(const ClusterVolume& volume) {
  return fmt::format("{} {}\n{}", kImageKey, volume.image, encode_metadata(volume.metadata));
}

Result<ClusterVolume> decode(const std::string& row) {
  std::string_view rest = row;
  const auto image = volume::take_value(rest, kImageKey);
  if (!image) return Error(Code::kCorrupt, "the record does not begin with its image");
  TRY_ASSIGN(volume::Metadata metadata, volume::decode_metadata(as_bytes(rest)));
  return ClusterVolume{.metadata = std::move(metadata), .image = std::string(*image)};
}

WriterRecord decode_writer(const std::string& row) {
  WriterRecord out;
  std::istringstream(row) >> out.address >> out.client >> out.host >> out.liveness_token;
  return out;
}

std::string encode_writer(const WriterRecord& writer) {
  return fmt::format("{} {} {} {}", writer.address, writer.client, writer.host,
                     writer.liveness_token);
}

Error changed_meanwhile(const ClusterVolume& volume) {
  return Error(Code::kConflict, volume::kChangedReason,
               fmt::format("the volume '{}' was just changed through another gateway; try again",
                           volume.metadata.name));
}

}  // namespace

int Records::write(const Rows& expected, const Rows& set, const std::vector<std::string>& removed) {
  const ceph::RadosFunctions& api = connection_->pool().api();
  rados_write_op_t op = api.create_write_op();
  for (const auto& [key, value] : expected) {
    api.write_op_omap_cmp2(op, key.data(), kEqual, value.data(), key.size(), value.size(), nullptr);
  }
  const RowPointers rows(set);
  if (!set.empty()) {
    api.write_op_omap_set2(op, rows.keys.data(), rows.values.data(), rows.key_bytes.data(),
                           rows.value_bytes.data(), set.size());
  }
  std::vector<const char*> gone;
  std::vector<size_t> gone_bytes;
  for (const std::string& key : removed) {
    gone.push_back(key.data());
    gone_bytes.push_back(key.size());
  }
  if (!gone.empty()) {
    api.write_op_omap_rm_keys2(op, gone.data(), gone_bytes.data(), gone.size());
  }
  const int result = ObjectWait(api).run([&](rados_completion_t completion) {
    return api.aio_write_op_operate(op, connection_->handle(), completion, kRecordsObject, nullptr,
                                    0);
  });
  api.release_write_op(op);
  connection_->record_result(result);
  return result;
}

Result<Records::Rows> Records::read(const std::string& prefix, bool first_only) {
  const ceph::RadosFunctions& api = connection_->pool().api();
  Rows out;
  unsigned char more = 1;
  while (more != 0 && (!first_only || out.empty())) {
    const std::string after = out.empty() ? "" : out.rbegin()->first;
    rados_read_op_t op = api.create_read_op();
    rados_omap_iter_t rows = nullptr;
    int row_result = 0;
    more = 0;
    api.read_op_omap_get_vals2(op, after.c_str(), prefix.c_str(), first_only ? 1 : kRowsMax, &rows,
                               &more, &row_result);
    int result = ObjectWait(api).run([&](rados_completion_t completion) {
      return api.aio_read_op_operate(op, connection_->handle(), completion, kRecordsObject, 0);
    });
    if (result >= 0) result = row_result;
    char* key = nullptr;
    char* value = nullptr;
    size_t key_bytes = 0;
    size_t value_bytes = 0;
    while (result >= 0 && api.omap_get_next2(rows, &key, &value, &key_bytes, &value_bytes) == 0 &&
           key != nullptr) {
      out.emplace(std::string(key, key_bytes), std::string(value, value_bytes));
    }
    if (rows != nullptr) api.omap_get_end(rows);
    api.release_read_op(op);
    if (result == -ENOENT) {
      return Error(Code::kIo, "the Ceph pool, or the list of volumes in it, is gone");
    }
    if (result < 0) return connection_->error(result, "reading the list of volumes in the cluster");
  }
  return out;
}

Status Records::open() {
  const ceph::RadosFunctions& api = connection_->pool().api();
  for (const char* const object : {kRecordsObject, kTrashObject}) {
    rados_write_op_t op = api.create_write_op();
    api.write_op_create(op, 0, nullptr);
    const int result = ObjectWait(api).run([&](rados_completion_t completion) {
      return api.aio_write_op_operate(op, connection_->handle(), completion, object, nullptr,
                                      ceph::kEvenIfFull);
    });
    api.release_write_op(op);
    if (result < 0) return connection_->error(result, "making the list of volumes in the cluster");
  }
  return {};
}

Result<Records::List> Records::list() {
  TRY_ASSIGN(const Rows rows, read(""));
  return parse(rows);
}

Result<Records::List> Records::find(const std::string& volume_id) {
  Rows rows;
  for (const char* const kind : {kVolumeRow, kUsersRow, kWriterRow}) {
    TRY_ASSIGN(Rows row, read(kind + volume_id, true));
    rows.merge(row);
    if (rows.empty()) break;
  }
  return parse(rows);
}

Result<std::string> Records::id_of(const std::string& name) {
  TRY_ASSIGN(Rows rows, read(kNameRow + name, true));
  return rows[kNameRow + name];
}

Records::List Records::parse(const Rows& rows) {
  List out;
  for (const auto& [key, value] : rows) {
    const std::string_view name = key;
    if (name.starts_with(kRemovedRow)) {
      out.removed.emplace(value, key.substr(std::string_view(kRemovedRow).size()));
    }
    if (name.starts_with(kWriterRow)) {
      out.writers.emplace(key.substr(std::string_view(kWriterRow).size()), decode_writer(value));
    }
    if (name.starts_with(kUsersRow)) {
      out.users.emplace(key.substr(std::string_view(kUsersRow).size()), decode_users(value));
    }
    if (!name.starts_with(kVolumeRow)) continue;
    auto volume = decode(value);
    if (volume.ok()) {
      const auto users = rows.find(kUsersRow + volume->metadata.id);
      if (users != rows.end()) volume->use_stamp = users->second;
      out.volumes.push_back(std::move(volume).value());
    } else {
      log::warning("volume.record_unreadable",
                   {{"record", key}, {"error", volume.error().to_string()}});
    }
  }
  return out;
}

Result<bool> Records::has(const std::string& volume_id) {
  TRY_ASSIGN(const Rows rows, read(kVolumeRow + volume_id));
  return !rows.empty();
}

Status Records::add(const ClusterVolume& volume) {
  const std::string name_row = kNameRow + volume.metadata.name;
  const int result = write(
      {{name_row, ""}, {kVolumeRow + volume.metadata.id, ""}},
      {{name_row, volume.metadata.id}, {kVolumeRow + volume.metadata.id, encode(volume)}}, {});
  if (result == -ECANCELED) {
    return Error(Code::kAlreadyExists, fmt::format("the volume '{}' exists already in the cluster",
                                                   volume.metadata.name));
  }
  if (result < 0) return connection_->error(result, "adding a volume to the cluster's list");
  return {};
}

Status Records::change(const ClusterVolume& volume, const volume::Metadata& now) {
  const std::string row = kVolumeRow + volume.metadata.id;
  Rows expected = {{row, encode(volume)}};
  Rows set = {{row, encode({.metadata = now, .image = volume.image})}};
  std::vector<std::string> removed;
  if (now.name != volume.metadata.name) {
    expected.emplace(kNameRow + now.name, "");
    set.emplace(kNameRow + now.name, now.id);
    removed.push_back(kNameRow + volume.metadata.name);
  }
  const int result = write(expected, set, removed);
  if (result == -ECANCELED) return changed_meanwhile(volume);
  if (result < 0) return connection_->error(result, "changing a volume in the cluster's list");
  return {};
}

Status Records::remove(const ClusterVolume& volume) {
  const std::string row = kVolumeRow + volume.metadata.id;
  const std::string users = kUsersRow + volume.metadata.id;
  const int result =
      write({{row, encode(volume)}, {users, volume.use_stamp}},
            {{kRemovedRow + volume.metadata.id, volume.image}},
            {row, users, kNameRow + volume.metadata.name, kWriterRow + volume.metadata.id});
  if (result == -ECANCELED) return changed_meanwhile(volume);
  if (result < 0) return connection_->error(result, "taking a volume off the cluster's list");
  return {};
}

Status Records::change_users(const std::string& volume_id,
                             const std::function<void(Users& users)>& edit) {
  const std::string row = kUsersRow + volume_id;
  for (int tries = 0; tries < kUsersTriesMax; ++tries) {
    TRY_ASSIGN(Rows expected, read(kVolumeRow + volume_id));
    if (expected.empty()) return Error(Code::kNotFound, "the volume was just deleted");
    TRY_ASSIGN(Rows before, read(row));
    expected[row] = before[row];
    Users users = decode_users(before[row]);
    ++users.changes;
    edit(users);
    const int result = write(expected, {{row, encode_users(users)}}, {});
    if (result >= 0) return {};
    if (result != -ECANCELED) return connection_->error(result, "saying who uses a volume");
  }
  return Error(Code::kBusy, "other gateways keep opening and closing the volume; try again");
}

Status Records::forget(const std::string& volume_id) {
  const int result = write({}, {}, {kRemovedRow + volume_id});
  if (result < 0) return connection_->error(result, "forgetting a removed volume");
  return {};
}

Result<std::optional<WriterRecord>> Records::writer(const std::string& volume_id) {
  TRY_ASSIGN(const Rows rows, read(kWriterRow + volume_id));
  if (rows.empty()) return std::optional<WriterRecord>();
  return std::optional<WriterRecord>(decode_writer(rows.begin()->second));
}

Status Records::set_writer(const std::string& volume_id, const WriterRecord& writer) {
  const int result = write({}, {{kWriterRow + volume_id, encode_writer(writer)}}, {});
  if (result < 0) return connection_->error(result, "saying who writes to a volume");
  return {};
}

void Records::record_exit(const std::string& volume_id, const WriterRecord& writer) {
  WriterRecord ended = writer;
  ended.liveness_token = ceph::LivenessToken::kEnded;
  const std::string row = kWriterRow + volume_id;
  // If this fails, peers only wait a little longer to take over.
  (void)write({{row, encode_writer(writer)}}, {{row, encode_writer(ended)}}, {});
}

Status Records::clear_writer(const std::string& volume_id) {
  const int result = write({}, {}, {kWriterRow + volume_id});
  if (result < 0) return connection_->error(result, "saying that nobody writes to a volume");
  return {};
}

}  // namespace strata::rbd
