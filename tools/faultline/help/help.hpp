// Describes the commands from their CLI11 definitions, and formats --help. The man page and the
// completion scripts are generated from the same description.
#pragma once

#include <string>
#include <vector>

namespace CLI {
class App;
class Option;
}  // namespace CLI

namespace faultline {

/// The group of the commands that job scripts start. Completion does not offer them.
inline constexpr const char* internal_commands = "Internal (parts of a sweep, for clusters)";

struct OptionHelp {
  std::vector<std::string> names;  ///< "-j", "--jobs"; empty for a positional argument
  std::string value;               ///< "N", "DIR", "SCENARIO"; empty for a flag
  std::vector<std::string> words;  ///< values to complete
  std::string description;         ///< with the default
  std::string group;               ///< It is the heading above the option.
  bool required = false;
  bool repeats = false;

  /// "-j,--jobs N"
  std::string term() const;
};

struct CommandHelp {
  std::string name;
  std::string group;
  std::string summary;
  std::string usage;
  std::vector<OptionHelp> arguments;
  std::vector<OptionHelp> options;
  std::string footer;  ///< preformatted
};

/// The parts of chains with their main settings, under a heading.
std::string chain_help();

CommandHelp help_of(const CLI::App& command);
/// The subcommands of `app`, group by group.
std::vector<CommandHelp> commands_of(const CLI::App& app);

/// Lets the shell complete `words` as values of `option`. Other values remain allowed.
void complete_with(CLI::Option* option, const std::vector<std::string>& words);

/// Formats the help of `app`, and of the commands that are added later, to fit the terminal.
void use_wrapped_help(CLI::App& app);

}  // namespace faultline
