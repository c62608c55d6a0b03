// One answer of many: what shards say of a request that was scattered to them.
#pragma once

#include <cstddef>
#include <span>
#include <utility>

#include "sim/check/history/attribute.hpp"
#include "sim/model/request.hpp"

namespace faultline::sharded {

/// All that they have found together, unless one has refused. The value is that of
/// `answers[first]`, who has the first key, and so is the token; nobody's, if there is no such.
inline Response added_up(std::span<const Response> answers, std::size_t first) {
  Response whole = first < answers.size() ? answers[first] : Response{};
  whole.size = 0;
  for (const Response& answer : answers) {
    if (!answer.accepted()) return refused(answer.error);
    whole.size += answer.size;
    if (answer.degraded()) whole.lessen();
  }
  return whole;
}

/// Of a query, the rows with it: those of `answers[place]` for which `counts(row, place)`.
template <class Counts>
Response put_together(std::span<const Response> answers, Counts counts) {
  Response whole = added_up(answers, answers.size());
  if (!whole.accepted()) return whole;
  FoundRows rows;
  for (std::size_t place = 0; place < answers.size(); ++place) {
    if (!answers[place].rows) continue;
    for (const FoundRow& row : *answers[place].rows) {
      if (counts(row, place) && rows.size() < most_found) rows.push_back(row);
    }
  }
  if (!rows.empty()) whole.rows = Shared<FoundRows>::make(std::move(rows));
  return whole;
}

}  // namespace faultline::sharded
