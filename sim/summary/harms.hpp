// What "worse" means. tools/report/metrics.json declares the harms in the order of their weight.
#pragma once

#include <string>
#include <vector>

#include "sim/summary/summary.hpp"

namespace faultline::summary {

/// An entry of "harms" in metrics.json.
struct HarmKind {
  std::string name, kind, of, title, unit, risk, by_kind;
  Measured ratio = 1, gap = 0, quantile;
  bool complement = false, falls = false;
  Names implied_by;
  FAULTLINE_FIELDS(kind, of, title, unit, risk, by_kind, ratio, gap, quantile, complement, falls,
                   implied_by)
};

const Named<HarmKind>& harm_kinds();

/// One harm of one workload or service. A guarantee has 1 if it is missing, and 0 if it is given.
struct Harm {
  std::string name;  ///< "lost writes of db"
  Measured value, low;
  Measured high;              ///< unknown if there is no bound
  std::string harm;           ///< the name of its kind
  std::string why;            ///< It says what allows a risk.
  std::string reason;         ///< why a guarantee is missing
  std::string at;             ///< see keep_least_harms()
  std::string checker{};      ///< It names the checker of a violation.
  std::string pooled_name{};  ///< its name without the workload; it is not stored
  FAULTLINE_FIELDS(value, low, high, harm, why, reason, at, checker)

  const HarmKind& kind() const { return harm_kinds()[harm]; }
};

using Harms = Named<Harm>;

/// Those of the whole run; latencies are those of `latency_phase`. Unknown ones are left out.
Harms measure_harms(const Summary& run, const std::string& latency_phase = "all");

/// Names a harm or a model's counter by its key, and by its workload or service if there is one.
std::string harm_name(const std::string& key, const std::string& of = "");

/// Whether the difference is beyond both confidence intervals, and large enough to matter.
bool is_worse(const Harm& was, const Harm& is);

struct WorseHarm {
  std::string name;
  Harm was, is;
  FAULTLINE_FIELDS(name, was, is)
};

/// What is worse in `after`, the weightiest first, without what another harm implies.
std::vector<WorseHarm> worse_harms(const Harms& before, const Harms& after);

/// Keeps in `best` the least of each harm, with the `label` of its result as `at`.
void keep_least_harms(Harms& best, const Harms& harms, const std::string& label);

}  // namespace faultline::summary
