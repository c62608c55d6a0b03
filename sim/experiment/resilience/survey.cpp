#include "sim/experiment/resilience/survey.hpp"

#include <algorithm>
#include <cmath>
#include <optional>
#include <set>

#include "sim/core/cold_sort.hpp"
#include "sim/experiment/jobs/batch.hpp"
#include "sim/experiment/refuse.hpp"
#include "sim/experiment/resilience/drill.hpp"
#include "sim/experiment/resilience/states.hpp"
#include "sim/record/record_json.hpp"
#include "sim/scenario/reader/reader.hpp"
#include "sim/scenario/scaling/scale_down.hpp"

namespace faultline::resilience {
namespace {

/// A failure under which this share of the requests fails until the repair is not survived.
constexpr double min_lasting_loss = 0.005;
/// A part of the downtime below this is worth no further run.
constexpr double negligible = 0.005;
/// After the first round of overlaps, this share of additional downtime may remain unresolved.
constexpr double max_unresolved = 0.04;
constexpr std::size_t overlaps_per_round = 4;
constexpr std::size_t max_repeated_modes = 2;
constexpr std::size_t repeats = 3;
constexpr double longer_window = 10;

struct Drill {
  Failures failures;
  Schedule schedule;
  DrillResult observed{};
  std::vector<DrillResult> repeated{};  ///< It is repeated at other instants.
};

double failed_share(const Baseline& observed) {
  return observed.failed / std::max(1.0, observed.requests.value);
}

double standard_error(const Baseline& observed) {
  const double share = failed_share(observed);
  return std::sqrt(share * (1 - share) / std::max(1.0, observed.requests.value));
}

class Survey {
 public:
  Survey(const Subject& subject, const Registry& registry, const SurveyOptions& options,
         Progress& progress)
      : subject_(subject),
        options_(options),
        progress_(progress),
        settings_(resilience_settings_of(subject.scenario)),
        managed_(managed_services_of(subject.calm, registry)),
        drilled_(subject.calm) {
    // An autoscaler belongs to the platform's control plane.
    for (std::size_t i = 0; i < managed_.size(); ++i) {
      if (is_controller(*drilled_.services[i].model)) managed_[i] = true;
    }
    separate_managed_nodes(drilled_, managed_);
  }

  Year conduct() {
    run_without_failures();
    design_.emplace(drilled_, settings_, managed_, control_.roles);
    std::vector<Failures> singles;
    for (const FailureMode& mode : design_->modes()) singles.push_back({&mode.components.front()});
    add_drills(singles, "failure modes");
    const StateSpace states(*design_);
    steady_ = states.evaluate(known_);
    add_overlaps(design_->replica_pairs(), drilled_.services.size(), states);
    for (std::size_t left = options_.max_overlaps; left > 0 && !steady_.open.empty();) {
      const double tolerance = left == options_.max_overlaps ? negligible : max_unresolved;
      if (steady_.unresolved <= tolerance * total().value) break;
      const std::size_t count = std::min(left, overlaps_per_round);
      add_overlaps(std::vector(steady_.open), count, states);
      left -= count;
    }
    repeat_costly_transients();
    return result();
  }

 private:
  // ---- runs -------------------------------------------------------------------------------------

  template <class Work, class Result = std::invoke_result_t<Work, std::size_t>>
  std::vector<Result> run(std::size_t count, const std::string& label, Work work) {
    runs_ += count;
    const auto as_json = [&](std::size_t i) { return summary::json_of(work(i)); };
    return summary::read_record<std::vector<Result>>(
        Json(run_all(drilled_.name, count, options_.jobs, label, as_json, progress_)));
  }

  std::vector<DrillResult> run(const std::vector<Drill>& drills, const std::string& label) {
    return run(drills.size(), label, [&](std::size_t i) {
      return observe_drill(drilled_, drills[i].schedule, drills[i].failures, settings_.slow_factor);
    });
  }

