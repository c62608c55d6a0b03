// What passes through a sweep's folder beside results: why nothing more can be written there.
#include "sim/experiment/sweep/folder.hpp"

#include <filesystem>
#include <fstream>

#include <doctest/doctest.h>
#include <fmt/format.h>
#include <unistd.h>

#include "sim/run/result/write.hpp"

namespace faultline {
namespace {

namespace fs = std::filesystem;

class TemporarySweep {
 public:
  TemporarySweep()
      : folder_((fs::temp_directory_path() / fmt::format("folder-{}", getpid())).string()) {
    fs::remove_all(folder_.path());
  }
  ~TemporarySweep() { fs::remove_all(folder_.path()); }
  const SweepFolder& folder() const { return folder_; }

 private:
  SweepFolder folder_;
};

TEST_CASE("a sweep's file that cannot be written is said of its folder, with what to do") {
  const TemporarySweep sweep;  // there is no such folder
  try {
    sweep.folder().write_task_file("pending", [](std::ostream& out) { out << "1\n"; });
    FAIL("it was written");
  } catch (const CannotWriteSweep& error) {
    CHECK(error.why() == "No such file or directory");
    const std::string said = error.what();
    CHECK(said.starts_with(sweep.folder().path() + ": cannot be written: No such file"));
    CHECK(said.ends_with("continue with --resume)"));
  }
}

TEST_CASE("the first word that a task leaves is heard, once") {
  const TemporarySweep sweep;
  const SweepFolder& folder = sweep.folder();
  CHECK_FALSE(folder.leave_word("nobody hears it"));
  fs::create_directories(folder.tasks_folder());
  CHECK_FALSE(folder.take_word().has_value());
  CHECK(folder.leave_word("No space left on device"));
  CHECK(folder.leave_word("No space left on device, said by another"));
  CHECK(folder.take_word() == "No space left on device");
  CHECK_FALSE(folder.take_word().has_value());
}

}  // namespace
}  // namespace faultline
