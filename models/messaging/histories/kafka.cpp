#include "models/messaging/histories/kafka.hpp"

#include <algorithm>
#include <utility>

#include <fmt/format.h>

#include "models/messaging/histories/kafka_cycles.hpp"
#include "models/messaging/histories/kafka_history.hpp"

namespace faultline::histories {
namespace {

/// A record, and the operation that reported it.
struct Sighting {
  std::uint32_t operation = 0;
  KafkaRecord record;
  bool polled = false;
};

/// The two ways in which a record can fail to follow the one before it.
struct OrderAnomalies {
  AnomalyCount skip;
  AnomalyCount nonmonotonic;
};

class KafkaChecker {
 public:
  explicit KafkaChecker(const KafkaHistory& history)
      : history_(history), facts_(history.messages.size()), logs_(history.keys.size()) {
    note_sends_and_polls();
    infer_logs();
  }

  Judgement judge() {
    count_messages();
    check_delivery();
    check_offsets();
    check_reads();
    report_cycles(history_, judgement_);
    check_between_operations();
    check_within_operations();
    judgement_.notes = history_.notes;
    return std::move(judgement_);
  }

 private:
  struct MessageFacts {
    std::optional<Sighting> send;
    std::optional<Sighting> delivery;  ///< the first poll that returned it and succeeded
    std::vector<Sighting> places;      ///< one for each of its offsets, in their order
  };

  // ---- what the history tells about the logs --------------------------------------------------

  template <class Visit>
  void for_each_record(bool polled, const Visit& visit) const {
    for (std::uint32_t id = 0; id < history_.operations.size(); ++id) {
      const KafkaOperation& operation = history_.operations[id];
      for (const auto& [key, records] : polled ? operation.polled : operation.sent) {
        for (const KafkaRecord& record : records) visit(Sighting{id, record, polled});
      }
    }
  }

  /// An operation that timed out has committed if any of its messages was delivered.
  void note_sends_and_polls() {
    for_each_record(true, [&](const Sighting& poll) {
      std::optional<Sighting>& delivery = facts_[poll.record.message].delivery;
      if (!delivery && call_of(poll).ok()) delivery = poll;
    });
    committed_.resize(history_.operations.size());
    for_each_record(false, [&](const Sighting& send) {
      MessageFacts& facts = facts_[send.record.message];
      facts.send = send;
      if (call_of(send).ok() || (call_of(send).outcome == EventType::info && facts.delivery)) {
        committed_[send.operation] = true;
      }
    });
  }

  /// Offsets come from committed sends and from all polls: a consumer must return only committed
  /// records, even inside a transaction that later aborts.
  void infer_logs() {
    const auto add = [&](const Sighting& seen) {
      if (!seen.record.offset || !(seen.polled || committed_[seen.operation])) return;
      logs_[history_.messages[seen.record.message].key].push_back(seen);
    };
    for_each_record(false, add);
    for_each_record(true, add);
    const auto place = [](const Sighting& seen) {
      return std::pair(*seen.record.offset, seen.record.message);
    };
    for (std::vector<Sighting>& log : logs_) {
      std::stable_sort(log.begin(), log.end(),
                       [&](const Sighting& a, const Sighting& b) { return place(a) < place(b); });
      const auto same = [&](const Sighting& a, const Sighting& b) { return place(a) == place(b); };
      log.erase(std::unique(log.begin(), log.end(), same), log.end());
      for (const Sighting& seen : log) facts_[seen.record.message].places.push_back(seen);
    }
  }

  static std::vector<Sighting>::const_iterator first_after(const std::vector<Sighting>& sorted,
                                                           std::int64_t offset) {
    return std::partition_point(sorted.begin(), sorted.end(), [&](const Sighting& seen) {
      return *seen.record.offset <= offset;
    });
  }

  /// Where the log has a record's message: at the record's own offset if it does, else at the last.
  std::optional<std::int64_t> offset_in_log(const KafkaRecord& record) const {
    const std::vector<Sighting>& places = facts_[record.message].places;
    if (places.empty()) return std::nullopt;
    if (record.offset) {
      const auto after = first_after(places, *record.offset);
      if (after != places.begin() && (after - 1)->record.offset == record.offset) {
        return record.offset;
      }
    }
    return places.back().record.offset;
  }

  // ---- witnesses ------------------------------------------------------------------------------

  const ClientCall& call_of(const Sighting& seen) const {
    return history_.operations[seen.operation].call;
  }
  const std::string& value_of(const Sighting& seen) const {
    return history_.messages[seen.record.message].value;
  }

  AnomalyCase witness(const std::vector<Sighting>& sightings, const std::string& text) const {
    AnomalyCase found;
    found.key = history_.keys[history_.messages[sightings.front().record.message].key];
    found.explanation = fmt::format("On key {}, {}.", found.key, text);
    for (const Sighting& seen : sightings) {
      found.rows.push_back(
          history_.row(seen.operation, seen.polled ? "poll" : "send", seen.record));
    }
    return found;
  }

