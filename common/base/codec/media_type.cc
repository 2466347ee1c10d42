// The table of endings.
#include "common/base/codec/media_type.h"

#include <array>
#include <utility>

namespace strata::codec {
namespace {

constexpr auto kMediaTypes = std::to_array<std::pair<std::string_view, std::string_view>>({
    {".css", "text/css"},          {".csv", "text/csv"},        {".gif", "image/gif"},
    {".htm", "text/html"},         {".html", "text/html"},      {".ico", "image/x-icon"},
    {".jpeg", "image/jpeg"},       {".jpg", "image/jpeg"},      {".js", "text/javascript"},
    {".json", "application/json"}, {".md", "text/markdown"},    {".mjs", "text/javascript"},
    {".mp4", "video/mp4"},         {".pdf", "application/pdf"}, {".png", "image/png"},
    {".svg", "image/svg+xml"},     {".txt", "text/plain"},      {".wasm", "application/wasm"},
    {".webp", "image/webp"},       {".woff2", "font/woff2"},    {".xml", "application/xml"},
    {".zip", "application/zip"},
});

}  // namespace

std::string_view media_type_of(std::string_view name) noexcept {
  for (const auto& [ending, type] : kMediaTypes) {
    if (name.ends_with(ending)) return type;
  }
  return "application/octet-stream";
}

}  // namespace strata::codec
