// Account URLs, XML responses, request documents and UUIDs for Azure operations.
#include "objstore/api/azure/call/call.h"

#include <fmt/format.h>

#include <utility>

#include "common/base/codec/xml.h"
#include "common/net/http/server.h"
#include "common/net/http/site.h"

namespace strata::azure {

std::string address_of_account(const Call& call) {
  if (call.target.in_host) return http::address_of_request(call.head, http::HostNames::kResource);
  return http::address_of_request(call.head) + "/" + call.target.account;
}

Response xml_response(std::string document, int status) {
  Response response = empty_response(status);
  response.head.headers.add("content-type", "application/xml");
  response.body = std::move(document);
  return response;
}

async::Task<Result<gateway::Document>> read_document(const Call& call, size_t bytes_max) {
  const gateway::DocumentLimits limits{bytes_max,
                                       codec::XmlLimits().elements_max * gateway::kXmlElementBytes};
  return gateway::read_document(call.body, call.head.content_length, limits, call.service.memory);
}

std::string make_uuid(RandomSource& random) {
  // Version 4, variant 1, as RFC 9562 has them.
  const uint64_t high = (random.next_u64() & ~uint64_t{0xf000}) | 0x4000;
  const uint64_t low = (random.next_u64() & ~(uint64_t{3} << 62)) | uint64_t{1} << 63;
  return fmt::format("{:08x}-{:04x}-{:04x}-{:04x}-{:012x}", high >> 32, high >> 16 & 0xffff,
                     high & 0xffff, low >> 48, low & 0xffffffffffff);
}

}  // namespace strata::azure
