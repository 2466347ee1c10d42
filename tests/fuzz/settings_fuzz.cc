// fuzz-deps: objstore_object_bucket_config common_base_codec common_base
// The documents of bucket settings: what parses is within its limits, and what is written back
// parses to the same document.
#include <cstddef>
#include <cstdint>

#include "objstore/object/bucket_config/cors.h"
#include "objstore/object/bucket_config/default_encryption.h"
#include "objstore/object/bucket_config/lifecycle.h"
#include "objstore/object/bucket_config/lifecycle_conditions.h"
#include "objstore/object/bucket_config/logging.h"
#include "objstore/object/bucket_config/replication.h"
#include "objstore/object/bucket_config/website.h"

extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, size_t size) {
  using namespace strata;
  const std::string_view text(reinterpret_cast<const char*>(data), size);
  if (const auto cors = bucket_config::parse_cors(text); cors.ok()) {
    CHECK(!cors->rules.empty() && cors->rules.size() <= bucket_config::kCorsRulesMax);
    const std::string written = bucket_config::render_cors(*cors);
    CHECK(bucket_config::render_cors(bucket_config::parse_cors(written).value()) == written);
  }
  if (const auto lifecycle = bucket_config::parse_lifecycle(text, 1); lifecycle.ok()) {
    CHECK(lifecycle->rules.size() <= bucket_config::kLifecycleRulesMax);
    const std::string written = bucket_config::render_lifecycle(*lifecycle);
    CHECK(bucket_config::render_lifecycle(bucket_config::parse_lifecycle(written, 1).value()) ==
          written);
  }
  if (const auto conditions = bucket_config::parse_conditions(text); conditions.ok()) {
    CHECK(conditions->rules.size() <= bucket_config::kConditionRulesMax);
    const std::string written = bucket_config::render_conditions(*conditions);
    CHECK(bucket_config::render_conditions(bucket_config::parse_conditions(written).value()) ==
          written);
  }
  if (const auto website = bucket_config::parse_website(text); website.ok()) {
    CHECK(website->routing_rules.size() <= bucket_config::kRoutingRulesMax);
    const std::string written = bucket_config::render_website(*website);
    CHECK(bucket_config::render_website(bucket_config::parse_website(written).value()) == written);
  }
  if (const auto encryption = bucket_config::parse_default_encryption(text); encryption.ok()) {
    const std::string written = bucket_config::render_default_encryption(*encryption);
    CHECK(bucket_config::render_default_encryption(
              bucket_config::parse_default_encryption(written).value()) == written);
  }
  if (const auto replication = bucket_config::parse_replication(text); replication.ok()) {
    const auto read = bucket_config::read_replication(bucket_config::render_tree(*replication));
    CHECK(read.value().rules_for("key", {}).size() <= bucket_config::kReplicationDestinationsMax);
  }
  if (const auto logging = bucket_config::parse_logging(text); logging.ok()) {
    CHECK(bucket_config::read_logging(bucket_config::render_logging(*logging)).ok());
  }
  return 0;
}
