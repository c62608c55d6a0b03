// What the experiments share: each writes one NAME.json, and draws it as NAME.html.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include <CLI/CLI.hpp>

#include "sim/findings/finding.hpp"
#include "sim/scenario/scenario.hpp"

namespace faultline {

struct AnswerOptions {
  std::string scenario;  ///< a file
  std::vector<std::string> overrides;
  std::optional<std::uint64_t> seed;
  std::int64_t jobs = 1;
  std::string out;
  bool json = false, open = false, no_report = false;
};

/// From --jobs to --no-report.
void add_answer_options(CLI::App& command, AnswerOptions& options);

/// Adds "findings", which are sentences, and "finding_fields".
void add_findings(Json& document, const findings::Findings& all);

/// The keys that capacity.json and explain.json share.
Json answer_document(const Scenario& scenario, const findings::Findings& all,
                     const findings::Names& notes);

/// Returns the line that says where the result is; empty if it could not be written.
std::string write_answer(const std::string& name, const Json& document, const std::string& folder,
                         bool report);

/// Prints `text` or `document`, and writes the files that `options` ask for.
void deliver_answer(const std::string& name, const Json& document, const std::string& text,
                    const AnswerOptions& options, bool partial);

}  // namespace faultline
