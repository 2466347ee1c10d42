// Formats, escapes and batches log lines, and writes them to standard error.
#include "common/base/log.h"

#include <fmt/format.h>
#include <spdlog/pattern_formatter.h>
#include <spdlog/sinks/stdout_sinks.h>
#include <spdlog/spdlog.h>

#include <atomic>
#include <cstdio>
#include <memory>

#include "common/base/byte_scan.h"
#include "common/base/colour.h"
#include "common/base/escape.h"
#include "common/base/log_batch.h"

namespace strata::log {
namespace {

// Longer field values are cut: a log line is bounded whatever a client sends.
constexpr size_t kFieldBytesMax = 1024;
// Reserved up front; most lines fit.
constexpr size_t kUsualLineBytes = 384;
// With one more line of a usual length, a batch is still written to a pipe in one piece.
constexpr size_t kBatchBytes = 3072;

const char* pattern_of(Format format) {
  return format == Format::kJson ? "{\"time\":\"%Y-%m-%dT%H:%M:%S.%eZ\",%v"
                                 : "%Y-%m-%dT%H:%M:%S.%eZ %v";
}

thread_local Batch* batch_of_thread = nullptr;

struct Sink {
  std::shared_ptr<spdlog::logger> logger;
  std::atomic<Level> level{Level::kWarning};
  std::atomic<Format> format{Format::kHuman};
  std::atomic<bool> with_colour{false};
};

// The process has one standard error, so this is the one place that keeps state for it.
Sink& sink() {
  static Sink instance{[] {
    auto logger = spdlog::stderr_logger_mt("strata");
    logger->set_level(spdlog::level::trace);
    logger->set_pattern(pattern_of(Format::kHuman), spdlog::pattern_time_type::utc);
    return logger;
  }()};
  return instance;
}

std::string_view level_name(Level level) {
  // In the order of Level.
  static constexpr std::string_view kNames[] = {"debug", "info", "warning", "error", "off"};
  return kNames[static_cast<size_t>(level)];
}

bool is_ascii_text(char c) {
  const auto byte = static_cast<unsigned char>(c);
  return byte >= 0x20 && byte < 0x7f;
}

// U+FFFD replaces invalid UTF-8, so that a line of JSON is always valid.
void append_escape(std::string& out, const Character& character) {
  constexpr char32_t kReplacement = 0xfffd;
  constexpr char32_t kPairsFrom = 0x10000;
  char32_t code = character.valid ? character.code : kReplacement;
  if (code >= kPairsFrom) {
    code -= kPairsFrom;
    fmt::format_to(std::back_inserter(out), "\\u{:04x}", 0xd800U + (code >> 10U));
    code = 0xdc00U + (code & 0x3ffU);
  }
  fmt::format_to(std::back_inserter(out), "\\u{:04x}", static_cast<uint32_t>(code));
}

// A JSON string; also used for human values that are not plain. Characters that a terminal would
// obey are escaped in both.
void append_quoted(std::string& out, std::string_view text) {
  out.push_back('"');
  text = text.substr(0, kFieldBytesMax);
  while (!text.empty()) {
    // What needs no escape is copied in runs.
    const size_t literal = run_length(text, [](SixteenBytes bytes) {
      return in_range(bytes, ' ', '~') & (bytes != '"') & (bytes != '\\');
    });
    out.append(text.substr(0, literal));
    text.remove_prefix(literal);
    if (text.empty()) break;
    const Character next = first_character(text);
    if (!next.plain) {
      append_escape(out, next);
    } else {
      if (next.bytes == 1) out.push_back('\\');  // a quote or a backslash
      out.append(text.substr(0, next.bytes));
    }
    text.remove_prefix(next.bytes);
  }
  out.push_back('"');
}

bool plain(std::string_view text) {
  if (text.empty() || text.size() > kFieldBytesMax) return false;
  text.remove_prefix(run_length(text, [](SixteenBytes bytes) {
    return in_range(bytes, '!', '~') & (bytes != '"') & (bytes != '=');
  }));
  while (!text.empty()) {
    const char c = text.front();
    if (c == ' ' || c == '"' || c == '=') return false;
    const Character next = is_ascii_text(c) ? Character{.plain = true} : first_character(text);
    if (!next.plain) return false;
    text.remove_prefix(next.bytes);
  }
  return true;
}

void append_value(std::string& out, const Value& value, bool json) {
  if (const auto* text = std::get_if<std::string_view>(&value)) {
    if (!json && plain(*text)) {
      out.append(*text);
    } else {
      append_quoted(out, *text);
    }
    return;
  }
  std::visit(
      [&](const auto& v) {
        using Kind = std::decay_t<decltype(v)>;
        if constexpr (std::is_same_v<Kind, int64_t> || std::is_same_v<Kind, uint64_t>) {
          const fmt::format_int digits(v);
          out.append(digits.data(), digits.size());
        } else if constexpr (!std::is_same_v<Kind, std::string_view>) {
          fmt::format_to(std::back_inserter(out), "{}", v);
        }
      },
      value);
}

// On a terminal, the level of a warning or an error has colour.
std::string with_level_colour(std::string line, Level level) {
  if (level < Level::kWarning || !sink().with_colour.load(std::memory_order_relaxed)) return line;
  return coloured(line, 0, level_name(level).size(),
                  level == Level::kWarning ? Colour::kYellow : Colour::kRed);
}

}  // namespace

void start(Level level, Format format) {
  sink().with_colour = format == Format::kHuman && takes_colour(STDERR_FILENO);
  sink().level = level;
  sink().format = format;
  sink().logger->set_pattern(pattern_of(format), spdlog::pattern_time_type::utc);
}

bool enabled(Level level) noexcept {
  return level >= sink().level.load(std::memory_order_relaxed);
}

std::string render(Format format, Level level, std::string_view event, Fields fields) {
  const bool json = format == Format::kJson;
  std::string line;
  line.reserve(kUsualLineBytes);
  if (json) {
    line.append("\"level\":\"").append(level_name(level));
    line.append("\",\"event\":\"").append(event).append("\"");
  } else {
    line.append(level_name(level)).append(" ").append(event);
  }
  for (const Field& field : fields) {
    if (json) {
      line.push_back(',');
      append_quoted(line, field.name);
      line.push_back(':');
    } else {
      line.push_back(' ');
      line.append(field.name);
      line.push_back('=');
    }
    append_value(line, field.value, json);
  }
  if (json) line.push_back('}');
  return line;
}

void write(Level level, std::string_view event, Fields fields) {
  if (!enabled(level)) return;
  if (batch_of_thread != nullptr) batch_of_thread->flush();
  // Passed as a plain string, so that spdlog does not look for placeholders in it.
  const std::string line = with_level_colour(
      render(sink().format.load(std::memory_order_relaxed), level, event, fields), level);
  sink().logger->log(spdlog::level::info, spdlog::string_view_t(line.data(), line.size()));
  sink().logger->flush();
}

struct Batch::Lines {
  explicit Lines(Format wanted)
      : format(wanted), with_time(pattern_of(wanted), spdlog::pattern_time_type::utc) {}
  const Format format;
  spdlog::pattern_formatter with_time;
  spdlog::memory_buf_t text;
};

Batch::Batch() {
  batch_of_thread = this;
}

Batch::~Batch() {
  flush();
  batch_of_thread = nullptr;
}

void Batch::add(Level level, std::string_view event, Fields fields) {
  const Format format = sink().format.load(std::memory_order_relaxed);
  if (!lines_ || lines_->format != format) {
    flush();
    lines_ = std::make_unique<Lines>(format);
  }
  const std::string line = with_level_colour(render(format, level, event, fields), level);
  const spdlog::details::log_msg message("", spdlog::level::info,
                                         spdlog::string_view_t(line.data(), line.size()));
  lines_->with_time.format(message, lines_->text);
  if (lines_->text.size() >= kBatchBytes) flush();
}

// The logger writes to the same stream, whose lock keeps lines apart.
void Batch::flush() noexcept {
  if (!lines_ || lines_->text.size() == 0) return;
  (void)std::fwrite(lines_->text.data(), 1, lines_->text.size(), stderr);
  (void)std::fflush(stderr);
  lines_->text.clear();
}

void write_batched(Level level, std::string_view event, Fields fields) {
  if (batch_of_thread == nullptr) return write(level, event, fields);
  if (enabled(level)) batch_of_thread->add(level, event, fields);
}

}  // namespace strata::log
