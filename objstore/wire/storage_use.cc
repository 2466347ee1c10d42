// Maps S3, Google and Azure storage class headers to stored classes.
#include "objstore/wire/storage_use.h"

#include "common/base/parse.h"
#include "common/http/under_way.h"

namespace strata::wire {
namespace {

// An API's word, and the class as it is stored.
constexpr std::pair<std::string_view, std::string_view> kClassWords[] = {
    {"STANDARD_IA", "STANDARD_IA"},
    {"NEARLINE", "STANDARD_IA"},
    {"Cool", "STANDARD_IA"},
    {"ONEZONE_IA", "ONEZONE_IA"},
    {"GLACIER_IR", "GLACIER_IR"},
    {"COLDLINE", "GLACIER_IR"},
    {"Cold", "GLACIER_IR"},
    {"GLACIER", "GLACIER"},
    {"DEEP_ARCHIVE", "DEEP_ARCHIVE"},
    {"Archive", "DEEP_ARCHIVE"},
    {"INTELLIGENT_TIERING", "INTELLIGENT_TIERING"},
    {"REDUCED_REDUNDANCY", "REDUCED_REDUNDANCY"}};

}  // namespace

void note_storage_use(const front::Request& request, const front::Answer& answer) noexcept {
  using namespace std::string_view_literals;
  if (answer.head.status >= 300) return;
  const bool reads = request.head.method == "GET"sv;
  const std::string_view api = request.summary.api;
  const std::string_view field = api == "gcs"     ? "x-goog-storage-class"sv
                                 : api == "azure" ? "x-ms-access-tier"sv
                                                  : "x-amz-storage-class"sv;
  const std::string* const word = (reads ? answer.head.fields : request.head.fields).find(field);
  if (word == nullptr) return;
  for (const auto& [known, stored] : kClassWords) {
    if (!ascii_iequals(*word, known)) continue;
    const uint64_t bytes = reads ? answer.length.value_or(answer.body.size()) : 0;
    http::UnderWay::note_storage(request.summary, {stored, bytes});
    return;
  }
}

}  // namespace strata::wire
