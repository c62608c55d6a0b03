// Short ways to write a history and to read its judgement.
#pragma once

#include <string>
#include <string_view>

#include <fmt/format.h>

#include "models/messaging/histories/judgement.hpp"

namespace faultline::histories {

/// Two lines of a history.txt: an invocation and its completion.
inline std::string call_lines(int process, std::string_view function, std::string_view argument,
                              std::string_view type, std::string_view result) {
  return fmt::format("{0} :invoke :{1} {2}\n{0} :{3} :{1} {4}\n", process, function, argument, type,
                     result);
}

/// "lost 2, (duplicated 1)": tolerated anomalies are in parentheses.
inline std::string found_in(const Judgement& judgement, bool with_tolerated = true) {
  std::string text;
  for (const AnomalyCount& anomaly : judgement.anomalies) {
    if (anomaly.tolerated && !with_tolerated) continue;
    const std::string one = fmt::format("{} {}", anomaly.name, anomaly.count);
    text += (text.empty() ? "" : ", ") + (anomaly.tolerated ? "(" + one + ")" : one);
  }
  return text;
}

/// The lines of the first witness of the first anomaly: "2 6".
inline std::string witness_lines(const Judgement& judgement) {
  std::string text;
  for (const WitnessRow& row : judgement.anomalies.at(0).witnesses.at(0).rows) {
    text += (text.empty() ? "" : " ") + std::to_string(row.call.line());
  }
  return text;
}

}  // namespace faultline::histories
