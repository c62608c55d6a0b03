#include "sim/experiment/findings/harms.hpp"

#include <algorithm>
#include <set>

#include <fmt/format.h>

#include "sim/experiment/findings/result_view.hpp"
#include "sim/scenario/schema/builtin_metrics.hpp"
#include "sim/summary/wording.hpp"

namespace faultline {
namespace {

/// Reads a number or an estimate of a phase; null if there is none.
Json harm_reading(const Json& harm, const Json& phase, std::string path) {
  std::ranges::replace(path, '.', '/');
  const Json::json_pointer at("/" + path);
  if (!phase.contains(at)) return nullptr;
  const Json& value = phase[at].is_object() ? member_at(phase[at], {"value"}) : phase[at];
  if (!value.is_number()) return nullptr;
  const auto bound = [&](const char* key) {
    const Json& own = member_at(phase[at], {key});
    return (own.is_number() ? own : value).get<double>();
  };
  if (harm.contains("complement")) {
    return {{"value", 1 - bound("value")}, {"low", 1 - bound("high")}, {"high", 1 - bound("low")}};
  }
  // A percentile leaves out failed requests, so with many of them it is only a lower bound.
  const bool is_open =
      harm.contains("quantile") &&
      number_at(harm_reading({}, phase, "availability"), {"value"}) < number_at(harm, {"quantile"});
  return {
      {"value", value}, {"low", bound("low")}, {"high", is_open ? Json() : Json(bound("high"))}};
}

Json flag_reading(bool is_bad) {
  const int value = is_bad ? 1 : 0;
  return {{"value", value}, {"low", value}, {"high", value}};
}

/// Reads a harm of one workload or service, by title. `about` has what trials do not average.
Json readings_of_subject(const std::string& key, const Json& phase, const Json& about) {
  const Json& harm = declared_harms().at(key);
  const std::string title = harm_name(key);
  Json all = Json::object();
  if (harm.contains("risk")) {
    const std::string why = string_at(about, {"risks", harm["risk"]});
    if (about.contains("risks")) all[title] = flag_reading(!why.empty());
    if (!why.empty()) all[title]["why"] = why;
  } else if (key == "guaranteed") {
    const std::string reason = string_at(about, {"not_guaranteed"});
    const bool is_bad = about.contains("not_guaranteed") || !member_at(about, {"risks"}).empty();
    if (is_bad || about.contains(key)) all[title] = flag_reading(is_bad);
    if (!reason.empty()) all[title]["reason"] = reason;
  } else if (key == "counters") {
    for (const auto& [name, style] : member_at(about, {"metrics"}).items()) {
      if (member_at(style, {"headline"}) == true && member_at(style, {"better"}) == "less" &&
          style["type"] == "counter" && style["unit"] == "none" && !declared_harms().contains(name))
        all[harm_name(name)] = harm_reading(harm, phase, name);
    }
  } else if (harm.contains("by_kind") && member_at(phase, {"kinds"}).size() > 1) {
    for (const auto& [kind, own] : phase["kinds"].items()) {
      const std::string word = kind == "get" ? "read" : kind == "put" ? "write" : kind;
      all[fmt::format(fmt::runtime(string_at(harm, {"by_kind"})), word)] =
          harm_reading(harm, own, key);
    }
  } else {
    all[title] = harm_reading(harm, phase, key);
  }
  return all;
}

std::string worse_harm_text(const std::string& name, const Json& was, const Json& is) {
  const Json& harm = declared_harms().at(string_at(is, {"harm"}));
  if (harm.contains("risk")) {
    return fmt::format("risks {} since {}", wording::in_words(harm["risk"]),
                       string_at(is, {"why"}));
  }
  if (is.contains("reason")) return "loses the " + name + " since " + string_at(is, {"reason"});
  if (harm["kind"] == "guarantee")
    return (is["harm"] == "checks" ? "violates " : "loses the ") + name;
  return fmt::format("{} {} from {} to {}", harm.contains("falls") ? "lowers" : "raises", name,
                     harm_value_text(was), harm_value_text(is));
}

}  // namespace

std::string harm_name(const std::string& key, const std::string& of) {
  const std::string title = string_at(declared_harms(), {key, "title"});
  return (title.empty() ? wording::in_words(key) : title) + (of.empty() ? "" : " of " + of);
}

Json measure_harms(const Json& result, const std::string& latency_phase) {
  const Json& outline = result.contains("first_trial") ? result["first_trial"] : result;
  Json all = Json::object();
  for (const auto& entry : declared_harms().items()) {
    const auto add = [&](const std::string& name, const Json& reading) {
      if (!reading.is_null()) (all[name] = reading)["harm"] = entry.key();
    };
    const Json& harm = entry.value();
    const std::string group = string_at(harm, {"of"});
    for (const auto& [name, subject] : member_at(result, {group}).items()) {
      const Json& phase =
          member_at(subject, {"phases", harm["kind"] == "latency" ? latency_phase : "all"});
      if (group == "checks") {
        const std::string verdict = string_at(subject, {"verdict"});
        const double held = number_at(subject, {"held", "value"});
        if (verdict == "unknown" || (verdict.empty() && std::isnan(held))) continue;
        add(harm_name(name), flag_reading(verdict == "invalid" || held < 1));
      } else if (harm["kind"] == "cost") {
        // Every workload has the bill of the whole design, and a month is not made of outages.
        const Json& calm = member_at(subject, {"phases", "before"});
        const bool is_used = number_at(harm_reading({}, calm, "operations"), {"value"}) > 0;
        add(harm["title"], harm_reading(harm, is_used ? calm : phase, entry.key()));
        break;
      } else {
        const Json own = readings_of_subject(entry.key(), phase, member_at(outline, {group, name}));
        for (const auto& [title, each] : own.items())
          add(fmt::format("{} of {}", title, name), each);
      }
    }
  }
  return all;
}

std::vector<WorseHarm> worse_harms(const Json& before, const Json& after) {
  std::vector<WorseHarm> all;
  std::set<std::string> keys;
  for (const auto& [name, is] : after.items()) {
    const std::string key = is["harm"];
    const Json& harm = declared_harms().at(key);
    const Json& was = member_at(before, {name});
    const double low = number_at(harm.contains("falls") ? was : is, {"low"});
    const double high = number_at(harm.contains("falls") ? is : was, {"high"});
    const bool is_clear =
        low > high * harm.value("ratio", 1.0) && low - high > harm.value("gap", 0.0);
    // A loss shows that the design can lose data, however much trials differ.
    const bool newly_loses = harm["kind"] == "loss" && high == 0 && is["value"] > 0;
    if (!is_clear && !newly_loses) continue;
    // The strongest check comes first, and stands for the rest.
    if (keys.insert(key).second || key != "checks")
      all.push_back({harm["kind"], name, worse_harm_text(name, was, is)});
  }
  std::erase_if(all, [&](const WorseHarm& each) {
    return std::ranges::any_of(
        member_at(declared_harms(), {after[each.name]["harm"], "implied_by"}),
        [&](const Json& key) { return keys.contains(key); });
  });
  return all;
}

void keep_least_harms(Json& best, const Json& harms, const std::string& label) {
  for (const auto& [name, own] : harms.items()) {
    const bool falls = declared_harms().at(string_at(own, {"harm"})).contains("falls");
    const bool is_beaten = falls ? number_at(best, {name, "low"}) >= number_at(own, {"low"})
                                 : number_at(best, {name, "high"}) <= number_at(own, {"high"});
    if (!is_beaten && !own["high"].is_null()) (best[name] = own)["at"] = label;
  }
}

std::string harm_value_text(const Json& reading) {
  const std::string unit = string_at(declared_harms(), {reading["harm"], "unit"});
  const double value = reading["value"];
  if (unit == "duration") return value == 0 ? "0 s" : wording::duration(value);
  if (unit == "rate") return wording::rounded(value) + "/s";
  return unit == "fraction" ? wording::percent(value) : wording::number(value);
}

}  // namespace faultline
