#include "sim/core/sandbox.hpp"

#include <cstdlib>
#include <filesystem>

#include <fmt/format.h>

#include "sim/core/text.hpp"

namespace faultline {
namespace {

bool is_confined(const std::string& path, const std::filesystem::path& folder) {
  if (path.contains('\0')) return false;  // the system would read up to there
  std::error_code error;
  const auto real = std::filesystem::weakly_canonical(path, error);
  if (error || !real.string().starts_with((folder / "").string())) return false;
  return std::filesystem::is_regular_file(path, error) ||
         !exists(std::filesystem::symlink_status(path, error));
}

}  // namespace

std::optional<std::string> sandbox_folder() {
  const char* const named = std::getenv("FAULTLINE_SANDBOX");
  if (named == nullptr) return std::nullopt;
  std::error_code error;
  const auto real = std::filesystem::canonical(named, error);
  if (error || !is_directory(real, error)) {
    throw BadValue(fmt::format("\"{}\" is not a folder (name one, or unset the variable)", named));
  }
  return real.string();
}

std::string folder_of_scenario(const std::string& path) {
  const std::string own = std::filesystem::path(path).parent_path();
  return sandbox_folder().value_or(own.empty() ? "." : own);
}

void check_sandbox(const std::string& path) {
  const auto folder = sandbox_folder();
  if (!folder || is_confined(path, *folder)) return;
  throw BadValue(fmt::format("{} is not a regular file inside {} (copy the file there)",
                             path.c_str(), *folder));
}

}  // namespace faultline
