// An episode in words: its harm and its trigger, then its cause.
#include "sim/findings/topics.hpp"

namespace faultline::findings {
namespace {

using summary::Event;

bool has_setting(const Event& event) { return !event.setting.empty(); }

Sentences stayed_down_text(const summary::StayedDown& of) {
  Sentences text =
      fmt::format("{} {}, but {}, which uses {}, stayed down: {}.", of.store,
                  of.store_outage > 0 ? "was back after " + wording::duration(of.store_outage)
                                      : "could still serve",
                  of.service, of.driver, of.because);
  if (!of.cured_outage.known()) return text;
  if (!of.is_cured) return text + fmt::format("It stays down even with {}.", of.cure);
  return text + fmt::format("With {}, {} is back after {}.", of.cure, of.service,
                            wording::duration(of.cured_outage));
}

class EpisodeWording {
 public:
  EpisodeWording(const Episode& episode, bool several)
      : episode_(episode),
        symptom_(episode.symptom),
        trigger_(episode.trigger),
        workload_(several && !episode.is(SymptomKind::lag) ? " for " + episode.of : "") {}

  Finding harm_finding() const {
    std::string text = harm() + aftermath();
    if (episode_.in_trials < episode_.trials)
      text = fmt::format("in {:g} of {:g} trials, {}", episode_.in_trials, episode_.trials, text);
    Finding found =
        located(wording::sentence(text),
                names_of(symptom_.kind).at(static_cast<std::size_t>(symptom_.kind)), episode_.of);
    for (const summary::SettingRef& each : episode_.settings) {
      if (found.setting.empty())
        found.setting = fmt::format("/{}/{}/{}", each.group, each.of, each.name);
    }
    if (episode_.no_failover) found.caveats = "There was no failover, since the fault ended first.";
    if (!episode_.limit) found.caveats += filled() + on_top() + remedy() + late_change();
    if (trigger_.datagrams) {
      found.caveats +=
          "Requests are datagrams here; over TCP (\"transport\": \"tcp\" in \"network\"), most "
          "would only be slower.";
    }
    if (trigger_.heavy_loss)
      found.caveats += "At such heavy loss, real clusters differed by tens of percentage points.";
    if (trigger_.kind == "start") found.caveats += "\"warmup\" leaves the start out.";
    found.caveats += guess_caveat(episode_.guesses) + assumptions_caveat(episode_.assumes);
    add_cause(found);
    if (errors_ || symptom_.outage > 0) found.chart = "availability";
    if (lag_) {
      found.chart = "metrics";
      found.metric = symptom_.metric;
    }
    return found;
  }

  Finding limit_finding(const Limit& limit) const {
    Finding found = located(bottleneck(limit), "load", limit.owner());
    if (!episode_.hot_partition) {
      const std::string held = holding_time(limit);
      const Sentences causes =
          wording::sentence(waste_clause(episode_)) + filled() + on_top() + meanwhile();
      (is_brief(found.harm + held + causes + remedy()) ? found.harm : found.aside) += held;
      found.harm += causes;
    }
    found.harm += remedy();
    return found;
  }

