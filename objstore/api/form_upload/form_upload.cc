// Reads multipart/form-data: first the fields, then the file.
#include "objstore/api/form_upload/form_upload.h"

#include <fmt/format.h>
#include <algorithm>

#include "common/base/error_values.h"
#include "common/base/parse.h"
#include "objstore/api/form_upload/reasons.h"

namespace strata::form_upload {

namespace {

using Event = http::MultipartScanner::Event;
using EventType = http::MultipartScanner::EventType;

Error malformed() {
  return {Code::kInvalidArgument, reason::kMalformed,
          "The body of your POST request is not well-formed multipart/form-data."};
}

// The clouds report all multipart framing errors with a single code.
Error as_form_error(const Error& error) {
  if (error.reason == http::kPartTooLongReason) {
    return {Code::kTooLarge, reason::kFieldsTooLong,
            "Your POST request fields preceding the upload file were too large."};
  }
  const bool of_framing = error.code == Code::kInvalidArgument || error.code == Code::kTooLarge;
  return of_framing && error.reason.empty() ? malformed() : error;
}

// Parses a part's Content-Disposition. There must be exactly one, and it must have a name.
Result<http::Headers> disposition_of(const http::Headers& part) {
  std::optional<http::Headers> disposition =
      http::parse_header_parameters(part.get("content-disposition"));
  if (part.count("content-disposition") != 1 || !disposition ||
      disposition->all().front().first != "form-data" || disposition->get("name").empty()) {
    return malformed();
  }
  return std::move(*disposition);
}

std::string base_name(std::string_view path) {
  const size_t slash = path.find_last_of("/\\");
  return std::string(slash == std::string_view::npos ? path : path.substr(slash + 1));
}

}  // namespace

Status FormFields::add(std::string name, std::string value) {
  if (find(name) != nullptr) {
    return Error(Code::kInvalidArgument, reason::kInvalid,
                 "The form has more than one field named '" + name + "'.");
  }
  fields_.emplace_back(std::move(name), std::move(value));
  return {};
}

const std::string* FormFields::find(std::string_view lower_name) const noexcept {
  for (const auto& [name, value] : fields_) {
    if (name == lower_name) return &value;
  }
  return nullptr;
}

std::string_view FormFields::get(std::string_view lower_name) const noexcept {
  const std::string* value = find(lower_name);
  return value == nullptr ? std::string_view() : std::string_view(*value);
}

async::Task<Status> FormUpload::read_fields() {
  const Status read = co_await read_parts();
  co_return read.ok() ? Status() : Status(as_form_error(read.error()));
}

async::Task<Status> FormUpload::read_parts() {
  for (size_t left = kFieldsBytesMax;;) {
    CO_TRY_ASSIGN(const Event event, co_await parts_.next());
    if (event.type == EventType::kEnd) {
      co_return Error(Code::kInvalidArgument, reason::kInvalid,
                      "POST requires exactly one file upload per request.");
    }
    CO_TRY_ASSIGN(const http::Headers disposition, disposition_of(parts_.headers()));
    std::string name = ascii_lower(disposition.get("name"));
    if (name == "file") {
      has_file_name_ = disposition.find("filename") != nullptr;
      file_name_ = base_name(disposition.get("filename"));
      co_return Status();
    }
    left -= std::min(left, name.size());
    CO_TRY_ASSIGN(std::string value, co_await parts_.read_part(left));
    left -= value.size();
    CO_TRY(fields_.add(std::move(name), std::move(value)));
  }
}

async::Task<Result<Bytes>> FormUpload::next() {
  const Result<Bytes> piece = co_await read_file();
  if (!piece.ok()) co_return as_form_error(piece.error());
  co_return *piece;
}

async::Task<Result<Bytes>> FormUpload::read_file() {
  if (ended_) co_return Bytes();
  CO_TRY_ASSIGN(Event event, co_await parts_.next());
  if (event.type == EventType::kData) {
    file_bytes_ += event.data.size();
    if (file_bytes_ > bytes_max_) {
      co_return Error(
          Code::kTooLarge, reason::kFileTooLarge,
          fmt::format("Your proposed upload exceeds the maximum allowed size: {} bytes, {} at most",
                      file_bytes_, bytes_max_))
          .with(error_value::kSizeBytes, file_bytes_)
          .with(error_value::kLimitBytes, bytes_max_);
    }
    co_return event.data;
  }
  ended_ = true;
  if (file_bytes_ < bytes_min_) {
    co_return Error(
        Code::kInvalidArgument, reason::kFileTooSmall,
        fmt::format(
            "Your proposed upload is smaller than the minimum allowed size: {} bytes, {} at least",
            file_bytes_, bytes_min_))
        .with(error_value::kSizeBytes, file_bytes_)
        .with(error_value::kLimitBytes, bytes_min_);
  }
  // Read to the end of the form: a body truncated after the file must fail the upload.
  while (event.type != EventType::kEnd) {
    CO_TRY_ASSIGN(event, co_await parts_.next());
  }
  CO_TRY(co_await parts_.read_end());
  co_return Bytes();
}

std::string key_of_form(std::string_view key, std::string_view file_name) {
  static constexpr std::string_view kVariable = "${filename}";
  std::string out;
  for (;;) {
    const size_t at = key.find(kVariable);
    out += key.substr(0, at);
    if (at == std::string_view::npos) return out;
    out += file_name;
    key.remove_prefix(at + kVariable.size());
  }
}

}  // namespace strata::form_upload
