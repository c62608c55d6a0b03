#include "sim/core/escape.hpp"

#include <string>

#include <doctest/doctest.h>

namespace faultline {
namespace {

TEST_CASE("control characters are escaped, and other characters are not") {
  CHECK(escape_controls("a\x1b[2J\r\x7f") == "a\\u001b[2J\\u000d\\u007f");
  CHECK(escape_controls(std::string(1, '\0')) == "\\u0000");
  CHECK(escape_controls("\xC2\x80\xC2\x9F") == "\\u0080\\u009f");
  CHECK(escape_controls("\x9B!\xE2\x9B") == "\\u009b!\xE2\\u009b");  // not UTF-8
  CHECK(escape_controls("\n\t", "\n") == "\n\\u0009");
  // Bytes of the C1 range inside characters of two, three and four bytes; a no-break space.
  CHECK_FALSE(has_control("\xC3\x9B \xE2\x80\x9B \xF0\x9F\x98\x80 \xC2\xA0"));
  CHECK(has_control("w\xC2\x9B"));
}

TEST_CASE("a CSV field is no formula, and a number stays a number") {
  for (const std::string text :
       {"=1+1", "+1", "-1+1", "-5ms", "-inf", "-", "@SUM(A1)", " =1", "'=1", "''-1"}) {
    CHECK(csv_field(text) == "'" + text);
    CHECK(unescaped_cell(csv_field(text)) == text);
  }
  for (const std::string text : {"", "-1", "-0.5", "-1e-07", "a=1", "w@eu-1", "'a", " "}) {
    CHECK(csv_field(text) == text);
    CHECK(unescaped_cell(text) == text);
  }
  CHECK(csv_field("\tx") == "\"'\tx\"");
  CHECK(csv_field("=f(1,2)") == "\"'=f(1,2)\"");
  CHECK(csv_field("a;=1") == "\"a;=1\"");
  CHECK(csv_field("a,b\"c\"") == "\"a,b\"\"c\"\"\"");
}

}  // namespace
}  // namespace faultline
