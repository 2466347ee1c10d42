// A job of fault-test: a worker process that runs the user's commands against one server.
#pragma once

#include <string>

#include "strata/fault_test/fault_test_settings.h"
#include "strata/fault_test/folder_copy.h"
#include "strata/fault_test/runner_link.h"

namespace strata::app {

struct JobContext {
  const FaultTestArguments& commands;
  std::string data;    // of its server
  std::string folder;  // for its files; it need not exist
  // Where the commands run, with `-- COMMAND`; null: in the real folder.
  FolderCopy* copy = nullptr;

  [[nodiscard]] std::string in_copy(const std::string& script) const {
    return copy == nullptr ? script : copy->redirected(script);
  }
};

// Makes the runs that the link asks for, until an interrupt. Call it in a worker of its own
// (common/runtime/harness/worker.h): it changes the environment and kills all descendants.
void serve_runs(const JobContext& context, RunnerLink& link);

}  // namespace strata::app
