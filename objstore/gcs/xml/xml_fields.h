// The headers of the XML API as what is kept with an object.
#pragma once

#include "common/base/result.h"
#include "common/http/message.h"
#include "objstore/gcs/call/call.h"
#include "objstore/gcs/object/uploading.h"

namespace strata::gcs {

// What the request's headers say of the object that it makes, if the caller may write it so.
// source: "BUCKET/KEY" of what is copied. Both outlive the task.
[[nodiscard]] async::Task<Result<NewObject>> object_of_fields(const Call& call,
                                                              std::string_view source = {});

// The head of the PUT that a form stands for.
[[nodiscard]] Result<http::RequestHead> head_of_form(const http::RequestHead& post,
                                                     const forms::FormFields& fields);

[[nodiscard]] Answer xml_answer(std::string document);
// The one by which Google's Python library finds the elements.
inline constexpr std::string_view kXmlNamespace = "http://s3.amazonaws.com/doc/2006-03-01/";

}  // namespace strata::gcs