  std::string cause_without_limit(const char* they) const {
    if (stale_) return episode_.stale ? stale_source_text(*episode_.stale) + "." : "";
    if (episode_.limit) return "";
    const Delay& delay = episode_.delay;
    const auto kind = delay.kind;
    if (!delay.is_decisive()) return "";
    if (std::string cause = rollout_cause(delay); !cause.empty()) return cause;
    const bool is_silence = kind == DelayKind::unreachable || kind == DelayKind::coordination;
    if (trigger_.retransmitted && (is_silence || kind == DelayKind::network))
      return fmt::format("{} waited for TCP to retransmit lost packets.", they);
    // That a service is out while it fails over, or while it is the fault's target, goes unsaid.
    const bool is_known = (symptom_.outage > 0 && delay.at_target && !trigger_.kind.empty()) ||
                          trigger_.first_target().starts_with(delay.of + "/") ||
                          std::ranges::contains(events_, delay.of, &Event::service);
    // Nodes that are only slow are not out, so the wait for them is worth telling.
    const bool awaits_slow_nodes = kind == DelayKind::coordination && events_.empty() &&
                                   (trigger_.kind == "link" || trigger_.kind == "slow");
    if (is_known && !awaits_slow_nodes &&
        (is_silence || kind == DelayKind::error || kind == DelayKind::client))
      return "";
    if (errors_ || kind == DelayKind::unreachable) return wording::sentence(failure_text(delay));
    return fmt::format("{} spent {} of their time {}.", they,
                       delay.share > 0.5 ? "most" : wording::whole_percent(delay.share),
                       place_of_delay(delay));
  }

 private:
  Finding located(const Sentences& text, const std::string& chart, const std::string& of) const {
    return {text,  trigger_.kind == "start" ? Tone::plain : Tone::bad,
            chart, of,
            "",    std::pair(episode_.from, episode_.to)};
  }

  /// Only --verbose has the smaller causes, and a recovery for which there is no room.
  void add_cause(Finding& found) const {
    if (episode_.stayed_down) {
      found.cause = stayed_down_text(*episode_.stayed_down);
      found.aside = "In full: " + reasons_ + ".";
      return;
    }
    if (reasons_.empty()) {
      found.cause = cause_without_limit(episode_.rise ? "The slow requests" : "They");
      return;
    }
    const Sentences shards = blocked_shards_text(episode_, affected(""));
    found.cause = shards + main_cause_text(episode_, recovery());
    if (!is_brief(found.sentences())) found.cause = shards + main_cause_text(episode_, "");
    found.cause += second_cause_text(episode_);
    if (const std::string all = reasons_ + recovery() + "."; !found.cause.text().ends_with(all))
      found.aside = "In full: " + all;
  }

  bool is_untested() const { return trigger_.blame == Blame::untested; }

  std::string suspected(const std::string& trigger) const {
    return (trigger_.late ? "after " : "during ") + trigger + ", ";
  }

  Sentences filled() const {
    const auto& pool = episode_.filled;
    if (!pool || !(pool->capacity > 0)) return "";
    return fmt::format("Waiting requests took up the {} of {}{}, which shut out others.",
                       pool->noun, pool->of,
                       pool->settings.empty() ? "" : " (" + pool->settings[0].name + ")");
  }

  /// A change of members that had to wait for the end of the outage.
  std::string late_change() const {
    const auto event = std::ranges::find(events_, "reconfigure", &Event::setting);
    return reasons_.empty() || event == events_.end() ? "" : wording::sentence(event_text(*event));
  }

  std::string on_top() const {
    return episode_.metastable || !episode_.amplifier ? "" : "On top of that, " + amplifier() + ".";
  }

  /// The event that ended a failover, if that is what most requests waited for.
  std::string recovery() const {
    for (auto event = events_.rbegin(); event != events_.rend(); ++event) {
      double waited = 0;
      for (const summary::Cause& each : episode_.reasons) {
        const bool fails_over =
            each.reason == "detection" || each.reason == "election" || each.reason == "disk_stall";
        if (fails_over && each.service == event->service) waited += each.share;
        if (!fails_over && each.length > 0 && waited < 0.9) return "";
        if (has_setting(*event) && each.setting == event->setting) return "";
      }
      if (waited > 0.5 && episode_.times == 1) return "; " + event_text(*event);
    }
    return "";
  }

  std::string remedy() const {
    if (!episode_.remedy) return "";
    if (episode_.ended_by_promotion)
      return "It includes the wait for the operator, who acted at " +
             instant_text(episode_.remedy->from) + ".";
    const double took = episode_.to - episode_.remedy->from;
    return fmt::format("It ended {} {} at {}; whether that helped was not tested.",
                       took < 0.1 ? "at about the time of" : wording::duration(took) + " after",
                       change_text(*episode_.remedy), instant_text(episode_.remedy->from));
  }

