// The retry tests of Google's storage-testbench, by which its libraries are tested: each
// instruction becomes a rule that fires once, in its turn, for requests that name the test.
#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <nlohmann/json.hpp>

#include "common/base/escape.h"
#include "common/base/parse.h"
#include "common/base/random.h"
#include "common/gateway/faults/json_members.h"
#include "common/gateway/faults/routes.h"

namespace strata::faults {
namespace {

constexpr std::string_view kRetrySource = "retry_test";

// The operations that the testbench means by a method.
std::string operations_of_method(const std::string& method) {
  constexpr std::pair<std::string_view, std::string_view> kCalled[] = {
      {"storage.bucket_acl.", "storage.bucketAccessControls."},
      {"storage.object_acl.", "storage.objectAccessControls."},
      {"storage.default_object_acl.", "storage.defaultObjectAccessControls."},
      {"storage.hmacKey.", "storage.projects.hmacKeys."},
      {"storage.serviceaccount.", "storage.projects.serviceAccount."}};
  for (const auto& [there, here] : kCalled) {
    if (method.starts_with(there)) return std::string(here) + method.substr(there.size());
  }
  if (method == "storage.objects.get") return method + ",GET Object";
  if (method == "storage.objects.insert") return method + ",PUT Object";
  return method;
}

// Matches the text against `form`, where '#' stands for a number, and returns the numbers.
std::optional<std::vector<uint64_t>> numbers_in(std::string_view text, std::string_view form) {
  constexpr size_t kDigitsMax = 12;
  std::vector<uint64_t> numbers;
  for (const char wanted : form) {
    const size_t digits = std::min(text.find_first_not_of("0123456789"), text.size());
    const size_t size = wanted == '#' ? digits : text.starts_with(wanted) ? 1 : 0;
    if (size == 0 || size > kDigitsMax) return std::nullopt;
    if (wanted == '#') numbers.push_back(parse_u64(text.substr(0, size)).value_or(0));
    text.remove_prefix(size);
  }
  return text.empty() ? std::optional(std::move(numbers)) : std::nullopt;
}

Result<nlohmann::json> rule_of_instruction(Origin& origin) {
  using nlohmann::json;
  const std::string& text = origin.text;
  const auto cut = [](uint64_t bytes) {
    return json{{"effect", "cut"}, {"bytes", std::max<uint64_t>(bytes, 1)}};
  };
  if (text == "return-reset-connection") return json{{"effect", "reset"}};
  if (text == "return-broken-stream") return cut(4);
  if (const auto n = numbers_in(text, "return-broken-stream-after-#K")) return cut(n->at(0) * kKiB);
  if (const auto n = numbers_in(text, "return-broken-stream-final-chunk-after-#B")) {
    origin.last_chunk = true;
    return cut(n->at(0));
  }
  if (const auto n = numbers_in(text, "return-#")) return json{{"status", n->at(0)}};
  if (const auto n = numbers_in(text, "return-#-after-#K")) {
    return json{{"status", n->at(0)}, {"bytes", n->at(1) * kKiB}};
  }
  if (const auto n = numbers_in(text, "stall-for-#s-after-#K")) {
    return json{{"effect", "stall"}, {"delay", n->at(0) * 1000}, {"bytes", n->at(1) * kKiB}};
  }
  return bad_setting(fmt::format("the instruction '{}' is not served", escape_text(text)));
}

Result<Faults::Draft> draft_of(Faults& faults, Origin origin) {
  TRY_ASSIGN(nlohmann::json given, rule_of_instruction(origin));
  given.update({{"api", "gcs"}, {"operation", operations_of_method(origin.method)}, {"times", 1}});
  TRY_ASSIGN(FaultRule rule, faults.parse(given));
  return Faults::Draft{std::move(rule), std::move(origin)};
}

// The retry tests by id, each with its remaining instructions.
std::map<std::string, nlohmann::json> tests_of(const FaultList& faults) {
  std::map<std::string, nlohmann::json> tests;
  for (const std::shared_ptr<Fault>& fault : faults) {
    const Origin& origin = fault->origin;
    if (origin.source_api != kRetrySource) continue;
    nlohmann::json& test = tests[origin.test];
    if (test.is_null()) test = {{"id", origin.test}, {"transport", "HTTP"}, {"completed", true}};
    nlohmann::json& left = test["instructions"][origin.method];
    if (left.is_null()) left = nlohmann::json::array();
    if (fault->trigger.hits() > 0) continue;
    left.push_back(origin.text);
    test["completed"] = false;
  }
  return tests;
}

Result<nlohmann::json> add_retry_test(Faults& faults, const RouteCall& call) {
  TRY_ASSIGN(const nlohmann::json given, call.json());
  TRY(check_members(given, "a retry test", {"instructions", "transport"}));
  TRY_ASSIGN(const std::optional<std::string> transport, text_member(given, "transport"));
  if (!ascii_iequals(transport.value_or("http"), "http")) {
    return bad_setting("the only transport is HTTP");
  }
  Error no_lists = bad_setting("'instructions' has a list of them for each method");
  const nlohmann::json methods = given.value("instructions", nlohmann::json());
  if (!methods.is_object()) return no_lists;
  SystemRandom random;
  const std::string id = fmt::format("{:016x}{:016x}", random.next_u64(), random.next_u64());
  std::vector<Faults::Draft> drafts;
  for (const auto& method : methods.items()) {
    if (!method.value().is_array() || !method.key().starts_with("storage.")) return no_lists;
    for (const nlohmann::json& instruction : method.value()) {
      if (!instruction.is_string() || drafts.size() > kFaultsMax) return no_lists;
      TRY_ASSIGN(Faults::Draft draft,
                 draft_of(faults, {std::string(kRetrySource), instruction, id, method.key()}));
      drafts.push_back(std::move(draft));
    }
  }
  if (drafts.empty()) return no_lists;
  TRY_ASSIGN(const FaultList added, faults.add(std::move(drafts)));
  return std::move(tests_of(added)[id]);
}

}  // namespace

Result<nlohmann::json> handle_retry_test(Emulator& emulator, const RouteCall& call) {
  const std::string& id = call.below;
  if (id.empty() && call.method == "POST") return add_retry_test(emulator.faults, call);
  if (id.empty() || (call.method != "GET" && call.method != "DELETE")) return call.unserved();
  std::map<std::string, nlohmann::json> tests = tests_of(*emulator.faults.list());
  if (!tests.contains(id))
    return Error(Code::kNotFound, "there is no retry test " + escape_text(id));
  if (call.method == "GET") return std::move(tests[id]);
  emulator.faults.remove([&id](const Fault& fault) { return fault.origin.test == id; });
  return nlohmann::json("Deleted " + id);
}

Result<nlohmann::json> list_retry_tests(Emulator& emulator, const RouteCall& call) {
  if (call.method != "GET" || !call.below.empty()) return call.unserved();
  nlohmann::json all = nlohmann::json::array();
  for (auto& [id, test] : tests_of(*emulator.faults.list())) all.push_back(std::move(test));
  return nlohmann::json{{"retry_test", std::move(all)}};
}

}  // namespace strata::faults
