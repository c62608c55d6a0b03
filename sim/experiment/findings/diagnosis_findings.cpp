#include "sim/experiment/findings/diagnosis_findings.hpp"

#include <algorithm>
#include <cmath>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "sim/experiment/findings/diagnosis_view.hpp"
#include "sim/experiment/findings/guess_caveats.hpp"
#include "sim/experiment/findings/no_cost.hpp"
#include "sim/experiment/findings/result_view.hpp"
#include "sim/experiment/findings/shard_findings.hpp"
#include "sim/experiment/findings/trigger_wording.hpp"
#include "sim/summary/wording.hpp"

namespace faultline {
namespace {

/// Where time went: "on the network to db".
std::string place_of_delay(const Json& delay) {
  const std::string kind = string_at(delay, {"kind"});
  const std::string of = string_at(delay, {"of"});
  const std::string noun = string_at(delay, {"noun"});
  if (kind == "network") return "on the network to " + of;
  if (kind == "wait") return fmt::format("waiting for the {} of {}", noun, of);
  const char* const guessed =
      delay.contains("rests_on") ? " (this rests on its guessed cpu_fraction)" : "";
  if (kind == "work") return fmt::format("on the {} of {}{}", noun, of, guessed);
  if (kind == "timer") {
    return fmt::format("in {} {} in {}{}", noun.find_first_of("aeiou") == 0 ? "an" : "a", noun, of,
                       guessed);
  }
  if (kind == "coordination") return fmt::format("in {}, waiting for other nodes", of);
  if (kind == "unreachable") return fmt::format("waiting for {}, which did not answer", of);
  return kind == "client" ? "in the client, between attempts" : "in " + of;
}

bool has_setting(const Json& event) { return event.at("setting") != ""; }

/// Of an event or a reason.
std::string with_setting(const Json& event) {
  return string_at(event, {"text"}) +
         (has_setting(event) ? " (" + string_at(event, {"setting"}) + ")" : "");
}

class EpisodeWording {
 public:
  EpisodeWording(const Json& result, const Json& episode, bool several)
      : result_(result),
        episode_(episode),
        symptom_(episode.at("symptom")),
        trigger_(episode.at("trigger")),
        kind_(string_at(symptom_, {"kind"})),
        workload_(several && kind_ != "lag" ? " for " + string_at(episode, {"of"}) : "") {}

  std::vector<Finding> findings() const {
    const bool at_start = string_at(trigger_, {"kind"}) == "start";
    std::string text = harm() + aftermath();
    if (number_at(episode_, {"in_trials"}) < number_at(episode_, {"trials"})) {
      text = fmt::format("in {:g} of {:g} trials, {}", number_at(episode_, {"in_trials"}),
                         number_at(episode_, {"trials"}), text);
    }
    Finding first{wording::sentence(text), at_start ? Finding::Tone::plain : Finding::Tone::bad,
                  kind_, string_at(episode_, {"of"})};
    first.cause = reasons_.empty() ? cause_without_limit()
                                   : blocked_shards_text(episode_, affected("")) +
                                         "Cause: " + reasons_ + recovery() + ".";
    if (const Json& settings = member_at(episode_, {"settings"}); !settings.empty()) {
      first.setting = fmt::format("/{}/{}/{}", string_at(settings[0], {"group"}),
                                  string_at(settings[0], {"of"}), string_at(settings[0], {"name"}));
    }
    const Json& limit = episode_.at("limit");
    if (member_at(episode_, {"no_failover"}) == true)
      first.caveats = " There was no failover, since the fault ended first.";
    if (limit.is_null()) first.caveats += filled() + on_top() + remedy() + late_change();
    if (member_at(trigger_, {"datagrams"}) == true) {
      first.caveats +=
          " Requests are datagrams here; over TCP (\"transport\": \"tcp\" in \"network\"), most "
          "would only be slower.";
    }
    if (member_at(trigger_, {"heavy_loss"}) == true)
      first.caveats += " At such heavy loss, real clusters differed by tens of percentage points.";
    if (at_start) first.caveats += " \"warmup\" leaves the start out.";
    first.caveats += guess_caveat(result_, guesses_behind(episode_)) +
                     assumptions_caveat(episode_.value("assumes", std::vector<std::string>()));
    if (kind_ == "errors" || outage() > 0) first.chart = "availability";
    if (kind_ == "lag") {
      first.chart = "metrics";
      first.metric = string_at(symptom_, {"metric"});
    }
    first.time = {number_at(episode_, {"from"}), number_at(episode_, {"to"})};
    if (limit.is_null()) return {first};
    return {first,
            {bottleneck() + remedy(), first.tone, "load",
             limit.at("resource") == "link" ? "" : string_at(limit, {"of"}), "", first.time}};
  }

