#include "sim/findings/comparison/comparison.hpp"

#include <algorithm>
#include <array>
#include <cctype>
#include <cmath>
#include <numeric>
#include <ranges>
#include <set>
#include <utility>

#include <fmt/ranges.h>

#include "sim/findings/comparison/guarantees.hpp"
#include "sim/findings/comparison/products.hpp"
#include "sim/findings/comparison/rows.hpp"
#include "sim/findings/page_parts.hpp"
#include "sim/findings/topics.hpp"

namespace faultline::findings {
namespace {

using summary::Significance;

/// Makes a run's finding begin with "In `where`".
void place_in(Finding& finding, const std::string& where) {
  std::string& first = finding.harm.all.front();
  first = placed_in(where, first);
}

/// Two texts tell the same if only their numbers differ.
std::string without_numbers(std::string text) {
  std::erase_if(text, [](char each) { return std::string_view("0123456789.,").contains(each); });
  return text;
}

/// What some runs gain and pay beside the others.
struct TradeOff {
  struct Item {
    std::string metric;  ///< the title of its row
    Measured from, to;
    std::string predicate;
    FAULTLINE_FIELDS(metric, from, to)
  };
  Names runs;
  std::vector<Item> gains{}, prices{};
  std::string cause{};  ///< It explains the last price.
  FAULTLINE_FINDING("trade_off", runs, gains, prices, cause)

  Finding text() const {
    const auto predicates = [](const std::vector<Item>& items) {
      Names all;
      for (const Item& each : items) all.push_back(each.predicate);
      return wording::listed(all);
    };
    return {fmt::format("{}{} {}{}{}{}.", runs.size() > 1 ? "Each of " : "", wording::listed(runs),
                        predicates(gains), gains.empty() || prices.empty() ? "" : ", but ",
                        predicates(prices), because(cause))};
  }
};

struct NotSignificant {
  Names metrics;
  Measured trials;
  bool resampled;
  std::string run{}, cause{};  ///< that only looks worse in availability, and why it may be
  FAULTLINE_FINDING("not_significant", metrics, trials, resampled, run, cause)

  Finding text() const {
    return {fmt::format(
                "No significant difference was found in {}: {} cannot tell it from chance ({}).{}",
                wording::listed(metrics), wording::counted(trials, "trial"),
                resampled ? "use about 20 trials, and then more traces" : "raise --trials",
                cause.empty() ? "" : fmt::format(" {} looked worse: {}.", run, cause)),
            Tone::plain, "latency"};
  }
};

struct NotCompared {
  std::string first;
  Names runs{};
  FAULTLINE_FINDING("not_compared", first, runs)

  Finding text() const {
    return {fmt::format("Not compared, since no workload has the name of one in {}: {}.", first,
                        wording::listed(runs)),
            Tone::bad, "architecture"};
  }
};

/// One sentence if all runs rest on the same guesses; else those of the first two that have any.
Sentences caveats_of_compared(const ComparedRuns& runs) {
  Sentences first = guess_caveat(runs[0].summary.leading_guesses());
  const auto is_alike = [&](const ComparedRun& run) {
    return guess_caveat(run.summary.leading_guesses()) == first;
  };
  if (std::ranges::all_of(runs, is_alike)) return first;
  Sentences text;
  std::size_t count = 0;
  for (const ComparedRun& run : runs) {
    const Sentences own = guess_caveat(run.summary.leading_guesses(), "The result of " + run.name);
    if (!own.empty() && ++count <= 2) text += own;
  }
  return count > 2 ? text + fmt::format("The same goes for {} more.", count - 2) : text;
}

/// What decided the failover of a run.
Sentences failover_caveats(const Summary& run) {
  const auto& episodes = run.diagnosis.episodes;
  Sentences text = episodes.empty() ? "" : assumptions_caveat(episodes[0].assumes);
  for (const Finding& each : caveats_of_monitors(run)) {
    if (run.measured.contains(each.of)) text += each.harm;
  }
  return text;
}

/// Puts the quantities into sentences, in their order.
class TradeOffs {
 public:
  TradeOffs(const ComparedRuns& runs, const Quantities& quantities)
      : runs_(runs), quantities_(quantities) {
    // Harms keep their order. Then the largest other difference is named, with more weight for
    // the time of a fault and for medians.
    // What could happen is left to the table if the runs differ in what did.
    const bool has_answer = std::ranges::any_of(quantities, [](const Quantity& each) {
      return each.differs() && !each.subject.empty() && each.is_of_fault();
    });
    for (const Quantity& each : quantities) {
      if (!each.subject.empty() && !is_outweighed(each.subject) && !(has_answer && each.is_risk))
        named_.push_back(&each);
    }
    cold_sort(named_, std::greater{}, [](const Quantity* each) {
      const double bonus = each->chart == "metrics" || each->id == "capacity" ? 0.1
                           : each->subject == "slowness"                      ? 2
                                                         : (each->always_shown ? 1.5 : 1);
      const bool keeps_order = each->is_harm && each->subject != "slowness";
      // An abort is an answer, and often the price of avoiding another harm.
      const bool is_abort = each->metric.path == "aborts";
      return std::tuple(each->is_harm || each->is_of_fault(), each->id != "checks", each->is_harm,
                        keeps_order, !is_abort,
                        keeps_order ? INFINITY : bonus * std::log(each->spread()));
    });
  }

