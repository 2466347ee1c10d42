// fuzz-deps: common_gateway_faults common_base_codec common_base nlohmann_json::nlohmann_json
// No body brings the routes of faults and profiles down, and a rule reads back as it is shown.
#include <cstddef>
#include <cstdint>
#include <nlohmann/json.hpp>

#include "common/base/check.h"
#include "common/base/codec/json.h"
#include "common/gateway/faults/routes.h"

extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, size_t size) {
  using namespace strata;
  const std::string body(reinterpret_cast<const char*>(data), size);
  const Result<nlohmann::json> given = codec::parse_json(body, codec::kJsonRequestBytesMax);
  if (!given.ok()) return 0;
  faults::Emulator emulator(
      {{"s3", {"GetObject", "ListObjects"}},
       {"gcs",
        {"storage.objects.get", "GET Object", "storage.buckets.patch", "storage.buckets.update",
         "storage.buckets.insert", "storage.buckets.delete"}}},
      true);
  for (const auto& [path, route] : faults::emulation_routes(emulator)) {
    for (const char* method : {"POST", "PUT"}) {
      for (const char* below : {"", "/faults", "/effects"}) {
        CHECK(route(method, path + below, body).status < 500);
      }
    }
  }
  const Result<faults::FaultRule> rule = emulator.faults.parse(*given);
  if (!rule.ok()) return 0;
  const Result<faults::FaultRule> again = emulator.faults.parse(faults::rule_json(*rule));
  CHECK(again.ok() && again->effect == rule->effect && again->bytes == rule->bytes);
  return 0;
}
