// How sim/experiment reports to its caller while it works. The library prints nothing itself: the
// command line implements this interface with a terminal, and tests with a recorder.
#pragma once

#include <cstdint>
#include <memory>
#include <string>
#include <string_view>

#include "sim/scenario/json/json.hpp"

namespace faultline {

class Progress {
 public:
  /// A step of the work, such as a round of trials. The step ends when this object is destroyed.
  class Stage {
   public:
    virtual ~Stage() = default;
    /// `done` is the completed fraction, from 0 to 1.
    virtual void show(double done) = 0;
    /// It is in this part now, such as "checking". Each part has a fraction of its own.
    virtual void step(std::string_view /*name*/) {}
    /// It consists of `total` runs, of which `finished` were done before it began.
    virtual void count_runs(std::uint64_t /*finished*/, std::uint64_t /*total*/) {}
    /// Asks for an early warning, with this remedy, if its first part will take over a minute.
    virtual void warn_if_slow(std::string_view /*remedy*/) {}
  };

  /// Keeps a message of if_interrupted() in force until it is destroyed.
  class Notice {
   public:
    virtual ~Notice() = default;
  };

  virtual ~Progress() = default;

  [[nodiscard]] virtual std::unique_ptr<Stage> stage(const std::string& label) = 0;

  /// Called many times a second while child processes work. `running` is the sum of the completed
  /// fractions of their runs.
  virtual void waiting(double /*running*/) {}

  /// Sets the message for the user in case SIGINT or SIGTERM ends the program. Notices nest: the
  /// newest applies, and they must be destroyed in reverse order.
  [[nodiscard]] virtual std::unique_ptr<Notice> if_interrupted(const std::string& message) = 0;

  /// Reports a problem, without a final newline. May be called in a forked child process.
  virtual void warn(const std::string& message) = 0;

  /// Hands over a result that could not be written to result.json and would otherwise be lost.
  /// Called in the child process of the run.
  virtual void unsaved_result(const Json& result) = 0;
};

}  // namespace faultline
