#include "tools/faultline/chains/chain.hpp"

#include <algorithm>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "models/catalog.hpp"
#include "sim/core/plain_text.hpp"
#include "sim/experiment/refuse.hpp"
#include "sim/summary/look_up.hpp"

#include "tools/faultline/what_if/names.hpp"

namespace faultline::what_if {
namespace {

std::string name_in(const std::string& text) { return text.substr(0, text.find_first_of(":,+")); }

/// Whether a "+" between these texts joins two parts. Otherwise it belongs to a value.
bool joins_parts(const std::string& before, const std::string& after) {
  const std::size_t equals = before.rfind('=');
  if (equals == std::string::npos) return true;
  const std::string name = name_in(after);
  const bool is_word = !after.empty() && name.find_first_of("0123456789(") == std::string::npos;
  return (is_word && finite_number(before.substr(equals + 1))) || find_part(name);
}

std::vector<std::string> split_parts(const std::string& word) {
  std::vector<std::string> parts(1);
  for (std::size_t i = 0; i < word.size(); ++i) {
    if (word[i] == '+' && joins_parts(parts.back(), word.substr(i + 1)))
      parts.emplace_back();
    else
      parts.back() += word[i];
  }
  return parts;
}

/// Reads what follows the name of a part.
Link link_with(const Part& part, const std::string& typed) {
  Link link{part, in_lower_case(name_in(typed)), typed};
  const auto without_bare_values = [&](std::string text) {
    for (std::size_t mark = 0; (mark = text.find_last_of(":,")) != std::string::npos;) {
      const auto setting = part.setting_for(text.substr(mark + 1));
      if (!setting) break;
      link.settings.push_back(*setting);
      text.resize(mark);
    }
    return text;
  };
  const Word word = split_word(typed);
  const std::string head = without_bare_values(word.name);
  link.configuration = head.substr(std::min(head.size(), name_in(head).size() + 1));
  for (const std::string& each : word.settings) link.settings.push_back(without_bare_values(each));
  return link;
}

/// A link of the part that a name from the catalogue stands for.
Link usual_link(const std::string& name) { return link_of(name).value_or(Link()); }

/// Whether a part may come after the links of `chain`, which has no controllers. A part with the
/// role "end" stands for none.
bool may_follow(const Chain& chain, const Part& next) {
  const auto role_from_end = [&](std::size_t steps) {
    return steps <= chain.size() ? chain[chain.size() - steps].part.role : "clients";
  };
  const auto writes_through = [](const std::string& each) {
    return each.starts_with("write_policy=write");
  };
  const std::string last = role_from_end(1);
  // An application reads such a cache itself, and so makes the next call too.
  const bool is_aside = last == "cache" && role_from_end(2) == "application" &&
                        std::ranges::none_of(chain.back().settings, writes_through);
  if (next.role == "broker" && is_aside) return true;
  if (next.role == "end" &&
      std::ranges::any_of(chain, [](const Link& each) { return each.part.role == "cache"; }))
    return last == "store";
  // Only an application turns a write into a transaction.
  if (next.role == "store" &&
      !next.model->serves(next.model->make_parameters().get(), OperationKind::put))
    return is_aside || last == "application";
  if (last == "broker" && next["consumes"].is_string())
    return next["consumes"] == std::string(chain.back().part.model->name());
  return std::ranges::contains(catalogue()["roles"][last]["precedes"], Json(next.role));
}

Part end_of_chain() { return {"", "end", nullptr, {}}; }

/// Puts the parts into the usual order, adds those that are missing, and drops those that cannot
/// follow.
Chain repaired(Chain given) {
  const auto is_store = [](const Link& each) { return each.part.role == "store"; };
  for (Link& each : given) {
    if (each.part["before_another"].is_string() && std::ranges::count_if(given, is_store) > 1)
      each.part = usual_link(each.part["before_another"]).part;
  }
  Chain chain;
  const auto make_room_for = [&](const Part& next) {
    for (const Json& role : catalogue()["roles"]) {
      if (may_follow(chain, next) || !role.contains("usual")) continue;
      const Link usual = usual_link(role["usual"]);
      if (!may_follow(chain, usual.part)) continue;
      chain.push_back(usual);
      if (!may_follow(chain, next) && usual.part.role != "consumer") chain.pop_back();
    }
    return may_follow(chain, next);
  };
  std::erase_if(given, [](const Link& each) { return each.part["chains"] == false; });
  for (const auto& role : catalogue()["roles"].items()) {
    for (const Link& each : given) {
      if (each.part.role == role.key() && make_room_for(each.part)) chain.push_back(each);
    }
  }
  make_room_for(end_of_chain());
  const auto controller =
      std::ranges::find(given, "controller", [](const Link& each) { return each.part.role; });
  const auto scaled =
      std::ranges::find_if(chain, [](const Link& each) { return each.part["scales"] == true; });
  if (controller != given.end() && scaled != chain.end()) chain.insert(scaled, *controller);
  return chain;
}

std::string text_of(const Chain& chain) {
  std::vector<std::string> words;
  for (const Link& each : chain) words.push_back(each.typed);
  return fmt::format("{}", fmt::join(words, "+"));
}

Chain typed_chain(const std::string& word) {
  Chain chain;
  const std::vector<std::string> texts = split_parts(word);
  for (const std::string& text : texts) {
    const auto part = find_part(name_in(text));
    if (!part) {
      store_meant(name_in(text));  // It refuses a well-known store with the nearest one.
      refuse(word, text.empty() ? "a part is missing beside a + (as in lb+app+redis+postgres)"
                                : fmt::format("unknown part \"{}\" ({})", name_in(text),
                                              nearest_three(name_in(text), part_names())));
    }
    const bool is_cache = &text != &texts.back() && part->entry.contains("before_another");
    const Json& other = (*part)[is_cache ? "before_another" : "in_chain"];
    chain.push_back(link_with(other.is_null() ? *part : usual_link(other).part, text));
    if (is_cache) chain.back().part.entry["service"].update((*part)["as_cache"]);
  }
  return chain;
}

void name_services(Chain& chain) {
  for (auto link = chain.begin(); link != chain.end(); ++link) {
    const std::string stem = link->part.role == "store" ? "db" : link->service;
    link->service = stem;
    for (int n = 2; std::ranges::contains(chain.begin(), link, link->service, &Link::service); ++n)
      link->service = stem + std::to_string(n);
  }
}

}  // namespace

Word split_word(std::string text) {
  const std::size_t equals = text.find('=');
  Word word{text.substr(0, equals == std::string::npos ? equals : text.find_last_of(":,", equals))};
  if (word.name.ends_with(":default")) word.name.resize(word.name.rfind(':'));
  while (text.find('=', word.name.size()) != std::string::npos) {
    const std::size_t mark = text.find_last_of(":,", text.rfind('='));
    word.settings.insert(word.settings.begin(), text.substr(mark + 1));
    text.resize(mark);
  }
  return word;
}

std::string flaw_of(const Chain& chain) {
  Chain before;
  for (std::size_t i = 0; i < chain.size(); ++i) {
    const std::string name = name_in(chain[i].typed);
    if (chain[i].part["chains"] == false) {
      unknown_words().push_back(name);
      return fmt::format("{0} runs only by itself, or in the file that init {0} starts", name);
    }
    if (chain[i].part.role == "controller") {
      if (!scaled_by(chain, i)) return name + " must stand beside the app or worker that it scales";
      continue;
    }
    if (!may_follow(before, chain[i].part))
      return before.empty() ? name + " cannot come first"
                            : fmt::format("a request does not go from {} to {}",
                                          name_in(before.back().typed), name);
    before.push_back(chain[i]);
  }
  return may_follow(before, end_of_chain())
             ? ""
             : "something must follow " + name_in(before.back().typed);
}

bool has_several_parts(const std::string& word) { return split_parts(word).size() > 1; }

std::optional<Link> link_of(const std::string& word) {
  const auto part = find_part(name_in(word));
  return part ? std::optional(link_with(*part, word)) : std::nullopt;
}

Chain chain_of(const std::string& word, bool beside_chain) {
  Chain chain;
  if (has_several_parts(word)) {
    chain = typed_chain(word);
    if (const std::string flaw = flaw_of(chain); !flaw.empty())
      refuse(word, fmt::format("{} (try {})", flaw, text_of(repaired(chain))));
  } else if (const auto lone = link_of(word); lone && beside_chain) {
    if (lone->part["chains"] != false) chain = repaired(typed_chain(word));
  } else if (lone) {
    for (const auto& [service, name] : lone->part["alone"].items()) {
      chain.push_back(name == lone->part.name ? *lone : Link{usual_link(name).part, ""});
      chain.back().service = service;
    }
    return chain;
  }
  name_services(chain);
  return chain;
}

std::string chain_around(const std::string& word, const std::string& role) {
  const bool is_app = role == "application" || role == "server";
  return text_of(repaired(typed_chain(
      fmt::format("{}{}{}", is_app ? "" : "app+", word, role == "cache" ? "+postgres" : ""))));
}

std::optional<std::size_t> scaled_by(const Chain& chain, std::size_t position) {
  for (const std::size_t other : {position + 1, position - 1}) {
    if (other < chain.size() && chain[other].part["scales"] == true) return other;
  }
  return std::nullopt;
}

}  // namespace faultline::what_if