  /// Why requests failed in a service whose nodes were being replaced; empty if they did not.
  std::string rollout_cause(const Delay& delay) const {
    const bool is_changed = wording::is_change(trigger_.kind) && !delay.of.empty() &&
                            trigger_.first_target() == delay.of;
    if (is_changed && delay.error == "unavailable" && trigger_.deploys_errors)
      return "The errors came from the new version.";
    const auto& stopped = episode_.stopped_nodes;
    if (stopped && stopped->all) {
      return fmt::format("All nodes of {} left service before the new ones started{}.", stopped->of,
                         trigger_.kind == "deploy" ? " (" + stopped->setting + ")" : "");
    }
    // The requests of direct callers are not counted.
    if (!stopped && !(is_changed && (delay.kind == DelayKind::unreachable ||
                                     delay.error.starts_with("connection"))))
      return "";
    return fmt::format("Nodes of {} were stopped while they had requests ({}).",
                       stopped ? stopped->of : delay.of, stopped ? stopped->setting : "drain");
  }

  /// "writes in eu-west-1"; `all` if no kind and no place was spared.
  std::string affected(const std::string& all) const {
    Names kinds;
    for (const std::string& kind : symptom_.kinds)
      kinds.push_back(wording::operations_of_kind(kind));
    return (kinds.empty() ? all : wording::listed(kinds)) +
           joined_by("in",
                     wording::listed(symptom_.sides.empty() ? symptom_.regions : symptom_.sides));
  }

  std::string when() const {
    const std::string from = instant_text(episode_.from);
    const std::string to = instant_text(episode_.to);
    // A backlog may drain while the run settles, where no episode follows it.
    const std::string end = lag_ ? "until the load stopped" : "until the run ended";
    if (episode_.times > 1 && is_moment_) return fmt::format(" between {} and {}", from, to);
    if (episode_.times > 1) {
      return fmt::format(" in {:g} stretches of {} in all{}", episode_.times,
                         wording::duration(episode_.length),
                         episode_.ongoing ? ", the last " + end : "");
    }
    if (episode_.ongoing && episode_.from_start && !lag_)
      return episode_.from < 1 ? " throughout the run" : " throughout the run after its warm-up";
    if (episode_.ongoing) return fmt::format(" from {} {}", from, end);
    return is_moment_ ? " at " + from : fmt::format(" from {} to {}", from, to);
  }

  /// What else failed. `narrow`: the outage is that of some kinds or places.
  std::string extent_of_outage(bool narrow) const {
    if (!symptom_.kinds.empty() && symptom_.regional_outage > symptom_.full_outage + 1)
      return fmt::format(" (of all requests there: {})",
                         wording::duration(symptom_.regional_outage));
    if (episode_.outage_elsewhere > 1) return "";
    if (errors_ && !symptom_.kinds.empty() && symptom_.kinds[0] != "put" &&
        symptom_.kinds[0] != "get")
      return fmt::format(" ({} of all requests failed meanwhile)",
                         wording::whole_percent(symptom_.value));
    if (narrow && symptom_.full_outage > 1)
      return fmt::format(" (of all requests: {})", wording::duration(symptom_.full_outage));
    const auto& [length, share] = symptom_.partial_before;
    if (!(length > std::max(2.0, symptom_.outage / 10))) return "";
    return fmt::format(" (after {} in which {} of requests failed)", wording::duration(length),
                       wording::whole_percent(share));
  }

