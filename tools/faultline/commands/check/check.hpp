// `faultline check`: judges a history by itself, whoever recorded it.
#pragma once

#include <cstddef>
#include <string>
#include <vector>

#include "tools/faultline/help/help.hpp"

namespace faultline {

struct JudgeOptions {
  std::string history;                 ///< a file
  std::string model;                   ///< the type of object; empty: the one that fits the history
  std::string initial = "nil";         ///< what objects hold at the beginning, in EDN
  std::string level;                   ///< linearizable or serializable, unless told otherwise
  std::vector<std::string> workloads;  ///< whose operations; empty = everybody's
  std::size_t bound = 0;               ///< of searches; 0 = the usual
  std::string out;                     ///< folder for the verdict and its picture
  bool json = false;
  bool open = false;
};

void add_check_options(CLI::App& command, JudgeOptions& options);
/// The exit status: ok if valid, unmet if invalid, undecided if unknown. Throws BadInput.
int check_command(JudgeOptions options);

}  // namespace faultline
