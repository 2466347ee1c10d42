// ResumableUpload: a sequential upload, stored as multipart parts that the client does not see.
//
// The offset and the running MD5 are in the upload's record and change in the commit of each part.
// Any request can therefore resume it: after a restart, and at any server of a shared store. Of two
// parts that begin at the same byte one is kept: the first, or a longer one while no other follows.
//
// Thread rule: one task at a time, on any event loop. The arguments outlive the task.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "objstore/object/object_store.h"
#include "objstore/object/records/upload_progress.h"

namespace strata::object {

// A kConflict: another request has continued the upload since refresh(). Nothing was changed.
inline constexpr std::string_view kReasonOvertaken = "upload_overtaken";

struct UploadName {
  std::string bucket;
  std::string key;
  std::string upload_id;
  std::optional<encryption::CustomerKey> customer_key;  // the upload's SSE-C key
};

// Created by ComposedObjects::resumable. Each task fails with kNotFound/no_such_upload once the
// upload is completed or aborted.
class ResumableUpload {
 public:
  ResumableUpload(ObjectStore::Impl& impl, UploadName name) : impl_(impl), name_(std::move(name)) {}

  // Reads the upload's progress. Call it first, and again after kReasonOvertaken.
  [[nodiscard]] async::Task<Status> refresh();
  [[nodiscard]] uint64_t bytes() const noexcept { return progress_.bytes; }
  [[nodiscard]] uint32_t parts() const noexcept { return progress_.parts; }

  // Appends one part, which `at_end` may reject. probably_all: it is expected to be the only one,
  // whose own MD5 is then the object's.
  [[nodiscard]] async::Task<Status> append(async::ByteSource& body, ChecksumsAtEnd at_end,
                                           bool probably_all);
  // Appends a part copied from another object. Uses only the request's source members.
  [[nodiscard]] async::Task<Status> append_copy(CopyPartRequest request);

  // The raw MD5 of all bytes. Empty if more than a GiB would have to be reread, which happens with
  // parts that were copied or were stored by an older release.
  [[nodiscard]] async::Task<Result<std::string>> md5();
  // Creates the object. Uses only the request's conditions, checksums and cause.
  [[nodiscard]] async::Task<Result<ObjectInfo>> complete(CompleteRequest request);

 private:
  struct Stored;
  // Reads the stored parts that add up to bytes().
  [[nodiscard]] async::Task<Result<Stored>> read_stored();
  // Brings md5_ up to date with all stored bytes, if possible.
  [[nodiscard]] async::Task<Status> catch_up_md5();
  // The progress to record with a new part. `now` is the recorded progress, `replaced` the size of
  // an existing part with the same number.
  [[nodiscard]] Result<UploadProgress> grown(const std::optional<UploadProgress>& now,
                                             std::optional<uint64_t> replaced,
                                             uint64_t part_bytes) const;
  void count_part(uint64_t part_bytes);
  [[nodiscard]] UploadProgress with_part(uint64_t part_bytes) const;

  ObjectStore::Impl& impl_;
  const UploadName name_;
  UploadProgress progress_;
  bool recorded_ = false;  // the record has progress_; else it was counted from the parts
  bool encrypted_ = false;
  std::unique_ptr<digest::Md5> md5_;  // of all bytes, and those of a part in progress; or null
};

}  // namespace strata::object
