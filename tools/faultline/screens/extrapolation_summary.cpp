#include "tools/faultline/screens/extrapolation_summary.hpp"

#include "sim/run/result/extrapolation.hpp"

#include "tools/faultline/terminal/terminal.hpp"

namespace faultline {

std::string extrapolation_line(const Json& extrapolation, const std::string& lead) {
  if (extrapolation.is_null()) return "";
  return terminal::tinted(terminal::paragraph(lead + extrapolation["text"].get<std::string>(), ""),
                          terminal::Tone::strong);
}

std::string overload_line(const Json& extrapolation) {
  const std::string overloaded = overloaded_at_full_size(extrapolation, "all");
  if (overloaded.empty()) return "";
  return terminal::tinted(
      terminal::paragraph(
          overloaded + " would be overloaded at full size, so these metrics would not be reached.",
          ""),
      terminal::Tone::bad);
}

std::string extrapolation_caveats(const Json& extrapolation) {
  if (extrapolation.is_null() || extrapolation["caveats"].empty()) return "";
  std::string text = "what does not scale\n";
  for (const Json& caveat : extrapolation["caveats"]) {
    text += terminal::paragraph(caveat.get<std::string>() + ".", "  - ");
  }
  return text + "\n";
}

}  // namespace faultline
