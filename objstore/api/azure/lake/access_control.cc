// Path Update's actions setAccessControl and setAccessControlRecursive. As on Azure, they change
// neither entity tags nor times, and a recursive change is not atomic.
#include <algorithm>
#include <utility>
#include <vector>

#include "common/base/codec/http_date.h"
#include "common/base/codec/text.h"
#include "common/base/parse.h"
#include "common/base/strings.h"
#include "objstore/api/azure/call/container_state.h"
#include "objstore/api/azure/call/ignored.h"
#include "objstore/api/azure/call/operations.h"
#include "objstore/api/azure/call/permission.h"
#include "objstore/api/azure/lake/agent.h"
#include "objstore/api/azure/lake/directory.h"
#include "objstore/api/azure/request/errors.h"
#include "objstore/api/shared/json_writer.h"

namespace strata::azure {

namespace {

constexpr size_t kAclBatchMax = 2000;  // paths; source: "Path - Update"
constexpr std::string_view kAclEdits[] = {"set", "modify", "remove"};

// Applies one change to paths of any kind.
struct AccessWriter {
  const Call& call;
  const AccessChange& change;
  const BlobConditions& conditions;

  [[nodiscard]] Status apply(BlobState& state) const {
    TRY(check_agent_changes(call, change, state));
    return apply_access_change(change, state);
  }

  [[nodiscard]] ResponseTask write_root() const {
    ContainerEdit edit = [this](ContainerState& container, object::BucketSettings&) -> Status {
      TRY_ASSIGN(BlobState state, decode_state(container.root));
      state.directory = true;
      TRY(apply(state));
      container.root = encode(state);
      return {};
    };
    CO_TRY(co_await change_container(call, std::move(edit)));
    Response response = empty_response(200);
    response.head.headers.add("etag", "\"" + std::string(kEtagOfPrefix) + "\"");
    response.head.headers.add("last-modified", codec::format_http_date(call.bucket.created));
    co_return std::move(response);
  }

  // Makes an implied directory real. kPreconditionFailed if another request was faster.
  [[nodiscard]] ResponseTask write_implied(const object::VersionName& name) const {
    CO_TRY(co_await require(call, "s3:PutObject", name));
    BlobState state;
    state.directory = true;
    CO_TRY(apply(state));
    co_await store_parents(call, name.key);  // or they would inherit, as new directories do
    auto create = call.to_blob<object::CreateSparseRequest>();
    create.key = name.key;
    create.extras.owner = owner_of_new(call);
    create.extras.azure = encode(state);
    create.conditions.if_generation = 0;
    create.conditions.hierarchy = hierarchy_of(call);
    CO_TRY_ASSIGN(create.encryption, encryption_of_new(call));
    CO_TRY_ASSIGN(const object::ObjectInfo info,
                  co_await call.service.composed.create_sparse(std::move(create)));
    co_return changed_response(200, info);
  }

  [[nodiscard]] ResponseTask write(const std::string& key, const Path& path) const {
    if (!path.info) CO_TRY(check_path(call, conditions, path));
    if (key.empty()) co_return co_await write_root();
    const object::VersionName name{call.bucket.name, key, {}};
    CO_TRY(co_await require(call, "s3:PutObjectAcl", name));
    if (!path.info) {
      Result<Response> made = co_await write_implied(name);
      if (made.ok() || made.error().code != Code::kPreconditionFailed) co_return std::move(made);
    }
    StateEdit edit = [this](const object::ObjectInfo*, BlobState& state) { return apply(state); };
    auto update = update_request(call, name, conditions, std::move(edit));
    update.unseen = true;
    update.event.reset();
    CO_TRY_ASSIGN(const object::ObjectInfo info,
                  co_await call.service.store.update(std::move(update)));
    co_return changed_response(200, info);
  }
};

// One request's share of a recursive change. It goes through the keys in order, and takes the
// implied directory "a/b" at the position "a/b/". The object that makes it real sorts before that,
// so no batch meets it again.
class AclBatch {
 public:
  // after: the position that the last batch reached. force: go on after a failure.
  AclBatch(const AccessWriter& writer, std::string after, size_t most, bool force)
      : writer_(writer), position_(std::move(after)), most_(most), force_(force) {}

  void count(const Path& path) { ++(path.directory ? directories_ : files_); }

  async::Task<Status> walk(const std::string& prefix) {
    const Call& call = writer_.call;
    object::ListRequest list{call.bucket.name, prefix, "", position_,
                             std::min(most_ + 1, object::kListKeysMax)};
    for (;;) {
      CO_TRY_ASSIGN(const object::ListPage page, co_await call.service.store.list(list));
      for (const object::ListedObject& listed : page.objects) {
        CO_TRY(co_await visit_key(listed.key));
        if (is_over()) co_return Status();
      }
      if (!page.truncated) co_return Status();
      list.after = page.next;
    }
  }

  [[nodiscard]] Response response() const {
    api::JsonWriter json;
    json.open().number("directoriesSuccessful", directories_).open_list("failedEntries");
    for (const FailedPath& failed : failed_) {
      json.open().text("errorMessage", failed.message).text("name", failed.name);
      json.text("type", failed.directory ? "DIRECTORY" : "FILE").close();
    }
    json.close_list().number("failureCount", failed_.size()).number("filesSuccessful", files_);
    Response out = gateway::text_response(200, "application/json", std::move(json.close()).take());
    // The slash keeps the root's token from being empty.
    if (has_more_) out.head.headers.add("x-ms-continuation", codec::to_base64("/" + position_));
    return out;
  }

 private:
  struct FailedPath {
    std::string name;
    bool directory;
    std::string message;
  };

