// CloudApiHandler: the base of the request handlers of EC2, EBS and Compute Engine. A body is read
// whole and then verified; the call itself runs on a thread that may block.
//
// Thread rule: as front::Steps.
#pragma once

#include <string>

#include "common/async/blocking_pool.h"
#include "common/front/dialect.h"
#include "common/io/clock.h"

namespace strata::cloud {

// The dependencies of each of these APIs. The referenced services outlive the API.
struct Wiring {
  front::Authenticate authenticate;
  async::BlockingPool& pool;
  const io::Clock& clock;
  MemoryAccount* memory = nullptr;  // null: no limit
};

class CloudSteps : public front::Steps {
 public:
  [[nodiscard]] Status authenticate() override;
  // Policies need resource tags, and reading those blocks. So each call authorizes itself in
  // `work`, before it does anything.
  [[nodiscard]] async::Task<Status> authorize() final;
  [[nodiscard]] front::AnswerTask run() override;
  [[nodiscard]] std::string failure_event() const final;

 protected:
  CloudSteps(front::Request& request, std::string_view api, const Wiring& wiring)
      : Steps(request, api), wiring_(wiring) {}

  // Reads into body_. memory_bytes: reserved for the call and its response until that is sent.
  [[nodiscard]] async::Task<Status> read_body(size_t bytes_max, uint64_t memory_bytes);
  // On a thread that may block.
  [[nodiscard]] virtual Result<front::Answer> work() = 0;

  const Wiring& wiring_;
  std::string body_;
  access::RequestFacts
      connection_;  // once the caller is known, with the region that was signed for

 private:
  MemoryLease memory_;
  std::string region_;
};

// The handler of an AWS service on the S3 port. Until its signature is verified, a call is counted
// as "ServiceCall" and nothing else is reported about it.
class AwsSteps : public CloudSteps {
 public:
  [[nodiscard]] Status authenticate() final;
  void stamp(http::Fields& fields) const final;

 protected:
  // name: a static string under which calls that name no operation are counted.
  AwsSteps(front::Request& request, std::string_view api, std::string_view name,
           const Wiring& wiring);

  std::string_view name_;  // identify sets the operation's
};

}  // namespace strata::cloud
