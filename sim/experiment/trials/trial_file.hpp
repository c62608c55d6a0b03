// What the process of a trial hands to the process that gathers them: one file, a line of JSON and
// then the latencies (Latencies::write). An interrupted sweep keeps such files for --resume,
// perhaps by a later version: keys may be added to the line, and none may become required.
#pragma once

#include <functional>
#include <string>

#include "sim/experiment/trials/trials.hpp"

namespace faultline {

/// One trial of many.
struct TrialJob {
  const Scenario* scenario = nullptr;
  std::uint64_t seed = 1;  ///< instead of the scenario's
  std::string file;        ///< for what it measured; empty = none
  std::string folder;      ///< for the whole of its result (write.hpp); empty = none
  bool trace = false;      ///< the result has all messages, too
  std::string label;       ///< as of write_trial
  std::string series;      ///< for its time series, as in a result; empty = none
  bool history = true;     ///< the result has history.jsonl
  bool reruns = false;     ///< rival faults are tested
  /// Called before the simulation, in its process. What it returns is called with the analysis,
  /// which then lacks the checks of orders.
  std::function<std::function<void(const Analysis&)>(Run&)> probe{};
};

/// Simulates it and writes what it asks for; whether all expectations were met. One simulation in a
/// process. `ended`, if given, sees the run before anything is written. Throws CannotWrite; the
/// trial is none the worse for that if `file` is there, which comes after `series` and before
/// `folder`.
bool simulate_trial(const TrialJob& job, const std::function<void(const Run&)>& ended = {});

/// `label`: anything by which the reader is to know whose trial it is. Throws CannotWrite.
void write_trial(const Run& run, const Analysis& analysis, const std::string& path,
                 const std::string& label = {});

/// The latencies stay in the file until they are asked for: those of all trials together may be
/// more than memory holds. So the file must outlive the trial. Throws std::runtime_error if the
/// file cannot be read.
Trial read_trial(const std::string& path);

}  // namespace faultline
