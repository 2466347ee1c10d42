// Lists the keys of a tree, page by page.
#include "objstore/object/tree_walk.h"

#include <vector>

#include "common/runtime/async/when_all.h"

namespace strata::object {
namespace {

// Their commits share flushes.
constexpr size_t kVisitedAtOnce = 32;

}  // namespace

async::Task<Result<TreeState>> read_tree_state(ObjectStore::Impl& impl, const TreeName& tree) {
  TreeState state;
  CO_TRY_ASSIGN(MaybeRecord root, co_await impl.read_current(tree.bucket, tree.path));
  if (is_object(root)) state.root = root->take_info(tree.path);
  const ListRequest below{tree.bucket, tree.prefix(), "", "", 1};
  CO_TRY_ASSIGN(const ListPage page, co_await impl.list(below));
  state.has_keys = !page.objects.empty();
  state.has_children = state.has_keys && (page.truncated || page.objects[0].key != below.prefix);
  co_return std::move(state);
}

async::Task<Status> visit_below(ObjectStore::Impl& impl, const TreeName& tree,
                                const KeyVisitor& visit) {
  ListRequest below{tree.bucket, tree.prefix(), "", "", kVisitedAtOnce};
  for (;;) {
    CO_TRY_ASSIGN(const ListPage page, co_await impl.list(below));
    std::vector<async::Task<Status>> visits;
    visits.reserve(page.objects.size());
    for (const ListedObject& listed : page.objects)
      visits.push_back(visit(std::string(listed.key)));
    const std::vector<Status> outcomes = co_await async::when_all(std::move(visits));
    for (const Status& outcome : outcomes) {
      if (!outcome.ok()) co_return outcome;
    }
    if (!page.truncated) co_return Status();
    below.after = page.next;
  }
}

}  // namespace strata::object