  Findings all() {
    const Items shared = shared_harms();
    const auto is_told = [&](const Quantity* each) { return each == shared[0] || each->differs(); };
    const bool shared_leads =
        !shared.empty() && *std::ranges::find_if(named_, is_told) == shared[0];
    if (shared_leads) add_shared(shared);
    // Runs that pay the same first price are one side, unless each has room for a sentence.
    std::vector<std::pair<const Quantity*, Side>> sides;
    for (std::size_t run = 0; run < runs_.size(); ++run) {
      const Items prices = items({run}, &TradeOffs::is_price);
      const Quantity* first = prices.empty() ? nullptr : prices[0];
      auto side = std::ranges::find(sides, first, [](const auto& each) { return each.first; });
      if (side == sides.end() || found_.size() + runs_.size() <= max_findings)
        side = sides.insert(sides.end(), {first, {}});
      side->second.push_back(run);
    }
    for (const auto& [first, side] : sides) {
      Items gains = items(side, &TradeOffs::is_gain);
      // A run that lies between two others has not traded one latency for another.
      std::erase_if(gains, [&, price = first, run = side[0]](const Quantity* each) {
        return price != nullptr && each->subject == price->subject && each->best != run;
      });
      add(side, gains, items(side, &TradeOffs::is_price));
    }
    if (!shared.empty() && !shared_leads) add_shared(shared);
    // The price of consistency is paid without any fault, too.
    for (const auto& [first, side] : sides) {
      if (first != nullptr && first->is_harm)
        add(side, {}, items(side, &TradeOffs::is_price, "latency"));
    }
    add_undecided();
    return found_;
  }

  const std::set<std::string>& causes() const { return causes_; }
  /// Whether a sentence says what the faults did to that run.
  bool tells_of_fault(std::size_t run) const { return struck_.contains(run); }

 private:
  using Side = std::vector<std::size_t>;
  using Items = std::vector<const Quantity*>;

  /// Whether the subject has only trifles, and only in runs that have a real harm to tell.
  bool is_outweighed(const std::string& subject) const {
    std::set<std::size_t> harmed;
    std::set<std::size_t> concerned;
    for (const Quantity& each : quantities_) {
      for (const auto& [run, harm] : each.harms) {
        if (each.subject == subject && !harm.is_trifle) return false;
        if (each.subject == subject) concerned.insert(run);
        if (!harm.is_trifle) harmed.insert(run);
      }
    }
    return !concerned.empty() && std::ranges::includes(harmed, concerned);
  }

  bool differs(const std::string& subject) const {
    return std::ranges::any_of(
        named_, [&](const Quantity* each) { return each->subject == subject && each->differs(); });
  }

  bool is_gain(const Quantity& each, std::size_t run) const {
    const Summary& own = runs_[run].summary;
    const bool has_part =
        own.services.contains(each.metric.of) || own.workloads.contains(each.metric.of);
    const bool is_behind =
        each.harms.contains(run) && each.harms.at(run).group == summary::HarmClass::backlog;
    // What a run refuses cannot pile up behind it.
    const bool refuses_more = each.is_harm && each.chart == "metrics" &&
                              std::ranges::any_of(named_, [&](const Quantity* other) {
                                return other->chart == "availability" && other->worse.contains(run);
                              });
    const bool has_collapsed =
        each.chart == "latency" && std::ranges::any_of(named_, [&](const Quantity* other) {
          return other->chart == "availability" && other->worse.contains(run) &&
                 other->harms.contains(run) && other->harms.at(run).scope.ongoing;
        });
    return each.differs() && each.values[run].known() && !is_behind && !refuses_more &&
           !has_collapsed && !each.worse.contains(run) && !each.undecided.contains(run) &&
           (each.metric.of.empty() || has_part) &&
           !(each.values[run] == 0 ? each.says.none : each.says.better).empty();
  }

