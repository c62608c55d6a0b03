// What the tests of sim/experiment share: a Progress that records, and a scenario that runs in
// milliseconds.
#pragma once

#include <algorithm>
#include <fstream>
#include <sstream>
#include <string>
#include <vector>

#include "models/catalog.hpp"
#include "sim/experiment/jobs/folders.hpp"
#include "sim/experiment/jobs/progress.hpp"
#include "sim/experiment/sweep/plan.hpp"
#include "sim/scenario/reader/reader.hpp"

namespace faultline::testing {

/// Empty if the file does not exist.
inline std::string file_text(const std::string& path) {
  std::ostringstream text;
  text << std::ifstream(path).rdbuf();
  return text.str();
}

inline bool contains(const std::string& text, const std::string& part) {
  return text.find(part) != std::string::npos;
}

/// The message of the BadInput that `action` throws; empty if it throws none.
template <class Action>
std::string bad_input_of(const Action& action) {
  try {
    action();
  } catch (const BadInput& error) {
    return error.what();
  }
  return "";
}

/// Warnings go through a file, since child processes report them too.
class RecordedProgress : public Progress {
 public:
  std::vector<std::string> stages;   ///< labels, in order
  std::vector<double> shown;         ///< of all stages, in order
  std::vector<std::string> notices;  ///< those in force, oldest first

  /// One a line.
  std::string warnings() const { return file_text(folder_.path() + "/warnings"); }

  std::unique_ptr<Stage> stage(const std::string& label) override {
    stages.push_back(label);
    return std::make_unique<RecordedStage>(shown);
  }
  std::unique_ptr<Notice> if_interrupted(const std::string& message) override {
    notices.push_back(message);
    return std::make_unique<RecordedNotice>(notices);
  }
  void warn(const std::string& message) override {
    std::ofstream(folder_.path() + "/warnings", std::ios::app) << message + "\n";
  }
  void unsaved_result(const Json& /*result*/) override { warn("unsaved result"); }

 private:
  struct RecordedStage : Stage {
    explicit RecordedStage(std::vector<double>& all) : values(all) {}
    void show(double done) override { values.push_back(done); }
    std::vector<double>& values;
  };
  struct RecordedNotice : Notice {
    explicit RecordedNotice(std::vector<std::string>& all) : stack(all), below(all.size() - 1) {}
    ~RecordedNotice() override { stack.resize(std::min(below, stack.size())); }
    std::vector<std::string>& stack;
    std::size_t below;
  };

  ScratchFolder folder_;
};

/// A quorum store of three replicas under about 200 requests. `more` is JSON that adds keys.
inline Document tiny_document(const std::string& more = "") {
  return Document::parse(R"({
    "name": "tiny", "seed": 4, "duration": "2s",
    "topology": {"regions": {"here": 3}},
    "services": {"store": {"model": "quorum"}},
    "workloads": {"clients": {"target": "store", "arrivals": {"poisson": "100/s"}}})" +
                             (more.empty() ? "" : "," + more) + "}",
                         "tiny.json");
}

inline Scenario tiny_scenario(const std::string& more = "") {
  return read_scenario(tiny_document(more), catalog(), ".");
}

/// Varies the read quorum over a list of values, with two trials for each.
inline SweepPlan tiny_plan(const std::string& read_quorums = "[1, 2]") {
  return {tiny_document(R"("sweep": {"trials": 2, "vary": {"/services/store/read_quorum": )" +
                        read_quorums + "}}"),
          catalog(), "."};
}

}  // namespace faultline::testing
