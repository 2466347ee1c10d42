// The project that a bucket was created in. An account lists all its buckets under any project, so
// the name is kept only to report a listing that would be shorter on Google.
#pragma once

#include "objstore/api/gcs/call/call.h"

namespace strata::gcs {

// Stores the project that the call names, if any, in a new bucket's settings.
void keep_project(const Call& call, object::BucketSettings& settings);

// Reports the call's project as ignored if this listed bucket was created in another.
void note_other_project(const Call& call, const object::BucketInfo& listed);

}  // namespace strata::gcs