 private:
  double outage() const { return number_at(symptom_, {"outage"}); }
  bool ongoing() const { return episode_.at("ongoing") == true; }
  bool metastable() const { return episode_.at("metastable") == true; }

  bool is_untested() const { return member_at(trigger_, {"blame"}) == "untested"; }

  std::string filled() const {
    const Json& pool = member_at(episode_, {"filled"});
    if (!(number_at(pool, {"capacity"}) > 0)) return "";
    const Json& settings = pool.at("settings");
    return fmt::format(" Waiting requests took up the {} of {}{}, which shut out others.",
                       string_at(pool, {"noun"}), string_at(pool, {"of"}),
                       settings.empty() ? "" : " (" + string_at(settings[0], {"name"}) + ")");
  }

  /// A change of members that had to wait for the end of the outage.
  std::string late_change() const {
    for (const Json& event : episode_.at("events")) {
      if (!reasons_.empty() && event.at("setting") == "reconfigure")
        return " " + wording::sentence(event_text(event));
    }
    return "";
  }

  std::string on_top() const {
    if (metastable() || episode_.at("amplifier").is_null()) return "";
    return " On top of that, " + amplifier("raised", "to") + ".";
  }

  /// The event that ended a failover, if that is what most requests waited for.
  std::string recovery() const {
    const Json& events = episode_.at("events");
    for (auto event = events.rbegin(); event != events.rend(); ++event) {
      double waited = 0;
      for (const Json& each : episode_.at("reasons")) {
        const Json& reason = each.at("reason");
        const bool fails_over =
            reason == "detection" || reason == "election" || reason == "disk_stall";
        if (fails_over && each.at("service") == event->at("service"))
          waited += number_at(each, {"share"});
        if (!fails_over && number_at(each, {"length"}) > 0 && waited < 0.9) return "";
        if (has_setting(each) && each.at("setting") == event->at("setting")) return "";
      }
      if (waited > 0.5 && number_at(episode_, {"times"}) == 1) return "; " + event_text(*event);
    }
    return "";
  }

  std::string remedy() const {
    const Json& change = member_at(episode_, {"remedy"});
    if (change.is_null()) return "";
    const double at = number_at(change, {"from"});
    const double took = number_at(episode_, {"to"}) - at;
    return fmt::format(" It ended {} {} at {}; whether that helped was not tested.",
                       took < 0.1 ? "at about the time of" : wording::duration(took) + " after",
                       change_text(change), instant_text(at));
  }

  /// Why requests failed in a service whose nodes were being replaced; empty if they did not.
  std::string rollout_cause(const Json& delay) const {
    const std::string of = string_at(delay, {"of"});
    const std::string kind = string_at(trigger_, {"kind"});
    const std::string error = string_at(delay, {"error"});
    const bool is_changed = wording::is_change(kind) && !of.empty() && first_target(trigger_) == of;
    if (is_changed && error == "unavailable" && trigger_.contains("deploys_errors"))
      return "The errors came from the new version.";
    const Json& stopped = member_at(episode_, {"stopped_nodes"});
    if (member_at(stopped, {"all"}) == true) {
      return fmt::format("All nodes of {} left service before the new ones started{}.",
                         string_at(stopped, {"of"}),
                         kind == "deploy" ? " (" + string_at(stopped, {"setting"}) + ")" : "");
    }
    const auto cut_off = [](const std::string& service, const std::string& setting) {
      return fmt::format("Nodes of {} were stopped while they had requests ({}).", service,
                         setting);
    };
    if (!stopped.is_null())
      return cut_off(string_at(stopped, {"of"}), string_at(stopped, {"setting"}));
    // The requests of direct callers are not counted.
    const bool was_reset =
        string_at(delay, {"kind"}) == "unreachable" || error.starts_with("connection");
    return is_changed && was_reset ? cut_off(of, "drain") : "";
  }

