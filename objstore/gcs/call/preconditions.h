// Conditions on generations and metagenerations, from parameters (JSON) or headers (XML), and
// entity tags, which stand for both numbers.
#pragma once

#include <string>
#include <string_view>

#include "common/base/result.h"
#include "common/front/parameters.h"
#include "common/http/message.h"
#include "objstore/object/records/types.h"

namespace strata::gcs {

// ifGenerationMatch and its three siblings; with `source`, ifSourceGenerationMatch and so on.
[[nodiscard]] Result<object::Conditions> conditions_of_query(const front::Parameters& query,
                                                             bool source = false);
// x-goog-if-generation-match and its siblings.
[[nodiscard]] Result<object::Conditions> conditions_of_fields(const http::Fields& fields);

// Whether "generation" names a version: some clients send 0 for the current one.
[[nodiscard]] bool names_generation(const front::Parameters& query) noexcept;
// Which version is meant; absent: the current one.
[[nodiscard]] Result<std::optional<uint64_t>> generation_of(const front::Parameters& query,
                                                            std::string_view name = "generation");

// An object's entity tag, without quotes: new whenever its data or its metadata is.
[[nodiscard]] std::string etag_of(const object::ObjectInfo& info);

// If-Match and If-None-Match against what was read: kPreconditionFailed, kNotModified.
[[nodiscard]] Status check_etags(const http::Fields& fields, const object::ObjectInfo& info);
// If-Match of a write, as conditions: the two numbers that the tag stands for.
[[nodiscard]] Status add_etag_conditions(const http::Fields& fields,
                                         object::Conditions& conditions);

}  // namespace strata::gcs
