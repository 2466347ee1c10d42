#include "objstore/wire/ask_access.h"

#include <optional>
#include <utility>

#include "common/access/global_context.h"
#include "common/base/parse.h"
#include "objstore/rules/decision.h"

namespace strata::wire {

namespace {

// What policies may ask of a request: what they ask of one to S3, as far as it has it.
class RequestView final : public access::GlobalContext {
 public:
  RequestView(const access::Principal& who, const access::RequestFacts& facts,
              const front::Parameters& query, std::span<const ConditionName> names,
              const object::Tags* tags)
      : GlobalContext(who, facts), query_(query), names_(names), tags_(tags) {}

  [[nodiscard]] Values find(std::string_view key) const override {
    constexpr std::string_view kTag = "s3:existingobjecttag/";
    for (const ConditionName& name : names_) {
      if (name.key == key) return if_there(query_.find(name.parameter));
    }
    if (key == "s3:resourceaccount") return if_any(facts().resource_account);
    if (key.starts_with(kTag)) return of_tag(key.substr(kTag.size()));
    return GlobalContext::find(key);
  }

 private:
  [[nodiscard]] Values of_tag(std::string_view wanted) const {
    if (tags_ == nullptr) return std::nullopt;
    for (const auto& [name, value] : *tags_) {
      if (ascii_iequals(name, wanted)) return one(value);
    }
    return std::nullopt;
  }

  const front::Parameters& query_;
  std::span<const ConditionName> names_;
  const object::Tags* tags_;
};

access::Decision allowed() {
  access::Decision decision;
  decision.allowed = true;
  return decision;
}

}  // namespace

async::Task<Result<access::Decision>> ask_access(Asker asker, const rules::BucketRules& rules,
                                                 std::string_view action, const std::string& key,
                                                 std::span<const ConditionName> names) {
  const access::Caller& caller = asker.caller;
  const bool of_bucket = !rules.name.empty();
  if (of_bucket && access::owner_decides(caller, rules.owner, *rules.access)) co_return allowed();
  std::optional<object::Extras> object;
  if (of_bucket && !key.empty()) {
    object::VersionName name{rules.name, key, {}};
    CO_TRY_ASSIGN(object, co_await rules::object_in_question(asker.store, caller, rules, action,
                                                             std::move(name)));
  }
  co_return ask_about_version(asker, rules, action, key, object ? &*object : nullptr, names);
}

Result<access::Decision> ask_about_version(const Asker& asker, const rules::BucketRules& rules,
                                           std::string_view action, const std::string& key,
                                           const object::Extras* version,
                                           std::span<const ConditionName> names) {
  const access::Caller& caller = asker.caller;
  const bool of_bucket = !rules.name.empty();
  if (of_bucket && access::owner_decides(caller, rules.owner, *rules.access)) return allowed();
  access::RequestFacts facts;
  facts.peer = asker.peer;
  facts.secure = asker.head.secure;
  facts.user_agent = asker.head.fields.find("user-agent");
  facts.referer = asker.head.fields.find("referer");
  facts.now_ms = asker.clock.wall_now().time_since_epoch().count();
  facts.region = asker.region;
  if (of_bucket) facts.resource_account = rules.owner;
  const RequestView context(*caller.principal, facts, asker.query, names,
                            version != nullptr ? &version->tags : nullptr);
  const rules::Question question{caller, rules, {rules.name, key}, version};
  return rules::decide(question, action, context);
}

}  // namespace strata::wire
