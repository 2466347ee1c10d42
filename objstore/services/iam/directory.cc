// Loads and commits directory rows, and keeps peers in sync.
#include "objstore/services/iam/directory.h"

#include <algorithm>
#include <sstream>
#include <utility>

#include "common/base/log.h"
#include "common/base/parse.h"
#include "common/runtime/async/event_loop.h"
#include "objstore/services/iam/user_admin.h"
#include "objstore/store/lease_wait.h"

namespace strata::iam {
namespace {

constexpr std::string_view kTopic = "directory";
constexpr Duration kReadAgainAfter = std::chrono::milliseconds(200);
// After a larger change, peers read all rows.
constexpr size_t kNoticeRowsMax = 128;

}  // namespace

Directory::Directory(store::Store& store, OwnerKey owner, const io::Clock* clock)
    : store_(store), owner_(std::move(owner)), clock_(clock) {
  store.peers().subscribe(std::string(kTopic),
                          [this](std::string notice) { return catch_up(std::move(notice)); });
}

Directory::~Directory() {
  ending_ = true;
  store_.peers().subscribe(std::string(kTopic), nullptr);
}

std::shared_ptr<const State> Directory::state() const {
  const MutexLock lock(mutex_);
  return state_;
}

void Directory::publish(State state, std::string revision) {
  revision_ = std::move(revision);
  uncertain_ = false;
  // The old ones are freed outside the lock.
  auto next = std::make_shared<const State>(std::move(state));
  Credentials none;
  const MutexLock lock(mutex_);
  state_.swap(next);
  credentials_.swap(none);
}

async::Task<Result<std::optional<store::Row>>> Directory::get_row(std::string_view key) {
  return store_.get(std::string(kPlacement), std::string(key));
}

async::Task<Status> Directory::reload() {
  State loaded;
  std::string revision;  // its row sorts first, so no row that is read is older
  store::ScanRequest request;
  request.from = kRowKind;
  request.to = static_cast<char>(kRowKind + 1);
  request.rows_max = store::kScanRowsMax;
  request.placement = kPlacement;
  while (true) {
    CO_TRY_ASSIGN(const std::vector<store::Row> found, co_await store_.scan(request));
    for (const store::Row& row : found) {
      if (row.key == kRevisionRow) {
        revision = row.value;
        continue;
      }
      CO_TRY(loaded.load(row.key.substr(1), row.value));
    }
    if (found.size() < store::kScanRowsMax) break;
    request.from = found.back().key + '\0';
  }
  publish(std::move(loaded), std::move(revision));
  co_return Status();
}

async::Task<Status> Directory::reload_rows(std::string revision,
                                           std::span<const std::string> keys) {
  State next = *state();
  for (const std::string& key : keys) {
    const std::string stored_key = kRowKind + key;
    CO_TRY_ASSIGN(const std::optional<store::Row> row, co_await get_row(stored_key));
    std::optional<std::string_view> value;
    if (row) value = row->value;
    CO_TRY(next.load(key, value));
  }
  CO_TRY_ASSIGN(const std::optional<store::Row> now, co_await get_row(kRevisionRow));
  if (!now || now->value != revision) co_return Error(Code::kConflict, "a later change exists");
  publish(std::move(next), std::move(revision));
  co_return Status();
}

async::Task<Status> Directory::load() {
  // Peers may already trigger reloads, and this read must not overwrite a newer one.
  const async::KeyMutex::Guard alone = co_await changing_.lock("directory");
  CO_TRY(co_await reload());
  co_return Status();
}

async::Task<void> Directory::catch_up(std::string notice) {
  std::vector<std::string> lines;
  std::istringstream text(notice);
  for (std::string line; std::getline(text, line);) lines.push_back(line);
  // Wait for any local change, whose read may predate the peer's commit.
  const async::KeyMutex::Guard alone = co_await changing_.lock("directory");
  if (!lines.empty() && lines[0] == revision_) co_return;
  if (lines.size() > 2 && lines[1] == revision_) {
    const Status followed = co_await reload_rows(lines[0], std::span(lines).subspan(2));
    if (followed.ok()) co_return;
  }
  // The peer that made the change waits for this reply, so do not return before the change is in
  // effect here.
  const Deadline end = Deadline::after(store::kLeaseWaitMax);
  while (true) {
    const Status loaded = co_await reload();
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
  if (others != nullptr) {
    CO_TRY_ASSIGN(revision, co_await get_row(kRevisionRow));
    if (!revision || revision->value != revision_) uncertain_ = true;
  }
  if (uncertain_) CO_TRY(co_await reload());
  const std::shared_ptr<const State> before = state();
  State draft = *before;
  Status edited = edit(draft);
  std::string notice = revision_;
  if (edited.ok()) {
    end_dependent_sessions(*before, draft, owner_);
    CO_TRY_ASSIGN(notice, co_await commit(std::move(draft), std::move(revision)));
  }
  // The change must be in effect on all peers on return. Notify them even if nothing changed: this
  // may retry a change whose process died between committing and notifying.
  if (others == nullptr) co_return edited;
  std::string topic(kTopic);
  CO_TRY(co_await others->call(std::move(topic), std::move(notice)));
  co_return edited;
}

async::Task<Result<std::string>> Directory::commit(State draft, std::optional<store::Row> seen) {
  State::Changes changes = draft.take_changes();
  if (changes.empty()) co_return revision_;
  store::Mutation mutation;
  mutation.placement = std::string(kPlacement);
  for (auto& [key, value] : changes) {
    if (value) {
      mutation.puts.push_back({kRowKind + key, std::move(*value)});
    } else {
      mutation.deletes.push_back(kRowKind + key);
    }
  }
  std::string next;
  if (store_.coordinator() != nullptr) {
    // No revision comes twice, even if the peers' clocks differ.
    next =
        std::to_string(std::max(store_.next_stamp().value(), parse_u64(revision_).value_or(0) + 1));
    mutation.seen.push_back({std::string(kRevisionRow), std::move(seen)});
    mutation.puts.push_back({std::string(kRevisionRow), next});
  }
  std::string notice = next;
  if (!revision_.empty() && changes.size() <= kNoticeRowsMax) {
    notice += '\n' + revision_;
    for (const auto& row : changes) notice += '\n' + row.first;
  }
  uncertain_ = true;
  CO_TRY(co_await store_.commit(std::move(mutation)));
  publish(std::move(draft), std::move(next));
  co_return std::move(notice);
}

async::Task<Status> Directory::wipe() {
  for (bool more = true; more;) {
    Edit erase_some = [this, &more](State& draft) {
      User revocations = root_key_holder(draft, owner_.account, 0);
      revocations.keys.clear();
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
      // The console's sign-ins outlast a reset, and those that were revoked must stay so.
      if (!revocations.generations.empty()) draft.put(std::move(revocations));
      more = keys.size() == store::kScanRowsMax;
      return Status();
    };
    CO_TRY(co_await change(std::move(erase_some)));
  }
  co_return Status();
}

std::shared_ptr<const access::Credential> Directory::find(std::string_view access_key) const {
  std::shared_ptr<const access::Credential> found = find_cached(access_key);
  if (found == nullptr || found->expires_ms == 0 || !found->session_token.empty()) return found;
  if (clock_ == nullptr) return nullptr;
  if (clock_->wall_now().time_since_epoch().count() < found->expires_ms) return found;
  // An unknown key may count as the owner's. So an expired one is found as an expired session,
  // which every API refuses, with or without its token.
  auto expired = std::make_shared<access::Credential>(*found);
  expired->session_token = "expired";
  return expired;
}

std::shared_ptr<const access::Credential> Directory::find_cached(
    std::string_view access_key) const {
  std::string key(access_key);
  UniqueLock lock(mutex_);
  if (const auto known = credentials_.find(key); known != credentials_.end()) return known->second;
  const std::shared_ptr<const State> now = state_;
  lock.unlock();
  std::shared_ptr<const access::Credential> found = credential_of(*now, owner_, key);
  lock.lock();
  if (found != nullptr && state_ == now) credentials_.emplace(std::move(key), found);
  return found;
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
