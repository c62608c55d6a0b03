// The harms in which one result is worse than another, as clauses.
#include "sim/findings/clauses.hpp"

namespace faultline::findings {

std::string harm_value_text(const summary::Harm& harm) {
  const std::string& unit = harm.kind().unit;
  return unit == "rate" ? wording::rounded(harm.value) + "/s" : wording::quantity(harm.value, unit);
}

std::string worse_text(const summary::WorseHarm& harm) {
  const auto& [name, was, is] = harm;
  const summary::HarmKind& kind = is.kind();
  if (!kind.risk.empty())
    return fmt::format("risks {} since {}", wording::in_words(kind.risk), is.why);
  if (!is.reason.empty()) return "loses the " + name + " since " + is.reason;
  if (name == "linearizable") return "violates linearizability";
  if (kind.kind == "guarantee") return (is.harm == "checks" ? "violates " : "loses the ") + name;
  return fmt::format("{} {} from {} to {}", kind.falls ? "lowers" : "raises", name,
                     harm_value_text(was), harm_value_text(is));
}

}  // namespace faultline::findings
