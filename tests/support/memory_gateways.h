// The gateways of a store in memory: several MemoryStores that stand for several processes.
#pragma once

#include <map>
#include <memory>
#include <mutex>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "objstore/store/store.h"

namespace strata::testing {

// Thread rule: any event loop; made and destroyed while nobody calls.
class MemoryGateways final : public store::Coordinator {
 public:
  // What the processes of one store share.
  struct Hall {
    std::mutex mutex;
    std::vector<MemoryGateways*> all;
    std::set<std::string> leases;
  };

  explicit MemoryGateways(std::shared_ptr<Hall> hall) : hall_(std::move(hall)) {
    const std::lock_guard lock(hall_->mutex);
    hall_->all.push_back(this);
  }
  ~MemoryGateways() override {
    const std::lock_guard lock(hall_->mutex);
    std::erase(hall_->all, this);
  }
  MemoryGateways(const MemoryGateways&) = delete;
  MemoryGateways& operator=(const MemoryGateways&) = delete;

  [[nodiscard]] const std::shared_ptr<Hall>& hall() const { return hall_; }

  // Its calls reach nobody, as those of a process that dies before them.
  bool mute = false;

  void subscribe(std::string topic, Handler handler) override {
    const std::lock_guard lock(hall_->mutex);
    handlers_[std::move(topic)] = std::move(handler);
  }
  [[nodiscard]] async::Task<Status> call(std::string topic, std::string text) override {
    if (mute) co_return Status();
    for (const Handler& handler : handlers_of_others(topic)) {
      async::Task<void> task = handler(text);
      co_await std::move(task);
    }
    co_return Status();
  }
  [[nodiscard]] async::Task<Result<std::unique_ptr<store::Lease>>> lease(
      std::string name) override {
    const std::lock_guard lock(hall_->mutex);
    if (!hall_->leases.insert(name).second) co_return Error(Code::kBusy, "another one has it");
    co_return std::unique_ptr<store::Lease>(std::make_unique<Held>(hall_, std::move(name)));
  }

 private:
  class Held final : public store::Lease {
   public:
    Held(std::shared_ptr<Hall> hall, std::string name)
        : hall_(std::move(hall)), name_(std::move(name)) {}
    ~Held() override {
      const std::lock_guard lock(hall_->mutex);
      hall_->leases.erase(name_);
    }
    [[nodiscard]] bool held() const override { return true; }

   private:
    std::shared_ptr<Hall> hall_;
    std::string name_;
  };

  [[nodiscard]] std::vector<Handler> handlers_of_others(const std::string& topic) const {
    const std::lock_guard lock(hall_->mutex);
    std::vector<Handler> handlers;
    for (const MemoryGateways* const other : hall_->all) {
      const auto found = other->handlers_.find(topic);
      if (other != this && found != other->handlers_.end() && found->second) {
        handlers.push_back(found->second);
      }
    }
    return handlers;
  }

  std::shared_ptr<Hall> hall_;
  std::map<std::string, Handler> handlers_;  // guarded by the hall's mutex
};

}  // namespace strata::testing