  bool is_shared(const Quantity& each) const {
    const auto suffers = [&](const auto& own) {
      return !own.second.is_trifle && each.values[own.first] > each.min_gap;
    };
    // Runs may be equally slow in one percentile, and differ in another.
    return each.undecided.empty() &&
           !(each.subject == "slowness" ? each.differs() : differs(each.subject)) &&
           std::cmp_equal(std::ranges::count_if(each.harms, suffers), runs_.size());
  }

  /// A run's own harm is its price, even if another run's is worse.
  bool is_price(const Quantity& each, std::size_t run) const {
    if (each.harms.contains(run) && !each.worse.contains(run))
      return differs(each.subject) && !is_shared(each) && !is_gain(each, run) &&
             each.values[run] > each.min_gap;
    // A run that fails requests has that as its harm, and not the latency of the others.
    const bool is_fair =
        each.harms.empty() && (each.chart != "latency" || !each.says.better.empty());
    return each.worse.contains(run) && !each.says.worse.empty() &&
           (each.harms.contains(run) || (is_fair && each.chart != "availability"));
  }

  /// Returns the first two quantities of different subjects that hold for all runs of a side.
  Items items(const Side& side, bool (TradeOffs::*holds)(const Quantity&, std::size_t) const,
              const std::string& subject = "") const {
    Items found;
    for (const Quantity* each : named_) {
      // Speed and money are no match for a harm in the same breath.
      const bool fits =
          found.empty() || (found.size() == 1 && found[0]->subject != each->subject &&
                            found[0]->is_harm == each->is_harm &&
                            (found[0]->chart != "latency" || each->chart != "latency"));
      if (fits && (subject.empty() || each->subject == subject) &&
          std::ranges::all_of(side, [&](std::size_t run) { return (this->*holds)(*each, run); }))
        found.push_back(each);
    }
    return found;
  }

  /// Returns " for writes in eu-west-1", as far as all runs of a side have that in common.
  std::string extent(const Quantity& outage, const Side& side) const {
    std::array<std::set<std::string>, 3> parts;
    for (const std::size_t run : side) {
      const Summary& of = runs_[run].summary;
      const auto own = extent_phrases(of.longest_outage(of.workloads[outage.metric.of]));
      for (std::size_t i = 0; i < parts.size(); ++i) parts[i].insert(own[i]);
    }
    std::string text;
    for (const auto& each : parts) text += each.size() == 1 ? *each.begin() : "";
    return text;
  }

  TradeOff::Item item(const Quantity& each, const Side& side, bool is_price) const {
    const auto [least, most] =
        std::ranges::minmax(side, {}, [&](std::size_t run) { return each.values[run].value; });
    TradeOff::Item found{each.title, each.values[least], each.values[most], ""};
    found.predicate =
        is_price ? each.says.worse : (found.to == 0 ? each.says.none : each.says.better);
    std::string value = each.text_of(found.from);
    std::string last = each.text_of(found.to);
    if (each.id == "availability") value.swap(last);
    if (value != last) value += " to " + last;
    if (each.id == "outage.longest") value += extent(each, side);
    if (const std::size_t at = found.predicate.find("{}"); at != std::string::npos)
      found.predicate.replace(at, 2, value);
    const auto goes_on = [&](std::size_t run) {
      return each.harms.contains(run) && each.harms.at(run).scope.ongoing;
    };
    if (is_price && std::ranges::all_of(side, goes_on)) found.predicate += each.says.ongoing;
    return found;
  }

  std::string cause(const Quantity& each, std::size_t run) const {
    const Summary& own = runs_[run].summary;
    if (each.harms.contains(run)) {
      if (std::string text = harm_cause_text(each.harms.at(run), own); !text.empty()) return text;
    }
    return each.cause && each.best != run ? each.cause(own, runs_[each.best].summary) : "";
  }