  /// "writes in eu-west-1"; `all` if no kind and no region was spared.
  std::string affected(const std::string& all) const {
    std::vector<std::string> kinds;
    for (const Json& kind : symptom_.at("kinds"))
      kinds.push_back(wording::operations_of_kind(kind));
    const auto regions = symptom_.at("regions").get<std::vector<std::string>>();
    return (kinds.empty() ? all : wording::listed(kinds)) +
           (regions.empty() ? "" : " in " + wording::listed(regions));
  }

  std::string when() const {
    const double times = number_at(episode_, {"times"});
    const std::string length = wording::duration(number_at(episode_, {"length"}));
    const std::string from = instant_text(number_at(episode_, {"from"}));
    // A backlog may drain while the run settles, where no episode follows it.
    const std::string end = kind_ == "lag" ? "until the load stopped" : "until the run ended";
    if (times > 1 && number_at(episode_, {"length"}) < 0.1)
      return fmt::format(" between {} and {}", from, instant_text(number_at(episode_, {"to"})));
    if (times > 1) {
      return fmt::format(" in {:g} stretches of {} in all{}", times, length,
                         ongoing() ? ", the last " + end : "");
    }
    if (ongoing()) return fmt::format(" from {} {}", from, end);
    if (number_at(episode_, {"length"}) < 0.1) return " at " + from;
    return fmt::format(" from {} to {}", from, instant_text(number_at(episode_, {"to"})));
  }

  /// What else failed. `narrow`: the outage is that of some kinds or regions.
  std::string extent_of_outage(bool narrow) const {
    const double full = number_at(symptom_, {"full_outage"});
    const double regional = number_at(symptom_, {"regional_outage"});
    if (!symptom_.at("kinds").empty() && regional > full + 1)
      return fmt::format(" (of all requests there: {})", wording::duration(regional));
    if (narrow && full > 1) return fmt::format(" (of all requests: {})", wording::duration(full));
    const double before = number_at(symptom_, {"partial_before", "length"});
    if (!(before > std::max(2.0, outage() / 10))) return "";
    return fmt::format(" (after {} in which {} of requests failed)", wording::duration(before),
                       wording::whole_percent(number_at(symptom_, {"partial_before", "share"})));
  }

  std::string outage_text(const std::string& trigger) const {
    std::string whom = affected("");
    if (!whom.empty() && !whom.starts_with(" ")) whom = " of " + whom;
    const double outages = number_at(symptom_, {"outages"});
    double first_blamed = number_at(trigger_, {"from"});
    for (const Json& each : member_at(trigger_, {"faults"}))
      first_blamed = std::min(first_blamed, number_at(each, {"from"}));
    const bool prolonged = outages == 1 &&
                           outage() > number_at(episode_, {"to"}) - first_blamed + 5 &&
                           number_at(episode_, {"from"}) + 5 < first_blamed;
    std::string text = fmt::format("{} an outage{}{} that lasted {}",
                                   is_untested() ? "during " + trigger + ", there was"
                                                 : trigger + (prolonged ? " prolonged" : " caused"),
                                   whom, workload_, wording::duration(outage()));
    text += extent_of_outage(!whom.empty());
    const double from = symptom_.value("outage_from", number_at(episode_, {"from"}));
    if (prolonged || (outages == 1 && from > number_at(trigger_, {"from"}) + 5))
      text += fmt::format(", from {} on", instant_text(from));
    if (outages > 1) text += fmt::format(" (the longest of {:g})", outages);
    if (!ongoing() || kind_ != "errors") return text;
    return text + (outages > 1 ? "; the last one went on" : ",") + " until the run ended";
  }

