// Runs tools/report, which draws the HTML report of a result folder.
#pragma once

#include <map>
#include <string>
#include <vector>

#include "sim/experiment/jobs/progress.hpp"

namespace faultline {

/// A report that could have been drawn and was not: a folder that holds no results, a full disk.
/// Whoever draws has said so on standard error; `status` is the exit status that it deserves.
struct NotDrawn {
  int status;
};

/// What one call of the report program draws.
struct DrawingRequest {
  std::vector<std::string> folders;
  /// The compared folders, by the folder of their comparison. Each gets its own report too.
  std::map<std::string, std::vector<std::string>> comparisons;
  std::vector<std::string> verdicts;  ///< folders that hold a verdict.json
  std::string format;                 ///< "png" or "pdf" for images; empty for pages
  std::vector<std::string> charts;    ///< the images to write; empty for all
  bool has_pages = false;             ///< The caller has just written each findings.json.
};

// Reports. False if none can be drawn on this machine, with a warning: results
// are none the worse for that. None are drawn where results could not be written. Throw NotDrawn.

bool draw_reports(const DrawingRequest& request, Progress& progress);
/// Draws the reports of folders that hold results or sweeps.
bool draw_report(const std::vector<std::string>& folders, Progress& progress);
/// Draws the witness in a folder that holds a verdict.json; none if nothing was broken.
bool draw_verdict(const std::string& folder, Progress& progress);
/// Draws the file `architecture`, an architecture.json, into the SVG file `picture`.
bool draw_architecture(const std::string& architecture, const std::string& picture,
                       Progress& progress);
/// Draws the file `check`, the traced and simulated latencies of an import, likewise.
bool draw_import_check(const std::string& check, const std::string& picture, Progress& progress);
/// Draws the file `chart`, which `faultline plot` has written, into `picture`.
bool draw_plot(const std::string& chart, const std::string& picture, Progress& progress);
/// Draws sweep.html and its charts in a folder that holds a sweep.json.
bool draw_sweep(const std::string& folder, Progress& progress);

}  // namespace faultline
