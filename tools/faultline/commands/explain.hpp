// `faultline explain`: tests a scenario's diagnosis by changing one possible cause at a time.
#pragma once

#include "tools/faultline/commands/answer_file.hpp"

namespace faultline {

struct ExplainOptions : AnswerOptions {
  std::int64_t max_runs = 20;
};

CLI::App* add_explain_command(CLI::App& app, ExplainOptions& options);

/// The exit status. Throws BadInput.
int explain_command(ExplainOptions options);

}  // namespace faultline