  std::string errors_text(const std::string& trigger) const {
    const double failures = number_at(symptom_, {"affected"});
    const double timeouts = number_at(symptom_, {"timed_out"});
    std::string count = wording::counted(failures, "request") + " failed";
    if (timeouts > 0.95 * failures) {
      count = wording::counted(timeouts, "request") + " timed out";
      if (failures - timeouts >= 1)
        count += " and " + wording::number(failures - timeouts) + " failed";
    } else if (timeouts >= 0.05 * failures) {
      count += " or timed out";
    }
    if (const std::string whom = affected(""); !whom.empty())
      count += ", mostly" + std::string(whom[0] == ' ' ? "" : " ") + whom;
    // A share of a moment says nothing.
    if (number_at(episode_, {"length"}) < 0.1 || failures < 3) {
      const bool lasts = string_at(trigger_, {"kind"}) == "link" &&
                         number_at(episode_, {"to"}) < number_at(trigger_, {"to"});
      const char* const relation = lasts ? "during " : "after ";
      return fmt::format("{}{}{}{}", trigger.empty() ? "" : relation + trigger + ", ", count,
                         workload_, when());
    }
    const std::string availability = wording::percent(1 - number_at(symptom_, {"value"}));
    if (!trigger.empty() && !is_untested()) {
      return fmt::format("{} cut availability{} to {}{}: {}", trigger, workload_, availability,
                         when(), count);
    }
    std::string lead = trigger.empty() ? "" : "during " + trigger + ", ";
    if (trigger_.is_null() && !member_at(result_, {"faults"}).empty())
      lead = "even without faults, ";
    return fmt::format("{}availability{} was {}{}: {}", lead, workload_, availability, when(),
                       count);
  }

  std::string harm() const {
    const std::string trigger = trigger_text(trigger_, number_at(episode_, {"length"}));
    const double middle = (number_at(episode_, {"from"}) + number_at(episode_, {"to"})) / 2;
    const std::string fault = string_at(trigger_, {"kind"});
    const bool never_heals = (fault == "partition" || fault == "link" || fault == "disk") &&
                             member_at(trigger_, {"to"}).is_null();
    const bool lasts = (never_heals || middle < number_at(trigger_, {"to"})) &&
                       !string_at(trigger_, {"kind"}).starts_with("change");
    const char* relation = lasts ? "during " : "after ";
    const double beyond = number_at(episode_, {"to"}) - number_at(trigger_, {"to"});
    const bool began_during = !wording::is_change(fault) &&
                              number_at(episode_, {"from"}) + 1 < number_at(trigger_, {"to"});
    if ((lasts && kind_ == "lag" && beyond > 0) ||
        ((lasts || began_during) && kind_ == "staleness" && beyond > 1)) {
      relation = "during and after ";
    }
    const std::string after = trigger.empty() ? "" : relation + trigger + ", ";
    const double value = number_at(symptom_, {"value"});
    if (outage() > 0) return outage_text(trigger);
    if (kind_ == "errors") return errors_text(trigger);
    if (kind_ == "lag") {
      return fmt::format("{}{} was high{}, up to {}{}", after, string_at(symptom_, {"text"}),
                         when(), wording::duration(value), ongoing() ? " by then" : "");
    }
    if (kind_ == "staleness") {
      const double stale = number_at(symptom_, {"affected"});
      const bool is_moment = number_at(episode_, {"length"}) < 0.1 || stale < 3;
      return fmt::format(
          "{}{} {} stale{}{}", after,
          is_moment ? wording::counted(stale, "read") : wording::percent(value) + " of reads",
          stale == 1 ? "was" : "were", workload_, when());
    }
    const double slow = number_at(symptom_, {"affected"});
    const std::string amount =
        number_at(episode_, {"length"}) < 0.1
            ? wording::counted(slow, "request")
            : wording::whole_percent(slow / number_at(symptom_, {"operations"})) + " of requests";
    const std::string hardest =
        affected("").empty() ? "" : " (" + affected("those") + " were hit hardest)";
    return fmt::format("{}{}{} took about {} instead of {}{}{}", after, amount, workload_,
                       wording::duration(value), wording::duration(number_at(symptom_, {"usual"})),
                       when(), hardest);
  }

