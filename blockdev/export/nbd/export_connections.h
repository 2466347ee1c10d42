// ExportConnections: counts and limits the NBD connections of each export, and owns its WriteOrder.
//
// Thread rule: any thread.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <string>
#include <string_view>

#include "blockdev/export/nbd/write_order.h"
#include "common/base/mutex.h"

namespace strata::nbd {

class ExportConnections {
 public:
  // One connection's registration with an export, released on destruction.
  class Use {
   public:
    Use(ExportConnections& uses, std::string name, WriteOrder& order)
        : uses_(uses), name_(std::move(name)), order_(order) {}
    ~Use() { uses_.leave(name_); }
    Use(const Use&) = delete;
    Use& operator=(const Use&) = delete;
    [[nodiscard]] const std::string& name() const noexcept { return name_; }
    [[nodiscard]] WriteOrder& order() const noexcept { return order_; }

   private:
    ExportConnections& uses_;
    const std::string name_;
    WriteOrder& order_;
  };

  // connections_max: of one export; at least 1. Outlives every Use.
  explicit ExportConnections(uint32_t connections_max) noexcept
      : connections_max_(connections_max) {}

  // Null if the export is at its connection limit.
  [[nodiscard]] std::unique_ptr<Use> join(std::string_view name);
  // Whether an exclusive client is connected to the export.
  [[nodiscard]] bool has_exclusive(std::string_view name);
  [[nodiscard]] uint32_t connections_max() const noexcept { return connections_max_; }

 private:
  struct Export {
    uint32_t connections = 0;
    WriteOrder order;
  };
  void leave(const std::string& name);

  const uint32_t connections_max_;
  Mutex mutex_;
  std::map<std::string, Export, std::less<>> exports_ GUARDED_BY(mutex_);  // those in use
};

}  // namespace strata::nbd