  // ---- anomalies ------------------------------------------------------------------------------

  void count_messages() {
    for (const KafkaOperation& operation : history_.operations) {
      if (!operation.assigns) ++judgement_.operations;
    }
    for (const MessageFacts& facts : facts_) {
      if (!facts.send) continue;
      ++judgement_.attempted;
      if (call_of(*facts.send).ok()) ++judgement_.acknowledged;
      if (facts.delivery) ++judgement_.delivered;
    }
  }

  /// A message at several offsets is given the benefit of the doubt: polling it proves progress
  /// only up to its first offset, and it is lost only if consumers have passed its last.
  void check_delivery() {
    AnomalyCount lost{"lost-write", "a committed message was never polled, but a later one was"};
    AnomalyCount unseen{"unseen", "an acknowledged message was never polled"};
    const auto first_offset = [](const MessageFacts& facts) {
      return *facts.places.front().record.offset;
    };
    std::vector<const MessageFacts*> furthest(logs_.size());
    for (std::size_t id = 0; id < facts_.size(); ++id) {
      const MessageFacts& facts = facts_[id];
      if (!facts.delivery || facts.places.empty()) continue;
      const MessageFacts*& best = furthest[history_.messages[id].key];
      if (best == nullptr || first_offset(facts) > first_offset(*best)) best = &facts;
    }
    for (std::size_t id = 0; id < facts_.size(); ++id) {
      const MessageFacts& facts = facts_[id];
      if (facts.delivery || !facts.send || !committed_[facts.send->operation]) continue;
      const Sighting& send = *facts.send;
      const MessageFacts* passed = furthest[history_.messages[id].key];
      if (passed != nullptr && !facts.places.empty() &&
          *facts.places.back().record.offset <= first_offset(*passed)) {
        lost.add([&] {
          return witness(
              {send, *passed->delivery},
              fmt::format("{} was committed at offset {}. Consumers reached offset {}, but no "
                          "successful poll returned it",
                          value_of(send), *facts.places.back().record.offset,
                          first_offset(*passed)));
        });
      }
      if (!call_of(send).ok()) continue;
      unseen.add([&] {
        return witness(
            {send},
            fmt::format("{} was acknowledged, but no successful poll returned it", value_of(send)));
      });
    }
    if (unseen.count > lost.count) {
      judgement_.reason =
          "Messages are also unseen if the history ends before consumers have polled every key to "
          "its end.";
    }
    judgement_.report(std::move(lost));
    judgement_.report(std::move(unseen));
  }

  void check_offsets() {
    AnomalyCount inconsistent{"inconsistent-offsets", "one offset holds different messages"};
    for (const std::vector<Sighting>& log : logs_) {
      for (auto first = log.begin(); first != log.end();) {
        const auto end = first_after(log, *first->record.offset);
        if (end - first > 1) {
          inconsistent.add([&] {
            return witness({first[0], first[1]},
                           fmt::format("offset {} holds both {} and {}", *first->record.offset,
                                       value_of(first[0]), value_of(first[1])));
          });
        }
        first = end;
      }
    }
    AnomalyCount duplicate{"duplicate", "one message is at several offsets"};
    for (const MessageFacts& facts : facts_) {
      const std::vector<Sighting>& places = facts.places;
      if (places.size() < 2) continue;
      duplicate.add([&] {
        return witness({places[0], places[1]},
                       fmt::format("{} is at both offset {} and offset {}", value_of(places[0]),
                                   *places[0].record.offset, *places[1].record.offset));
      });
    }
    judgement_.report(std::move(inconsistent));
    judgement_.report(std::move(duplicate));
  }

  void check_reads() {
    AnomalyCount aborted{"G1a", "a poll returned a message whose send failed (aborted read)"};
    AnomalyCount precommitted{"precommitted-read", "a transaction polled its own send"};
    AnomalyCount unexpected{"unexpected", "a poll returned a message that was never sent"};
    std::vector<bool> counted_message(facts_.size());
    std::vector<bool> counted_operation(history_.operations.size());
    for_each_record(true, [&](const Sighting& poll) {
      const std::optional<Sighting>& send = facts_[poll.record.message].send;
      if (!send) {
        if (counted_message[poll.record.message]) return;
        counted_message[poll.record.message] = true;
        unexpected.add([&] {
          return witness({poll}, fmt::format("{} was polled, but never sent", value_of(poll)));
        });
        return;
      }
      if (call_of(poll).ok() && call_of(*send).outcome == EventType::fail) {
        aborted.add([&] {
          return witness({*send, poll},
                         fmt::format("{} was polled, although its send failed", value_of(poll)));
        });
      }
      if (send->operation == poll.operation && !counted_operation[poll.operation]) {
        counted_operation[poll.operation] = true;
        precommitted.add([&] {
          return witness({*send, poll}, fmt::format("a transaction polled its own send of {} "
                                                    "before it had committed",
                                                    value_of(poll)));
        });
      }
    });
    judgement_.report(std::move(aborted));
    judgement_.report(std::move(precommitted));
    judgement_.report(std::move(unexpected));
  }

