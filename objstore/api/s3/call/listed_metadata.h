// MinIO's metadata=true, which adds each object's headers and tags to a listing, and its way to get
// the tags with a read.
#pragma once

#include "objstore/api/s3/call/operations.h"

namespace strata::s3 {

// Reports the parameter if it is there without effect.
[[nodiscard]] bool asks_for_metadata(const Call& call);

// Writes UserMetadata if the caller may read the version, and UserTags if it may read the tags.
void write_listed_metadata(codec::XmlWriter& xml, const Call& call, object::ObjectInfo info);

// For `x-amz-tagging-directive: ACCESS`, by which `mc cp -a` keeps tags. The caller may read them.
void add_asked_tags(const Call& call, const object::Tags& tags, http::Headers& headers);

}  // namespace strata::s3
