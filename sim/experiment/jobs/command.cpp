#include "sim/experiment/jobs/command.hpp"

#include <algorithm>
#include <array>
#include <cctype>
#include <cstdio>
#include <filesystem>
#include <stdexcept>

#include <fmt/format.h>
#include <sys/wait.h>
#include <unistd.h>
#include <wordexp.h>

#include "sim/experiment/refuse.hpp"
#include "sim/os/os.hpp"

namespace faultline {

CommandResult call_command(const std::vector<std::string>& words, int most_seconds) {
  std::string line = fmt::format("timeout {}", most_seconds);
  for (const std::string& word : words) line += " " + quoted_for_shell(word);
  line += " 2>&1 < /dev/null";
  FILE* pipe = popen(line.c_str(), "r");
  if (pipe == nullptr) throw std::runtime_error("cannot start " + words.front());
  CommandResult result;
  std::array<char, 4096> part{};
  while (const std::size_t length = std::fread(part.data(), 1, part.size(), pipe)) {
    result.said.append(part.data(), length);
  }
  const int status = pclose(pipe);
  result.status = WIFEXITED(status) ? WEXITSTATUS(status) : 128 + WTERMSIG(status);
  while (!result.said.empty() && result.said.back() == '\n') result.said.pop_back();
  return result;
}

std::string quoted_for_shell(const std::string& text) {
  std::string quoted = "'";
  for (const char c : text) quoted += c == '\'' ? std::string("'\\''") : std::string(1, c);
  return quoted + "'";
}

std::string shell_word(const std::string& text) {
  const bool plain = std::ranges::all_of(text, [](unsigned char c) {
    return std::isalnum(c) != 0 ||
           std::string_view("/=._-:+").find(static_cast<char>(c)) != std::string_view::npos;
  });
  // zsh expands a leading "=".
  return plain && !text.empty() && text[0] != '=' ? text : quoted_for_shell(text);
}

std::string shell_path(const std::string& path) {
  return shell_word(path.starts_with('-') || path.starts_with('+') ? "./" + path : path);
}

std::vector<std::string> words_of_option(const std::string& option, const std::string& text) {
  wordexp_t parts{};
  if (wordexp(text.c_str(), &parts, WRDE_NOCMD) != 0) {
    refuse(option + " " + text, "cannot be split into words (quote it as in a shell)");
  }
  std::vector<std::string> words(parts.we_wordv, parts.we_wordv + parts.we_wordc);
  wordfree(&parts);
  return words;
}

void become_command(std::vector<std::string> words) {
  std::vector<char*> argv;
  for (std::string& word : words) argv.push_back(word.data());
  argv.push_back(nullptr);
  execvp(argv.front(), argv.data());
}

std::vector<std::string>& named_plugins() {
  static std::vector<std::string> paths;
  return paths;
}

std::string plugin_options() {
  std::string options;
  for (const std::string& path : named_plugins()) options += " --plugin " + shell_path(path);
  return options;
}

std::string installed_file(const std::string& name) {
  return std::filesystem::path(os::program_path()).parent_path().parent_path() / "share/faultline" /
         name;
}

}  // namespace faultline
