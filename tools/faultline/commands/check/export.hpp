// `faultline export`: writes a history for other checkers.
#pragma once

#include <string>

#include "tools/faultline/help/help.hpp"

namespace faultline {

struct ExportOptions {
  std::string history;   ///< a file
  std::string notation;  ///< edn or porcupine
  std::string initial = "nil";
  std::string out;  ///< a file; empty: standard output
};

void add_export_options(CLI::App& command, ExportOptions& options);
/// Writes a history for other checkers, and returns the exit status. Throws BadInput.
int export_command(const ExportOptions& options);

}  // namespace faultline
