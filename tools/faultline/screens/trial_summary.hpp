// What the terminal says of many trials: every figure with half its interval, "12.3 ms ± 0.4".
#pragma once

#include <cstdint>
#include <string>

#include "sim/experiment/trials/trials.hpp"
#include "sim/scenario/schema/builtin_metrics.hpp"
#include "sim/summary/record.hpp"

namespace faultline {

/// Of trials.json.
std::string trial_summary(const Json& trials, bool verbose);

/// What the trials of several scenarios have not always met (summary.hpp, unmet_in).
Json unmet_in_trials(const Json& summaries);

/// Says that the trials were interrupted; empty if they were not.
std::string partial_trials_line(const Json& trials);

/// Of comparison.json: the first scenario's figures, the others' differences from them.
std::string trial_comparison(const Json& comparison);

/// How a kind of figure is written: so many of `unit` make one of the base unit.
struct FigureStyle {
  double scale = 1;
  const char* unit = "";  ///< with the space before it
  bool signs = false;     ///< of a difference: "+" before what is positive
};
inline constexpr FigureStyle as_milliseconds{1e3, " ms"};
inline constexpr FigureStyle as_seconds{1, " s"};
inline constexpr FigureStyle as_percent{1e2, " %"};
inline constexpr FigureStyle as_count{};

FigureStyle style_of(const BuiltinMetric& metric);
/// For a metric in this unit, as result.json names it, whose values are as large as `value`.
FigureStyle style_in(const std::string& unit, const Json& value);

/// An estimate with half its interval, as many digits as that leaves certain; "-" if there is no
/// value, "± ?" if one trial alone says nothing.
std::string plus_minus(const summary::Measured& estimate, const FigureStyle& style);
std::string plus_minus(const Json& estimate, const FigureStyle& style);

/// Follows a percentile that hides failures (experiment/trial_caveats.hpp).
inline constexpr const char* failures_mark = " †";
/// The line that explains the mark; empty if `text` has none.
std::string failures_footnote(const std::string& text);

/// The line that says that percentiles are approximate, of a large run or of its trials; else
/// empty.
std::string large_run_line(const Json& result, const std::string& prefix = "");

/// The line that says that a workload reached most_operations; `where` is as "in 2 of 3 trials".
std::string cut_short_line(const std::string& workload, const std::string& where);

/// What an interval without width says: that trials agree, not that nothing else can happen.
std::string alike_in_all(const std::string& figure, std::uint64_t trials);

}  // namespace faultline