  /// `verb`: "kept" or "raised"; `preposition`: "at" or "to".
  std::string amplifier(const char* verb, const char* preposition) const {
    const Json& of = episode_.at("amplifier");
    const double factor = number_at(of, {"factor"});
    if (factor >= 100) {
      return fmt::format("{} caused nearly all the load on {}", string_at(of, {"text"}),
                         string_at(of, {"of"}));
    }
    const std::string times = wording::rounded(factor, 2);
    return fmt::format("{} {} the load on {} {} {} the usual", string_at(of, {"text"}), verb,
                       string_at(of, {"of"}), preposition,
                       times == "2" ? "twice" : times + " times");
  }

  /// "db/1 was elected leader 2.40 s after the fault began"
  std::string event_text(const Json& event) const {
    std::string text = with_setting(event);
    const double at = number_at(event, {"at"});
    if (std::isnan(at)) return text;
    if (outage() == 0 || has_setting(event) || member_at(trigger_, {"faults"}).size() > 1) {
      return "at " + instant_text(at) + ", " + text;
    }
    return fmt::format("{} {} after the fault began", text,
                       wording::duration(at - number_at(trigger_, {"from"})));
  }

  /// What the system did about a fault and so brought the limit about, such as a scale-in; or null.
  const Json* reaction() const {
    if (episode_.at("limit").is_null() || metastable() || kind_ != "errors" ||
        string_at(trigger_, {"fault"}).empty() ||
        wording::is_change(string_at(trigger_, {"kind"})) || !reasons_.empty())
      return nullptr;
    const Json& events = episode_.at("events");
    const auto event = std::ranges::find_if(events, has_setting);
    return event == events.end() ? nullptr : &*event;
  }

  /// Without a limit, the last change is what the episode ended with, or has lasted since.
  std::string aftermath() const {
    if (metastable()) return "; it outlasted its trigger, since " + amplifier("kept", "at");
    if (!reasons_.empty() || !episode_.at("stale").is_null()) return "";
    const Json& events = episode_.at("events");
    if (const Json* event = reaction()) return "; " + event_text(*event);
    if (events.empty() || !episode_.at("limit").is_null()) return "";
    // Of many stretches, an election explains only one; what has a setting may explain all.
    const bool repeats = number_at(episode_, {"times"}) > 2 && events.back().at("setting") == "";
    if (!repeats) return "; " + event_text(events.back());
    const auto cause = std::find_if(events.rbegin(), events.rend(), has_setting);
    const double times = number_at(events.back(), {"times"});
    if (cause == events.rend() || !(times > 2)) return "";
    return fmt::format("; {}; {}, the last of {:g} times", event_text(*cause),
                       event_text(events.back()), times);
  }

  std::string bottleneck() const {
    if (std::string hot = hot_partition_text(result_, episode_); !hot.empty()) return hot;
    const Json& limit = episode_.at("limit");
    const Json& held = episode_.at("delay");
    const bool has_room = number_at(limit, {"capacity"}) > 0 &&
                          number_at(limit, {"refused"}) == 0 &&
                          number_at(limit, {"utilisation"}) < 0.85;
    std::string text = (has_room ? "The longest wait is at " : "The bottleneck is ") +
                       qualified_limit_text(result_, limit) + "." +
                       hot_shard_text(result_, string_at(limit, {"of"})) + heavy_user_text(limit);
    if (const double cold = number_at(limit, {"cold_factor"}); cold > 1) {
      text += fmt::format(" New nodes were cold, and needed up to {:g} times the CPU (cold_for).",
                          cold);
    }
    if (!held.is_null() && number_at(limit, {"capacity"}) > 0) {
      text += fmt::format(" {} holds its place for {}, {} of it {}.",
                          member_at(limit, {"user"}).is_null() ? "A request" : "Each",
                          wording::duration(number_at(held, {"seconds"})),
                          wording::whole_percent(number_at(held, {"share"})), place_of_delay(held));
    }
    text += on_top();
    // With a limit, the first change that has a setting is what brought it about.
    const Json& events = episode_.at("events");
    const auto event = std::ranges::find_if(events, has_setting);
    if (!events.empty() && reaction() == nullptr && reasons_.empty()) {
      text += " Meanwhile, " + event_text(event != events.end() ? *event : events.back()) + ".";
    }
    return text;
  }

