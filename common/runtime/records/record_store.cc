// The changes that every RecordStore offers, and the store in memory.
#include "common/runtime/records/record_store.h"

#include <algorithm>
#include <map>

#include "common/base/mutex.h"

namespace strata::records {
namespace {

class MemoryRecords final : public RecordStore {
 public:
  async::Task<Result<Value>> get(std::string name) override {
    const MutexLock lock(mutex_);
    co_return value_of(name);
  }

  async::Task<Result<std::vector<Record>>> list(std::string prefix, std::string after,
                                                size_t count) override {
    std::vector<Record> found;
    const MutexLock lock(mutex_);
    for (auto at = values_.lower_bound(std::max(prefix, after + '\0')); at != values_.end(); ++at) {
      if (!at->first.starts_with(prefix) || found.size() == count) break;
      found.push_back({at->first, at->second});
    }
    co_return std::move(found);
  }

 private:
  async::Task<Status> try_update(const std::string& name, const Edit& edit) override {
    const MutexLock lock(mutex_);
    Value value = value_of(name);
    CO_TRY_ASSIGN(const bool write, edit(value));
    if (write) values_.erase(name);
    if (write && value) values_.emplace(name, std::move(*value));
    co_return Status();
  }

  [[nodiscard]] Value value_of(const std::string& name) const REQUIRES(mutex_) {
    const auto found = values_.find(name);
    return found == values_.end() ? Value() : found->second;
  }

  Mutex mutex_;
  std::map<std::string, std::string> values_ GUARDED_BY(mutex_);
};

}  // namespace

async::Task<Status> RecordStore::swap(std::string name, Value before, Value after) {
  const Edit replace = [&before, &after](Value& value) -> Result<bool> {
    if (value != before) {
      return Error(Code::kBusy, kReasonRaced, "the record was just changed; try again");
    }
    value = std::move(after);
    return true;
  };
  co_return co_await try_update(name, replace);
}

async::Task<Status> RecordStore::update(std::string name, Edit edit) {
  const auto attempt = [&] { return try_update(name, edit); };
  co_return co_await retry_on_race(attempt);
}

std::unique_ptr<RecordStore> make_memory_records() {
  return std::make_unique<MemoryRecords>();
}

}  // namespace strata::records
