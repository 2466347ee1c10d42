// The retry tests of Google's storage-testbench, by which its libraries are tested: each
// instruction becomes a rule that fires once, in its turn, for requests that name the test.
#include <fmt/format.h>

#include <algorithm>
#include <map>

#include "common/base/escape.h"
#include "common/base/parse.h"
#include "common/base/random.h"
#include "common/gateway/faults/routes.h"

namespace strata::faults {
namespace {

constexpr std::string_view kRetrySource = "retry_test";

struct RetryTestSpec {
  std::map<std::string, std::vector<std::string>> instructions;  // by method
  std::string transport = "HTTP";
  JSON_FIELDS(RetryTestSpec, required(instructions), transport)
};

struct RetryTest {
  std::string id;
  RetryTestSpec left;
  bool completed = true;
  JSON_FIELDS(RetryTest, id, flat(left), completed)
};

struct RetryTestList {
  std::vector<RetryTest> retry_test;
  JSON_FIELDS(RetryTestList, retry_test)
};

constexpr Route<Empty, RetryTestList> kListRetryTests{
    {"listRetryTests", "GET", "/v1/retry_tests", "List Google's retry tests"}};
constexpr Route<RetryTestSpec, RetryTest> kAddRetryTest{
    gateway::strict({"addRetryTest", "POST", "/v1/retry_test", "Add a retry test"})};
constexpr Route<ById, RetryTest> kGetRetryTest{
    {"getRetryTest", "GET", "/v1/retry_test/{id}", "Show what is left of a retry test"}};
constexpr Route<ById, std::string> kRemoveRetryTest{
    {"removeRetryTest", "DELETE", "/v1/retry_test/{id}", "Remove a retry test"}};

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

Result<RuleSpec> rule_of_instruction(Origin& origin) {
  const std::string& text = origin.text;
  const auto cut = [](uint64_t bytes) {
    return RuleSpec{.effect = Effect::kCut, .bytes = std::max<uint64_t>(bytes, 1)};
  };
  if (text == "return-reset-connection") return RuleSpec{.effect = Effect::kReset};
  if (text == "return-broken-stream") return cut(4);
  if (const auto n = numbers_in(text, "return-broken-stream-after-#K")) return cut(n->at(0) * kKiB);
  if (const auto n = numbers_in(text, "return-broken-stream-final-chunk-after-#B")) {
    origin.last_chunk = true;
    return cut(n->at(0));
  }
  if (const auto n = numbers_in(text, "return-#")) return RuleSpec{.status = n->at(0)};
  if (const auto n = numbers_in(text, "return-#-after-#K")) {
    return RuleSpec{.status = n->at(0), .bytes = n->at(1) * kKiB};
  }
  if (const auto n = numbers_in(text, "stall-for-#s-after-#K")) {
    return RuleSpec{.effect = Effect::kStall,
                    .delay = static_cast<double>(n->at(0)) * 1000,
                    .bytes = n->at(1) * kKiB};
  }
  return bad_setting(fmt::format("the instruction '{}' is not served", escape_text(text)));
}

Result<Faults::Draft> draft_of(Faults& faults, Origin origin) {
  TRY_ASSIGN(RuleSpec given, rule_of_instruction(origin));
  given.patterns = {.api = "gcs", .operation = operations_of_method(origin.method)};
  given.times = 1;
  TRY_ASSIGN(FaultRule rule, faults.parse(given));
  return Faults::Draft{std::move(rule), std::move(origin)};
}

// The retry tests by id, each with its remaining instructions.
std::map<std::string, RetryTest> tests_of(const FaultList& faults) {
  std::map<std::string, RetryTest> tests;
  for (const std::shared_ptr<Fault>& fault : faults) {
    const Origin& origin = fault->origin;
    if (origin.source_api != kRetrySource) continue;
    RetryTest& test = tests[origin.test];
    test.id = origin.test;
    std::vector<std::string>& left = test.left.instructions[origin.method];
    if (fault->trigger.hits() > 0) continue;
    left.push_back(origin.text);
    test.completed = false;
  }
  return tests;
}

Result<RetryTest> add_retry_test(Faults& faults, const RetryTestSpec& given) {
  if (!ascii_iequals(given.transport, "http")) return bad_setting("the only transport is HTTP");
  Error no_lists = bad_setting("'instructions' has a list of them for each method");
  SystemRandom random;
  const std::string id = fmt::format("{:016x}{:016x}", random.next_u64(), random.next_u64());
  std::vector<Faults::Draft> drafts;
  for (const auto& [method, instructions] : given.instructions) {
    if (!method.starts_with("storage.")) return no_lists;
    for (const std::string& instruction : instructions) {
      if (drafts.size() > kFaultsMax) return no_lists;
      TRY_ASSIGN(Faults::Draft draft,
                 draft_of(faults, {std::string(kRetrySource), instruction, id, method}));
      drafts.push_back(std::move(draft));
    }
  }
  if (drafts.empty()) return no_lists;
  TRY_ASSIGN(const FaultList added, faults.add(std::move(drafts)));
  return std::move(tests_of(added)[id]);
}

Result<RetryTest> find_retry_test(const Faults& faults, const ById& test) {
  std::map<std::string, RetryTest> tests = tests_of(*faults.list());
  if (tests.contains(test.id)) return std::move(tests[test.id]);
  return Error(Code::kNotFound, "there is no retry test " + escape_text(test.id));
}

}  // namespace

void add_retry_test_routes(gateway::Router& router, Faults& faults) {
  router.add(kListRetryTests, [&faults] {
    RetryTestList all;
    for (auto& [id, test] : tests_of(*faults.list())) all.retry_test.push_back(std::move(test));
    return all;
  });
  router.add(kAddRetryTest, std::bind_front(add_retry_test, std::ref(faults)));
  router.add(kGetRetryTest, std::bind_front(find_retry_test, std::ref(faults)));
  router.add(kRemoveRetryTest, [&faults](const ById& test) -> Result<gateway::EncodedResponse> {
    TRY(find_retry_test(faults, test));
    faults.remove([&test](const Fault& fault) { return fault.origin.test == test.id; });
    return gateway::EncodedResponse{"Deleted " + test.id};  // plain text, as the testbench sends
  });
}

}  // namespace strata::faults
