#include "tools/faultline/terminal/progress_line.hpp"

#include <algorithm>
#include <cmath>
#include <cstdlib>
#include <utility>

#include <fmt/format.h>
#include <sys/ioctl.h>
#include <unistd.h>

#include "sim/core/units.hpp"
#include "sim/experiment/refuse.hpp"

#include "tools/faultline/terminal/layout.hpp"
#include "tools/faultline/terminal/output_filter.hpp"

namespace faultline {
namespace {

constexpr double default_log_interval = 30;
/// The first moments of a step say little about its speed.
constexpr double min_seconds_for_estimate = 1;

/// What all lines of the program share.
struct ProgressOutput {
  bool terminal = false;
  bool json = false;
  std::string last_json;
  double log_interval = default_log_interval;
  std::chrono::steady_clock::time_point logged = std::chrono::steady_clock::now();
};
ProgressLine* newest_line = nullptr;
std::string line_on_screen;

ProgressOutput find_progress_output() {
  ProgressOutput output;
  const char* term = std::getenv("TERM");
  output.terminal = isatty(STDERR_FILENO) != 0 && (term == nullptr || std::string(term) != "dumb");
  if (const char* format = std::getenv("FAULTLINE_PROGRESS")) {
    output.json = std::string_view(format) == "json";
    if (!output.json) refuse("FAULTLINE_PROGRESS", "unknown format (set it to json, or unset it)");
  }
  if (const char* interval = std::getenv("FAULTLINE_PROGRESS_INTERVAL")) {
    try {
      output.log_interval = parse_quantity(interval, Unit::duration);
    } catch (const BadValue& error) {
      refuse("FAULTLINE_PROGRESS_INTERVAL", error.what());
    }
  }
  return output;
}

ProgressOutput& progress_output() {
  static ProgressOutput output = find_progress_output();
  return output;
}

/// "40 s", "3 min 10 s", "25 min", "2 h 5 min".
std::string rough_time(double span) {
  const auto whole = static_cast<std::int64_t>(std::ceil(std::min(span, 1e12)));
  if (whole < 60) return fmt::format("{} s", whole);
  if (whole < 600) return fmt::format("{} min {} s", whole / 60, whole % 60 / 10 * 10);
  if (whole < 3600) return fmt::format("{} min", whole / 60);
  return fmt::format("{} h {} min", whole / 3600, whole % 3600 / 60);
}

std::size_t columns_of_stderr() {
  winsize size{};
  return ioctl(STDERR_FILENO, TIOCGWINSZ, &size) == 0 && size.ws_col > 0 ? size.ws_col : 80;
}

/// The last characters of UTF-8 text that fit.
std::string last_columns(std::string text, std::size_t width) {
  const auto continues = [](char byte) { return (static_cast<unsigned char>(byte) >> 6U) == 2; };
  while (!text.empty() && (layout::display_width(text) > width || continues(text.front()))) {
    text.erase(0, 1);
  }
  return text;
}

/// Only when the stage or the whole percentage has changed.
void print_json_progress(const std::string& stage, std::optional<double> done) {
  const Json json = {{"type", "progress"},
                     {"stage", stage},
                     {"fraction", done ? Json(std::floor(*done * 100) / 100) : Json()}};
  const std::string line = json.dump(-1, ' ', true, Json::error_handler_t::replace);
  if (std::exchange(progress_output().last_json, line) == line) return;
  std::fprintf(stderr, "%s\n", line.c_str());
  std::fflush(stderr);
}

}  // namespace

ProgressLine::ProgressLine(std::string label) : label_(std::move(label)), outer_(newest_line) {
  progress_output();
  std::ranges::replace(label_, '\n', ' ');
  newest_line = this;
}

ProgressLine::~ProgressLine() {
  erase();
  newest_line = outer_;
}

void ProgressLine::erase() {
  if (std::exchange(line_on_screen, "").empty()) return;
  std::fprintf(stderr, "%s%s[K", unfiltered('\r').c_str(), unfiltered('\x1b').c_str());
}

void ProgressLine::hide() {
  progress_output().terminal = false;
  progress_output().log_interval = 0;
}

void ProgressLine::show(double done) {
  finished_ = done;
  done_ = std::clamp(done, done_.value_or(0), 1.0);
  print();
}

void ProgressLine::step(std::string_view name) {
  if (name == step_) return;
  if (!step_.empty()) remedy_.clear();
  step_ = name;
  begun_ = Clock::now();
  done_.reset();
}

void ProgressLine::count_runs(std::uint64_t finished, std::uint64_t total) {
  if (total == 0) return;
  runs_ = total;
  done_ = finished_ = done_before_ = static_cast<double>(finished) / static_cast<double>(total);
}

void ProgressLine::refresh(double running) {
  if (newest_line == nullptr) return;
  ProgressLine& line = *newest_line;
  if (line.runs_ > 0) {
    const double done = line.finished_ + running / static_cast<double>(line.runs_);
    line.done_ = std::clamp(done, line.done_.value_or(0), 1.0);
  }
  line.print();
}

std::string ProgressLine::state(Clock::time_point now, bool with_bar) const {
  const double elapsed = std::chrono::duration<double>(now - begun_).count();
  const bool tells_time = elapsed >= min_seconds_for_estimate;
  std::string so_far = tells_time ? fmt::format(", {} so far", rough_time(elapsed)) : "";
  if (!done_) return so_far;
  constexpr std::size_t cells = 20;
  const auto full = static_cast<std::size_t>(*done_ * cells);
  std::string text =
      with_bar ? fmt::format(" [{:.<{}}]", std::string(full, '#'), cells) : std::string();
  text += fmt::format(" {} %", static_cast<int>(*done_ * 100));
  if (!tells_time || *done_ <= done_before_ || *done_ >= 1) return text + so_far;
  const double left = elapsed * (1 - *done_) / (*done_ - done_before_);
  return fmt::format("{}, about {} left", text, rough_time(left));
}

/// The speed is measured from the first progress on, since warming a cache can take seconds.
void ProgressLine::print_forecast(Clock::time_point now) {
  constexpr double min_sample_seconds = 2;
  constexpr double slow_seconds = 60;
  if (remedy_.empty() || !done_) return;
  if (first_progress_ <= 0) {
    first_progress_ = *done_;
    first_progress_at_ = now;
  }
  const double elapsed = std::chrono::duration<double>(now - first_progress_at_).count();
  if (elapsed < min_sample_seconds || *done_ <= first_progress_) return;
  const double left = elapsed * (1 - *done_) / (*done_ - first_progress_);
  if (left < slow_seconds) return;
  erase();
  std::fprintf(stderr, "%s: this will take about %s (%s)\n", label_.c_str(),
               rough_time(left).c_str(), remedy_.c_str());
  remedy_.clear();
}

void ProgressLine::print() {
  ProgressOutput& output = progress_output();
  const Clock::time_point now = Clock::now();
  const std::string what = step_.empty() ? label_ : label_ + ": " + step_;
  if (output.json) return print_json_progress(what, done_);
  if (output.terminal || output.log_interval > 0) print_forecast(now);
  if (!output.terminal) {
    const double silent = std::chrono::duration<double>(now - output.logged).count();
    if (output.log_interval <= 0 || silent < output.log_interval) return;
    output.logged = now;
    std::fprintf(stderr, "%s%s\n", what.c_str(), state(now, false).c_str());
    return;
  }
  // A line that wraps cannot be rewritten.
  const std::size_t width = columns_of_stderr() - 1;
  std::string text = what + state(now, true);
  if (layout::display_width(text) > width) text = last_columns(what + state(now, false), width);
  if (text == line_on_screen) return;
  line_on_screen = text;
  std::fprintf(stderr, "%s%s%s[K", unfiltered('\r').c_str(), text.c_str(),
               unfiltered('\x1b').c_str());
  std::fflush(stderr);
}

}  // namespace faultline
