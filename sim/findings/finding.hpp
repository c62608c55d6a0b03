// A finding is an ID with typed fields, and the sentences that those fields alone give:
//
//   struct StoppedEarly {
//     std::string workload;
//     Measured at;
//     FAULTLINE_FINDING("stopped_early", workload, at)
//     Finding text() const { return {fmt::format("{} stopped at ...", workload), Tone::bad}; }
//   };
//   findings.push_back(finding(StoppedEarly{name, at}));
//
// Findings read a Summary or an experiment's answer, and never a file or another finding's text.
#pragma once

#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "sim/findings/sentences.hpp"
#include "sim/record/record_json.hpp"
#include "sim/run/wording.hpp"
#include "sim/summary/run_harms.hpp"
#include "sim/summary/summary.hpp"

#define FAULTLINE_FINDING(name, ...)           \
  static constexpr std::string_view id = name; \
  FAULTLINE_FIELDS(__VA_ARGS__)

namespace faultline::findings {

using summary::Basis, summary::Delay, summary::Episode, summary::Guesses, summary::Limit,
    summary::Measured, summary::Names, summary::Requests, summary::Service, summary::Summary,
    summary::SymptomKind, summary::Tone, summary::Workload;

/// A screen shows at most this many findings. All others are details.
inline constexpr std::size_t max_findings = 3;

/// Its sentences have four priorities: `harm`, `cause`, `caveats` and `aside`.
struct Finding {
  Sentences harm;  ///< or what else was found
  Tone tone = Tone::plain;
  std::string chart{};   ///< the topic of the chart that shows it: "availability", "load", ...
  std::string of{};      ///< a workload or a service, if it is about one
  std::string metric{};  ///< It names a metric of that service, if the topic is "metrics".
  std::optional<std::pair<double, double>> time{};  ///< An episode's start and end, in seconds.
  Sentences cause{};
  std::string setting{};  ///< the likeliest to decide it, as a JSON pointer into the scenario
  Sentences caveats{};
  Sentences aside{};          ///< only --verbose prints them
  bool is_detail = false;     ///< only --verbose prints it
  bool is_operation = false;  ///< It tells how an operator's order went.
  std::string_view id{};
  decltype(summary::json_of(true)) fields{};  ///< only to be written

  Sentences sentences() const { return harm + cause + caveats; }
  std::string text() const { return sentences().text(); }
};

using Findings = std::vector<Finding>;

/// Gives a finding its ID and fields. `of`: the workload or service that it is about.
template <class Record>
Finding identified(Finding found, std::string_view id, const Record& fields,
                   const std::string& of = "") {
  found.id = id;
  found.fields = summary::json_of(fields);
  if (!of.empty()) found.of = of;
  return found;
}

template <class Facts>
Finding finding(const Facts& facts, const std::string& of = "") {
  return identified(facts.text(), Facts::id, facts, of);
}

/// What a run has shown, the worst harm first.
Findings findings_of_run(const Summary& run);

}  // namespace faultline::findings
