// OtherService: a service of AWS beside S3, IAM and STS on the same port, for clients that have one
// address for all. Whose a call is says the service that its signature names: a path could be a
// bucket's.
//
// Thread rule: answers on any loop, any number of calls at once; outlives the handler's last call.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "common/access/caller.h"
#include "common/access/global_context.h"
#include "common/async/task.h"
#include "common/base/buffer_pool.h"
#include "common/http/message.h"

namespace strata::s3 {

// A call whose sender is known. All of it outlives the answer's task.
struct ServiceCall {
  const http::RequestHead& head;
  const std::string& body;
  const access::Caller& caller;
  const access::RequestFacts& connection;  // with the region that was signed for
  const std::string& request_id;
};

struct ServiceAnswer {
  http::ResponseHead head;
  std::string body;
  BufferPool::Buffer block;    // if there is one, all of it is the body
  std::string_view operation;  // static; for the log
};

struct ServiceBounds {
  size_t body_bytes_max = 0;  // of a request
  uint64_t memory_bytes = 0;  // that a call takes, with its answer
  // Whether a body may come without its digest in the signature: then the service verifies it.
  bool unsigned_bodies = false;
};

class OtherService {
 public:
  virtual ~OtherService() = default;
  // In the scope of signatures: "ec2".
  [[nodiscard]] virtual std::string_view name() const noexcept = 0;
  [[nodiscard]] virtual ServiceBounds bounds() const noexcept = 0;
  [[nodiscard]] virtual async::Task<ServiceAnswer> answer(const ServiceCall& call) = 0;
  // An error in this service's words, of signatures too.
  [[nodiscard]] virtual ServiceAnswer refuse(const Error& why, std::string_view request_id) = 0;
};

}  // namespace strata::s3
