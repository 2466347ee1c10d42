// EC2 calls that import snapshots from disk images in buckets, and export images to buckets.
#include <algorithm>

#include "blockdev/api/ec2/ec2_filters.h"
#include "blockdev/api/ec2/ec2_operations.h"
#include "blockdev/api/ec2/ec2_responses.h"
#include "blockdev/api/image_tasks/image_tasks.h"
#include "blockdev/api/resources/cloud_errors.h"
#include "common/base/strings.h"

namespace strata::cloud {
namespace {

std::string_view task_state(const ImageTask& task) {
  switch (task.state) {
    case TaskState::kActive:
      return "active";
    case TaskState::kCompleted:
      return "completed";
    case TaskState::kFailed:
      // The waiters of AWS's SDKs expect this state; exports do not have it.
      if (task.is_import()) return "error";
      break;
    case TaskState::kCancelled:
      break;
  }
  return "deleted";
}

std::string task_message(const ImageTask& task) {
  return task.state == TaskState::kCancelled ? "cancelled" : task.problem;
}

// "s3://bucket/key", or the bucket and the key.
Result<BucketFile> wanted_file(const Ec2Call& call) {
  constexpr std::string_view kScheme = "s3://";
  BucketFile out{call.text("DiskContainer.UserBucket.S3Bucket"),
                 call.text("DiskContainer.UserBucket.S3Key")};
  const std::string url = call.text("DiskContainer.Url");
  if (!url.empty()) {
    const size_t slash = url.find('/', kScheme.size());
    if (!url.starts_with(kScheme) || slash == std::string::npos || !out.bucket.empty()) {
      return cloud::error(cloud::kValue,
                          "Give the image as s3://BUCKET/KEY, or by UserBucket: this server "
                          "fetches from nowhere else.");
    }
    out = {url.substr(kScheme.size(), slash - kScheme.size()), url.substr(slash + 1)};
  }
  if (!out.bucket.empty() && !out.key.empty()) return out;
  return missing_parameter("DiskContainer with a bucket and key");
}

Result<image::Format> wanted_format(const std::string& name) {
  const auto known = image::format_of(name);
  if (known) return *known;
  return cloud::error(cloud::kValue, "Value (" + name.substr(0, 32) +
                                         ") for the format is invalid: RAW, VHD or VMDK.");
}

void write_import(const Ec2Call& call, const ImageTask& task) {
  codec::XmlWriter& xml = call.xml;
  xml.element("importTaskId", task.id).element("description", task.description);
  xml.open("snapshotTaskDetail").element("description", task.disk_description);
  if (task.file_bytes != 0) xml.element("diskImageSize", task.file_bytes);
  xml.element("encrypted", !task.master.empty());
  xml.element("format", image::format_name(task.format));
  if (!task.master.empty()) xml.element("kmsKeyId", call.key_arn(task.master));
  if (task.state == TaskState::kActive) xml.element("progress", std::to_string(task.percent));
  if (task.state == TaskState::kCompleted) xml.element("snapshotId", task.snapshot);
  xml.element("status", task_state(task));
  if (!task_message(task).empty()) xml.element("statusMessage", task_message(task));
  xml.open("userBucket").element("s3Bucket", task.file.bucket);
  xml.element("s3Key", task.file.key).close().close();
  write_tags(xml, task.tags);
}

void write_export(const Ec2Call& call, const ImageTask& task) {
  codec::XmlWriter& xml = call.xml;
  xml.element("exportImageTaskId", task.id).element("imageId", task.image);
  xml.element("description", task.description);
  if (task.state == TaskState::kActive) xml.element("progress", std::to_string(task.percent));
  xml.element("status", task_state(task));
  if (!task_message(task).empty()) xml.element("statusMessage", task_message(task));
  xml.open("s3ExportLocation").element("s3Bucket", task.file.bucket);
  xml.element("s3Prefix", task.prefix).close();
  write_tags(xml, task.tags);
}

Result<ImageTask> begin_task(const Ec2Call& call, ImageTask spec, bool import) {
  spec.account = call.account();
  spec.description = call.text("Description");
  spec.token = call.text("ClientToken");
  spec.request = call.digest();
  return call.tasks.begin(std::move(spec), import);
}

// Describes the tasks that the call names, or all tasks if it names none.
Status describe_tasks(Ec2Call& call, bool import, const char* ids_parameter, const char* set) {
  TRY_ASSIGN(const Ec2Filters filters, Ec2Filters::parse(call, kTaskFilters));
  TRY_ASSIGN(std::vector<ImageTask> all, call.tasks.list(call.account(), import));
  const std::vector<std::string> wanted = call.list(ids_parameter);
  for (const std::string& id : wanted) {
    if (std::ranges::find(all, id, &ImageTask::id) == all.end()) return no_task(id);
  }
  std::erase_if(all, [&](const ImageTask& one) {
    return (!wanted.empty() && !is_one_of(one.id, wanted)) ||
           !filters.matches_all(
               {.values = {{"task-state", std::string(task_state(one))}}, .tags = &one.tags});
  });
  std::ranges::sort(all, {}, &ImageTask::id);
  return write_page(call, set, all, &ImageTask::id, as_item(import ? write_import : write_export),
                    kAnyPageSize);
}

}  // namespace

Status import_snapshot(Ec2Call& call) {
  ImageTask spec;
  TRY_ASSIGN(spec.file, wanted_file(call));
  const std::string format = call.text("DiskContainer.Format");
  if (!format.empty()) {
    TRY_ASSIGN(spec.format, wanted_format(format));
  }
  TRY_ASSIGN(spec.tags, call.new_tags("import-snapshot-task"));
  TRY_ASSIGN(const EncryptionSpec encryption, call.encryption_spec());
  TRY_ASSIGN(const auto data_key,
             call.snapshots.encryption().decide(call.account(), encryption, ""));
  if (data_key) spec.master = data_key->master;
  TRY(call.tasks.files().check(call.caller, call.connection, "s3:GetObject", spec.file));
  const auto unreadable = [&](const Error& why) {
    return cloud::error(cloud::kValue, "s3://" + spec.file.bucket + "/" + spec.file.key +
                                           " cannot be read: " + why.message);
  };
  const auto there = call.tasks.files().open(spec.file);
  if (!there.ok()) return unreadable(there.error());
  if (format.empty()) {
    const auto detected = image::detect_format(**there, spec.file.key);
    if (!detected.ok()) return unreadable(detected.error());
    spec.format = *detected;
  }
  spec.disk_description = call.text("DiskContainer.Description");
  TRY_ASSIGN(const ImageTask begun, begin_task(call, std::move(spec), true));
  write_import(call, begun);
  return {};
}

Status describe_import_snapshot_tasks(Ec2Call& call) {
  return describe_tasks(call, true, "ImportTaskId", "importSnapshotTaskSet");
}

Status cancel_import_task(Ec2Call& call) {
  TRY_ASSIGN(const std::string id, call.need("ImportTaskId"));
  TRY_ASSIGN(const ImageTask before, call.tasks.cancel(call.account(), id));
  call.xml.element("importTaskId", id).element("previousState", task_state(before));
  call.xml.element("state", "deleted");
  return {};
}

Status export_image(Ec2Call& call) {
  ImageTask spec;
  TRY_ASSIGN(spec.image, call.need("ImageId"));
  TRY_ASSIGN(const std::string format, call.need("DiskImageFormat"));
  TRY_ASSIGN(spec.format, wanted_format(format));
  TRY_ASSIGN(spec.file.bucket, call.need("S3ExportLocation.S3Bucket"));
  spec.prefix = call.text("S3ExportLocation.S3Prefix");
  TRY_ASSIGN(spec.tags, call.new_tags("export-image-task"));
  TRY_ASSIGN(const CloudImage image, call.images.find(call.account(), spec.image));
  if (image.info().devices.size() != 1) {
    return cloud::error(cloud::kUnsupported, "An image with several disks is not exported.");
  }
  spec.snapshot = image.info().devices.front().snapshot;
  TRY(call.snapshots.open(call.account(), spec.snapshot));
  // The key is the prefix and the task's id.
  const BucketFile like{spec.file.bucket, spec.prefix + std::string(kExportPrefix)};
  TRY(call.tasks.files().check(call.caller, call.connection, "s3:PutObject", like));
  TRY_ASSIGN(const ImageTask begun, begin_task(call, std::move(spec), false));
  write_export(call, begun);
  call.xml.element("diskImageFormat", image::format_name(begun.format));
  return {};
}

Status describe_export_image_tasks(Ec2Call& call) {
  return describe_tasks(call, false, "ExportImageTaskId", "exportImageTaskSet");
}

Status cancel_export_task(Ec2Call& call) {
  TRY_ASSIGN(const std::string id, call.need("ExportTaskId"));
  TRY(call.tasks.cancel(call.account(), id));
  call.xml.element("return", true);
  return {};
}

}  // namespace strata::cloud
