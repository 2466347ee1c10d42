// storage.projects.hmacKeys: the access keys of users, whom Google calls service accounts.
//
// "NAME@PROJECT.iam.gserviceaccount.com" maps to the user with that full name, or else to NAME. A
// missing user is created with its first key, and has only the permissions granted to it.
#include <algorithm>
#include <utility>

#include "common/base/codec/http_date.h"
#include "common/base/codec/text.h"
#include "common/base/parse.h"
#include "common/gateway/protocol.h"
#include "objstore/api/gcs/call/operations.h"
#include "objstore/api/gcs/call/permission.h"
#include "objstore/api/gcs/call/writing.h"
#include "objstore/api/gcs/request/errors.h"
#include "objstore/services/iam/user_admin.h"

namespace strata::gcs {

namespace {

constexpr size_t kKeysOfPage = 250;
constexpr size_t kUserNameMax = 64;

Error no_such_key_id(const std::string& id) {
  return {Code::kNotFound, code::kNotFound, "There is no HMAC key " + id + "."};
}

// A user name that is not an email address is turned into a service account address.
std::string email_of(const std::string& user, const std::string& project) {
  if (user.find('@') != std::string::npos) return user;
  return user + "@" + project + ".iam.gserviceaccount.com";
}

struct FoundKey {
  std::string user;
  iam::AccessKey key;
};

// The state is all that can change.
std::string etag_of_key(const iam::AccessKey& key) {
  return codec::to_base64(std::string(key.active ? "ACTIVE" : "INACTIVE"));
}

std::string key_json(const FoundKey& found, const std::string& project) {
  const auto& [user, key] = found;
  const std::string created =
      codec::format_iso8601(io::WallTime(std::chrono::milliseconds(key.created_ms)));
  const std::string_view state = key.active ? "ACTIVE" : "INACTIVE";
  JsonWriter out;
  out.open().text("kind", "storage#hmacKeyMetadata").text("id", project + "/" + key.id);
  out.text("accessId", key.id).text("projectId", project);
  out.text("serviceAccountEmail", email_of(user, project)).text("state", state);
  out.text("timeCreated", created).text("updated", created);
  out.text("etag", etag_of_key(key)).close();
  return std::move(out).take();
}

// IAM's condition keys for a user.
class UserContext final : public access::GlobalContext {
 public:
  // user: null if there is none yet.
  UserContext(const Call& call, const access::RequestInfo& info, const iam::User* user)
      : GlobalContext(*call.caller.principal, info), user_(user) {}

  [[nodiscard]] Values find(std::string_view key) const override {
    if (user_ != nullptr &&
        (key.starts_with("aws:resourcetag/") || key.starts_with("iam:resourcetag/"))) {
      for (const auto& [name, value] : user_->tags) {
        if (ascii_iequals(name, key.substr(key.find('/') + 1))) return one(value);
      }
    }
    return GlobalContext::find(key);
  }

