// TestingMark: decides whether a server's data may be erased and its clock moved.
//
// They may if the data folder and the drives were all new at a start with --testing, and every
// start since had that option too.
#pragma once

#include <string>

#include "objstore/object/object_store.h"
#include "strata/serve/runtime.h"

namespace strata::app {

// Thread rule: settled before any request is served; then read from any thread.
class TestingMark {
 public:
  explicit TestingMark(Runtime& runtime) : runtime_(runtime), options_(runtime.options) {}

  // Whether the data folder and the drives were never used. Ask before the drives are opened.
  [[nodiscard]] bool is_all_new() const;
  // Creates, accepts or removes the mark. all_new: the earlier result of is_all_new().
  [[nodiscard]] Status settle(object::ObjectStore& objects, bool all_new);

  [[nodiscard]] bool is_set() const noexcept { return is_set_; }
  // kPermissionDenied, with the reason, if it is not set.
  [[nodiscard]] Status check() const;
  // For the banner and `strata status`; empty without --testing.
  [[nodiscard]] std::string describe() const;

 private:
  Runtime& runtime_;
  const ServeOptions& options_;
  bool is_set_ = false;
};

}  // namespace strata::app
