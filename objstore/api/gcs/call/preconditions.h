// Parses GCS preconditions: generations and metagenerations from parameters (JSON) or headers
// (XML), and entity tags, which encode both numbers.
#pragma once

#include <string>
#include <string_view>

#include "common/base/result.h"
#include "objstore/api/gcs/call/call.h"
#include "objstore/object/records/types.h"

namespace strata::gcs {

// The four ifGenerationMatch-style parameters and the x-goog-if-* headers. Both APIs accept both
// forms; `invalid` if they disagree.
[[nodiscard]] Result<object::Conditions> generation_conditions(const Call& call);
// Those, and the If-* of a write of the JSON API, whose entity tag stands for the two numbers.
[[nodiscard]] Result<object::Conditions> write_conditions(const Call& call);
// Those, and If-* with the entity tags that the XML API tells.
[[nodiscard]] Result<object::Conditions> xml_conditions(const Call& call);
// For a copy source: the ifSourceGenerationMatch-style parameters and x-goog-copy-source-if-*.
[[nodiscard]] Result<object::Conditions> source_conditions(const Call& call);
// If-Modified-Since and If-Unmodified-Since, unless an entity tag comes in their place.
void add_date_conditions(const http::Headers& headers, object::Conditions& conditions);

// Whether "generation" names a version: some clients send 0 for the current one.
[[nodiscard]] bool names_generation(const gateway::Parameters& query) noexcept;
// Which version is meant; absent: the current one.
[[nodiscard]] Result<std::optional<uint64_t>> generation_of(const gateway::Parameters& query,
                                                            std::string_view name = "generation");

// An object's entity tag, without quotes: new whenever its data or its metadata is.
[[nodiscard]] std::string etag_of(const object::ObjectInfo& info);

// If-Match and If-None-Match against what was read: kPreconditionFailed, kNotModified.
[[nodiscard]] Status check_etags(const http::Headers& headers, const std::string& etag);

}  // namespace strata::gcs
