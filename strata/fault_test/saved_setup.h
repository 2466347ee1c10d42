// SavedSetup: what --setup-once has left on a job's server and in its files.
//
// Thread rule: one thread, while no command runs.
#pragma once

#include <set>
#include <string>
#include <vector>

#include "common/base/result.h"

namespace strata::app {

class SavedSetup {
 public:
  // data: of the job's server. folder: a new path in a temporary folder, for the copies of files.
  SavedSetup(std::string data, std::string folder)
      : data_(std::move(data)), folder_(std::move(folder)) {}

  [[nodiscard]] bool is_saved() const noexcept { return is_saved_; }
  // Saves the server's state, and the job's own files and folders at these paths. That a path does
  // not exist is saved too.
  [[nodiscard]] Status save(const std::set<std::string>& paths);
  // Before save(), the first resets the server and the second does nothing.
  [[nodiscard]] Status restore_server() const;
  [[nodiscard]] Status restore_files() const;

 private:
  [[nodiscard]] std::string copy_of(size_t index) const;

  const std::string data_;
  const std::string folder_;
  std::vector<std::string> paths_;  // none is within another
  bool is_saved_ = false;
};

}  // namespace strata::app
