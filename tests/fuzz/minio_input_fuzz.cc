// fuzz-deps: objstore_api_s3_minio objstore_api_minio_admin common_base
// The archives and settings that MinIO's clients send: every parser ends, and stays in its input.
#include <cstddef>
#include <cstdint>

#include "objstore/api/minio_admin/config_text.h"
#include "objstore/api/s3/minio/s2_stream.h"
#include "objstore/api/s3/minio/tar_files.h"
#include "objstore/api/s3/minio/zip_directory.h"

extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, size_t size) {
  using namespace strata;
  const std::string_view input(reinterpret_cast<const char*>(data), size);
  for (std::string_view rest = input;;) {
    const auto file = s3::take_tar_file(rest);
    if (!file.ok() || !*file) break;
    CHECK((*file)->content.size() + rest.size() < size);
  }
  for (std::string_view rest = input; !rest.empty();) {
    const Result<std::string> piece = s3::take_s2_data(rest);
    if (!piece.ok()) break;
    CHECK(piece->size() <= 4 * kMiB);
  }
  if (const auto where = s3::find_zip_directory(input); where.ok() && where->offset <= size) {
    const auto files = s3::read_zip_directory(input.substr(where->offset, where->length));
    if (files.ok() && !files->empty()) {
      (void)s3::find_zip_content(files->front(), input.substr(0, s3::kZipLocalHeaderBytes)).ok();
    }
  }
  notifications::StoredWebhooks webhooks;
  (void)minio_admin::apply_config(input, webhooks).ok();
  CHECK(minio_admin::render_config("notify_webhook", webhooks).ok());
  (void)minio_admin::clear_config(input, webhooks).ok();
  return 0;
}
