// Other projects' data, which tests compare with and which is not part of this repository. It is in
// the folder that FAULTLINE_REFERENCES names, or else in ../shared/references.
#pragma once

#include <cstdlib>
#include <filesystem>
#include <fstream>
#include <iostream>
#include <iterator>
#include <optional>
#include <stdexcept>
#include <string>

namespace faultline::testing {

/// A file or a folder of that data. If it is absent, tools/test reports the comparison as skipped.
inline std::optional<std::filesystem::path> reference_or_skip(const std::filesystem::path& name) {
  const char* const given = std::getenv("FAULTLINE_REFERENCES");
  std::filesystem::path path =
      given != nullptr ? given : "../shared/references";  // tests run in the source tree
  path /= name;
  if (std::filesystem::exists(path)) return path;
  // tools/test looks for the first word.
  std::cout << "SKIPPED: there is no " << path.string() << " (set FAULTLINE_REFERENCES)\n";
  return std::nullopt;
}

inline std::string reference_text(const std::filesystem::path& file) {
  std::ifstream in(file, std::ios::binary);
  if (!in) throw std::runtime_error("cannot read " + file.string());
  return {std::istreambuf_iterator<char>(in), std::istreambuf_iterator<char>()};
}

}  // namespace faultline::testing