  std::string cause_without_limit() const {
    if (kind_ == "staleness") {
      return episode_.at("stale").is_null() ? "" : stale_source_text(episode_.at("stale")) + ".";
    }
    if (!episode_.at("limit").is_null()) return "";
    const Json& delay = episode_.at("delay");
    const std::string kind = string_at(delay, {"kind"});
    const std::string of = string_at(delay, {"of"});
    const bool explained = !trigger_.is_null() || !episode_.at("events").empty();
    if (delay.is_null() || kind == "unexplained" || number_at(delay, {"share"}) < 0.4) {
      return explained ? "" : "No cause was found.";
    }
    if (std::string cause = rollout_cause(delay); !cause.empty()) return cause;
    if (member_at(trigger_, {"retransmitted"}) == true &&
        (kind == "network" || kind == "unreachable" || kind == "coordination")) {
      return "They waited for TCP to retransmit lost packets.";
    }
    // That a service is out while it fails over, or while it is the fault's target, goes unsaid.
    const bool is_known = (outage() > 0 && member_at(delay, {"at_target"}) == true) ||
                          first_target(trigger_).starts_with(of + "/") ||
                          std::ranges::any_of(episode_.at("events"), [&](const Json& event) {
                            return event.at("service") == of;
                          });
    const bool is_out =
        kind == "unreachable" || kind == "error" || kind == "coordination" || kind == "client";
    if (is_out && is_known) return "";
    if (kind_ == "errors" || kind == "unreachable") return wording::sentence(failure_text(delay));
    return fmt::format("They spent {} of their time {}.",
                       wording::whole_percent(number_at(delay, {"share"})), place_of_delay(delay));
  }