  /// Names the runs unless all of the side have the same cause. Many runs leave room for one cause
  /// only.
  std::string cause(const Quantity& each, const Side& side) {
    Names causes;
    for (const std::size_t run : side) causes.push_back(cause(each, run));
    causes_.insert(causes.begin(), causes.end());
    if (std::ranges::count(causes, causes[0]) == std::ssize(side)) return causes[0];
    Names clauses;
    std::set<std::string> told{""};
    for (std::size_t i = side.size(); i-- > 0 && clauses.size() < (runs_.size() < 4 ? 2U : 1U);) {
      if (told.insert(without_numbers(causes[i])).second)
        clauses.insert(clauses.begin(),
                       fmt::format("in {}, {}", runs_[side[i]].name, as_clause(causes[i])));
    }
    return fmt::format("{}", fmt::join(clauses, "; "));
  }

  void add(const Side& side, Items gains, Items prices) {
    if (gains.empty() && prices.empty()) return;
    TradeOff facts;
    for (const std::size_t run : side) facts.runs.push_back(runs_[run].name);
    // A cause follows what it explains, which may be the smaller harm of the better side.
    const auto lesser = std::ranges::find_if(gains, [&](const Quantity* each) {
      return each->harms.contains(side[0]) && each->chart != "latency" &&
             each->values[side[0]] > each->min_gap;
    });
    if (lesser != gains.end() &&
        (prices.empty() || !prices[0]->harms.contains(side[0]) || prices[0]->chart == "latency")) {
      std::iter_swap(lesser, gains.end() - 1);
      facts.cause = cause(*gains.back(), side);
      prices.clear();
    } else if (!prices.empty()) {
      if (cause(*prices[0], side).empty()) std::swap(prices.front(), prices.back());
      facts.cause = cause(*prices[0], side);
    }
    for (const Items* all : {&gains, &prices}) {
      if (std::ranges::any_of(*all, &Quantity::is_of_fault))
        struck_.insert(side.begin(), side.end());
    }
    for (const Quantity* each : gains) facts.gains.push_back(item(*each, side, false));
    for (const Quantity* each : prices) {
      facts.prices.insert(facts.prices.begin(), item(*each, side, true));
      if (each == prices[0] || each->says.when != prices[0]->says.when)
        facts.prices[0].predicate += each->says.when;
    }
    if (gains.empty() && prices[0]->subject == "latency")
      facts.prices.back().predicate += fmt::format(" ({}: {})", runs_[prices[0]->best].name,
                                                   prices[0]->row().cells[prices[0]->best].text);
    if (prices.empty() && !facts.cause.empty())
      facts.gains.back().predicate +=
          gains.back()->id == "availability" ? " and failed the rest" : ", but still some";
    Finding& found = found_.emplace_back(finding(facts));
    if (prices.size() > 1 && runs_.size() == 2 && !prices[1]->says.because.empty()) {
      if (const std::string why = cause(*prices[1], side[0]);
          !why.empty() && causes_.insert(why).second)
        found.caveats = prices[1]->says.because + as_clause(why) + ".";
    }
    for (const std::size_t run : side) {
      if (const Sentences own = failover_caveats(runs_[run].summary);
          caveats_.insert(own.text()).second)
        found.caveats += own;
    }
    found.chart = (prices.empty() ? gains : prices)[0]->chart;
    if (const auto more = std::ranges::find(gains, "capacity", &Quantity::id);
        prices.empty() && more != gains.end())
      found.caveats += capacity_text(**more);
  }

  /// A projection is no price, so the run that has more capacity tells what limits another.
  std::string capacity_text(const Quantity& capacity) const {
    const std::size_t lower = *capacity.worse.begin();
    const Summary& run = runs_[lower].summary;
    const summary::Busiest& limit = run.bottlenecks(run.baseline_phase())[0];
    return fmt::format("{} saturates at about {}, and its limit is {} ({} at this load).",
                       runs_[lower].name, capacity.text_of(capacity.values[lower]), limit.of,
                       resource_in_use(limit));
  }

  /// Returns the two worst harms that no choice among the runs avoids.
  Items shared_harms() const {
    Items found;
    for (const Quantity* each : named_) {
      if (found.size() < 2 && is_shared(*each)) found.push_back(each);
    }
    return found;
  }

