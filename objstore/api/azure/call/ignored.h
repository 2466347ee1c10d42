// Reports the parameters that have no effect in one call, although its operation serves other uses
// of them. The gateway finds the rest from common/gateway/parameter_tables/azure.toml.
#pragma once

#include <initializer_list>
#include <string_view>

#include "common/base/codec/xml.h"
#include "objstore/api/azure/call/call.h"

namespace strata::azure {

// Reports the request's headers that have a value and whose names begin with one of these.
void note_ignored_headers(const Call& call, std::initializer_list<std::string_view> prefixes);
void note_ignored_query(const Call& call, std::string_view name);
// For conditions and protective settings: FeatureNotSupported if one of these headers has a value.
[[nodiscard]] Status refuse_headers(const Call& call,
                                    std::initializer_list<std::string_view> names);

// Parses a request's body, and reports the members that the table lacks or lists as ignored.
// InvalidXmlDocument if it is malformed or has another root.
[[nodiscard]] Result<codec::XmlElement> parse_body(const Call& call, std::string_view text,
                                                   std::string_view root_name);

}  // namespace strata::azure
