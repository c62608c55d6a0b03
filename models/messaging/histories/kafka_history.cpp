#include "models/messaging/histories/kafka_history.hpp"

#include <algorithm>
#include <unordered_map>
#include <utility>

#include <fmt/format.h>

#include "sim/core/plain_text.hpp"

namespace faultline::histories {
namespace {

/// JSON writes :send as "send" or ":send".
bool is_step(const edn::Term& step, std::string_view name) {
  if (!step.sequence() || step.children.empty()) return false;
  const std::string_view text = step.children[0].text;
  return text.substr(text.starts_with(':') ? 1 : 0) == name;
}

/// The keys in the :rebalance-log of each event, by its position. Event does not have that field,
/// so a history that does is read twice.
std::map<std::int64_t, std::vector<edn::Term>> rebalanced_keys(std::string_view text) {
  std::map<std::int64_t, std::vector<edn::Term>> keys;
  const EventFormat format = event_format(text);
  if (format == EventFormat::log || !text.contains("rebalance-log")) return keys;
  edn::Reader reader(text, 1, format == EventFormat::json ? edn::Syntax::json : edn::Syntax::edn);
  reader.enter_sequence();
  for (std::int64_t position = 1; const auto event = reader.next(); ++position) {
    const edn::Term* log = event->get("rebalance-log");
    if (log == nullptr) continue;
    for (const edn::Term& rebalance : log->children) {
      const edn::Term* moved = rebalance.get("keys");
      if (moved == nullptr) continue;
      std::vector<edn::Term>& all = keys[position];
      all.insert(all.end(), moved->children.begin(), moved->children.end());
    }
  }
  return keys;
}

class KafkaReader {
 public:
  explicit KafkaReader(std::string_view text)
      : json_(event_format(text) == EventFormat::json), rebalanced_(rebalanced_keys(text)) {}

  /// False if the workload has no such function.
  bool take(const Event& event) {
    const std::string& function = event.function;
    if (function.empty()) complain_of_line(event.line, "the event has no :f");
    const bool assigns = function == "assign" || function == "subscribe";
    const bool has_steps = function == "send" || function == "poll" || function == "txn";
    // A client that crashes comes back as a new process, so a crash needs no handling.
    if (!assigns && !has_steps) return function == "crash" || function == "debug-topic-partitions";
    line_ = event.line;
    if (event.type == EventType::invoke) {
      invoke(event, assigns);
    } else {
      complete(event);
    }
    return true;
  }

  KafkaHistory finish() { return std::move(history_); }

 private:
  void invoke(const Event& event, bool assigns) {
    const auto id = static_cast<std::uint32_t>(history_.operations.size());
    open_.begin(event).kept = id;
    KafkaOperation& operation = history_.operations.emplace_back();
    operation.call = ClientCall(event);
    operation.assigns = assigns;
    if (assigns) {
      if (!event.value.nothing() && !event.value.collection()) {
        complain_of_line(line_, fmt::format(":{} takes a vector of keys", event.function));
      }
      operation.keys = sorted_keys(event.value.children);
      history_.subscribes = history_.subscribes || event.function == "subscribe";
      return;
    }
    read_steps(event.value, operation);
    operation.polled.clear();
    for (const auto& [key, records] : operation.sent) {
      for (const KafkaRecord& record : records) claim(history_.messages[record.message], id);
    }
  }

  void claim(KafkaMessage& message, std::uint32_t sender) const {
    if (message.sender) {
      complain_of_line(line_, fmt::format("sends {} to key {} again, after line {} (the values of "
                                          "a key must be unique)",
                                          message.value, history_.keys[message.key],
                                          history_.operations[*message.sender].call.invoked_line));
    }
    message.sender = sender;
  }

  void complete(const Event& event) {
    KafkaOperation& operation = history_.operations[open_.end(event).kept];
    operation.call.complete(event);
    if (operation.assigns || (event.value.nothing() && !operation.call.ok())) return;
    const RecordsByKey invoked = std::exchange(operation.sent, {});
    read_steps(event.value, operation);
    const auto same_messages = [](const auto& a, const auto& b) {
      return std::equal(a.second.begin(), a.second.end(), b.second.begin(), b.second.end(),
                        [](const auto& x, const auto& y) { return x.message == y.message; });
    };
    if (!std::equal(invoked.begin(), invoked.end(), operation.sent.begin(), operation.sent.end(),
                    same_messages)) {
      complain_of_line(line_, fmt::format("completes different sends than line {} invoked",
                                          operation.call.invoked_line));
    }
    const auto moved = rebalanced_.find(event.position);
    if (moved != rebalanced_.end()) operation.keys = sorted_keys(moved->second);
  }

