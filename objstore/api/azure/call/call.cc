// Account URLs, XML responses and request documents for Azure operations.
#include "objstore/api/azure/call/call.h"

#include <utility>

#include "common/base/codec/xml.h"
#include "common/net/http/server.h"
#include "common/net/http/site.h"

namespace strata::azure {

std::string address_of_account(const Call& call) {
  if (call.target.in_host) return http::address_of_request(call.head, http::HostNames::kResource);
  return http::address_of_request(call.head) + "/" + call.target.account;
}

Response xml_response(std::string document) {
  return gateway::text_response(200, "application/xml", std::move(document));
}

async::Task<Result<gateway::Document>> read_document(const Call& call, size_t bytes_max) {
  return read_document(call, call.body, bytes_max);
}

async::Task<Result<gateway::Document>> read_document(const Call& call, async::ByteSource& body,
                                                     size_t bytes_max) {
  const gateway::DocumentLimits limits{bytes_max,
                                       codec::XmlLimits().elements_max * gateway::kXmlElementBytes};
  return gateway::read_document(body, call.head.content_length, limits, call.service.memory);
}

}  // namespace strata::azure
