// RequestContext: what conditions of policies can ask about a request to S3, on the S3 port and on
// the website port: the keys that begin with "s3:", and those of every service
// (access/global_context.h).
//
// Looked up only when a policy names a key, so a request without policies costs nothing. Source:
// Amazon S3 user guide, "Condition keys".
#pragma once

#include <chrono>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "common/access/global_context.h"
#include "common/io/clock.h"
#include "objstore/object/records/types.h"
#include "objstore/s3/request/authenticator.h"

namespace strata::s3 {

// What the document of a request says, where policies may ask about it as about headers.
struct Stated {
  const object::Tags* tags = nullptr;
  std::optional<object::Retention> retention{};
  std::optional<bool> legal_hold{};
  const std::string* if_match = nullptr;  // of an entry of DeleteObjects
  const std::string* region = nullptr;    // where a new bucket is to be
};

// A request as conditions see it. All that is referred to outlives it.
struct Asked {
  const access::Principal& who;
  const std::string& method;
  const http::Fields& fields;
  const Query& query;
  Mechanism mechanism = Mechanism::kAnonymous;
};
[[nodiscard]] Asked asked_by(const VerifiedRequest& request);

// What is known of how a request came. Time, region and account are the caller's to add.
[[nodiscard]] access::RequestFacts facts_of(const http::RequestHead& head, std::string_view peer);

class RequestContext final : public access::GlobalContext {
 public:
  // All outlive this. tags: of the object that is there; null: there is none, or nobody asks.
  RequestContext(const Asked& asked, const access::RequestFacts& facts, const object::Tags* tags,
                 const Stated& stated)
      : GlobalContext(asked.who, facts), asked_(asked), tags_(tags), stated_(stated) {}

  [[nodiscard]] Values find(std::string_view key) const override;

 private:
  [[nodiscard]] Values of_signature(std::string_view key) const;
  [[nodiscard]] Values of_request_tags(std::string_view key) const;
  [[nodiscard]] Values of_object_tags(std::string_view key) const;
  [[nodiscard]] Values of_object_lock(std::string_view key) const;
  [[nodiscard]] Values of_header(std::string_view name) const;
  // Whether an object comes of the request, or only a part of one or the beginning of an upload.
  [[nodiscard]] Values of_creation() const;
  [[nodiscard]] io::WallTime now() const {
    return io::WallTime(std::chrono::milliseconds(facts().now_ms));
  }

  const Asked asked_;
  const object::Tags* tags_;
  const Stated& stated_;
};

}  // namespace strata::s3