  void run_without_failures() {
    const std::string label = "without failures";
    baseline_ = run(1, label, [&](std::size_t) { return observe_baseline(subject_.calm); }).front();
    if (baseline_.requests == 0) {
      refuse(drilled_.name,
             "its clients send no request after the warm-up, so there is no availability to "
             "measure (add a workload with \"arrivals\", or raise its rate)");
    }
    schedule_ = schedule_for(drilled_, settings_, baseline_, options_.full_load);
    control_ = run({Drill{{}, schedule_}}, label).front();
    // The step to the full load may itself cause errors, as with cold caches.
    if (schedule_.resolution > 0 && failed_share(control_) > min_lasting_loss &&
        failed_share(baseline_) < min_lasting_loss) {
      schedule_.window *= longer_window;
      control_ = run({Drill{{}, schedule_}}, label).front();
    }
    allow_for_lag(schedule_, control_.max_lag.value_or(0));
  }

  void add_drills(const std::vector<Failures>& all, const std::string& label) {
    std::vector<Drill> batch;
    batch.reserve(all.size());
    for (const Failures& failures : all) {
      batch.push_back({failures, schedule_});
      // Only the steady state of an overlap counts.
      if (failures.size() > 1) batch.back().schedule.resolution /= 2;
    }
    std::vector<DrillResult> observed = run(batch, label);
    uncover_storms(batch, observed);
    // A queue that still grows leads to timeouts later than the window shows.
    std::vector<Drill> longer;
    std::vector<std::size_t> positions;
    for (std::size_t i = 0; i < batch.size(); ++i) {
      if (!observed[i].backlog_grows) continue;
      positions.push_back(i);
      longer.push_back(batch[i]);
      longer.back().schedule.window *= longer_window;
    }
    std::vector<DrillResult> again = run(longer, "growing queues");
    for (std::size_t i = 0; i < positions.size(); ++i) observed[positions[i]] = std::move(again[i]);
    for (std::size_t i = 0; i < batch.size(); ++i) {
      known_.push_back({design_->footprint(all[i]), lasting_loss(observed[i])});
      batch[i].observed = std::move(observed[i]);
      drills_.push_back(std::move(batch[i]));
    }
  }

  /// Repeats at full load the drills whose retries go on for longer if the load is not thinned.
  void uncover_storms(std::vector<Drill>& batch, std::vector<DrillResult>& observed) {
    std::vector<Drill> probes;
    std::vector<std::size_t> positions;
    for (std::size_t i = 0; i < batch.size(); ++i) {
      const auto probe = storm_probe(batch[i].schedule, observed[i]);
      if (!probe || batch[i].failures.size() > 1) continue;
      probes.push_back({batch[i].failures, *probe});
      positions.push_back(i);
    }
    const std::vector<DrillResult> probed = run(probes, "retries at full load");
    for (std::size_t i = 0; i < probed.size(); ++i) {
      DrillResult& seen = observed[positions[i]];
      if (probed[i].retried_after_failure > seen.retried_after_failure + schedule_.tail ||
          probed[i].retried_after_repair > seen.retried_after_repair + schedule_.tail) {
        batch[positions[i]].schedule.resolution = 0;
        seen = run({batch[positions[i]]}, "retry storm").front();
      }
    }
  }

  /// Simulates the first `count` of `candidates` whose outcome is open.
  void add_overlaps(const std::vector<Failures>& candidates, std::size_t count,
                    const StateSpace& states) {
    std::set<Footprint> seen;
    for (std::size_t i = design_->modes().size(); i < known_.size(); ++i) {
      seen.insert(known_[i].footprint);
    }
    std::vector<Failures> chosen;
    for (const Failures& failures : candidates) {
      if (chosen.size() == count) break;
      if (seen.insert(design_->footprint(failures)).second) chosen.push_back(failures);
    }
    add_drills(chosen, "overlapping failures");
    steady_ = states.evaluate(known_);
  }

