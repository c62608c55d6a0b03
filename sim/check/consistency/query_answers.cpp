#include "sim/check/consistency/query_answers.hpp"

#include <algorithm>
#include <map>
#include <tuple>
#include <utility>

#include "sim/check/consistency/versions.hpp"
#include "sim/check/history/attribute.hpp"
#include "sim/check/history/key_index.hpp"
#include "sim/core/flat_map.hpp"

namespace faultline {
namespace {

/// What a row was at some time.
struct Stay {
  Key key = 0;
  Value value = nil;
  Moment called;  ///< when its write began: it was not there before
  Moment gone;    ///< by then it had certainly been overwritten
  /// From there on nothing is left of what was written before, until somebody writes the row again:
  /// so all that while it is certainly there.
  Moment alone_from;
  Moment alone_until;
};

/// All rows through the whole history.
class Stays {
 public:
  Stays(const History& history, std::span<const std::uint16_t> writers) {
    const KeyIndex index(history, writers);
    for (std::size_t position = 0; position < index.size(); ++position) {
      begins_.push_back(all_.size());
      add_row(history, index.key(position), index.operations(position));
    }
    for (std::size_t place = 0; place < all_.size(); ++place) {
      if (all_[place].value != nil) places_[all_[place].value] = place;
    }
  }

  std::span<const Stay> all() const { return all_; }
  /// All of the row to which `value` was written; none if nobody has written it.
  std::span<const Stay> row_with(Value value) const {
    const auto place = places_.find(value);
    if (place == places_.end()) return {};
    const auto next = std::upper_bound(begins_.begin(), begins_.end(), place->second);
    const std::size_t end = next == begins_.end() ? all_.size() : *next;
    return std::span(all_).subspan(*std::prev(next), end - *std::prev(next));
  }

 private:
  void add_row(const History& history, Key key, std::span<const OperationId> operations) {
    const KeyVersions known(history, operations);
    std::vector<Version> versions;
    for (const Version& version : known.all()) {
      // A definite no, and nobody has seen the value: it was never there.
      const bool never_was = version.write != nobody && version.established == endless &&
                             history.operations[version.write].outcome == Outcome::failed;
      if (!never_was) versions.push_back(version);
    }
    std::sort(versions.begin(), versions.end(), [](const Version& a, const Version& b) {
      return std::tie(a.called, a.value) < std::tie(b.called, b.value);
    });
    std::vector<Moment> established_from(versions.size() + 1, endless);  // the first, from a place
    for (std::size_t place = versions.size(); place-- > 0;) {
      established_from[place] = std::min(established_from[place + 1], versions[place].established);
    }
    Moment all_gone = beginning;
    for (std::size_t place = 0; place < versions.size(); ++place) {
      const Version& version = versions[place];
      const auto newer = std::partition_point(
          versions.begin(), versions.end(),
          [&](const Version& other) { return other.called <= version.established; });
      const Moment gone = established_from[static_cast<std::size_t>(newer - versions.begin())];
      const Moment next = place + 1 < versions.size() ? versions[place + 1].called : endless;
      all_.push_back({key, version.value, version.called, gone, all_gone, next});
      all_gone = std::max(all_gone, gone);
    }
  }

  std::vector<Stay> all_;            ///< keys ascend, and within a key the calls
  std::vector<std::size_t> begins_;  ///< of each key
  FlatMap<Value, std::size_t> places_;
};

/// What is asked for one value of the attribute, and which rows had it.
struct PartAsked {
  std::vector<OperationId> queries;
  std::vector<const Stay*> stays;  ///< those that were certainly there for a while
};

class QueryJudge {
 public:
  QueryJudge(const History& history, std::uint32_t values, std::span<const std::uint16_t> writers)
      : history_(history), values_(values), stays_(history, writers) {}

  void judge(std::uint16_t workload, std::vector<QueryAnswer>& answers) {
    std::map<std::uint64_t, PartAsked> questions;
    for (OperationId id = 0; id < history_.operations.size(); ++id) {
      const Operation& operation = history_.operations[id];
      const bool counts = operation.workload == workload && operation.outcome == Outcome::ok &&
                          operation.kind == OperationKind::query &&
                          operation.more_count + std::size_t{1} < most_found;
      if (counts) questions[operation.key].queries.push_back(id);
    }
    for (const Stay& stay : stays_.all()) {
      if (stay.value == nil || stay.alone_until <= stay.alone_from) continue;
      const auto question = questions.find(part_of(attribute_of(stay.value), values_));
      if (question != questions.end()) question->second.stays.push_back(&stay);
    }
    for (auto& [part, question] : questions) answer(part, question, answers);
  }

 private:
  /// Goes through the queries in order of their calls, and keeps at hand what is there.
  void answer(std::uint64_t part, PartAsked& question, std::vector<QueryAnswer>& answers) const {
    std::vector<const Stay*>& stays = question.stays;
    std::stable_sort(stays.begin(), stays.end(),
                     [](const Stay* a, const Stay* b) { return a->alone_from < b->alone_from; });
    auto next = stays.begin();
    std::map<Key, const Stay*> there;
    for (const OperationId id : question.queries) {
      const Operation& query = history_.operations[id];
      for (; next != stays.end() && (*next)->alone_from < called(query); ++next) {
        there[(*next)->key] = *next;
      }
      std::erase_if(there,
                    [&](const auto& row) { return row.second->alone_until < called(query); });
      QueryAnswer result;
      result.query = id;
      const std::vector<Key> shown = look_at(query, part, result);
      for (const auto& [key, stay] : there) {
        const bool all_the_while = answered(query) < stay->alone_until;
        if (!all_the_while || std::binary_search(shown.begin(), shown.end(), key)) continue;
        ++result.missed;
        result.behind = std::max(result.behind, query.invoked - stay->alone_from.at);
      }
      answers.push_back(result);
    }
  }

  /// The keys of the rows that a query shows, ascending. Counts those that are not so any more.
  std::vector<Key> look_at(const Operation& query, std::uint64_t part, QueryAnswer& result) const {
    std::vector<Key> shown;
    for_each_observed(history_, query, [&](Value value) {
      const std::span<const Stay> row = stays_.row_with(value);
      if (row.empty()) return;
      shown.push_back(row.front().key);
      if (!may_have(row, part, query)) ++result.outdated;
    });
    std::sort(shown.begin(), shown.end());
    return shown;
  }

  /// Whether the row may have had the attribute at some moment of the query.
  bool may_have(std::span<const Stay> row, std::uint64_t part, const Operation& query) const {
    auto stay = std::partition_point(
        row.begin(), row.end(), [&](const Stay& each) { return each.called < answered(query); });
    while (stay != row.begin()) {
      --stay;
      const bool gone = stay->gone < called(query);
      if (!gone && stay->value != nil && part_of(attribute_of(stay->value), values_) == part) {
        return true;
      }
      if (stay->alone_from < called(query)) break;  // and all before it are gone
    }
    return false;
  }

  const History& history_;
  const std::uint32_t values_;
  const Stays stays_;
};

}  // namespace

std::vector<QueryAnswer> measure_queries(const History& history, std::uint16_t workload,
                                         std::uint32_t values,
                                         std::span<const std::uint16_t> writers) {
  std::vector<QueryAnswer> answers;
  QueryJudge(history, values, writers).judge(workload, answers);
  std::sort(answers.begin(), answers.end(),
            [](const QueryAnswer& a, const QueryAnswer& b) { return a.query < b.query; });
  return answers;
}

}  // namespace faultline
