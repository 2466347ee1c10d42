// Hands a default port over to another server that is explicitly configured to use it.
//
// The holder offers the port on an abstract Unix socket named after it. That socket disappears with
// the process and is visible wherever the port is. Only a process of the same user can claim the
// port.
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <thread>
#include <utility>
#include <vector>

#include "common/base/unique_fd.h"

namespace strata::gateway {

// Thread rule: made and destroyed by one thread.
class PortOffers {
 public:
  struct Offer {
    uint16_t port = 0;
    std::function<void()> give_up;  // runs on this object's thread; must free the port
  };

  // Null if there is nothing to offer or offering is impossible; the ports are then kept.
  [[nodiscard]] static std::unique_ptr<PortOffers> make(const std::vector<Offer>& offers);
  ~PortOffers();
  PortOffers(const PortOffers&) = delete;
  PortOffers& operator=(const PortOffers&) = delete;

 private:
  PortOffers() = default;
  void serve();

  std::vector<std::pair<UniqueFd, std::function<void()>>> offers_;
  std::thread thread_;
};

[[nodiscard]] bool is_offered(uint16_t port);
// Returns when the other server has given the port up, or after some seconds.
void take_offered(uint16_t port);

}  // namespace strata::gateway
