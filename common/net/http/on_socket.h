// OnSocket: what an Exchange also is if it has a real connection. Ask with dynamic_cast.
#pragma once

namespace strata::http {

class OnSocket {
 public:
  virtual ~OnSocket() = default;
  // Only to ask the kernel about the connection, not for I/O.
  [[nodiscard]] virtual int descriptor() const noexcept = 0;
};

}  // namespace strata::http