  std::string outage_text(const std::string& trigger) const {
    std::string whom = affected("");
    if (!whom.empty() && !whom.starts_with(" ")) whom = " of " + whom;
    const double outages = symptom_.outages;
    double first_blamed = trigger_.from;
    for (const summary::Fault& each : trigger_.faults)
      first_blamed = std::fmin(first_blamed, each.from);
    const bool prolonged = outages == 1 && symptom_.outage > episode_.to - first_blamed + 5 &&
                           episode_.from + 5 < first_blamed;
    std::string text = fmt::format("{} an outage{}{} that lasted {}",
                                   is_untested() ? suspected(trigger) + "there was"
                                                 : trigger + (prolonged ? " prolonged" : " caused"),
                                   whom, workload_, wording::duration(symptom_.outage));
    text += extent_of_outage(!whom.empty());
    const double from = symptom_.outage_from.value_or(episode_.from);
    if (prolonged || (outages == 1 && from > trigger_.from + 5))
      text += fmt::format(", from {} on", instant_text(from));
    if (outages > 1) text += fmt::format(" (the longest of {:g})", outages);
    if (episode_.ongoing && errors_)
      text += outages > 1 ? "; the last one went on until the run ended" : ", until the run ended";
    if (episode_.outage_elsewhere > 1)
      text += ", and one of " + wording::duration(episode_.outage_elsewhere) + " elsewhere";
    return text;
  }

  std::string errors_text(const std::string& trigger) const {
    const double failures = symptom_.affected;
    const double timeouts = symptom_.timed_out;
    std::string count = wording::counted(failures, "request") + " failed";
    if (timeouts > 0.95 * failures) {
      count = wording::counted(timeouts, "request") + " timed out";
      if (failures - timeouts >= 1)
        count += " and " + wording::number(failures - timeouts) + " failed";
    } else if (timeouts >= 0.05 * failures) {
      count += " or timed out";
    }
    const bool has_phase = episode_.phase_served.known() && !is_moment_ && failures >= 3;
    if (has_phase) count += when();
    if (const std::string whom = affected(""); episode_.hit_other_kinds)
      count += ", among them all " + whom;
    else if (!whom.empty())
      count += (whom[0] == ' ' ? ", mostly" : ", mostly ") + whom;
    if (episode_.outage_elsewhere > 1)
      count +=
          ", and some clients had an outage of " + wording::duration(episode_.outage_elsewhere);
    else if (symptom_.full_outage > 1)
      count += ", and none was served for " + wording::duration(symptom_.full_outage);
    // A share of a moment says nothing.
    if (is_moment_ || failures < 3) {
      const char* const relation =
          trigger_.kind == "link" && episode_.to < trigger_.to ? "during " : "after ";
      return fmt::format("{}{}{}{}", trigger.empty() ? "" : relation + trigger + ", ", count,
                         workload_, when());
    }
    const std::string availability =
        wording::percent(episode_.phase_served.value_or(1 - symptom_.value));
    const std::string time = has_phase ? " from " + instant_text(episode_.phase_from) + " to " +
                                             instant_text(episode_.phase_to)
                                       : when();
    if (!trigger.empty() && !is_untested())
      return fmt::format("{} cut availability{} to {}{}: {}", trigger, workload_, availability,
                         time, count);
    std::string lead = trigger.empty() ? "" : suspected(trigger);
    if (trigger_.kind.empty() && episode_.run_has_faults) lead = "even without faults, ";
    return fmt::format("{}availability{} was {}{}: {}", lead, workload_, availability, time, count);
  }

  /// How slow, stale or late requests lie to their trigger.
  const char* relation() const {
    const std::string& fault = trigger_.kind;
    const bool never_heals =
        (fault == "partition" || fault == "link" || fault == "disk") && !trigger_.to.known();
    const bool lasts =
        (never_heals || (episode_.from + episode_.to) / 2 < trigger_.to) && fault != "change";
    const bool began_during = !wording::is_change(fault) && episode_.from + 1 < trigger_.to;
    const double beyond = episode_.to - trigger_.to;
    if ((lasts && lag_ && beyond > 0) ||
        ((lasts || began_during) && !lag_ && beyond > (stale_ ? 1 : 5)))
      return "during and after ";
    return lasts ? "during " : "after ";
  }

