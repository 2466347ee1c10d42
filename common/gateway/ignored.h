// Finds the parameters of a request that have no effect: those that the API's table lacks or lists
// as ignored. Their names go into Summary::ignored, and are reported if the request succeeds.
// The summary must have its operation.
//
// Thread rule: the request's loop.
#pragma once

#include <nlohmann/json_fwd.hpp>
#include <string_view>

#include "common/base/codec/xml.h"
#include "common/gateway/aws_query.h"
#include "common/gateway/parameter_table.h"

namespace strata::gateway {

inline constexpr size_t kIgnoredNameBytesMax = 128;  // a longer name is cut
inline constexpr size_t kIgnoredBytesMax = 1024;     // of one request; further names are dropped

// For a parameter that the table lists as served, but that has no effect in this request.
void note_ignored(http::Summary& summary, ParameterLocation location, std::string_view name);

// The query and the headers. The pipeline calls this.
void note_ignored_head(http::Summary& summary, const http::RequestHead& head);

// A body, wherever an API parses one. JSON's null, "", [] and {} ask for nothing.
void note_ignored_json(http::Summary& summary, const nlohmann::json& body);
void note_ignored_xml(http::Summary& summary, const codec::XmlElement& root);
void note_ignored_form(http::Summary& summary, const Form& form);
// One field of a form, such as "Filter.1.Value.2".
void note_ignored_field(http::Summary& summary, std::string_view field);

}  // namespace strata::gateway