  [[nodiscard]] bool is_over() const { return has_more_ || (!force_ && !failed_.empty()); }

  async::Task<Status> visit_key(std::string_view key) {
    for (size_t size = 1; size <= key.size() && !is_over(); ++size) {
      const std::string_view position = key.substr(0, size);
      if ((size < key.size() && position.back() != '/') || position <= position_) continue;
      CO_TRY(co_await visit(position));
      if (!has_more_) position_ = position;
    }
    co_return Status();
  }

  [[nodiscard]] ResponseTask write_if_reached(const std::string& name, const Path& path) const {
    CO_TRY(co_await check_agent_reaches(writer_.call, name));
    co_return co_await writer_.write(name, path);
  }

  async::Task<Status> visit(std::string_view position) {
    const bool is_prefix = position.ends_with('/');
    const std::string name(position.substr(0, position.size() - (is_prefix ? 1 : 0)));
    if (name.empty() || name != clean_path(name)) co_return Status();  // no path has such a name
    const Result<Path> path = co_await find_path(writer_.call, name);
    if (!path.ok()) co_return path.error().code == Code::kNotFound ? Status() : path.error();
    if (is_prefix && path->info) co_return Status();
    has_more_ = directories_ + files_ + failed_.size() == most_;
    if (has_more_) co_return Status();
    const Result<Response> done = co_await write_if_reached(name, *path);
    if (done.ok()) {
      count(*path);
    } else if (done.error().code != Code::kNotFound) {
      ApiError error = to_api_error(done.error());
      if (error.status >= 500) co_return done.error();  // the client repeats the batch
      failed_.push_back({name, path->directory, std::move(error.message)});
    }
    co_return Status();
  }

  const AccessWriter& writer_;
  std::string position_;
  const size_t most_;
  const bool force_;
  bool has_more_ = false;
  size_t directories_ = 0;
  size_t files_ = 0;
  std::vector<FailedPath> failed_;
};

// Parses the change, and checks that the request's SAS allows it.
Result<AccessChange> requested_access(const Call& call, AclEdit edit) {
  TRY(refuse_headers(call, {"x-ms-lease-action", "x-ms-proposed-lease-id"}));
  note_ignored_headers(call, {"x-ms-properties", "x-ms-content-", "x-ms-cache-control"});
  TRY_ASSIGN(AccessChange change, parse_access_change(call.headers(), edit));
  if (change.mode && !change.entries.empty()) return bad_header("x-ms-permissions");
  for (const auto& [name, rights] : change.entries) {
    if (name.tag >= AclTag::kMask && !name.id.empty()) return bad_header("x-ms-acl");
  }
  const bool of_owners = !change.owner.empty() || !change.group.empty();
  const bool of_rights = change.mode || !change.entries.empty();
  if (!of_owners && !of_rights) return missing_header("x-ms-acl");
  if ((of_owners && !sas_allows(call, 'o')) || (of_rights && !sas_allows(call, 'p'))) {
    return refuse(code::kPermissionMismatch);
  }
  return change;
}

Result<std::string> position_in_token(std::string_view token, const std::string& prefix) {
  if (token.empty()) return prefix;
  const std::optional<std::string> text = codec::from_base64(token);
  if (!text || !text->starts_with("/" + prefix) || text->size() > object::kKeyBytesMax + 1) {
    return bad_parameter("continuation");
  }
  return text->substr(1);
}

}  // namespace

ResponseTask set_access_control(const Call& call) {
  CO_TRY_ASSIGN(const AccessChange change, requested_access(call, AclEdit::kSet));
  CO_TRY_ASSIGN(const BlobConditions conditions, parse_conditions(call));
  CO_TRY(co_await check_agent_reaches(call, call.target.blob));
  CO_TRY_ASSIGN(const Path path, co_await find_path(call, call.target.blob));
  const AccessWriter writer{call, change, conditions};
  co_return co_await writer.write(call.target.blob, path);
}

ResponseTask set_access_control_recursive(const Call& call) {
  CO_TRY(refuse_headers(
      call, {"x-ms-owner", "x-ms-group", "x-ms-permissions", "x-ms-lease-id", "x-ms-if-tags",
             "if-match", "if-none-match", "if-modified-since", "if-unmodified-since"}));
  const auto edit = enum_named<AclEdit>(ascii_lower(call.query.get("mode")), kAclEdits);
  if (!edit) co_return bad_parameter("mode");
  CO_TRY_ASSIGN(AccessChange change, requested_access(call, *edit));
  change.recursive = true;
  CO_TRY_ASSIGN(const bool force, call.query.flag("forceflag"));
  CO_TRY_ASSIGN(const std::optional<uint64_t> wanted, call.query.number("maxrecords"));
  const size_t most = std::min<uint64_t>(wanted.value_or(kAclBatchMax), kAclBatchMax);
  if (most == 0) co_return bad_parameter("maxRecords");
  const std::string& name = call.target.blob;
  const std::string prefix = name.empty() ? name : name + "/";
  const std::string_view token = call.query.get("continuation");
  CO_TRY_ASSIGN(std::string after, position_in_token(token, prefix));

  CO_TRY(co_await check_agent_reaches(call, name));
  CO_TRY_ASSIGN(const Path path, co_await find_path(call, name));
  if (path.directory) CO_TRY(require_below(call, call.identity, name));
  BlobConditions none;
  none.needs_lease = false;
  const AccessWriter writer{call, change, none};
  AclBatch batch(writer, std::move(after), most, force);
  if (token.empty()) {
    CO_TRY(co_await writer.write(name, path));
    batch.count(path);
  }
  if (path.directory) CO_TRY(co_await batch.walk(prefix));
  co_return batch.response();
}

}  // namespace strata::azure