 private:
  const iam::User* const user_;
};

// Authorizes as IAM does, by the user's ARN. "*" stands for an unknown user.
Status require_of_user(const Call& call, std::string_view action, const std::string& name) {
  const std::shared_ptr<const iam::State> state = call.service.directory.state();
  const iam::User* const user = state->user(call.caller.account, name);
  access::RequestInfo info = gateway::request_info_of(call.head);
  info.now_ms = call.service.clock.wall_now().time_since_epoch().count();
  info.region = call.service.region;
  const std::string arn = user != nullptr ? iam::user_arn(*user)
                                          : "arn:aws:iam::" + call.caller.account + ":user/" + name;
  const UserContext context(call, info, user);
  if (access::authorize_own(call.caller, action, arn, context).allowed) return {};
  return refused(call.caller, action);
}

std::vector<FoundKey> keys_of(const Call& call, std::string_view email) {
  std::vector<FoundKey> found;
  const std::shared_ptr<const iam::State> state = call.service.directory.state();
  const std::string& account = call.caller.account;
  const iam::User* const wanted =
      email.empty() ? nullptr : find_member(*state, account, std::string(email));
  for (const iam::User* user : iam::of_account(state->users, iam::rows::user(account, ""))) {
    if (!email.empty() && user != wanted) continue;
    for (const iam::AccessKey& key : user->keys) found.push_back({user->name, key});
  }
  std::sort(found.begin(), found.end(),
            [](const FoundKey& one, const FoundKey& other) { return one.key.id < other.key.id; });
  return found;
}

Result<FoundKey> find_hmac_key(const Call& call) {
  for (FoundKey& one : keys_of(call, "")) {
    if (one.key.id != call.object_name) continue;
    TRY(require_of_user(call, call.operation.action, one.user));
    return std::move(one);
  }
  TRY(require_of_user(call, call.operation.action, "*"));
  return no_such_key_id(call.object_name);
}

async::Task<Result<FoundKey>> make_hmac_key(const Call& call, std::string email) {
  iam::Directory& directory = call.service.directory;
  const std::string account = call.caller.account;
  const io::WallTime now = call.service.clock.wall_now();
  RandomSource& random = *call.service.secrets;
  const std::shared_ptr<const iam::State> state = directory.state();
  if (const iam::User* const user = find_member(*state, account, email)) {
    std::string name = user->name;
    CO_TRY(require_of_user(call, call.operation.action, name));
    FoundKey made{name, {}};
    CO_TRY_ASSIGN(made.key,
                  co_await iam::add_key(directory, account, std::move(name), now, random));
    co_return std::move(made);
  }
  iam::NewUser wanted;
  wanted.account = account;
  wanted.name = email.size() <= kUserNameMax ? email : email.substr(0, email.find('@'));
  CO_TRY(require_of_user(call, "iam:CreateUser", wanted.name));
  CO_TRY(require_of_user(call, call.operation.action, wanted.name));
  CO_TRY_ASSIGN(iam::User made, co_await iam::make_user(directory, std::move(wanted), now, random));
  co_return FoundKey{std::move(made.name), std::move(made.keys.front())};
}

}  // namespace

ResponseTask create_hmac_key(const Call& call) {
  std::string email(call.query.get("serviceAccountEmail"));
  if (email.empty()) co_return missing_parameter("serviceAccountEmail");
  if (call.service.secrets == nullptr) co_return not_implemented(call.operation.name);
  CO_TRY_ASSIGN(const FoundKey made, co_await make_hmac_key(call, std::move(email)));
  JsonWriter out;
  out.open().text("kind", "storage#hmacKey").raw("metadata", key_json(made, call.bucket_name));
  out.text("secret", made.key.secret).close();
  co_return json_response(std::move(out).take());
}

ResponseTask list_hmac_keys(const Call& call) {
  CO_TRY_ASSIGN(const std::optional<uint64_t> wanted, call.query.number("maxResults"));
  const size_t most = std::clamp<size_t>(wanted.value_or(kKeysOfPage), 1, kKeysOfPage);
  const std::string after = codec::from_base64(call.query.get("pageToken")).value_or("");
  std::vector<FoundKey> keys = keys_of(call, call.query.get("serviceAccountEmail"));
  std::erase_if(keys, [&call](const FoundKey& one) {
    return !require_of_user(call, call.operation.action, one.user).ok();
  });
  if (keys.empty()) CO_TRY(require_of_user(call, call.operation.action, "*"));
  std::erase_if(keys, [&after](const FoundKey& one) { return one.key.id <= after; });
  const bool more = keys.size() > most;
  if (more) keys.resize(most);
  JsonWriter out;
  out.open().text("kind", "storage#hmacKeysMetadata").open_list("items");
  for (const FoundKey& one : keys) out.raw_item(key_json(one, call.bucket_name));
  out.close_list();
  if (more) out.text("nextPageToken", codec::to_base64(keys.back().key.id));
  out.close();
  co_return json_response(std::move(out).take());
}

ResponseTask get_hmac_key(const Call& call) {
  CO_TRY_ASSIGN(const FoundKey found, find_hmac_key(call));
  co_return json_response(key_json(found, call.bucket_name));
}

ResponseTask update_hmac_key(const Call& call) {
  CO_TRY_ASSIGN(const Json document, co_await read_document(call));
  const std::string state = text_in(document, "state");
  if (state != "ACTIVE" && state != "INACTIVE") co_return invalid("state is ACTIVE or INACTIVE.");
  CO_TRY_ASSIGN(FoundKey found, find_hmac_key(call));
  const std::string etag = text_in(document, "etag");
  if (!etag.empty() && etag != etag_of_key(found.key)) {
    co_return Error(Code::kPreconditionFailed, "the key changed since it was read");
  }
  found.key.active = state == "ACTIVE";
  std::string id = found.key.id;
  CO_TRY(co_await iam::set_key_active(call.service.directory, call.caller.account, found.user,
                                      std::move(id), found.key.active));
  co_return json_response(key_json(found, call.bucket_name));
}

ResponseTask delete_hmac_key(const Call& call) {
  CO_TRY_ASSIGN(const FoundKey found, find_hmac_key(call));
  if (found.key.active) {
    co_return invalid("Cannot delete the HMAC key: it is ACTIVE. Make it INACTIVE first.");
  }
  std::string id = found.key.id;
  CO_TRY(co_await iam::remove_key(call.service.directory, call.caller.account, found.user,
                                  std::move(id)));
  co_return empty_response(204);
}

ResponseTask get_service_account(const Call& call) {
  JsonWriter out;
  out.open().text("kind", "storage#serviceAccount");
  out.text("email_address",
           "service-" + call.bucket_name + "@gs-project-accounts.iam.gserviceaccount.com");
  out.close();
  co_return json_response(std::move(out).take());
}

}  // namespace strata::gcs
