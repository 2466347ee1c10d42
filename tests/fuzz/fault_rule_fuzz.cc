// fuzz-deps: common_gateway_faults common_gateway common_runtime_async common_base_codec
// No body brings the routes of faults and profiles down, and a rule reads back as it is shown.
#include <cstddef>
#include <cstdint>
#include <nlohmann/json.hpp>

#include "common/base/check.h"
#include "common/base/codec/json.h"
#include "common/gateway/faults/routes.h"
#include "common/gateway/faults/saved_emulation.h"

extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, size_t size) {
  using namespace strata;
  const std::string body(reinterpret_cast<const char*>(data), size);
  const Result<nlohmann::json> given = codec::parse_json(body, codec::kJsonRequestBytesMax);
  if (!given.ok()) return 0;
  using namespace gateway::presets;
  // With those that the built-in profiles name.
  static constexpr gateway::Operation kGoogle[] = {
      {"storage.objects.get", kDescribes},     {"GET Object", kReadsObject},
      {"storage.buckets.patch", kSetsSetting}, {"storage.buckets.update", kSetsSetting},
      {"storage.buckets.insert", kAddsBucket}, {"storage.buckets.delete", kRemovesBucket}};
  static constexpr gateway::Operation kAmazon[] = {{"GetObject", kReadsObject},
                                                   {"ListObjects", kListsObjects}};
  static constexpr gateway::Operation kMicrosoft[] = {{"Put Page", kWritesObject},
                                                      {"Put Page From URL", kWritesObject}};
  gateway::OperationList operations;
  for (const auto& row : kMicrosoft) operations.push_back({&gateway::kAzureApi, &row});
  for (const auto& row : kGoogle) operations.push_back({&gateway::kGcsApi, &row});
  for (const auto& row : kAmazon) operations.push_back({&gateway::kS3Api, &row});
  faults::Emulator emulator(std::move(operations), true);
  static async::BlockingPool pool("fuzz", 1);
  gateway::Router router(pool);
  faults::add_emulation_routes(router, emulator);
  for (const gateway::Router::Entry& entry : router.entries()) {
    nlohmann::json request = *given;
    if (request.is_object() && entry.info.path.ends_with("{name}")) request["name"] = "own";
    int status = 0;
    const auto response =
        entry.blocking({request, {}, entry.info.unknown}, gateway::Channel::kSocket, status);
    CHECK(response.ok() || gateway::control_status(response.error().code) < 500);
  }
  const faults::SavedEmulation own = faults::save_emulation(emulator);
  CHECK(faults::restore_emulation(emulator, own).ok());
  if (const auto saved = codec::read_json<faults::SavedEmulation>(*given); saved.ok()) {
    (void)faults::restore_emulation(emulator, *saved);
  }
  const auto parse = [&emulator](const nlohmann::json& json) -> Result<faults::FaultRule> {
    TRY_ASSIGN(const auto spec, codec::read_json<faults::RuleSpec>(json));
    return emulator.faults.parse(spec);
  };
  const Result<faults::FaultRule> rule = parse(*given);
  if (!rule.ok()) return 0;
  const Result<faults::FaultRule> again = parse(codec::write_json(faults::spec_of(*rule)));
  CHECK(again.ok() && again->effect == rule->effect && again->bytes == rule->bytes);
  return 0;
}
