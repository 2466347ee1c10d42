// ObjectHandler: the base class of the object APIs' request handlers. It provides the bucket lookup
// and CORS.
#pragma once

#include <memory>
#include <span>
#include <string>
#include <utility>
#include <vector>

#include "common/gateway/protocol.h"
#include "objstore/api/shared/service.h"

namespace strata::api {

// A conditional or protective header that only some operations honor.
struct GuardedHeader {
  std::string_view name;          // a trailing '-' makes it a prefix
  std::string_view operations{};  // that apply it, with '|' around each
};

// The first guarded header in the request that the operation would ignore, or empty. Headers that
// are empty or "false" do not count.
[[nodiscard]] std::string_view ignored_header(std::span<const GuardedHeader> guarded,
                                              const http::Headers& headers,
                                              std::string_view operation);

class ObjectHandler : public gateway::Handler, public object::CauseSource {
 public:
  [[nodiscard]] object::Cause cause() const override;
  // Adds CORS headers, which browsers need in order to read any response, including an error.
  [[nodiscard]] async::Task<void> finish(gateway::Response& response) override;

 protected:
  using CorsRules =
      std::shared_ptr<const bucket_config::CorsConfiguration>;  // null: there are none
  using CorsHeaders = std::vector<std::pair<std::string, std::string>>;
  enum class Cors { kNoRules, kNoneFits, kAllowed };

  // The service outlives this.
  ObjectHandler(gateway::Request& request, const gateway::Api& api, const Service& service)
      : Handler(request, api), objects_(service) {}

  // Sets the resource for fault rules and the request record.
  void name_resource(std::string_view bucket, std::string_view key);
  // Loads bucket_, unless it is already loaded.
  [[nodiscard]] async::Task<Status> find_bucket(std::string name);
  [[nodiscard]] CorsRules cors_of_bucket() const;
  // Adds the headers of the first CORS rule that matches the request or preflight.
  [[nodiscard]] async::Task<Result<Cors>> allow_origin(http::Headers& response);

  [[nodiscard]] virtual async::Task<Result<CorsRules>> cors_rules() = 0;
  // rule: null if none fits.
  [[nodiscard]] virtual CorsHeaders cors_headers(const bucket_config::CorsRule* rule,
                                                 const bucket_config::CorsRequest& request) const;

  Bucket bucket_;

 private:
  const Service& objects_;
};

}  // namespace strata::api
