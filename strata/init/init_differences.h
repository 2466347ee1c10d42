// Warns about what an `--init` document says and the server will not do: existing users, volumes
// and objects are left as they are, and no setting is removed.
#pragma once

#include <string>

#include "strata/init/init_plan.h"
#include "strata/init/init_run.h"

namespace strata::app {

// The secret of the entry, or of its file, which is relative to `folder`.
[[nodiscard]] Result<std::string> secret_of(const InitUser& user, const std::string& folder,
                                            io::FileSystem& files);

// Call it before the plan is applied: it names the files whose objects exist with other content.
void warn_about_stale_objects(const InitPlan& plan, const std::string& folder,
                              const InitDeps& deps);

// Call it after the plan was applied.
void warn_about_kept_state(const InitPlan& plan, const std::string& folder, const InitDeps& deps);

// For a document that is not applied again, as it is unchanged since `done_path` was written. Names
// only secrets and changed files, since all else that differs was changed while the server ran.
void warn_about_changed_files(const InitPlan& plan, const std::string& folder,
                              const std::string& done_path, const InitDeps& deps);

}  // namespace strata::app