  std::string harm() const {
    const std::string trigger = trigger_text(trigger_, episode_.length);
    if (symptom_.outage > 0 && !episode_.hit_other_kinds) return outage_text(trigger);
    if (errors_) return errors_text(trigger);
    const std::string after = trigger.empty() ? "" : relation() + trigger + ", ";
    const double hit = symptom_.affected;
    if (lag_) {
      return fmt::format("{}{} was high{}, up to {}", after, symptom_.text, when(),
                         wording::duration(symptom_.value));
    }
    if (stale_) {
      return fmt::format("{}{} {} stale{}{}", after,
                         is_moment_ || hit < 3 ? wording::counted(hit, "read")
                                               : wording::percent(symptom_.value) + " of reads",
                         hit == 1 ? "was" : "were", workload_, when());
    }
    // A percentile that lies far below the slow requests would hide how long they waited.
    if (episode_.rise && 10 * episode_.rise->to > symptom_.value)
      return after + rise_clause(*episode_.rise, workload_);
    return fmt::format("{}{}{} {} slow{}{}, with a median of {} instead of {}", after,
                       wording::counted(hit, "request"), workload_, hit == 1 ? "was" : "were",
                       when(),
                       affected("").empty() ? "" : " (" + affected("those") + " were hit hardest)",
                       wording::duration(symptom_.value), wording::duration(symptom_.usual));
  }

  /// The factor is per request of the clients, and so comes on top of a surge.
  std::string amplifier() const {
    const auto [text, of, factor] = episode_.amplifier.value_or(Episode::Amplifier{});
    if (factor >= 100) return fmt::format("{} caused nearly all the load on {}", text, of);
    const std::string times = wording::rounded(factor, 2);
    if (!episode_.metastable)
      return fmt::format("{} multiplied the load on {} by {}", text, of, times);
    return fmt::format("{} kept the load on {} at {} the usual", text, of,
                       times == "2" ? "twice" : times + " times");
  }

  /// "db/1 was elected leader 2.40 s after the fault began"
  std::string event_text(const Event& event) const {
    if (!event.at.known() || (event.times > 5 && has_setting(event))) return with_setting(event);
    if (symptom_.outage == 0 || has_setting(event) || trigger_.faults.size() > 1)
      return "at " + instant_text(event.at) + ", " + with_setting(event);
    return fmt::format("{} {} after the fault began", event.text,
                       wording::duration(event.at - trigger_.from));
  }

  /// What the system did about a fault and so brought the limit about, such as a scale-in; or null.
  const Event* reaction() const {
    if (!episode_.limit || episode_.metastable || !errors_ || trigger_.fault.empty() ||
        wording::is_change(trigger_.kind) || !reasons_.empty())
      return nullptr;
    const auto event = std::ranges::find_if(events_, has_setting);
    return event == events_.end() ? nullptr : &*event;
  }

  /// Without a limit, the last change is what the episode ended with, or has lasted since.
  std::string aftermath() const {
    if (episode_.metastable) return "; it outlasted its trigger, since " + amplifier();
    // A caller that keeps doing something about the cause may be what turns it into harm.
    for (const Event& each : events_) {
      if (each.times > 5 && has_setting(each) && !reasons_.empty() && !episode_.causes.empty() &&
          episode_.causes[0].setting.empty() && episode_.causes[0].service != each.service)
        return "; " + with_setting(each);
    }
    if (!reasons_.empty() || episode_.stale) return "";
    if (const Event* event = reaction()) return "; " + event_text(*event);
    if (events_.empty() || episode_.limit) return "";
    // An election explains only one of many periods, but an event with a setting may explain all.
    const Event& last = events_.back();
    // A rebalance only follows from the loss of a consumer just before it.
    if (lag_ && last.setting == "assignor" && events_.size() > 1) {
      const Event& loss = events_[events_.size() - 2];
      if (loss.service == last.service && last.at - loss.at < 5) return "; " + event_text(loss);
    }
    if (episode_.times <= 2 && !has_setting(last) && last.times > 2)
      return fmt::format("; {}, the last of {:g} times", event_text(last), last.times);
    if (episode_.times <= 2 || has_setting(last)) return "; " + event_text(last);
    const auto cause = std::find_if(events_.rbegin(), events_.rend(), has_setting);
    if (cause == events_.rend() || !(last.times > 2)) return "";
    return fmt::format("; {}; {}, the last of {:g} times", event_text(*cause), event_text(last),
                       last.times);
  }

