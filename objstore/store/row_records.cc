// Maps records to rows, and changes them by conditional commits.
#include "objstore/store/row_records.h"

#include <algorithm>

#include "common/runtime/async/key_mutex.h"

namespace strata::store {
namespace {

class RowRecords final : public records::RecordStore {
 public:
  RowRecords(Store& store, RowLayout layout) : store_(store), layout_(std::move(layout)) {}

  async::Task<Result<records::Value>> get(std::string name) override {
    CO_TRY_ASSIGN(std::optional<Row> row, co_await read(name));
    if (!row) co_return records::Value();
    co_return records::Value(std::move(row->value));
  }

  async::Task<Result<std::vector<records::Record>>> list(std::string prefix, std::string after,
                                                         size_t count) override {
    const std::string& head = layout_.key_prefix;
    ScanRequest scan{head + std::max(prefix, after + '\1'), head + prefix + '\xff', count};
    if (!layout_.placement_per_record) scan.placement = layout_.placement;
    std::vector<records::Record> found;
    if (scan.from >= scan.to) co_return std::move(found);
    CO_TRY_ASSIGN(std::vector<Row> rows, co_await store_.scan(std::move(scan)));
    for (Row& row : rows) {
      if (layout_.key_ends_in_nul) row.key.pop_back();
      found.push_back({row.key.substr(head.size()), std::move(row.value)});
    }
    co_return std::move(found);
  }

 private:
  static constexpr size_t kLockStripes = 64;
  // Growth that needs no space: a change that frees some, such as a queue's purge, notes itself.
  static constexpr size_t kFreeGrowthBytes = 64;

  async::Task<Status> try_update(const std::string& name, const Edit& edit) override {
    // The lock excludes this process's tasks, and Mutation::seen its peers.
    const async::KeyMutex::Guard alone = co_await locks_.lock(name);
    CO_TRY_ASSIGN(std::optional<Row> row, co_await read(name));
    records::Value value;
    if (row) value = row->value;
    CO_TRY_ASSIGN(const bool write, edit(value));
    if (!write || (!row && !value)) co_return Status();
    Mutation mutation;
    mutation.placement = placement_of(name);
    if (value) {
      if (layout_.needs_space && (!row || value->size() > row->value.size() + kFreeGrowthBytes)) {
        CO_TRY(co_await store_.create_blob(mutation.placement, value->size()));
      }
      mutation.puts.push_back({key_of(name), std::move(*value)});
    } else {
      mutation.deletes.push_back(key_of(name));
    }
    mutation.seen.push_back({key_of(name), std::move(row)});
    CO_TRY(co_await store_.commit(std::move(mutation)));
    co_return Status();
  }

  [[nodiscard]] std::string key_of(const std::string& name) const {
    return (layout_.key_prefix + name).append(layout_.key_ends_in_nul ? 1 : 0, '\0');
  }
  [[nodiscard]] std::string placement_of(const std::string& name) const {
    return layout_.placement_per_record ? layout_.placement + name : layout_.placement;
  }
  async::Task<Result<std::optional<Row>>> read(const std::string& name) {
    return store_.get(placement_of(name), key_of(name));
  }

  Store& store_;
  const RowLayout layout_;
  async::KeyMutex locks_{kLockStripes};
};

}  // namespace

std::unique_ptr<records::RecordStore> make_row_records(Store& store, RowLayout layout) {
  return std::make_unique<RowRecords>(store, std::move(layout));
}

}  // namespace strata::store
