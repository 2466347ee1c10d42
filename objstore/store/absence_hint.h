// AbsenceHint: predicts that a row does not exist yet, so that a writer can skip reading it.
//
// The writer puts the assumption into Mutation::seen. The commit checks it, and a wrong prediction
// costs a retry. Stores whose reads are expensive implement this interface.
#pragma once

namespace strata::store {

class AbsenceHint {
 public:
  virtual ~AbsenceHint() = default;
  // Whether the next row to be written is probably new.
  [[nodiscard]] virtual bool probably_new() noexcept = 0;
  virtual void learn(bool was_new) noexcept = 0;
};

}  // namespace strata::store
