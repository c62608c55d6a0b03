// Other programs: whether they are there, and what they say.
#pragma once

#include <string>
#include <vector>

namespace faultline {

/// How a program has ended and all it said, on both of its outputs.
struct CommandResult {
  int status = 0;  ///< 127 if it cannot be started
  std::string said;
};

/// Waits for it; there is nothing on its standard input. `most_seconds` bounds that (status 124).
CommandResult call_command(const std::vector<std::string>& words, int most_seconds);

/// A text as one word of a shell.
std::string quoted_for_shell(const std::string& text);
/// Quoted only if it has to be.
std::string shell_word(const std::string& text);
/// A path as such a word, which cannot be taken for an option.
std::string shell_path(const std::string& path);

/// The words of an option that is passed on, quoted as in a shell. Throws BadInput.
std::vector<std::string> words_of_option(const std::string& option, const std::string& text);

/// Becomes the program. Returns only if it cannot be started.
void become_command(std::vector<std::string> words);

/// The plug-ins that the command line names.
std::vector<std::string>& named_plugins();
/// " --plugin FILE" for each of them, quoted for a shell. Every suggested command ends with it.
std::string plugin_options();

/// The path of a file in PREFIX/share/faultline, if this program is in PREFIX/bin. A build tree has
/// the same layout.
std::string installed_file(const std::string& name);

}  // namespace faultline
