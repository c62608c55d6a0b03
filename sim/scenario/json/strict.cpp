#include "sim/scenario/json/strict.hpp"

#include <sstream>
#include <string>

namespace faultline {
namespace {

std::string rest_of_stream(const std::istream& in) {
  std::ostringstream text;
  text << in.rdbuf();
  return std::move(text).str();
}

}  // namespace

Json parse_strict(std::string_view text) { return Json::parse(text); }
Json parse_strict(const std::istream& in) { return parse_strict(rest_of_stream(in)); }

Json parse_or_discard(std::string_view text) { return Json::parse(text, nullptr, false); }
Json parse_or_discard(const std::istream& in) { return parse_or_discard(rest_of_stream(in)); }

}  // namespace faultline
