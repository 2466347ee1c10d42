// Stores resources as JSON rows, retrying edits that race with a peer.
#include "objstore/services/queues/catalog.h"

#include <nlohmann/json.hpp>

#include "common/base/codec/json.h"
#include "common/base/codec/json_reader.h"
#include "objstore/services/queues/rows.h"

namespace strata::queues {

// The members' names are the stored keys: renaming one changes the format.
NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE(Subscriber, arn, protocol, endpoint, owner, address, token,
                                   pending, authenticated, attributes)

inline void to_json(nlohmann::json& out, const Resource& resource) {
  out["arn"] = resource.arn;
  out["mailbox"] = resource.queue_id;
  out["attributes"] = resource.attributes;
  out["tags"] = resource.tags;
  out["subscribers"] = resource.subscribers;
}

inline void from_json(const nlohmann::json& in, Resource& resource) {
  in.at("arn").get_to(resource.arn);
  in.at("mailbox").get_to(resource.queue_id);
  in.at("attributes").get_to(resource.attributes);
  in.at("tags").get_to(resource.tags);
  in.at("subscribers").get_to(resource.subscribers);
}

namespace {

Result<std::optional<Resource>> resource_in(const std::optional<store::Row>& row) {
  if (!row) return std::optional<Resource>();
  try {
    return std::optional(codec::json_or_null(row->value, codec::kOwnJson).get<Resource>());
  } catch (const nlohmann::json::exception&) {
    return Error(Code::kCorrupt, "the record of " + name_in_row(row->key) + " cannot be read");
  }
}

}  // namespace

std::string text_at(const Texts& texts, const std::string& name) {
  const auto found = texts.find(name);
  return found == texts.end() ? std::string() : found->second;
}

const Subscriber* Resource::subscriber(std::string_view subscription_arn) const {
  const auto found = std::ranges::find(subscribers, subscription_arn, &Subscriber::arn);
  return found == subscribers.end() ? nullptr : &*found;
}

async::Task<Status> check_space(store::Store& store, std::string name, uint64_t bytes) {
  CO_TRY(co_await store.create_blob(placement_of(name), bytes));
  co_return Status();
}

async::Task<Result<std::optional<Resource>>> Catalog::find(std::string arn) {
  CO_TRY_ASSIGN(const auto row,
                co_await store_.get(placement_of(arn), row_name(RowKind::kResource, arn)));
  co_return resource_in(row);
}

async::Task<Result<std::vector<Resource>>> Catalog::list(std::string prefix, std::string after,
                                                         size_t count) {
  const std::string head = rows_of_kind(RowKind::kResource);
  store::ScanRequest scan{head + std::max(prefix, after + '\1'), head + prefix + '\xff', count};
  std::vector<Resource> found;
  if (scan.from >= scan.to) co_return std::move(found);
  CO_TRY_ASSIGN(std::vector<store::Row> rows, co_await store_.scan(std::move(scan)));
  for (store::Row& row : rows) {
    CO_TRY_ASSIGN(std::optional<Resource> one, resource_in(std::move(row)));
    if (one) found.push_back(std::move(*one));
  }
  co_return std::move(found);
}

async::Task<Status> Catalog::edit_once(const std::string& arn, const Change& change) {
  const std::string key = row_name(RowKind::kResource, arn);
  store::Mutation mutation;
  mutation.placement = placement_of(arn);
  CO_TRY_ASSIGN(const auto row, co_await store_.get(mutation.placement, key));
  CO_TRY_ASSIGN(std::optional<Resource> resource, resource_in(row));
  CO_TRY(change(resource));
  if (resource) {
    std::string value = codec::dump_json(*resource);
    if (row && row->value == value) co_return Status();
    if (!row || value.size() > row->value.size()) {
      CO_TRY(co_await check_space(store_, arn, value.size()));
    }
    mutation.puts.push_back({key, std::move(value)});
  } else {
    if (!row) co_return Status();
    mutation.deletes.push_back(key);
  }
  mutation.seen.push_back({key, row});
  CO_TRY(co_await store_.commit(std::move(mutation)));
  co_return Status();
}

async::Task<Status> Catalog::edit(std::string arn, Change change) {
  const async::KeyMutex::Guard guard = co_await locks_.lock(arn);
  for (int attempt = 0; attempt < kRacesMax; ++attempt) {
    Status done = co_await edit_once(arn, change);
    if (!was_raced(done)) co_return done;
  }
  co_return too_many_races();
}

async::Task<Status> Catalog::wipe() {
  const std::string head = rows_of_kind(RowKind::kResource);
  const store::ScanRequest scan{head, head + '\xff', 100};
  while (true) {
    CO_TRY_ASSIGN(const std::vector<store::Row> rows, co_await store_.scan(scan));
    if (rows.empty()) co_return Status();
    for (const store::Row& row : rows) {
      store::Mutation mutation;
      mutation.placement = placement_of(name_in_row(row.key));
      mutation.deletes.push_back(row.key);
      CO_TRY(co_await store_.commit(std::move(mutation)));
    }
  }
}

}  // namespace strata::queues