  void add_shared(const Items& harms) {
    Side all(runs_.size());
    std::iota(all.begin(), all.end(), 0);
    add(all, {}, harms);
    found_.back().id = "shared_harm";
  }

  void add_undecided() {
    bool hides_failures = false;
    NotSignificant open{{}, runs_[0].summary.trials, false};
    for (const ComparedRun& run : runs_) open.resampled |= run.summary.resamples.values > 0;
    for (const Quantity& each : quantities_) {
      if (each.undecided.empty() || each.differs() || each.subject.empty()) continue;
      const auto [run, verdict] = *each.undecided.begin();
      hides_failures |= verdict == Significance::not_comparable;
      if (verdict == Significance::not_significant) open.metrics.push_back(each.title);
      if (each.chart != "availability" || !open.cause.empty()) continue;
      open.run = runs_[run].name;
      open.cause = as_clause(cause(each, run));
    }
    if (!open.metrics.empty()) found_.push_back(finding(open));
    if (found_.empty() && hides_failures)
      found_.push_back({.harm = "No difference was found, but latencies cannot be compared: they "
                                "leave out too many failed requests.",
                        .chart = "latency",
                        .id = "latency_not_comparable"});
  }

  const ComparedRuns& runs_;
  const Quantities& quantities_;
  Items named_;
  std::set<std::string> caveats_;  ///< A finding has these already.
  std::set<std::string> causes_;
  std::set<std::size_t> struck_;
  Findings found_;
};

/// A finding of one of the runs.
struct OwnFinding {
  std::string run, about;
  FAULTLINE_FIELDS(run, about)
};

/// Returns each run's remarks that some other run lacks, and then its harms as details.
Findings own_findings(const ComparedRuns& runs, const std::vector<PageSetup>& setups) {
  std::vector<Findings> remarks;
  summary::Keyed<std::size_t> counts;
  for (std::size_t i = 0; i < runs.size(); ++i) {
    Findings& own = remarks.emplace_back(
        findings_of_parts(runs[i].summary, setups.empty() ? PageSetup() : setups[i]));
    for (const Finding& each : remarks_of_run(runs[i].summary)) own.push_back(each);
    for (const Finding& each : own) ++counts[without_numbers(each.harm.text())];
  }
  Findings found;
  const auto add = [&](std::size_t run, Finding each) {
    const auto has_it = [&](const Findings& own) {
      return std::ranges::contains(own, each.harm, &Finding::harm);
    };
    const bool is_shared = std::ranges::all_of(remarks, has_it);
    if (is_shared && run > 0) return;
    place_in(each, is_shared ? "each run" : runs[run].name);
    each.setting.clear();
    // A ratio over the whole run would contradict the table, which has that of the fault.
    each.is_detail |= each.id == "ratio" && !runs[run].summary.faults.empty();
    found.push_back(
        each.id == "part"
            ? each
            : identified(each, "own_finding", OwnFinding{runs[run].name, std::string(each.id)}));
  };
  for (std::size_t i = 0; i < runs.size(); ++i) {
    for (const Finding& each : remarks[i]) {
      if (each.id == "part" || each.id == "hot_shard" ||
          counts[without_numbers(each.harm.text())] < runs.size())
        add(i, each);
    }
  }
  cold_sort(found, {},
            [](const Finding& each) { return std::pair(each.is_detail, each.id != "part"); });
  for (std::size_t i = 0; i < runs.size(); ++i) {
    for (Finding each : findings_of_harms(runs[i].summary)) {
      each.is_detail = true;
      add(i, each);
    }
  }
  return found;
}

Finding no_difference(const ComparedRuns& runs, const std::optional<Row>& leading) {
  const bool has_faults = any_run(runs, [](const Summary& run) { return !run.faults.empty(); });
  Finding found{.harm = fmt::format("No clear difference was found in what clients saw{}.",
                                    has_faults ? "" : " with this workload and no fault"),
                .chart = "latency",
                .id = "no_difference"};
  // It is why more shards or nodes bring nothing.
  if (const auto& hot = runs.back().summary.diagnosis.sharding.front().hot_shard)
    found.caveats = hot_shard_text(*hot);
  else if (const auto limit = runs.back().summary.limit_in("all"))
    found.caveats = fmt::format("In {}, {}.", runs.back().name, limit_clause(*limit));
  if (leading && !are_different_products(runs))
    found.caveats += fmt::format("The runs differ in {}.", leading->title);
  return found;
}

/// Says what the faults did to the runs of which no trade-off says it.
std::optional<Finding> unharmed(const ComparedRuns& runs, const TradeOffs& told) {
  std::optional<Finding> found;
  std::vector<std::pair<std::string, Names>> sentences;
  for (std::size_t i = 0; i < runs.size(); ++i) {
    const Summary& run = runs[i].summary;
    const auto own = finding_of_availability(run, {});
    if (!own || run.faults.empty() || told.tells_of_fault(i)) continue;
    if (!found)
      found = identified({.harm = {}, .tone = own->tone, .chart = own->chart}, "own_finding",
                         OwnFinding{runs[i].name, std::string(own->id)});
    found->tone = std::max(found->tone, own->tone);
    // What a flush does is to shift the load.
    for (const std::string& each :
         (run.faults[0].kind == "flush" ? own->harm + own->cause : own->harm).all) {
      auto twin = std::ranges::find(sentences, each, [](const auto& other) { return other.first; });
      if (twin == sentences.end()) twin = sentences.insert(twin, {each, {}});
      twin->second.push_back(runs[i].name);
    }
  }
  for (const auto& [sentence, names] : sentences)
    if (found)
      found->harm +=
          placed_in(names.size() == runs.size() ? "each run" : wording::listed(names), sentence);
  return found;
}

}  // namespace

std::string as_clause(std::string text) {
  if (text.ends_with('.')) text.pop_back();
  if (text.size() > 1 && std::isupper(static_cast<unsigned char>(text[1])) == 0)
    text[0] = static_cast<char>(std::tolower(static_cast<unsigned char>(text[0])));
  return text;
}

std::string because(const std::string& cause) {
  if (cause.empty()) return "";
  return (!cause.contains(": ") ? ": " : ", since ") + as_clause(cause);
}

std::string placed_in(const std::string& where, const std::string& sentence) {
  return fmt::format("In {}, {}.", where, as_clause(sentence));
}

Comparison compare_runs(const ComparedRuns& runs, const std::vector<PageSetup>& setups) {
  Quantities quantities = quantities_of_harms(runs);
  for (const Quantities& more :
       {quantities_of_guarantees(runs), further_quantities(runs, setups, quantities)})
    quantities.insert(quantities.end(), more.begin(), more.end());
  TradeOffs trade_offs(runs, quantities);
  Comparison answer{.findings = trade_offs.all(), .leading = leading_row(quantities)};
  answer.table = rows_of_comparison(runs, quantities);

  Findings& found = answer.findings;
  NotCompared apart{runs[0].name};
  for (const ComparedRun& run : runs) {
    const auto is_shared = [&](const Workload& each) {
      return runs[0].summary.workloads.contains(each.name);
    };
    if (std::ranges::none_of(run.summary.workloads, is_shared)) apart.runs.push_back(run.name);
  }
  if (!apart.runs.empty()) found.insert(found.begin(), finding(apart));
  if (found.empty()) found.push_back(no_difference(runs, answer.leading));
  if (const auto calm = unharmed(runs, trade_offs)) {
    const bool follows =
        std::ranges::any_of(std::views::iota(std::size_t{0}, runs.size()),
                            std::bind_front(&TradeOffs::tells_of_fault, &trade_offs));
    found.insert(found.begin() + (follows || !apart.runs.empty() ? 1 : 0), *calm);
  }
  const std::size_t last = std::min(found.size(), max_findings) - 1;
  found[last].caveats += caveats_of_compared(runs);
  bool has_lead = !runs[0].summary.faults.empty();
  for (const Finding& each : own_findings(runs, setups)) {
    // Without a fault, a hot shard is what a question about keys and shards has found.
    const bool leads = !has_lead && each.chart == "load" && each.tone == Tone::plain &&
                       !each.is_detail && found[0].id != "no_difference";
    found.insert(leads ? found.begin() : found.end(), each);
    has_lead |= leads;
  }
  for (std::size_t i = max_findings; i < found.size(); ++i) found[i].is_detail = true;
  const auto [conditions, remarks] = conditions_of(runs, answer.table, trade_offs.causes());
  found.insert(found.end(), conditions.begin(), conditions.end());
  answer.conditions = remarks;
  return answer;
}

}  // namespace faultline::findings
