// fuzz-deps: objstore_services_notifications objstore_api_sqs_sns objstore_services_queues
// fuzz-deps: objstore_object_records
// fuzz-deps: common_base_codec common_base

// What clients send to set up events and queues, and a stored message.
#include <cstddef>
#include <cstdint>
#include <nlohmann/json.hpp>

#include "common/base/check.h"
#include "objstore/api/sqs_sns/filter_policy.h"
#include "objstore/api/sqs_sns/query_codec.h"
#include "objstore/services/notifications/notification_document.h"
#include "objstore/services/queues/message.h"

extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, size_t size) {
  using namespace strata;
  const std::string_view text(reinterpret_cast<const char*>(data), size);
  if (const auto root = codec::parse_xml(text); root.ok()) {
    const auto rules = notifications::subscriptions_of(*root);
    if (rules.ok()) CHECK(rules->size() <= notifications::kNotificationRulesMax);
  }
  if (auto form = queues::read_form(text); form.ok() && queues::normalize_types(*form).ok()) {
    CHECK(form->is_object());
  }
  if (queues::check_filter_policy(text, true).ok()) {
    queues::Message message;
    message.body = text;
    (void)queues::passes_filter(nlohmann::json::parse(text), true, message);
  }
  if (const auto message = queues::decode_message(text); message.ok()) {
    CHECK(queues::decode_message(queues::encode(*message)).value().body == message->body);
  }
  return 0;
}
