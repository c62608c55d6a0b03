#include "sim/experiment/jobs/folders.hpp"

#include <cerrno>
#include <cstdlib>
#include <cstring>
#include <filesystem>
#include <fstream>

#include <fcntl.h>
#include <sys/file.h>
#include <unistd.h>

#include "sim/experiment/refuse.hpp"
#include "sim/run/result/write.hpp"

namespace faultline {

namespace fs = std::filesystem;

std::string folder_of_file(const std::string& path) {
  const fs::path folder = fs::path(path).parent_path();
  return folder.empty() ? "." : folder.string();
}

Json read_result(const std::string& folder) {
  std::ifstream in(folder + "/result.json");
  if (!in) {
    refuse(folder, "contains no result.json (name the --out folder of a run)");
  }
  Json result = Json::parse(in, nullptr, false);
  if (result.is_discarded()) {
    refuse(folder + "/result.json", "is not valid JSON (run the scenario again)");
  }
  return result;
}

HeldFolder::HeldFolder(const std::string& folder) {
  prepare_folder(folder);
  folder_ = open(folder.c_str(), O_RDONLY | O_DIRECTORY | O_CLOEXEC);
  // The lock is on the folder itself: nothing is left when the process goes. A file system without
  // locks keeps nobody out.
  if (folder_ >= 0 && flock(folder_, LOCK_EX | LOCK_NB) != 0 && errno == EWOULDBLOCK) {
    close(folder_);
    refuse("--out " + folder, "is in use by another run (wait for it, or choose another folder)");
  }
  std::error_code error;
  fs::remove(folder + "/comparison.json", error);
}

HeldFolder::~HeldFolder() {
  if (folder_ >= 0) close(folder_);
}

ScratchFolder::ScratchFolder() {
  std::error_code error;
  const fs::path place = fs::temp_directory_path(error);
  std::string pattern = (place / "faultline-XXXXXX").string();
  if (error || mkdtemp(pattern.data()) == nullptr) {
    const char* named = std::getenv("TMPDIR");
    throw CannotWrite(named != nullptr ? named : "/tmp", "cannot make a temporary folder there",
                      error ? error.message() : std::strerror(errno),
                      "set TMPDIR to a folder that can be written");
  }
  path_ = pattern;
}

ScratchFolder::~ScratchFolder() {
  std::error_code error;
  fs::remove_all(path_, error);
}

}  // namespace faultline
