// Index::Mover: relocates live values to the end of the newest segment, and reads each copy back.
//
// It needs RocksDB's headers, so only .cc files of this folder include it.
#pragma once

#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "objstore/store/local/drive/index_impl.h"

namespace strata::drive {

[[nodiscard]] Error index_is_closing();
// The error for a file that cannot be removed because it holds a bad value.
[[nodiscard]] Error has_bad_value(const std::string& file, std::string_view key,
                                  const Error& error);

class Index::Mover {
 public:
  // as_writer: outlives this.
  Mover(std::shared_ptr<Impl> index, const AsWriter& as_writer)
      : index_(std::move(index)), as_writer_(as_writer) {}

  struct Moved {
    std::string key;
    std::optional<ValueLocation> location;  // where it is; absent: format 1 wrote it
    std::string value;                      // verified
    bool cached = false;
  };
  // A value that has been removed or replaced meanwhile is left alone.
  [[nodiscard]] Status add(Moved moved);
  [[nodiscard]] Status finish();

 private:
  using Values = std::vector<Moved>;
  // Afterwards `values` holds only the values written, with their new locations.
  [[nodiscard]] static Status write(Impl& index, Values& values);
  [[nodiscard]] static Result<bool> is_still_there(const Impl& index, const Moved& one);

  const std::shared_ptr<Impl> index_;
  const AsWriter& as_writer_;
  Values waiting_;
  uint64_t bytes_ = 0;
};

}  // namespace strata::drive
