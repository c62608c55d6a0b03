#include "sim/experiment/findings/guess_caveats.hpp"

#include <algorithm>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "sim/core/escape.hpp"
#include "sim/experiment/findings/diagnosis_view.hpp"
#include "sim/experiment/findings/result_view.hpp"
#include "sim/scenario/json/document.hpp"
#include "sim/summary/wording.hpp"

namespace faultline {
namespace {

/// "pool_size 10" and " of orders"
std::pair<std::string, std::string> guess_words(const Json& guesses, const std::string& pointer) {
  const Json& value = member_at(guesses, {"open", pointer});
  const std::string shown = value.is_string() ? value.get<std::string>() : value.dump();
  const auto steps = steps_of(pointer).value_or(std::vector<std::string>());
  if (steps.size() < 3) return {pointer + " " + shown, ""};
  if (steps.size() > 4 && value.contains("delay"))
    return {"the wait in " + steps[3], " of " + steps[1]};
  const auto end = steps[2] == "arrivals" ? steps.begin() + 3 : steps.end();
  return {fmt::format("{} {}", fmt::join(steps.begin() + 2, end, "/"), shown), " of " + steps[1]};
}

/// "cores 1 and nodes 2 of api; timeout 3s of users; 2 more"
std::string guess_list_text(const Json& guesses, const GuessList& list) {
  constexpr std::size_t max_named = 4;
  Json by_owner = Json::object();
  for (std::size_t i = 0; i < std::min(list.size(), max_named); ++i) {
    const auto [setting, owner] = guess_words(guesses, list[i]);
    by_owner[owner].push_back(setting);
  }
  std::vector<std::string> parts;
  for (const auto& [owner, settings] : by_owner.items()) {
    parts.push_back(wording::listed(settings.get<std::vector<std::string>>()) + owner);
  }
  if (list.size() > max_named) parts.push_back(fmt::format("{} more", list.size() - max_named));
  return fmt::format("{}", fmt::join(parts, "; "));
}

std::string how_to_answer(const Json& guesses, std::size_t count) {
  const std::string overlay = string_at(guesses, {"overlay"});
  return fmt::format("answer {} {}", count == 1 ? "it" : "them",
                     overlay.empty() ? "with --set" : "in " + escape_controls(overlay));
}

}  // namespace

std::string guess_caveat(const Json& result, const GuessList& candidates,
                         const std::string& subject) {
  const Json& guesses = member_at(result, {"guesses"});
  const GuessList list = only_open(candidates, guesses);
  if (list.empty()) return "";
  return fmt::format(" {} rests on {}: {} ({}).", subject, list.size() == 1 ? "a guess" : "guesses",
                     guess_list_text(guesses, list), how_to_answer(guesses, list.size()));
}

std::string other_limits_caveat(const Json& result, const GuessList& named) {
  const Json& guesses = member_at(result, {"guesses"});
  std::vector<std::string> parts;
  for (const auto& [pointer, used] : member_at(guesses, {"busiest"}).items()) {
    if (parts.size() == 2 || std::ranges::count(named, pointer) > 0) continue;
    parts.push_back(fmt::format("{} ({} used)", guess_list_text(guesses, {pointer}),
                                wording::whole_percent(used.get<double>())));
  }
  if (parts.empty()) return "";
  return fmt::format(" {} limits may be lower in reality; the busiest {} {}.",
                     named.empty() ? "Guessed" : "Other guessed", parts.size() == 1 ? "is" : "are",
                     wording::listed(parts));
}

std::string load_caveat(const Json& result, const Json& limit) {
  const GuessList own = guesses_behind(limit);
  return guess_caveat(result, with_guessed_load(own, member_at(result, {"guesses"}))) +
         (member_at(limit, {"saturated"}) == true ? "" : other_limits_caveat(result, own));
}

std::string leading_caveat(const Json& result, const std::string& subject) {
  const Json& episodes = member_at(result, {"diagnosis", "episodes"});
  if (!episodes.empty()) return guess_caveat(result, guesses_behind(episodes[0]), subject);
  const Json& steady = member_at(result, {"diagnosis", "bottleneck"});
  const Json& busiest = member_at(result, {"bottlenecks", "all"});
  const GuessList own = guesses_behind(steady.is_null() && !busiest.empty() ? busiest[0] : steady);
  return guess_caveat(result, with_guessed_load(own, member_at(result, {"guesses"})), subject);
}

std::string open_guesses_text(const Json& guesses, bool listed) {
  const Json& open = member_at(guesses, {"open"});
  if (open.empty()) return "";
  std::string text = fmt::format("{} open {}", open.size(), open.size() == 1 ? "guess" : "guesses");
  if (!listed) return text + " (a single run with --verbose lists all)\n";
  text += fmt::format(" ({})\n", how_to_answer(guesses, open.size()));
  for (const auto& [pointer, value] : open.items()) {
    text += escape_controls(fmt::format("  {}: {},", Json(pointer).dump(), value.dump())) + "\n";
  }
  return text;
}

std::string fault_assumptions(const Json& result, const std::string& label, bool failed) {
  const Json& faults = member_at(result, {"faults"});
  const auto fault = std::find_if(faults.begin(), faults.end(), [&](const Json& each) {
    return string_at(each, {"label"}) == label;
  });
  const auto balances_target = [&](const Json& service) {
    return std::ranges::count(member_at(service, {"figures"}), Json("servers_lost")) > 0 &&
           std::ranges::count(member_at(service, {"upstream"}), Json(first_target(*fault))) > 0;
  };
  if (!failed && fault != faults.end() && fault->at("kind") == "deploy" &&
      std::ranges::any_of(member_at(result, {"services"}), balances_target))
    return " This assumes that the balancer learns at once of a draining node; a real one can take "
           "seconds, during which the node must still serve.";
  if (member_at(result, {"guesses"}).is_null() || fault == faults.end() ||
      wording::is_change(string_at(*fault, {"kind"})))
    return "";
  const Json& services = member_at(result, {"services"});
  const auto owner = [](const std::string& name) { return name.substr(0, name.find('/')); };
  const Json& hosts = member_at(*fault, {"hosts"});
  const std::string target = owner(first_target(*fault));
  if (!hosts.empty() && !services.contains(target) &&
      target != owner(hosts[0].get<std::string>())) {
    return " The placement of nodes is assumed: zones are not known from traces.";
  }
  const Json& assumed = member_at(result, {"guesses", "on_failure", target});
  if (assumed == "miss") {
    const bool answers = !failed && (fault->at("kind") == "delay" || fault->at("kind") == "slow");
    return answers
               ? ""
               : fmt::format(" This assumes that a failed read of {} counts as a miss.", target);
  }
  if (!failed || assumed != "error") return "";
  return fmt::format(R"( This assumes that calls to {} are required unless marked "optional".)",
                     target);
}

std::string processing_caveat(const Json& result, const std::string& consumer) {
  GuessList timeouts{service_pointer(consumer, "timeout")};
  for (const Json& called : member_at(result, {"services", consumer, "upstream"})) {
    timeouts.push_back(service_pointer(called.get<std::string>(), "timeout"));
  }
  return guess_caveat(result, timeouts, "Whether slow processing fails");
}

}  // namespace faultline