  Sentences bottleneck(const Limit& limit) const {
    if (const auto& hot = episode_.hot_partition) {
      const Sentences text = fmt::format(
          "The bottleneck is the partition {}: it gets about {} records/s, and only one consumer "
          "of {} can read it, at no more than {}/s.",
          hot->name, wording::rounded(hot->rate, 2), episode_.of,
          wording::rounded(hot->consumer_rate, 2));
      return text + "More consumers will not end that; spread its keys.";
    }
    Sentences text = wording::sentence(limit_clause(limit)) + limit_details(limit);
    if (limit.cold_factor > 1)
      text += fmt::format("New nodes were cold, and needed up to {:g} times the CPU (cold_for).",
                          limit.cold_factor);
    return text;
  }

  std::string holding_time(const Limit& limit) const {
    const Delay& held = episode_.delay;
    // The time between the statements of a transaction is not traced at a pooler.
    if (!held.kind || !(limit.capacity > 0) || limit.resource == "pinned_connections") return "";
    return fmt::format("{} holds its place for {}, {} of it {}.", limit.user ? "Each" : "A request",
                       wording::duration(held.seconds), wording::whole_percent(held.share),
                       place_of_delay(held));
  }

  std::string meanwhile() const {
    if (events_.empty() || reaction() != nullptr || !reasons_.empty()) return "";
    // With a limit, the first change that has a setting is what brought it about.
    const auto event = std::ranges::find_if(events_, has_setting);
    const Event& told = event != events_.end() ? *event : events_.back();
    // Only the last time of a recurring event is known.
    return "Meanwhile, " +
           (told.times > 1 && has_setting(told) ? with_setting(told) : event_text(told)) + ".";
  }

  const Episode& episode_;
  const summary::Symptom& symptom_;
  const summary::Trigger& trigger_;
  std::string workload_;
  const std::vector<Event>& events_ = episode_.events;
  bool errors_ = episode_.is(SymptomKind::errors);
  bool stale_ = episode_.is(SymptomKind::staleness);
  bool lag_ = episode_.is(SymptomKind::lag);
  bool is_moment_ = episode_.length < 0.1;
  std::string reasons_ = reasons_text(episode_);
};

}  // namespace

Findings findings_of_episode(const Episode& episode, bool several) {
  const EpisodeWording wording(episode, several);
  Findings found{identified(wording.harm_finding(), "episode", episode)};
  if (episode.limit)
    found.push_back(identified(wording.limit_finding(*episode.limit), "episode_limit", episode));
  return found;
}

std::string episode_text(const Episode& episode) {
  Sentences all;
  for (const Finding& each : findings_of_episode(episode, false)) all += each.sentences();
  return all.text();
}

std::string waste_clause(const Episode& episode) {
  if (!(episode.wasted > 0.25)) return "";
  return fmt::format(
      "its queue stayed full of requests that had already timed out, which took {} of its work",
      wording::whole_percent(episode.wasted));
}

std::string delay_text(const Episode& episode, const char* they) {
  return EpisodeWording(episode, false).cause_without_limit(they);
}

}  // namespace faultline::findings
