// What each command writes, so that it can refuse before it runs: if a file that faultline did not
// write is in the way, if one of its own inputs would be replaced, or if it cannot write there.
#pragma once

#include <string>
#include <vector>

#include "sim/experiment/jobs/progress.hpp"
#include "sim/scenario/scenario.hpp"

namespace faultline {

/// What a command may do to one folder.
struct Outputs {
  std::vector<std::string> files;        ///< that it may write
  std::vector<std::string> groups = {};  ///< that it removes (result/manifest.hpp)
  std::string charts = {};  ///< that it may draw: a regular expression, without the extension
};

/// The files that a run writes on request.
struct OptionalFiles {
  bool history = true;
  bool trace = false;
  bool trials = false;
  bool report = true;
};

Outputs outputs_of_run(const Scenario& scenario, const OptionalFiles& optional);
/// Without those of its runs, which have folders of their own.
Outputs outputs_of_comparison(const std::vector<Scenario>& scenarios, bool report);
Outputs outputs_of_capacity(bool report);
Outputs outputs_of_explanation(bool report);
Outputs outputs_of_resilience(bool report);
/// Without the scenarios of its rows.
Outputs outputs_of_cap(bool report);
/// Lists only the files of a sweep's report. SweepFolder checks the rest.
Outputs outputs_of_sweep_report(const Scenario& scenario);

/// Changes nothing. `inputs` are the paths of the files that the command reads. Throws CannotWrite.
void check_outputs(const std::string& folder, const Outputs& outputs,
                   const std::vector<std::string>& inputs);

/// Throws CannotWrite unless `path` names a file that can be written, in a folder that exists.
void check_can_write(const std::string& path);

/// Whether there is nothing to lose at `path`: it has no content, or the digest that list_output()
/// recorded. The path may be a link or a pipe.
bool is_replaceable(const std::string& path);

/// Does what check_outputs() does, for an --out that names a file. A file that `is_ours` needs no
/// recorded digest, as when it still matches the digest in its own first line.
void check_output_file(const std::string& path, const std::vector<std::string>& inputs,
                       bool is_ours = false);

/// Records the digest of a file that was just written in the manifest of its folder.
void list_output(const std::string& path, Progress& progress);

/// The regular file that `path` leads to. Empty if there is none, or if it is a stream that the
/// shell opened, such as /dev/stdout.
std::string regular_file_at(const std::string& path);

/// Whether both paths lead to one regular file.
bool is_same_file(const std::string& one, const std::string& other);

}  // namespace faultline