  const Json& result_;
  const Json& episode_;
  const Json& symptom_;
  const Json& trigger_;
  std::string kind_;
  std::string workload_;
  std::string reasons_ = reasons_text(episode_);
};

}  // namespace

std::string conflicts_text(const Json& diagnosis, const std::string& workload) {
  for (const Json& conflicts : member_at(diagnosis, {"conflicts"})) {
    if (string_at(conflicts, {"of"}) != workload) continue;
    const std::string text =
        " Conflicts aborted " + wording::counted(number_at(conflicts, {"affected"}), "request");
    const Json& verdict = conflicts.at("verdict");
    if (verdict.is_null()) return text + ".";
    const std::string noun = string_at(verdict, {"noun"});
    return fmt::format("{}, {} of them {} {}.", text,
                       wording::whole_percent(number_at(verdict, {"share"})),
                       noun.empty() ? "in" : "at the " + noun + " of", string_at(verdict, {"of"}));
  }
  return "";
}

std::string stale_source_text(const Json& stale) {
  if (stale.is_null()) return "";
  const double share = number_at(stale, {"share"});
  const std::string all = share == 1 ? "All" : wording::whole_percent(std::min(share, 0.99));
  const std::string source = string_at(stale, {"source"});
  const std::string service = string_at(stale, {"of"});
  const std::string node = string_at(stale, {"node"});
  if (source == "lost_writes") {
    return fmt::format("{} of them missed writes that {} rolled back", all, service);
  }
  if (source == "dirty_reads") {
    return fmt::format(
        "{} of them followed dirty reads: {} had shown unacknowledged writes, and then lost them",
        all, service);
  }
  if (source == "clock") {
    return fmt::format("{} of them missed writes that {} rolled back because clocks differed", all,
                       service);
  }
  std::string text = all + " came from ";
  if (source == "cache") {
    text += service == "cache" ? "the cache" : "the cache " + service;
    if (const std::string store = string_at(stale, {"filled_from"}); !store.empty()) {
      text += ", and others from the replicas of " + store + " that fill it";
    }
  } else if (source == "deposed_leader") {
    text += node.empty() ? "deposed leaders of " + service : "the deposed leader " + node;
  } else {
    text += node.empty() ? "replicas of " + service : "the replica " + node;
  }
  if (const double lag = number_at(stale, {"lag"}); lag > 0) {
    text += ", with the slowest replica " + wording::duration(lag) + " behind on average";
  }
  if (const std::string why = string_at(stale, {"because"}); !why.empty()) text += ": " + why;
  if (member_at(stale, {"unacknowledged"}) == true)
    text += "; nearly all missed only unacknowledged writes that other reads had shown";
  const Json& guarantee = member_at(stale, {"guarantee"});
  if (guarantee == "read_your_writes") text += "; users missed their own writes";
  if (guarantee == "monotonic_reads") text += "; users saw data go back in time";
  return text;
}

std::string failure_text(const Json& delay) {
  const std::string kind = string_at(delay, {"kind"});
  const std::string of = string_at(delay, {"of"});
  if (!(number_at(delay, {"share"}) >= 0.4) || kind == "unexplained") return "";
  if (kind == "unreachable") return fmt::format("requests to {} got no answer", of);
  if (kind == "error") {
    return fmt::format("the error came from {}: {}", of,
                       wording::in_words(string_at(delay, {"error"})));
  }
  if (kind != "refusal") return "requests ran out of time " + place_of_delay(delay);
  return fmt::format("the {} of {} refused the requests", string_at(delay, {"noun"}), of);
}

std::string reasons_text(const Json& episode) {
  constexpr std::size_t max_reasons = 3;
  constexpr double min_share = 0.1;
  std::vector<Json> reasons;  // reads and writes may have one reason, and two settings
  for (const Json& each : member_at(episode, {"reasons"})) {
    if (reasons.empty() || reasons.back()["text"] != each.at("text") ||
        !each.at("length").is_null()) {
      reasons.push_back(each);
      continue;
    }
    Json& both = reasons.back();
    both["setting"] = string_at(both, {"setting"}) +
                      (has_setting(both) && has_setting(each) ? ", " : "") +
                      string_at(each, {"setting"});
    both["share"] = number_at(both, {"share"}) + number_at(each, {"share"});
  }
  std::vector<std::string> clauses;
  for (const Json& each : reasons) {
    const double share = number_at(each, {"share"});
    if (share >= 0.9) return with_setting(each);
    if (const double length = number_at(each, {"length"}); length > 0) {
      clauses.push_back(fmt::format("{}for {}, {}", clauses.empty() ? "" : "then ",
                                    wording::duration(length), with_setting(each)));
    } else if ((share >= (has_setting(each) ? min_share / 2 : min_share) ||
                each.at("reason") == "no_candidate") &&
               clauses.size() < max_reasons) {
      clauses.push_back(fmt::format("for {}{}, {}", wording::whole_percent(share),
                                    clauses.empty() ? " of the requests hit" : "",
                                    with_setting(each)));
    }
  }
  return fmt::format("{}", fmt::join(clauses, "; "));
}

std::vector<Finding> findings_of_episode(const Json& result, const Json& episode, bool several) {
  return EpisodeWording(result, episode, several).findings();
}

std::string episode_text(const Json& result, const Json& episode) {
  std::vector<std::string> sentences;
  for (const Finding& each : findings_of_episode(result, episode, false))
    sentences.push_back(each.text());
  return fmt::format("{}", fmt::join(sentences, " "));
}

}  // namespace faultline
