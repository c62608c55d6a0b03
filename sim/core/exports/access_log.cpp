// Access logs. nginx and Apache:
//   10.0.0.1 - - [01/Mar/2026:10:00:00 +0000] "GET /a HTTP/1.1" 200 612 "-" "curl"
// HAProxy, behind any prefix of syslog; its TCP log has three timers and no request:
//   10.0.0.1:5000 [01/Mar/2026:10:00:00.125] web app/s1 0/0/1/30/31 200 612 ... "GET /a HTTP/1.1"
#include <algorithm>
#include <array>

#include "sim/core/csv_values.hpp"
#include "sim/core/exports/transcript.hpp"
#include "sim/core/plain_text.hpp"

namespace faultline {
namespace {

std::string_view take_field(std::string_view& rest, char separator = ' ') {
  const std::string_view field = rest.substr(0, rest.find(separator));
  rest.remove_prefix(std::min(rest.size(), field.size() + 1));
  return field;
}

struct LoggedRequest {
  std::string_view time;
  std::string_view request;  ///< "GET /a HTTP/1.1"
  std::string_view status;
  std::string_view bytes;
  std::string_view timers;  ///< Only HAProxy logs them.

  bool is_tcp() const { return std::ranges::count(timers, '/') == 2; }
};

/// Takes all up to the first date in brackets, and returns the date.
std::string_view take_bracketed_date(std::string_view& rest) {
  while (!rest.empty()) {
    take_field(rest, '[');
    const std::string_view date = rest.substr(0, std::min<std::size_t>(rest.find("] "), 40));
    if (date.size() + 2 > rest.size() || !parse_calendar_time(date)) continue;
    rest.remove_prefix(date.size() + 2);
    return date;
  }
  return {};
}

std::optional<LoggedRequest> parse_log_line(std::string_view rest) {
  LoggedRequest logged;
  logged.time = take_bracketed_date(rest);
  if (logged.time.empty()) return std::nullopt;
  if (rest.starts_with('"')) {
    const std::size_t end = rest.find("\" ", 1);
    if (end == std::string_view::npos || (end > 1 && rest[1] == '"')) return std::nullopt;
    logged.request = rest.substr(1, end - 1);
    rest.remove_prefix(end + 2);
  } else {
    take_field(rest);  // the frontend
    take_field(rest);  // the backend and its server
    logged.timers = take_field(rest);
    if (logged.timers.find_first_not_of("0123456789/+-") != std::string_view::npos ||
        std::ranges::count(logged.timers, '/') < 2) {
      return std::nullopt;
    }
    const std::size_t quote = rest.find(" \"");
    if (quote != std::string_view::npos) logged.request = rest.substr(quote + 2);
  }
  if (!logged.is_tcp()) logged.status = take_field(rest);
  logged.bytes = take_field(rest);
  return logged;
}

/// HAProxy logs -1 for a phase that never ended, and "+" before one that has not ended yet.
void write_timers(TranscriptWriter& writer, std::string_view timers) {
  std::array<std::string_view, 5> each{};
  std::size_t count = 0;
  while (!timers.empty() && count < each.size()) each[count++] = take_field(timers, '/');
  const auto write = [&](std::string_view column, std::string_view timer) {
    writer.set(column, timer.starts_with('-') || timer.starts_with('+') ? "" : timer);
  };
  if (count == each.size()) write("response_time_ms", each[3]);
  write("total_time_ms", each[count - 1]);
}

bool is_http_method(std::string_view word) {
  return is_one_of(word, {"GET", "HEAD", "POST", "PUT", "PATCH", "DELETE", "OPTIONS"});
}

}  // namespace

std::optional<Transcript> transcribe_access_log(std::string_view text) {
  constexpr std::size_t lines_searched = 100;
  TranscriptWriter writer;
  std::size_t other_lines = 0;
  std::size_t bad_requests = 0;
  bool haproxy = false;
  for_each_line(text, [&](std::string_view line, std::size_t number) {
    auto logged = parse_log_line(line);
    if (!logged) return ++other_lines < lines_searched || writer.rows() > 0;
    const std::string_view method = take_field(logged->request);
    if (!logged->is_tcp() && !is_http_method(method)) {
      ++bad_requests;
      return true;
    }
    writer.set("time", logged->time);
    if (!logged->is_tcp()) {
      const std::string_view url = take_field(logged->request);
      writer.set("method", method);
      writer.set("url", url.substr(0, url.find('"')));
      writer.set("status", logged->status);
    }
    writer.set("bytes", logged->bytes);
    haproxy = haproxy || !logged->timers.empty();
    if (!logged->timers.empty()) write_timers(writer, logged->timers);
    writer.end_row(number);
    return true;
  });
  if (writer.rows() == 0) return std::nullopt;
  std::string note = haproxy ? "read as a log of HAProxy" : "read as an access log";
  if (other_lines > 0)
    note += "; skipped " + with_count(other_lines, "line") + " without a request";
  if (bad_requests > 0) {
    note += "; skipped " + with_count(bad_requests, "request") + " without a usual HTTP method";
  }
  return writer.finish(std::move(note));
}

}  // namespace faultline
