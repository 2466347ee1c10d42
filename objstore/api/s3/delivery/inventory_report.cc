// The layout of an inventory's files, and its manifest.
#include "objstore/api/s3/delivery/inventory_report.h"

#include <fmt/format.h>

#include <algorithm>
#include <nlohmann/json.hpp>

#include "common/base/codec/http_date.h"
#include "common/base/codec/text.h"
#include "common/base/codec/zlib.h"
#include "objstore/api/s3/delivery/inventory_columns.h"

namespace strata::s3 {
namespace {

constexpr size_t kInventoryPageVersions = 500;
constexpr size_t kInventoryRowsBytesMax = 4 * kMiB;  // in memory; then a data file is written
constexpr std::string_view kParquetMessage = "s3.inventory";

std::string inventory_schema(const table::Table& rows, std::string_view format) {
  if (format == "ORC") return table::orc_schema(rows);
  if (format == "Parquet") return table::parquet_schema(rows, kParquetMessage);
  std::string names;
  for (const table::Column& column : rows)
    names.append(names.empty() ? "" : ", ").append(column.name);
  return names;
}

std::string inventory_md5(std::string_view content) {
  return codec::to_hex(std::string_view(digest::md5(as_bytes(content))));
}

}  // namespace

InventoryReport::InventoryReport(const Service& service, RandomSource& random, api::Bucket source,
                                 bucket_config::Inventory inventory)
    : service_(service),
      random_(random),
      source_(std::move(source)),
      inventory_(std::move(inventory)),
      begun_(service.clock.wall_now()),
      folder_(inventory_.report_prefix),
      rows_(inventory_table(inventory_)) {
  if (!folder_.empty() && !folder_.ends_with('/')) folder_ += '/';
  folder_ += fmt::format("{}/{}/", source_.info.name, inventory_.id);
  next_page_.bucket = source_.info.name;
  next_page_.prefix = inventory_.prefix;
  next_page_.versions_max = kInventoryPageVersions;
}

async::Task<Result<size_t>> InventoryReport::step() {
  CO_TRY_ASSIGN(object::ListVersionsPage page, co_await service_.store.list_versions(next_page_));
  CO_TRY_ASSIGN(const object::BucketInfo bucket, co_await service_.store.bucket(source_.info.name));
  if (bucket.created != source_.info.created || bucket.owner != source_.info.owner) {
    co_return Error(Code::kConflict, "the bucket was replaced while it was listed");
  }
  for (const object::ListedVersion& version : page.versions) {
    if (!inventory_.all_versions && (!version.latest || version.info.delete_marker)) continue;
    rows_bytes_ += add_inventory_row(service_, source_, version, rows_);
    if (rows_bytes_ >= kInventoryRowsBytesMax) CO_TRY(co_await write_data());
  }
  next_page_.key_marker = std::move(page.next_key_marker);
  if (inventory_.all_versions)
    next_page_.version_id_marker = std::move(page.next_version_id_marker);
  if (!page.truncated) {
    if (rows_bytes_ != 0) CO_TRY(co_await write_data());
    CO_TRY(co_await write_manifest());
    complete_ = true;
  }
  co_return page.versions.size();
}

async::Task<Status> InventoryReport::put(std::string key, std::string_view type,
                                         std::string_view content) const {
  FileDelivery to{.principal = kS3ServicePrincipal,
                  .source = source_.rules,
                  .set_by = inventory_.set_by,
                  .bucket = inventory_.bucket,
                  .account = inventory_.account};
  if (inventory_.sse_s3) to.encryption.emplace();
  if (inventory_.kms_key) {
    CO_TRY_ASSIGN(to.encryption,
                  bucket_config::kms_choice(service_.key_context(), *inventory_.kms_key));
  }
  Status delivered = co_await deliver_file(service_, to, std::move(key), type, content);
  co_return delivered;
}

async::Task<Status> InventoryReport::write_data() {
  std::string key = folder_ + "data/" + codec::make_uuid(random_);
  std::string_view type = "application/octet-stream";
  std::string content;
  if (inventory_.format == "ORC") {
    key += ".orc";
    content = table::to_orc(rows_);
  } else if (inventory_.format == "Parquet") {
    key += ".parquet";
    content = table::to_parquet(rows_, kParquetMessage);
  } else {
    key += ".csv.gz";
    type = "application/gzip";
    content = as_text(codec::deflate_gzip(as_bytes(table::to_csv(rows_))));
  }
  rows_ = inventory_table(inventory_);
  rows_bytes_ = 0;
  files_.push_back({key, content.size(), inventory_md5(content)});
  Status written = co_await put(std::move(key), type, content);
  co_return written;
}

std::string InventoryReport::manifest() const {
  nlohmann::json document = {
      {"sourceBucket", source_.info.name},
      {"destinationBucket", "arn:aws:s3:::" + inventory_.bucket},
      {"version", "2016-11-30"},
      {"creationTimestamp", std::to_string(begun_.time_since_epoch().count())},
      {"fileFormat", inventory_.format},
      {"fileSchema", inventory_schema(rows_, inventory_.format)},
      {"files", nlohmann::json::array()}};
  for (const DataFile& file : files_) {
    document["files"].push_back(
        {{"key", file.key}, {"size", file.bytes}, {"MD5checksum", file.md5}});
  }
  return document.dump(2, ' ', false, nlohmann::json::error_handler_t::replace);
}

// The checksum comes last: programs take it as the sign that a report is complete.
async::Task<Status> InventoryReport::write_manifest() const {
  std::string minute = codec::format_iso8601(begun_);
  minute.resize(minute.rfind(':'));
  std::ranges::replace(minute, ':', '-');
  const std::string stem = folder_ + minute + "Z/manifest";
  std::ranges::replace(minute, 'T', '-');
  std::string links;
  for (const DataFile& file : files_)
    links += fmt::format("s3://{}/{}\n", inventory_.bucket, file.key);
  const std::string document = manifest();
  const std::string checksum = inventory_md5(document);
  std::string key = folder_ + "hive/dt=" + minute + "/symlink.txt";
  CO_TRY(co_await put(key, "text/plain", links));
  key = stem + ".json";
  CO_TRY(co_await put(key, "application/json", document));
  key = stem + ".checksum";
  CO_TRY(co_await put(key, "text/plain", checksum));
  co_return Status();
}

}  // namespace strata::s3
