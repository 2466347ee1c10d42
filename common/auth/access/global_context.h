// GlobalContext: the condition keys that a request to any service has ("aws:...").
//
// Shared by all APIs, so that a policy means the same on each; a service adds its own keys by
// deriving from it. Looked up only when a policy names a key. Source: IAM user guide, "Global
// condition context keys". Thread rule: plain data.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "common/auth/access/pattern.h"
#include "common/auth/access/principal.h"

namespace strata::access {

// The request attributes that conditions can test. Every value comes from signed data, the
// connection or a trusted proxy. The referenced strings must outlive this.
struct RequestInfo {
  std::string_view client{};     // "127.0.0.1", "unix"; empty: unknown
  std::optional<bool> secure{};  // under TLS; nullopt: there is no connection
  const std::string* user_agent = nullptr;
  const std::string* referer = nullptr;
  int64_t now_ms = 0;                   // since 1970
  std::string_view region{};            // the requested region
  std::string_view resource_account{};  // the resource's owner; empty: none yet
};

class GlobalContext : public Context {
 public:
  using Values = std::optional<std::vector<std::string>>;

  // `who` outlives this.
  GlobalContext(const Principal& who, const RequestInfo& info) : who_(who), info_(info) {}

  [[nodiscard]] Values find(std::string_view key) const override;

 protected:
  [[nodiscard]] const Principal& who() const noexcept { return who_; }
  [[nodiscard]] const RequestInfo& request_info() const noexcept { return info_; }

  [[nodiscard]] static Values one(std::string value);
  [[nodiscard]] static Values if_any(std::string_view value);  // empty: the key is absent
  [[nodiscard]] static Values if_there(const std::string* value);

 private:
  [[nodiscard]] Values of_caller(std::string_view key) const;
  [[nodiscard]] Values of_session(std::string_view key) const;
  [[nodiscard]] Values of_connection(std::string_view key) const;

  const Principal& who_;
  const RequestInfo info_;
};

}  // namespace strata::access
