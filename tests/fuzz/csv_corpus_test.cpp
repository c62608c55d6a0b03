// The corpus of CSV files through the properties that are fuzzed.
#include <filesystem>

#include <doctest/doctest.h>

#include "tests/fuzz/csv_properties.hpp"
#include "tests/sim/scenario/reader/golden.hpp"

namespace faultline::testing {
namespace {

TEST_CASE("the CSV corpus breaks no property, whole or cut short anywhere") {
  std::size_t files = 0;
  for (const auto& entry :
       std::filesystem::directory_iterator(FAULTLINE_SOURCE_DIR "/tests/fuzz/corpus/csv")) {
    CAPTURE(entry.path().string());
    const std::string whole = file_text(entry.path());
    for (std::size_t length = 0; length <= whole.size(); ++length) {
      REQUIRE(broken_csv_property(whole.substr(0, length)) == "");
    }
    ++files;
  }
  CHECK(files > 5);
}

}  // namespace
}  // namespace faultline::testing