  /// How long detection takes depends on where in a period of health checks or heartbeats the
  /// failure falls.
  void repeat_costly_transients() {
    std::vector<std::size_t> costly;
    const auto cost = [&](std::size_t mode) { return transient_share(mode).value; };
    for (std::size_t i = 0; i < design_->modes().size(); ++i) {
      if (cost(i) > negligible * total().value && !is_lasting(i)) costly.push_back(i);
    }
    cold_sort(costly, std::greater<>(), cost);
    costly.resize(std::min(costly.size(), max_repeated_modes));
    std::vector<Drill> batch;
    for (std::size_t i = 0; i < costly.size() * repeats; ++i) {
      const Drill& first = drills_[costly[i / repeats]];
      Drill& drill = batch.emplace_back(Drill{first.failures, first.schedule});
      drill.schedule.lead +=
          schedule_.hold / 6 * static_cast<double>(i % repeats + 1) / (repeats + 1);
      if (schedule_.resolution > 0) drill.schedule.window = 0;
    }
    std::vector<DrillResult> observed = run(batch, "failover at other instants");
    for (std::size_t i = 0; i < observed.size(); ++i) {
      drills_[costly[i / repeats]].repeated.push_back(std::move(observed[i]));
    }
  }

  // ---- from runs to a year ----------------------------------------------------------------------

  /// The share of the otherwise successful requests that fail in the steady state.
  Ranged lasting_loss(const DrillResult& observed) const {
    const double usual = failed_share(control_);
    const double excess = failed_share(observed) - usual;
    if (excess <= 4 * standard_error(control_) + usual / 10 || usual == 1) return {};
    const double loss = excess / (1 - usual);
    const double error = 2 * standard_error(observed);
    return {std::max(0.0, loss - error), loss, std::min(1.0, loss + error)};
  }
  bool is_lasting(std::size_t drill) const { return known_[drill].loss.value >= min_lasting_loss; }

  /// The share that still fails long after the repair.
  double unrecovered(const DrillResult& observed) const {
    const double excess = observed.unrecovered - 2 * background();
    return excess >= 10 * min_lasting_loss ? excess : 0;
  }
  double background() const { return std::max(failed_share(baseline_), failed_share(control_)); }

  /// The seconds of full outage that one failure costs in detection, failover and return.
  Ranged transient(std::size_t mode) const {
    const double mttr = design_->modes()[mode].rate.mttr;
    const auto loss_of = [&](const DrillResult& observed) {
      const double on_return = observed.after_repair - control_.after_repair;
      // What does not recover by itself needs a second repair.
      return onset_loss(observed, mttr) + std::max(0.0, on_return) + unrecovered(observed) * mttr;
    };
    const Drill& drill = drills_[mode];
    const double first = loss_of(drill.observed);
    if (drill.repeated.empty()) return {first / 2, first, first * 1.5};
    Ranged loss{first, first, first};
    for (const DrillResult& observed : drill.repeated) {
      const double next = loss_of(observed);
      loss = {std::min(loss.low, next), loss.value + next, std::max(loss.high, next)};
    }
    loss.value /= static_cast<double>(drill.repeated.size() + 1);
    return loss;
  }

  double failures_per_second(std::size_t mode) const {
    const FailureMode& of = design_->modes()[mode];
    return static_cast<double>(of.components.size()) * of.rate.per_second();
  }

  /// The share of all time that the transients of a mode take.
  Ranged transient_share(std::size_t mode) const {
    const Ranged each = transient(mode);
    const double factor = design_->modes()[mode].rate.assumed ? rate_uncertainty : 1;
    const double rate = failures_per_second(mode) * (1 - steady_.total.value);
    return {each.low * rate / factor, each.value * rate, each.high * rate * factor};
  }

