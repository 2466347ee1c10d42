// Table<T>: the records of a RecordStore as structs with JSON_FIELDS. The methods are those of the
// store; a record that cannot be decoded gives kCorrupt.
#pragma once

#include "common/base/codec/json_fields.h"
#include "common/runtime/records/record_store.h"

namespace strata::records {

template <typename T>
class Table {
 public:
  using Edit = std::function<Status(std::optional<T>& record)>;

  explicit Table(std::unique_ptr<RecordStore> store) : store_(std::move(store)) {}

  [[nodiscard]] RecordStore& untyped() { return *store_; }

  [[nodiscard]] async::Task<Result<std::optional<T>>> find(std::string name) {
    CO_TRY_ASSIGN(const Value value, co_await untyped().get(name));
    co_return decode(name, value);
  }

  [[nodiscard]] async::Task<Result<std::vector<T>>> list(std::string prefix, std::string after,
                                                         size_t count) {
    CO_TRY_ASSIGN(std::vector<Record> listed, co_await untyped().list(prefix, after, count));
    std::vector<T> found;
    for (const Record& record : listed) {
      CO_TRY_ASSIGN(std::optional<T> one, decode(record.name, record.value));
      if (one) found.push_back(std::move(*one));
    }
    co_return std::move(found);
  }

  // Writes nothing if `edit` changes nothing.
  [[nodiscard]] async::Task<Status> update(const std::string& name, Edit edit) {
    return store_->update(name, [name, change = std::move(edit)](Value& value) -> Result<bool> {
      TRY_ASSIGN(std::optional<T> record, decode(name, value));
      TRY(change(record));
      const Value before = std::exchange(value, record ? codec::encode_json(*record) : Value());
      return value != before;
    });
  }

 private:
  static Result<std::optional<T>> decode(const std::string& name, const Value& value) {
    if (!value) return std::optional<T>();
    Result<T> record = codec::decode_json<T>(*value, codec::kOwnJson);
    if (record.ok()) return std::optional<T>(std::move(*record));
    return Error(Code::kCorrupt, "the record of " + name + " cannot be read");
  }

  const std::unique_ptr<RecordStore> store_;
};

}  // namespace strata::records
