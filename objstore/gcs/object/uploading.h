// What the uploads share: an object as it is described before its bytes come.
#pragma once

#include <string>

#include "common/base/result.h"
#include "objstore/gcs/call/call.h"
#include "objstore/gcs/call/writing.h"
#include "objstore/gcs/request/json.h"
#include "objstore/object/growing_upload.h"

namespace strata::gcs {

struct NewObject {
  std::string name;
  object::Attributes attributes;
  object::Extras extras;
  object::Conditions conditions;
  StatedHashes stated;
  std::string kms_key;  // that its document names
};

// The object's conditions as a session can keep them, on generations only. They hold now: what
// already fails would fail after gigabytes too. Both outlive the task.
[[nodiscard]] async::Task<Result<object::Conditions>> lasting_conditions(const Call& call,
                                                                         const NewObject& object);

// The beginning of a resumable upload: its answer names the URL to go on with, which is `path` and
// one parameter more.
[[nodiscard]] AnswerTask begin_upload(const Call& call, NewObject object, std::string_view path,
                                      bool xml);

// The beginning of an upload in parts, encrypted as the call says.
[[nodiscard]] async::Task<Result<object::UploadInfo>> begin_parts(const Call& call,
                                                                  NewObject object);

// Bytes that come with the request. `raw` outlives the task.
[[nodiscard]] async::Task<Result<object::ObjectInfo>> store_object(const Call& call,
                                                                   NewObject object,
                                                                   async::ByteSource& raw,
                                                                   std::optional<uint64_t> size);

// The session's upload in the store; nothing is read yet.
[[nodiscard]] object::GrowingUpload upload_of(const Call& call, const UploadSession& session);

// Of a request of the session that failed so. An upload that is not there any more may have become
// the object, by another request or by one whose answer was lost: then that. Both outlive the task.
[[nodiscard]] async::Task<Result<object::ObjectInfo>> outcome_of_failed(
    const Call& call, const UploadSession& session, Error error);

}  // namespace strata::gcs
