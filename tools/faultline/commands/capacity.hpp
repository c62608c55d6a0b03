// `faultline capacity`: the highest load that meets a scenario's objectives.
#pragma once

#include "tools/faultline/commands/answer_file.hpp"

namespace faultline {

struct CapacityOptions : AnswerOptions {
  std::vector<std::string> where;
  std::vector<std::string> workloads;  ///< empty: all
  std::string max_load;                ///< a rate; empty: by the size of a run
  std::optional<std::int64_t> trials;
};

CLI::App* add_capacity_command(CLI::App& app, CapacityOptions& options);

/// The exit status. Throws BadInput.
int capacity_command(CapacityOptions options);

}  // namespace faultline
