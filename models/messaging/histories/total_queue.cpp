#include "models/messaging/histories/total_queue.hpp"

#include <algorithm>
#include <optional>
#include <set>
#include <unordered_map>
#include <utility>

#include <fmt/format.h>

#include "sim/check/history/independent_keys.hpp"

namespace faultline::histories {
namespace {

std::optional<Argument> queue_argument(std::string_view function) {
  if (function == "enqueue") return Argument::value;
  if (function == "dequeue" || function == "drain") return Argument::none;
  return std::nullopt;
}

std::string times_in_words(std::size_t count) {
  return count == 1 ? "once" : fmt::format("{} times", count);
}

class TotalQueue {
 public:
  void take(const Event& event) {
    if (event.type == EventType::invoke) {
      invoke(event);
    } else {
      complete(event);
    }
  }

  std::size_t keys() const { return keys_.size(); }

  Judgement judge() const {
    std::set<std::string> undrained;  // keys whose missing values a drain may have taken
    std::size_t timed_out_drain = 0;
    for (const QueueCall& each : calls_) {
      if (each.function != "drain" || each.call.outcome != EventType::info) continue;
      undrained.insert(each.key);
      timed_out_drain = each.call.line();
    }
    AnomalyCount lost{"lost", "an acknowledged message was never dequeued"};
    AnomalyCount unexpected{"unexpected", "a dequeued message was never enqueued"};
    AnomalyCount duplicated{"duplicated", "a message was dequeued more often than enqueued", true};
    AnomalyCount recovered{"recovered", "a dequeued message was never acknowledged", true};
    Judgement judgement;
    std::size_t in_doubt = 0;
    for (const Element& element : elements_) {
      const std::size_t attempted = element.enqueues.size();
      const std::size_t dequeued = element.dequeues.size();
      const std::size_t delivered = std::min(attempted, dequeued);
      judgement.attempted += attempted;
      judgement.acknowledged += element.acknowledged;
      judgement.delivered += delivered;
      const auto describe = [&] { return witness(element); };
      const std::size_t missing = element.acknowledged - std::min(element.acknowledged, dequeued);
      if (undrained.contains(element.key)) {
        in_doubt += missing;
      } else {
        lost.add(describe, missing);
      }
      (attempted == 0 ? unexpected : duplicated).add(describe, dequeued - delivered);
      recovered.add(describe, delivered - std::min(delivered, element.acknowledged));
    }
    judgement.operations = calls_.size();
    if (in_doubt > 0) {
      judgement.verdict = Verdict::unknown;
      judgement.reason = fmt::format(
          "The drain of line {} timed out, and may have taken the {} missing message{}.",
          timed_out_drain, in_doubt, in_doubt == 1 ? "" : "s");
    } else if (lost.count > 0 && !drained_) {
      judgement.reason =
          "The history has no successful :drain, so lost messages may still be queued.";
    }
    for (AnomalyCount* anomaly : {&lost, &unexpected, &duplicated, &recovered}) {
      judgement.report(std::move(*anomaly));
    }
    return judgement;
  }

 private:
  struct QueueCall {
    ClientCall call;
    std::string function;
    std::string key;
    std::size_t element = 0;  ///< Only an enqueue has one.
  };
  /// One value of one key. It may be enqueued more than once.
  struct Element {
    std::string key;
    std::string value;  ///< for display
    std::size_t acknowledged = 0;
    std::vector<std::size_t> enqueues{};  ///< calls, whatever their outcome
    std::vector<std::size_t> dequeues{};
  };

  void invoke(const Event& event) {
    open_.begin(event).kept = calls_.size();
    QueueCall queued{ClientCall(event), event.function,
                     event.key.nothing() ? "" : edn::to_text(event.key)};
    keys_.insert(queued.key);
    if (event.function == "enqueue") {
      queued.element = element_of(queued.key, event.value);
      elements_[queued.element].enqueues.push_back(calls_.size());
    }
    calls_.push_back(std::move(queued));
  }

  void complete(const Event& event) {
    const std::size_t id = open_.end(event).kept;
    QueueCall& queued = calls_[id];
    queued.call.complete(event);
    if (!queued.call.ok()) return;
    const auto dequeue = [&](const edn::Term& value) {
      const std::size_t element = element_of(queued.key, value);
      elements_[element].dequeues.push_back(id);
    };
    if (event.function == "enqueue") {
      if (element_of(queued.key, event.value) != queued.element) {
        complain_of_line(event.line,
                         fmt::format("completes an enqueue of {}, but line {} invoked "
                                     "one of {}",
                                     edn::excerpt(event.value), queued.call.invoked_line,
                                     elements_[queued.element].value));
      }
      ++elements_[queued.element].acknowledged;
    } else if (event.function == "dequeue") {
      dequeue(event.value);
    } else {
      const edn::Term& values = event.value;
      if (!values.nothing() && !values.sequence() && values.kind != edn::Term::Kind::set) {
        complain_of_line(event.line, fmt::format("a drain returns {} (expected a vector of values)",
                                                 edn::excerpt(values)));
      }
      for (const edn::Term& value : values.children) dequeue(value);
      drained_ = true;
    }
  }

  std::size_t element_of(const std::string& key, const edn::Term& value) {
    const auto [place, fresh] =
        numbers_.try_emplace(fmt::format("{} {}", key, edn::to_text(value)), elements_.size());
    if (fresh) elements_.push_back({key, edn::excerpt(value)});
    return place->second;
  }

  AnomalyCase witness(const Element& element) const {
    constexpr std::size_t max_rows = 4;  // Enqueues and dequeues each have this limit.
    AnomalyCase found;
    found.key = element.key;
    for (const std::vector<std::size_t>* ids : {&element.enqueues, &element.dequeues}) {
      for (std::size_t row = 0; row < std::min(ids->size(), max_rows); ++row) {
        const QueueCall& each = calls_[(*ids)[row]];
        found.rows.push_back({each.call, fmt::format("{} of {}", each.function, element.value)});
      }
    }
    found.explanation =
        fmt::format("The value {}{} was enqueued {}, acknowledged {} and dequeued {}.",
                    element.value, element.key.empty() ? "" : " of key " + element.key,
                    times_in_words(element.enqueues.size()), times_in_words(element.acknowledged),
                    times_in_words(element.dequeues.size()));
    if (element.value == "nil" && element.enqueues.empty()) {
      found.explanation += " A dequeue that finds the queue empty must complete with :fail.";
    }
    return found;
  }

  OpenCalls<std::size_t> open_;
  std::vector<QueueCall> calls_;
  std::vector<Element> elements_;  ///< in the order of their first appearance
  std::unordered_map<std::string, std::size_t> numbers_;
  std::set<std::string> keys_;
  bool drained_ = false;
};

}  // namespace

Judgement check_total_queue(std::string_view text) {
  const auto source = make_event_source(text);
  const IndependentKeys tuples(text, queue_argument);
  TotalQueue queue;
  for (Event event; source->next_of_client(event);) {
    if (event.function.empty()) complain_of_line(event.line, "the event has no :f");
    if (queue_argument(event.function)) {
      tuples.unwrap(event);
      queue.take(event);
    } else {
      source->notes().skip_function(event.function, event.line);
    }
  }
  Judgement judgement = queue.judge();
  judgement.notes = source->notes();
  if (tuples.present()) judgement.notes.independent_keys = queue.keys();
  return judgement;
}

}  // namespace faultline::histories
