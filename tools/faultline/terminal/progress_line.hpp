// Progress on standard error: on a terminal one line that is rewritten in place, in a log a new
// line now and then, and with FAULTLINE_PROGRESS=json a JSON line for each change.
#pragma once

#include <chrono>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "sim/experiment/jobs/progress.hpp"

namespace faultline {

class ProgressLine : public Progress::Stage {
 public:
  /// Throws BadInput if FAULTLINE_PROGRESS_INTERVAL is no duration.
  explicit ProgressLine(std::string label);
  ~ProgressLine() override;
  ProgressLine(const ProgressLine&) = delete;
  ProgressLine& operator=(const ProgressLine&) = delete;

  void show(double done) override;
  void step(std::string_view name) override;
  void count_runs(std::uint64_t finished, std::uint64_t total) override;
  void warn_if_slow(std::string_view remedy) override { remedy_ = remedy; }

  /// Progress::waiting() for the newest line, if there is one.
  static void refresh(double running);
  /// Makes room for a message on a terminal.
  static void erase();
  /// No line is shown from now on, except as JSON.
  static void hide();

 private:
  using Clock = std::chrono::steady_clock;

  void print();
  void print_forecast(Clock::time_point now);
  std::string state(Clock::time_point now, bool with_bar) const;

  std::string label_;
  std::string step_;
  ProgressLine* outer_;
  Clock::time_point begun_ = Clock::now();  ///< this step
  std::optional<double> done_;              ///< none while nothing tells
  double done_before_ = 0;                  ///< at `begun_`
  double finished_ = 0;                     ///< without the runs in flight
  std::uint64_t runs_ = 0;
  std::string remedy_;  ///< empty if no forecast is due
  Clock::time_point first_progress_at_;
  double first_progress_ = 0;
};

}  // namespace faultline
