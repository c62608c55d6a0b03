// What the isolation level of a SQL store has allowed, and what it promises.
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

}  // namespace

Finding finding_of_write_skew(const Summary& run, const Workload& workload) {
  return finding(WriteSkew{among_several(run, workload), workload.all().numbers("write_skews"),
                           workload.examples("write_skew"), run.isolation("skews_because")},
                 workload.name);
}

std::string isolation_verdict_text(const Summary& run) {
  const summary::Check* const promised = run.isolation_check(run.isolation("promises"));
  const summary::Check* const serializable = run.isolation_check("serializable");
  if (promised == nullptr || serializable == nullptr) return "";
  const std::string property =
      promised == serializable ? "serializability" : wording::in_words(promised->model());
  if (promised->violated())
    return fmt::format("The level {} promises {}, but this run violated it.",
                       run.isolation("level"), property);
  if (!promised->passed()) return "";
  if (promised == serializable) return "Serializable, as the isolation level promises.";
  return fmt::format(
      "{}. The level {} {}.",
      serializable->violated() ? "Not serializable" : "No anomaly showed in this run",
      run.isolation("level"),
      property == run.isolation("level") ? "only prevents dirty reads"
                                         : "promises only " + property);
}

}  // namespace faultline::findings
