// Converts request headers and forms of the XML API into the attributes of a new object.
#pragma once

#include "common/base/result.h"
#include "common/net/http/message.h"
#include "objstore/api/gcs/call/call.h"
#include "objstore/api/gcs/object/uploading.h"

namespace strata::gcs {

// Builds the new object from the headers and authorizes the write. source: "BUCKET/KEY" of a copy
// source. Both arguments outlive the task.
[[nodiscard]] async::Task<Result<NewObject>> object_of_headers(const Call& call,
                                                               std::string_view source = {});

// The head of the PUT that a form stands for.
[[nodiscard]] Result<http::RequestHead> head_of_form(const http::RequestHead& post,
                                                     const form_upload::FormFields& form_fields);

// Whether a listing was asked for encoded names, and a name as that listing has it.
[[nodiscard]] bool encodes_names(const Call& call);
[[nodiscard]] std::string listed_name(const Call& call, const std::string& name);

[[nodiscard]] Response xml_response(std::string document);
// S3's clients, which Google serves too, write and read metadata under this prefix.
inline constexpr std::string_view kS3MetaPrefix = "x-amz-meta-";
// Google's Python library looks up elements in this namespace.
inline constexpr std::string_view kXmlNamespace = "http://s3.amazonaws.com/doc/2006-03-01/";

}  // namespace strata::gcs
