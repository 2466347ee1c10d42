// GrowingUpload: an upload whose bytes come in order, in parts that clients do not know of.
//
// How far it is, and the MD5 so far, are in the upload's record and change in the commit of each
// part. So any request continues it: after a restart, and at any server of a shared store. Of two
// parts that begin at the same byte one is kept: the first, or a longer one while no other follows.
//
// Thread rule: one task at a time, on any event loop. What is passed outlives the task.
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

// A kConflict: another request has continued the upload since look(). Nothing was changed.
inline constexpr std::string_view kReasonOvertaken = "upload_overtaken";

struct UploadName {
  std::string bucket;
  std::string key;
  std::string upload_id;
  std::optional<encryption::CustomerKey> customer_key;  // that the upload was begun with
};

// Made by ComposedObjects::growing. Each task fails with kNotFound/no_such_upload once the upload
// is completed or aborted.
class GrowingUpload {
 public:
  GrowingUpload(ObjectStore::Impl& impl, UploadName name) : impl_(impl), name_(std::move(name)) {}

  // Reads how far it is: before all else, and after kReasonOvertaken.
  [[nodiscard]] async::Task<Status> look();
  [[nodiscard]] uint64_t bytes() const noexcept { return progress_.bytes; }
  [[nodiscard]] uint32_t parts() const noexcept { return progress_.parts; }

  // One more part. at_end may refuse it. probably_all: it is expected to be the only one, whose own
  // MD5 is then the object's.
  [[nodiscard]] async::Task<Status> append(async::ByteSource& body, ChecksumsAtEnd at_end,
                                           bool probably_all);
  // The same from another object. Of the request only what it says of the source counts.
  [[nodiscard]] async::Task<Status> append_copy(CopyPartRequest request);

  // Raw, of all bytes. Empty where more than a GiB would have to be read again for it: of parts
  // that were copied, or stored by an older release.
  [[nodiscard]] async::Task<Result<std::string>> md5();
  // The bytes become the object. Of the request its conditions, checksums and cause count.
  [[nodiscard]] async::Task<Result<ObjectInfo>> complete(CompleteRequest request);

 private:
  struct Stored;
  // The parts that make bytes().
  [[nodiscard]] async::Task<Result<Stored>> read_stored();
  // Makes md5_ that of all bytes, if it can.
  [[nodiscard]] async::Task<Status> catch_up_md5();
  // What the record says once the part counts. now: what it says; replaced: the size of the part
  // that has this one's number.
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
  std::unique_ptr<digest::Md5> md5_;  // of all bytes, and those of a part under way; or null
};

}  // namespace strata::object
