#include "objstore/api/azure/route.h"

#include <gtest/gtest.h>

#include "objstore/api/azure/request/errors.h"

namespace strata::azure {
namespace {

std::string routed(std::string method, std::string path, std::string_view query = "",
                   std::string_view host = "127.0.0.1:10000") {
  http::RequestHead head;
  head.method = std::move(method);
  Result<Target> target = parse_target(host, path);
  if (!target.ok()) return std::string(target.error().reason);
  const Result<const OperationInfo*> found =
      route(head, *gateway::Parameters::parse(query), *target);
  if (!found.ok()) return std::string(found.error().reason);
  std::string out((*found)->name);
  for (const std::string& name : {target->account, target->container, target->blob}) {
    if (!name.empty()) out += " " + name;
  }
  return out;
}

TEST(AzureRoute, finds_operations_and_names) {
  EXPECT_EQ(routed("GET", "/acc/", "comp=list"), "List Containers acc");
  EXPECT_EQ(routed("GET", "/acc/c/a%2Fb%2520c/d"), "Get Blob acc c a/b%20c/d");
  EXPECT_EQ(routed("GET", "/c/b", "", "acc.blob.localhost:10000"), "Get Blob acc c b");
  EXPECT_EQ(routed("GET", "/acc-secondary/c/b"), "Get Blob acc c b");
  EXPECT_EQ(routed("PUT", "/acc/c", "restype=container"), "Create Container acc c");
  EXPECT_EQ(routed("GET", "/acc/file.txt"), "Get Blob acc $root file.txt");
  EXPECT_EQ(routed("GET", "/acc/c/b", "restype=account&comp=properties"),
            "Get Account Information acc c b");
  EXPECT_EQ(routed("POST", "/acc/c/b"), "UnsupportedHttpVerb");
  EXPECT_EQ(routed("PUT", "/acc/c/b", "comp=invented"), "InvalidQueryParameterValue");
  EXPECT_EQ(routed("GET", "/acc/%ff"), "InvalidUri");
}

}  // namespace
}  // namespace strata::azure
