// What the isolation level of a SQL store has allowed and what it guarantees, and what a fencing
// token has prevented.
#include "sim/findings/topics.hpp"

namespace faultline::findings {
namespace {

struct WriteSkew {
  std::string workload;
  Measured pairs;
  std::string example, because;
  FAULTLINE_FINDING("write_skew", workload, pairs, example, because)

  Finding text() const {
    return {
        .harm = fmt::format("{} of transactions{} had write skew: {}.",
                            wording::counted(pairs, "pair"), joined_by("of", workload), example),
        .tone = Tone::bad,
        .chart = "consistency",
        .cause = because.empty() ? "" : wording::sentence(because)};
  }
};

struct FencedWrites {
  std::string service;
  Measured refused;
  FAULTLINE_FINDING("fenced_writes", service, refused)

  Finding text() const {
    return {fmt::format("The store refused {} that {} sent after its lock had expired, because a "
                        "later holder had shown a higher fencing token (fencing).",
                        wording::counted(refused, "write"), service),
            Tone::good, "metrics", service};
  }
};

struct RetriedAborts {
  Measured share;
  std::string because;
  FAULTLINE_FINDING("retried_aborts", share, because)

  Finding text() const {
    return {.harm = wording::percent(share) +
                    " of attempts aborted and were retried, which costs latency.",
            .chart = "latency",
            .cause = wording::sentence(because)};
  }
};

}  // namespace

std::optional<Finding> finding_of_prevented_anomalies(const Summary& run) {
  for (const Service& each : run.services) {
    if (each.all().numbers("fenced_writes") > 0)
      return finding(FencedWrites{each.name, each.all().numbers("fenced_writes")});
    if (!each.isolation.empty() && each.all().numbers("aborts") > 0 && !finding_of_aborts(run) &&
        run.workloads.front().all().numbers("attempts") > 1)
      return finding(
          RetriedAborts{each.all().numbers("abort_ratio"), summary::abort_cause(run, each.name)});
  }
  return std::nullopt;
}

Finding finding_of_write_skew(const Summary& run, const Workload& workload) {
  return finding(WriteSkew{among_several(run, workload), workload.all().numbers("write_skews"),
                           workload.examples("write_skew"), run.isolation("skews_because")},
                 workload.name);
}

std::string isolation_verdict_text(const Summary& run) {
  const summary::Check* const promised = run.isolation_check(run.isolation("promises"));
  const summary::Check* const serializable = run.isolation_check("serializable");
  if (promised == nullptr || serializable == nullptr) return "";
  const summary::ServicePhase& store = run.services[promised->subject].all();
  if (store.numbers("commits") + store.numbers("aborts") == 0 && !promised->violated())
    return "The isolation level had no effect without transactions (add --pattern lost-update).";
  const std::string property =
      promised == serializable ? "serializability" : wording::in_words(promised->model());
  if (promised->violated())
    return fmt::format("The level {} promises {}, but this run violated it.",
                       run.isolation("level"), property);
  if (!promised->passed()) return "";
  if (promised == serializable) return "Serializable, as the isolation level promises.";
  // The checks see the statements of an application one by one.
  const bool has_lost_updates = std::ranges::any_of(
      run.workloads, [](const Workload& each) { return each.all().numbers("lost_updates") > 0; });
  return fmt::format("{}. The level {} {}.",
                     serializable->violated() || has_lost_updates ? "Not serializable"
                                                                  : "No anomaly showed in this run",
                     run.isolation("level"),
                     property == run.isolation("level") ? "only prevents dirty reads"
                                                        : "promises only " + property);
}

}  // namespace faultline::findings