  void read_steps(const edn::Term& steps, KafkaOperation& operation) {
    if (!steps.sequence()) {
      complain_of_line(line_, fmt::format("the value is {} (expected a vector of steps, as in "
                                          "[[:send :x 1] [:poll]])",
                                          edn::excerpt(steps)));
    }
    for (const edn::Term& step : steps.children) {
      if (is_step(step, "send") && step.children.size() == 3) {
        const std::uint32_t key = key_of(step.children[1]);
        const edn::Term& sent = step.children[2];
        operation.sent[key].push_back(sent.sequence() ? record_of(key, sent)
                                                      : KafkaRecord{message_of(key, sent)});
      } else if (is_step(step, "poll") && step.children.size() <= 2) {
        if (step.pair()) read_poll(step.children[1], operation.polled);
      } else {
        complain_of_line(line_, fmt::format("{} is not a step (expected [:send key value] or "
                                            "[:poll], as in [[:send :x 1] [:poll]])",
                                            edn::excerpt(step)));
      }
    }
  }

  void read_poll(const edn::Term& result, RecordsByKey& polled) {
    const auto require = [&](bool holds) {
      if (holds) return;
      complain_of_line(line_, fmt::format("a poll returns {} (expected {{key [[offset value] "
                                          "...]}})",
                                          edn::excerpt(result)));
    };
    require(result.nothing() || result.kind == edn::Term::Kind::map);
    for (std::size_t place = 0; place + 1 < result.children.size(); place += 2) {
      const std::uint32_t key = key_of(result.children[place]);
      const edn::Term& records = result.children[place + 1];
      require(records.nothing() || records.sequence());
      for (const edn::Term& pair : records.children) polled[key].push_back(record_of(key, pair));
    }
  }

  KafkaRecord record_of(std::uint32_t key, const edn::Term& pair) {
    if (!pair.pair()) {
      complain_of_line(
          line_, fmt::format("{} is not a record (expected [offset value])", edn::excerpt(pair)));
    }
    KafkaRecord record{message_of(key, pair.children[1])};
    const edn::Term& offset = pair.children[0];
    if (offset.nothing()) return record;
    const std::int64_t number = integer_in<std::int64_t>(offset.text).value_or(-1);
    if (offset.kind != edn::Term::Kind::number || number < 0) {
      complain_of_line(line_, fmt::format("the offset is {} (expected an integer from 0, or nil)",
                                          edn::excerpt(offset)));
    }
    record.offset = number;
    return record;
  }

  /// JSON writes the key 3 of a send as "3" in the result of a poll.
  std::uint32_t key_of(const edn::Term& term) {
    const std::string name = json_ && !term.collection() ? term.text : edn::to_text(term);
    const auto [place, fresh] = keys_.try_emplace(name, static_cast<std::uint32_t>(keys_.size()));
    if (fresh) history_.keys.push_back(name);
    return place->second;
  }

  std::vector<std::uint32_t> sorted_keys(const std::vector<edn::Term>& terms) {
    std::vector<std::uint32_t> keys;
    keys.reserve(terms.size());
    for (const edn::Term& term : terms) keys.push_back(key_of(term));
    std::sort(keys.begin(), keys.end());
    return keys;
  }

  std::uint32_t message_of(std::uint32_t key, const edn::Term& value) {
    const auto [place, fresh] =
        messages_.try_emplace(fmt::format("{} {}", key, edn::to_text(value)),
                              static_cast<std::uint32_t>(messages_.size()));
    if (fresh) history_.messages.push_back({key, edn::excerpt(value)});
    return place->second;
  }

  bool json_;
  std::map<std::int64_t, std::vector<edn::Term>> rebalanced_;
  KafkaHistory history_;
  OpenCalls<std::uint32_t> open_;
  std::unordered_map<std::string, std::uint32_t> keys_;
  std::unordered_map<std::string, std::uint32_t> messages_;
  std::size_t line_ = 0;
};

}  // namespace

WitnessRow KafkaHistory::row(std::uint32_t operation, std::string_view verb,
                             const KafkaRecord& record) const {
  std::string what = fmt::format("{} of {}", verb, messages[record.message].value);
  if (record.offset) what += fmt::format(" at offset {}", *record.offset);
  return {operations[operation].call, what};
}

KafkaHistory read_kafka_history(std::string_view text) {
  const auto source = make_event_source(text);
  KafkaReader reader(text);
  for (Event event; source->next_of_client(event);) {
    if (!reader.take(event)) source->notes().skip_function(event.function, event.line);
  }
  KafkaHistory history = reader.finish();
  history.notes = source->notes();
  return history;
}

}  // namespace faultline::histories
