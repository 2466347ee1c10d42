// Tells which of Azure's two APIs a client speaks.
//
// Azure has a host for each. Here they share an address, and a plain DELETE, HEAD or GET of a path
// is the same request in both, but gets another status, headers and error codes. This only chooses
// the form of a response: it grants nothing.
#pragma once

#include <cstdint>
#include <string_view>

#include "common/net/http/message.h"
#include "objstore/api/azure/request/target.h"

namespace strata::azure {

enum class ClientApi : uint8_t {
  kBlob,
  kDataLake,
  kDataLakeSdk,  // deletes through Data Lake, but reads through Blob
  kEither,       // nothing tells, so the response must suit both
};

[[nodiscard]] ClientApi api_of_client(const http::RequestHead& head, const Target& target);

// The name in the User-Agent of Azure's SDKs, such as "cpp-storage-blobs"; empty for other clients.
[[nodiscard]] std::string_view sdk_of_client(const http::Headers& headers);

}  // namespace strata::azure
