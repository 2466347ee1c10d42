// Loads and commits directory rows, and keeps peers in sync.
#include "objstore/services/iam/directory.h"

#include <utility>

#include "common/base/log.h"
#include "common/runtime/async/event_loop.h"
#include "objstore/store/lease_wait.h"

namespace strata::iam {
namespace {

constexpr std::string_view kTopic = "directory";
constexpr Duration kReadAgainAfter = std::chrono::milliseconds(200);

}  // namespace

Directory::Directory(store::Store& store, OwnerKey owner)
    : store_(store), owner_(std::move(owner)) {
  publish(std::make_shared<State>());
  if (store::Coordinator* const others = store.coordinator()) {
    others->subscribe(std::string(kTopic),
                      [this](std::string revision) { return read_again(std::move(revision)); });
  }
}

Directory::~Directory() {
  ending_ = true;
  if (store::Coordinator* const others = store_.coordinator()) {
    others->subscribe(std::string(kTopic), nullptr);
  }
}

std::shared_ptr<const Directory::View> Directory::view() const {
  const MutexLock lock(mutex_);
  return view_;
}

std::shared_ptr<const State> Directory::state() const {
  return view()->state;
}

void Directory::publish(std::shared_ptr<const State> state) {
  auto next = std::make_shared<View>();
  next->credentials = index_credentials(*state);
  const access::Caller owner = access::Caller::of(root_principal(*state, owner_.account));
  // The options win over a key of the same name in the store.
  const auto add = [&](const std::string& access_key, const std::string& secret) {
    auto credential = std::make_shared<access::Credential>();
    credential->secret = secret;
    credential->caller = owner;
    next->credentials[access_key] = std::move(credential);
  };
  for (const auto& [access_key, secret] : owner_.others) add(access_key, secret);
  add(owner_.access_key, owner_.secret);
  next->state = std::move(state);
  const MutexLock lock(mutex_);
  view_ = std::move(next);
}

async::Task<Result<Directory::Rows>> Directory::read_rows() {
  Rows rows{std::make_shared<State>(), {}};
  std::string from(1, kRowKind);
  const std::string end(1, static_cast<char>(kRowKind + 1));
  while (true) {
    store::ScanRequest request;
    request.from = from;
    request.to = end;
    request.rows_max = store::kScanRowsMax;
    request.placement = std::string(kPlacement);
    CO_TRY_ASSIGN(const std::vector<store::Row> found, co_await store_.scan(std::move(request)));
    for (const store::Row& row : found) {
      if (row.key == kRevisionRow) {
        rows.revision = row;
        continue;
      }
      CO_TRY(rows.state->load(std::string_view(row.key).substr(1), row.value));
    }
    if (found.size() < store::kScanRowsMax) break;
    from = found.back().key + '\0';
  }
  co_return std::move(rows);
}

async::Task<Result<std::optional<store::Row>>> Directory::publish_rows() {
  CO_TRY_ASSIGN(Rows rows, co_await read_rows());
  publish(std::move(rows.state));
  revision_ = rows.revision ? rows.revision->value : std::string();
  uncertain_ = false;
  co_return std::move(rows.revision);
}

async::Task<Status> Directory::load() {
  // Peers may already trigger reloads, and this read must not overwrite a newer one.
  const async::KeyMutex::Guard alone = co_await changing_.lock("directory");
  CO_TRY(co_await publish_rows());
  co_return Status();
}

async::Task<void> Directory::read_again(std::string revision) {
  // Wait for any local change, whose read may predate the peer's commit.
  const async::KeyMutex::Guard alone = co_await changing_.lock("directory");
  if (!revision.empty() && revision == revision_) co_return;
  // The peer that made the change waits for this reply, so do not return before the change is in
  // effect here.
  const Deadline end = Deadline::after(store::kLeaseWaitMax);
  while (true) {
    const Result<std::optional<store::Row>> loaded = co_await publish_rows();
    if (loaded.ok()) co_return;
    log::error("directory.load", {{"error", loaded.error().to_string()}});
    // kClosed: disconnected from the store. Reconnecting triggers another reload.
    if (loaded.error().code == Code::kClosed) co_return;
    // Where the store is only out of reach, giving up would leave a revoked key in use for good.
    const bool out_of_reach = loaded.error().code == Code::kBusy;
    if (ending_ || (!out_of_reach && end.passed(std::chrono::steady_clock::now()))) co_return;
    co_await async::sleep_until(Deadline::after(kReadAgainAfter));
  }
}

async::Task<Status> Directory::change(Edit edit) {
  store::Coordinator* const others = store_.coordinator();
  std::unique_ptr<store::Lease> lease;
  if (others != nullptr) {
    // Take the lease before the lock, which is needed to reply to peers.
    CO_TRY_ASSIGN(lease, co_await store::wait_for_lease(*others, std::string(kTopic)));
  }
  const async::KeyMutex::Guard alone = co_await changing_.lock("directory");
  std::optional<store::Row> revision;
  if (uncertain_ || others != nullptr) {
    CO_TRY_ASSIGN(revision, co_await publish_rows());
  }
  auto draft = std::make_shared<State>(*state());
  Status edited = edit(*draft);
  if (edited.ok()) CO_TRY(co_await commit(std::move(draft), std::move(revision)));
  // The change must be in effect on all peers on return. Notify them even if nothing changed: this
  // may retry a change whose process died between committing and notifying.
  if (others == nullptr) co_return edited;
  std::string topic(kTopic);
  std::string now = revision_;
  CO_TRY(co_await others->call(std::move(topic), std::move(now)));
  co_return edited;
}

async::Task<Status> Directory::commit(std::shared_ptr<State> draft,
                                      std::optional<store::Row> revision) {
  store::Mutation mutation;
  mutation.placement = std::string(kPlacement);
  for (auto& [key, value] : draft->take_changes()) {
    std::string row(1, kRowKind);
    row += key;
    if (value) {
      mutation.puts.push_back({std::move(row), std::move(*value)});
    } else {
      mutation.deletes.push_back(std::move(row));
    }
  }
  if (mutation.puts.empty() && mutation.deletes.empty()) co_return Status();
  std::string next_edition;
  if (store_.coordinator() != nullptr) {
    next_edition = std::to_string(store_.next_stamp().value());
    mutation.seen.push_back({std::string(kRevisionRow), std::move(revision)});
    mutation.puts.push_back({std::string(kRevisionRow), next_edition});
  }
  uncertain_ = true;
  CO_TRY(co_await store_.commit(std::move(mutation)));
  uncertain_ = false;
  publish(std::move(draft));
  revision_ = std::move(next_edition);
  co_return Status();
}

async::Task<Status> Directory::wipe() {
  for (bool more = true; more;) {
    Edit erase_some = [&more](State& draft) {
      std::vector<std::string> keys;
      const auto take = [&keys](const auto&... tables) {
        const auto from = [&keys](const auto& table) {
          for (const auto& row : table) {
            if (keys.size() < store::kScanRowsMax) keys.push_back(row.first);
          }
        };
        (from(tables), ...);
      };
      // Delete entities before the ones they refer to.
      take(draft.sessions, draft.users, draft.roles, draft.groups, draft.policies, draft.accounts);
      for (const std::string& key : keys) draft.erase(key);
      more = keys.size() == store::kScanRowsMax;
      return Status();
    };
    CO_TRY(co_await change(std::move(erase_some)));
  }
  co_return Status();
}

std::shared_ptr<const access::Credential> Directory::find(std::string_view access_key) const {
  const std::shared_ptr<const View> now = view();
  const auto found = now->credentials.find(std::string(access_key));
  return found == now->credentials.end() ? nullptr : found->second;
}

std::string Directory::canonical_id(std::string_view account) const {
  return canonical_id_of(*state(), account);
}

std::string Directory::name_of(std::string_view account) const {
  if (account == owner_.account) return "root";
  const std::shared_ptr<const State> now = state();
  const Account* const known = now->account(account);
  return known == nullptr ? std::string() : known->name;
}

std::string Directory::account_of(std::string_view canonical_id) const {
  const std::shared_ptr<const State> now = state();
  for (const auto& [row, account] : now->accounts) {
    if (account->canonical_id == canonical_id) return account->id;
  }
  return canonical_id == canonical_id_of(*now, owner_.account) ? owner_.account : std::string();
}

}  // namespace strata::iam
