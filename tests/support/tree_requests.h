// Requests to object::Trees that allow everything, and a bucket's contents as a plain map.
#pragma once

#include <map>
#include <string>

#include "objstore/object/trees.h"
#include "tests/support/object_fixture.h"

namespace strata::testing {

using Contents = std::map<std::string, std::string>;  // bytes by "BUCKET:KEY"

inline async::Task<Status> move_tree(object::ObjectStore& objects, object::TreeName from,
                                     object::TreeName to) {
  object::MoveTreeRequest request{.source = std::move(from), .destination = std::move(to)};
  request.decide = [](const object::MoveState&) { return object::TreeDepth::kRecursive; };
  request.keeps_identity = true;
  request.rewrite = [](const object::ObjectInfo&, object::ObjectInfo&) { return Status(); };
  object::Trees trees(objects);
  CO_TRY(co_await trees.move(request));
  co_return Status();
}

inline async::Task<Status> remove_tree(object::ObjectStore& objects, object::TreeName tree) {
  object::RemoveTreeRequest request{.tree = std::move(tree)};
  request.decide = [](const object::TreeState&) { return object::TreeDepth::kRecursive; };
  request.check = [](const object::ObjectInfo&) { return Status(); };
  object::Trees trees(objects);
  CO_TRY(co_await trees.remove(request));
  co_return Status();
}

inline async::Task<Status> put_at(object::ObjectStore& objects, object::TreeName name,
                                  std::string bytes) {
  object::PutRequest request;
  request.bucket = std::move(name.bucket);
  request.key = std::move(name.path);
  async::MemorySource body(as_bytes(bytes));
  CO_TRY(co_await objects.put(std::move(request), body));
  co_return Status();
}

// Reads the buckets in this order.
inline async::Task<Result<Contents>> contents_of(object::ObjectStore& objects,
                                                 std::vector<std::string> buckets) {
  Contents contents;
  for (const std::string& bucket : buckets) {
    const object::ListRequest list{bucket, "", "", ""};
    CO_TRY_ASSIGN(const object::ListPage page, co_await objects.list(list));
    for (const object::ListedObject& listed : page.objects) {
      object::GetRequest get;
      get.bucket = bucket;
      get.key = listed.key;
      CO_TRY_ASSIGN(const object::OpenObject open, co_await objects.get(get));
      CO_TRY_ASSIGN(std::string bytes, co_await read_all(*open.body));
      contents[bucket + ":" + get.key] = std::move(bytes);
    }
  }
  co_return std::move(contents);
}

// What a move makes of the contents; a removal, if `to` is empty.
inline Contents after_change(const Contents& before, const object::TreeName& from,
                             const object::TreeName& to) {
  const std::string root = from.bucket + ":" + from.path;
  Contents after = before;
  for (const auto& [name, bytes] : before) {
    if (!(name + "/").starts_with(root + "/")) continue;
    after.erase(name);
    if (!to.bucket.empty()) after[to.bucket + ":" + to.path + name.substr(root.size())] = bytes;
  }
  return after;
}

}  // namespace strata::testing
