#include <algorithm>

#include <fmt/ranges.h>

#include "sim/core/escape.hpp"
#include "sim/findings/clauses.hpp"
#include "sim/scenario/json/document.hpp"

namespace faultline::findings {
namespace {

/// "pool_size 10" and " of orders"
std::pair<std::string, std::string> guess_words(const summary::Guess& guess) {
  const std::string& value = guess.value;
  const std::string shown = value.starts_with('"') ? value.substr(1, value.size() - 2) : value;
  const Names steps = steps_of(guess.pointer).value_or(Names());
  if (steps.size() < 3) return {guess.pointer + " " + shown, ""};
  if (steps.size() > 4 && guess.is_wait) return {"the wait in " + steps[3], " of " + steps[1]};
  const auto end = steps[2] == "arrivals" ? steps.begin() + 3 : steps.end();
  return {fmt::format("{} {}", fmt::join(steps.begin() + 2, end, "/"), shown), " of " + steps[1]};
}

/// "cores 1 and nodes 2 of api; timeout 3s of users; 2 more"
std::string guess_list_text(const std::vector<summary::Guess>& list) {
  constexpr std::size_t max_named = 4;
  Names parts;  // the owners at first
  summary::Keyed<Names> by_owner;
  for (std::size_t i = 0; i < std::min(list.size(), max_named); ++i) {
    const auto [setting, owner] = guess_words(list[i]);
    if (!by_owner.contains(owner)) parts.push_back(owner);
    by_owner[owner].push_back(setting);
  }
  for (std::string& owner : parts) owner.insert(0, wording::listed(by_owner[owner]));
  if (list.size() > max_named) parts.push_back(fmt::format("{} more", list.size() - max_named));
  return fmt::format("{}", fmt::join(parts, "; "));
}

std::string how_to_answer(const Guesses& guesses) {
  return fmt::format(
      "answer {} {}", guesses.open.size() == 1 ? "it" : "them",
      guesses.overlay.empty() ? "with --set" : "in " + escape_controls(guesses.overlay));
}

}  // namespace

std::string no_cpu_clause(const Names& services) {
  if (services.empty()) return "";
  return fmt::format(R"(, assuming that {} {} no CPU time (no "work" is set))",
                     wording::listed(services), services.size() == 1 ? "needs" : "need");
}

std::string basis_clause(const Basis& basis) {
  return basis.preset.empty() ? no_cpu_clause(basis.no_cpu) : ", " + basis.preset;
}

Sentences guess_caveat(const Guesses& guesses, const std::string& subject) {
  if (guesses.open.empty()) return "";
  return fmt::format("{} rests on {}: {} ({}).", subject,
                     guesses.open.size() == 1 ? "a guess" : "guesses",
                     guess_list_text(guesses.open), how_to_answer(guesses));
}

Sentences other_limits_caveat(const Guesses& limits, bool other) {
  Names parts;
  for (const summary::Guess& each : limits.open)
    parts.push_back(fmt::format("{} ({} used)", guess_list_text({each}),
                                wording::whole_percent(each.utilisation)));
  if (parts.empty()) return "";
  return fmt::format("{} limits may be lower in reality; the busiest {} {}.",
                     other ? "Other guessed" : "Guessed", parts.size() == 1 ? "is" : "are",
                     wording::listed(parts));
}

Sentences load_caveat(const Basis& basis) {
  const bool names_a_limit = basis.guesses.open.size() > basis.guesses.with_load({}).size();
  return guess_caveat(basis.guesses) + other_limits_caveat(basis.other_limits, names_a_limit);
}

Sentences assumptions_caveat(const Names& assumptions) {
  Sentences all;
  for (auto each = assumptions.begin(); each != assumptions.end(); ++each) {
    if (std::find(assumptions.begin(), each, *each) == each)
      all += fmt::format("{} assumes {}.", all.empty() ? "This" : "It also", *each);
  }
  return all;
}

Sentences fault_assumptions(const Summary& run, const std::string& label, bool failed) {
  const auto fault = std::ranges::find(run.faults, label, &summary::Fault::label);
  if (fault == run.faults.end()) return "";
  const auto balances_target = [&](const Service& service) {
    return std::ranges::contains(service.figures, "servers_lost") &&
           std::ranges::contains(service.upstream, fault->first_target());
  };
  if (!failed && fault->kind == "deploy" && std::ranges::any_of(run.services, balances_target))
    return "This assumes that the balancer learns at once of a draining node; a real one can take "
           "seconds, during which the node must still serve.";
  if (run.guesses.open.empty() || wording::is_change(fault->kind)) return "";
  const auto owner = [](const std::string& name) { return name.substr(0, name.find('/')); };
  const std::string target = owner(fault->first_target());
  if (!fault->hosts.empty() && !run.services.contains(target) && target != owner(fault->hosts[0]))
    return "The placement of nodes is assumed: zones are not known from traces.";
  if (run.on_failure(target) == "miss") {
    const bool answers = !failed && (fault->kind == "delay" || fault->kind == "slow");
    return answers ? ""
                   : fmt::format("This assumes that a failed read of {} counts as a miss.", target);
  }
  if (!failed || run.on_failure(target) != "error") return "";
  return fmt::format(R"(This assumes that calls to {} are required unless marked "optional".)",
                     target);
}

std::string open_guesses_text(const Guesses& guesses, bool listed) {
  if (guesses.open.empty()) return "";
  std::string text = fmt::format("{} open {}", guesses.open.size(),
                                 guesses.open.size() == 1 ? "guess" : "guesses");
  if (!listed) return text + " (a single run with --verbose lists all)\n";
  text += fmt::format(" ({})\n", how_to_answer(guesses));
  for (const summary::Guess& each : guesses.open)
    text += escape_controls(
                fmt::format("  {}: {},", summary::json_of(each.pointer).dump(), each.value)) +
            "\n";
  return text;
}

}  // namespace faultline::findings
