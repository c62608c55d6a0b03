#include "tools/faultline/terminal/console.hpp"

#include <fmt/format.h>

#include "tools/faultline/screens/summary.hpp"
#include "tools/faultline/terminal/last_word.hpp"
#include "tools/faultline/terminal/progress_line.hpp"

namespace faultline {
namespace {

class ConsoleNotice : public Progress::Notice {
 public:
  explicit ConsoleNotice(const std::string& message) : word_(message) {}

 private:
  LastWord word_;
};

class Console : public Progress {
 public:
  std::unique_ptr<Stage> stage(const std::string& label) override {
    return std::make_unique<ProgressLine>(label);
  }
  void waiting(double running) override { ProgressLine::refresh(running); }
  std::unique_ptr<Notice> if_interrupted(const std::string& message) override {
    return std::make_unique<ConsoleNotice>(message);
  }
  void warn(const std::string& message) override {
    ProgressLine::erase();
    fmt::print(stderr, "{}\n", message);
  }
  void unsaved_result(const Json& result) override { fmt::print("{}", run_summary(result)); }
};

}  // namespace

Progress& console() {
  static Console instance;
  return instance;
}

}  // namespace faultline