  /// The share of requests that fail because of failures.
  Ranged total() const {
    Ranged sum = steady_.total;
    for (std::size_t i = 0; i < design_->modes().size(); ++i) {
      const Ranged part = transient_share(i);
      sum = {sum.low + part.low, sum.value + part.value, sum.high + part.high};
    }
    return {std::min(1.0, sum.low), std::min(1.0, sum.value), std::min(1.0, sum.high)};
  }

  // ---- the result -------------------------------------------------------------------------------

  ModeCause cause_of(std::size_t position) const {
    const Drill& drill = drills_[position];
    ModeCause cause;
    cause.lasting = is_lasting(position);
    cause.errors = cause.lasting ? drill.observed.lasting_cause : drill.observed.cause;
    if (cause.lasting) cause.wiped_out = design_->wiped_out(drill.failures);
    const std::size_t gone = cause.wiped_out.size();
    cause.wipes_out_all = gone > 1 && gone == drilled_.services.size();
    cause.is_overlap = drill.failures.size() > 1;
    cause.unrecovered = unrecovered(drill.observed) > 0;
    if (!cause.lasting && !cause.is_overlap) cause.consumers = harms_to_consumers(drill.observed);
    return cause;
  }

  std::vector<ConsumerHarm> harms_to_consumers(const DrillResult& observed) const {
    constexpr double min_records = 20;
    constexpr double min_lag = 10;
    std::vector<ConsumerHarm> harms;
    for (const DrillResult::Consumer& own : observed.consumers) {
      const DrillResult::Consumer& calm = control_.consumers[own.name];
      const double due = calm.processed * own.answered / std::max(1.0, calm.answered.value);
      const bool stalls = due >= min_records && own.processed < due / 4;
      const bool lags = own.lag > 2 * calm.lag + min_lag;
      const bool gives_up = own.dead_letters > 2 * calm.dead_letters;
      if (stalls || lags || gives_up)
        harms.push_back({own.name, stalls, lags && !stalls, gives_up});
    }
    return harms;
  }

  Mode row(std::size_t position) const {
    const DrillResult& observed = drills_[position].observed;
    Mode row;
    row.name = design_->name_of(drills_[position].failures);
    row.lasting_loss = known_[position].loss.value;
    row.availability = 1 - row.lasting_loss;
    row.lost_writes = observed.lost_writes;
    row.rolled_back_writes = observed.rolled_back_writes;
    row.discarded_writes = observed.discarded_writes;
    row.cause = cause_of(position);
    for (const std::string& name : observed.violated) {
      if (std::ranges::count(baseline_.violated, name) +
              std::ranges::count(control_.violated, name) ==
          0)
        row.violated.push_back(name);
    }
    row.harms = summary::worse_harms(control_.harms, observed.harms);
    std::erase_if(row.harms, [](const summary::WorseHarm& each) {
      const summary::HarmKind& kind = each.is.kind();
      const bool is_in_row =
          kind.name == "availability" || kind.name == "lost_writes" || kind.kind == "guarantee";
      // A replica lags for as long as the drill cuts it off, and consumers are part of the cause.
      return is_in_row || kind.kind == "lag";
    });
    double share = steady_.parts[position];
    if (position < design_->modes().size()) {
      const FailureMode& mode = design_->modes()[position];
      const double outage = row.lasting_loss * mode.rate.mttr + transient(position).value;
      share += transient_share(position).value;
      row.name = mode.name;
      row.kind = failure_kinds[static_cast<std::size_t>(mode.kind())].key;
      row.single_point_of_failure = is_lasting(position);
      row.availability = std::max(0.0, 1 - outage / mode.rate.mttr);
      row.single = {outage,
                    transient(position).value,
                    mode.components.size(),
                    mode.rate.mtbf,
                    mode.rate.mttr,
                    mode.rate.assumed,
                    failures_per_second(position) * seconds_per_year};
      row.single->targets = mode.targets;
      for (const Component& component : mode.components) {
        if (component.kind == FailureKind::link) continue;
        for (const NodeRef node : design_->nodes_on(component.hosts))
          row.single->nodes.push_back(drilled_.services[node.service].node_name(node.number));
      }
    }
    row.downtime = share * (1 - usual_loss().value) * seconds_per_year;
    return row;
  }

