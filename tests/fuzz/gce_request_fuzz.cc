// fuzz-deps: blockdev_api_gce common_gateway common_base
// What a request to Compute Engine's wire says in its line and its document: refused or understood,
// within bounds.
#include <cstddef>
#include <cstdint>

#include "blockdev/api/gce/gce_filter.h"
#include "blockdev/api/gce/gce_methods.h"
#include "blockdev/api/gce/gce_names.h"
#include "blockdev/api/gce/update_mask.h"
#include "common/base/check.h"

using namespace strata;
using namespace strata::cloud;

namespace {

void fuzz_path(std::string_view text) {
  for (const char* verb : {"GET", "POST", "PATCH", "DELETE"}) {
    const auto route = find_gce_method(verb, std::string(kGcePrefix) + std::string(text));
    if (!route.ok()) continue;
    const std::string_view path = route->method->path;
    CHECK(route->method->http_method == verb);
    CHECK(static_cast<size_t>(std::ranges::count(path, '*')) == route->names.size());
    const auto query = gateway::Parameters::parse(text);
    const nlohmann::json body = nlohmann::json::parse(text, nullptr, false);
    if (query.ok() && body.is_object()) (void)check_gce_request(*route->method, *query, body).ok();
  }
}

void fuzz_filter(std::string_view text) {
  const nlohmann::json disk = {{"name", "data"}, {"labels", {{"a", "b"}}}, {"sizeGb", "10"}};
  const auto filter = GceFilter::parse(text);
  if (filter.ok()) (void)filter->holds(disk);
  const size_t half = text.size() / 2;
  const auto pattern = GceFilter::parse("name eq \"" + std::string(text.substr(0, half)) + "\"");
  if (pattern.ok()) (void)pattern->holds({{"name", text.substr(half, 200)}});
}

}  // namespace

extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, size_t size) {
  const std::string_view text(reinterpret_cast<const char*>(data), size);
  fuzz_path(text);
  fuzz_filter(text);
  if (const auto query = gateway::Parameters::parse("paths=" + std::string(text), "paths");
      query.ok()) {
    const UpdateMask mask(*query);
    for (const UpdateMask::Path& path : mask.paths()) CHECK(mask.selects(path.member));
  }
  const auto named = parse_reference("field", text);
  if (named.ok()) CHECK(!named->name.empty());
  if (is_google_zone(text)) CHECK(is_google_region(region_of_zone(text)));
  CHECK(is_google_region(google_region(text)));
  return 0;
}
