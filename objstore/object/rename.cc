// Rename as copy and delete, with rollback of the copy.
#include "objstore/object/rename.h"

#include <utility>

namespace strata::object {

async::Task<Result<ObjectInfo>> rename_object(ObjectStore& store, CopyRequest copy,
                                              RemoveRequest remove) {
  RemoveRequest undo;
  undo.cause = copy.cause;
  undo.bucket = copy.bucket;
  undo.key = copy.key;
  bool replaced = false;
  const auto rules = std::move(copy.conditions.decide);
  copy.conditions.decide = [&rules, &replaced](const ObjectInfo* current, Extras& next) {
    replaced = current != nullptr;
    return rules ? rules(current, next) : Status();
  };
  CO_TRY_ASSIGN(CopyResult copied, co_await store.copy(std::move(copy)));
  const Result<Removal> removed = co_await store.remove(std::move(remove));
  if (removed.ok()) co_return std::move(copied.info);
  // A duplicate of this rename may have deleted the source, and this copy replaced its result. A
  // delete that failed without being refused may also have been applied.
  const Code why = removed.error().code;
  const bool refused = why == Code::kPermissionDenied || why == Code::kConflict;
  if (refused || (why == Code::kPreconditionFailed && !replaced)) {
    undo.version_id = copied.info.version_id;
    undo.conditions.if_generation = copied.info.generation;
    const Result<Removal> undone = co_await store.remove(std::move(undo));
    (void)undone;  // on failure, the object exists under both names
  }
  co_return removed.error();
}

}  // namespace strata::object