  /// The share of requests that fail without any failure. An overload that the scenario's own run
  /// is too short to show appears in the control, and the first scale-out only in that run.
  const Baseline& usual() const {
    const bool later = failed_share(control_) > 2 * failed_share(baseline_) + min_lasting_loss;
    return schedule_.autoscaled || (later && schedule_.resolution == 0) ? control_ : baseline_;
  }
  Ranged usual_loss() const {
    const double share = failed_share(usual());
    const double error = 2 * standard_error(usual());
    return {std::max(0.0, share - error), share, std::min(1.0, share + error)};
  }

  Year result() const {
    const Ranged own = usual_loss();
    const Ranged failing = total();
    const auto both = [](double a, double b) { return (a + (1 - a) * b) * seconds_per_year; };
    Year year;
    year.scenario = drilled_.name;
    year.seed = drilled_.seed;
    year.downtime = {both(own.value, failing.value), both(own.low, failing.low),
                     both(own.high, failing.high), steady_.unresolved * seconds_per_year};
    year.without_failures = {usual().requests, usual().failed, own.value * seconds_per_year,
                             baseline_.violated, usual().cause};
    for (std::size_t i = 0; i < drills_.size(); ++i) year.modes.push_back(row(i));
    for (std::size_t i = 0; i < managed_.size(); ++i) {
      if (managed_[i]) year.managed.push_back(drilled_.services[i].name);
    }
    year.cost = baseline_.cost;
    year.drills = {
        runs_,           schedule_.hold,        schedule_.resolution > 0, schedule_.window,
        schedule_.rates, failed_share(control_)};
    year.settings = settings_;
    year.missed_deadline = baseline_.missed_deadline;
    for (const Drill& each : drills_)
      year.missed_deadline = year.missed_deadline.value_or(each.observed.missed_deadline);
    complete(year, subject_.scenario);
    return year;
  }

  const Subject& subject_;
  SurveyOptions options_;
  Progress& progress_;
  ResilienceSettings settings_;
  std::vector<bool> managed_;
  Scenario drilled_;
  Baseline baseline_;
  DrillResult control_;  ///< a drill in which nothing fails
  Schedule schedule_;
  std::optional<Design> design_;
  std::vector<Drill> drills_;      ///< one for each mode, then the overlaps
  std::vector<KnownState> known_;  ///< They are in the order of `drills_`.
  SteadyLoss steady_;
  std::size_t runs_ = 0;
};

}  // namespace

Subject read_subject(const Document& document, const Registry& registry,
                     const std::string& folder) {
  Scenario scenario = read_scenario(document, registry, folder);
  if (scenario.scaled) {
    throw BadInput({document.problem(
        pointer_to("", scale_key),
        "a smaller run has other nodes to lose, so resilience needs the full size (set it to 1)")});
  }
  Document calm = document;
  for (const char* key : {"faults", "changes", "expect"}) {
    if (scenario.as_run.contains(key)) calm.set(pointer_to("", key), "[]");
  }
  // An expectation may be what asks for a bill.
  if (scenario.pricing && !document.root().contains("prices")) {
    calm.set("/prices", scenario.as_run["prices"].dump());
  }
  if (scenario.detect_warmup) calm.set("/warmup", print_duration(scenario.duration / 2));
  return {std::move(scenario), read_scenario(calm, registry, folder)};
}

Year survey(const Subject& subject, const Registry& registry, const SurveyOptions& options,
            Progress& progress) {
  return Survey(subject, registry, options, progress).conduct();
}

}  // namespace faultline::resilience
