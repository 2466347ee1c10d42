// ObjectHandler: the base class of the object APIs' request handlers. It provides the bucket lookup
// and CORS.
#pragma once

#include <memory>
#include <span>
#include <string>
#include <utility>
#include <vector>

#include "common/front/dialect.h"
#include "objstore/wire/service.h"

namespace strata::wire {

// A conditional or protective header that only some operations honor.
struct Guarded {
  std::string_view name;          // a trailing '-' makes it a prefix
  std::string_view operations{};  // that apply it, with '|' around each
};

// The first guarded header in the request that the operation would ignore, or empty. Headers that
// are empty or "false" do not count.
[[nodiscard]] std::string_view dropped_field(std::span<const Guarded> guarded,
                                             const http::Fields& fields,
                                             std::string_view operation);

class ObjectSteps : public front::Steps, public object::CauseSource {
 public:
  [[nodiscard]] object::Cause cause() const override;
  // Adds CORS headers, which browsers need in order to read any response, including an error.
  [[nodiscard]] async::Task<void> finish(front::Answer& answer) override;

 protected:
  using CorsRules = std::shared_ptr<const settings::CorsConfiguration>;  // null: there are none
  using CorsFields = std::vector<std::pair<std::string, std::string>>;
  enum class Cors { kNoRules, kNoneFits, kAllowed };

  // The service outlives this.
  ObjectSteps(front::Request& request, std::string_view api, const Service& service)
      : Steps(request, api), objects_(service) {}

  // Sets the resource for fault rules and the request record.
  void name_resource(std::string_view bucket, std::string_view key);
  // Loads bucket_, unless it is already loaded.
  [[nodiscard]] async::Task<Status> find_bucket(std::string name);
  [[nodiscard]] CorsRules cors_of_bucket() const;
  // Adds the headers of the first CORS rule that matches the request or preflight.
  [[nodiscard]] async::Task<Result<Cors>> allow_origin(http::Fields& answer);

  [[nodiscard]] virtual async::Task<Result<CorsRules>> cors_rules() = 0;
  // rule: null if none fits.
  [[nodiscard]] virtual CorsFields cors_fields(const settings::CorsRule* rule,
                                               const settings::CorsRequest& request) const;

  Bucket bucket_;

 private:
  const Service& objects_;
};

}  // namespace strata::wire