  /// Offsets may have gaps, so only a record that is known to exist can be skipped.
  void check_order(const Sighting& first, const Sighting& then, OrderAnomalies& anomalies) const {
    const std::optional<std::int64_t> from = offset_in_log(first.record);
    const std::optional<std::int64_t> to = offset_in_log(then.record);
    if (!from || !to) return;
    const auto step = [&] {
      return fmt::format("process {} {} offset {} and then offset {}", call_of(then).process,
                         then.polled ? "polled" : "sent to", *from, *to);
    };
    if (*to <= *from) {
      anomalies.nonmonotonic.add([&] { return witness({first, then}, step()); });
      return;
    }
    const Sighting& next = *first_after(logs_[history_.messages[then.record.message].key], *from);
    if (next.record.offset == to) return;
    anomalies.skip.add([&] {
      return witness({next, first, then}, fmt::format("{}, skipping {} at offset {}", step(),
                                                      value_of(next), *next.record.offset));
    });
  }

  /// A consumer's position moves only if its operation succeeds. A process forgets its positions in
  /// the keys that an :assign or a :subscribe leaves out.
  void check_between_operations() {
    // In a consumer group, a rebalance may move a partition away and back between two polls.
    const bool in_group = history_.subscribes;
    OrderAnomalies polls{{"poll-skip", "a process skipped messages between two polls", in_group},
                         {"nonmonotonic-poll", "a process went back between two polls", in_group}};
    OrderAnomalies sends{{}, {"nonmonotonic-send", "the log reorders two sends of a process"}};
    using LastByKey = std::map<std::uint32_t, Sighting>;
    std::map<std::uint32_t, LastByKey> last_polled;  // by process
    std::map<std::uint32_t, LastByKey> last_sent;
    for (std::uint32_t id = 0; id < history_.operations.size(); ++id) {
      const KafkaOperation& operation = history_.operations[id];
      const bool failed = operation.call.outcome == EventType::fail;
      for (const bool polled : {true, false}) {
        if (failed && !polled) continue;
        LastByKey& last = (polled ? last_polled : last_sent)[operation.call.process];
        if (operation.assigns && !failed) {
          std::erase_if(last, [&](const auto& entry) { return !names(operation, entry.first); });
        }
        for (const auto& [key, records] : polled ? operation.polled : operation.sent) {
          if (const auto before = last.find(key); before != last.end()) {
            check_order(before->second, {id, records.front(), polled}, polled ? polls : sends);
          }
          if (!polled || operation.call.ok()) last[key] = {id, records.back(), polled};
        }
      }
    }
    judgement_.report(std::move(polls.skip));
    judgement_.report(std::move(polls.nonmonotonic));
    judgement_.report(std::move(sends.nonmonotonic));  // other producers' sends are always skipped
  }

  void check_within_operations() {
    OrderAnomalies polls{{"int-poll-skip", "the polls of one operation skipped messages"},
                         {"int-nonmonotonic-poll", "the polls of one operation went back"}};
    OrderAnomalies sends{
        {"int-send-skip", "other messages lie between the sends of one operation", true},
        {"int-nonmonotonic-send", "the log reorders the sends of one operation"}};
    for (std::uint32_t id = 0; id < history_.operations.size(); ++id) {
      const KafkaOperation& operation = history_.operations[id];
      for (const bool polled : {true, false}) {
        for (const auto& [key, records] : polled ? operation.polled : operation.sent) {
          if (polled && names(operation, key)) continue;  // rebalanced meanwhile
          for (std::size_t next = 1; next < records.size(); ++next) {
            check_order({id, records[next - 1], polled}, {id, records[next], polled},
                        polled ? polls : sends);
          }
        }
      }
    }
    judgement_.report(std::move(polls.skip));
    judgement_.report(std::move(polls.nonmonotonic));
    judgement_.report(std::move(sends.nonmonotonic));
    judgement_.report(std::move(sends.skip));
  }

  static bool names(const KafkaOperation& operation, std::uint32_t key) {
    return std::binary_search(operation.keys.begin(), operation.keys.end(), key);
  }

  const KafkaHistory& history_;
  std::vector<MessageFacts> facts_;  ///< by message
  std::vector<bool> committed_;      ///< by operation that sends
  /// By key: one sighting of each message at each offset, in the order of the offsets.
  std::vector<std::vector<Sighting>> logs_;
  Judgement judgement_;
};

}  // namespace

Judgement check_kafka(std::string_view text) {
  const KafkaHistory history = read_kafka_history(text);
  return KafkaChecker(history).judge();
}

}  // namespace faultline::histories
