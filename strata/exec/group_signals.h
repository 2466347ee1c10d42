// GroupSignals: tells a signal to the whole process group from one to this process alone.
//
// The command shares our group, so that terminals, pipelines and job control work. It gets Ctrl-C
// or `kill -- -GROUP` by itself, and many programs take a second one as "abort now". Linux does not
// say how a signal was addressed. So an idle child stays in the group with the signals blocked: one
// that is pending there went to the group. Linux signals a group's youngest member first.
//
// Thread rule: the process has one thread.
#pragma once

#include <csignal>

#include "common/base/unique_fd.h"

namespace strata::app {

class GroupSignals {
 public:
  // The signals of interest must be blocked already.
  GroupSignals();
  ~GroupSignals();
  GroupSignals(const GroupSignals&) = delete;
  GroupSignals& operator=(const GroupSignals&) = delete;

  // Call it once for each signal received. Without the child, only a terminal's are recognised.
  [[nodiscard]] bool went_to_group(const siginfo_t& received);

 private:
  UniqueFd socket_;
  pid_t observer_ = -1;
};

}  // namespace strata::app
