#include "sim/run/tracing/sequence.hpp"

#include <algorithm>
#include <map>
#include <set>

#include <fmt/format.h>

#include "sim/core/to_size.hpp"
#include "sim/run/metrics/leader_changes.hpp"
#include "sim/run/result/write.hpp"

namespace faultline {
namespace {

constexpr Duration sequence_lookback = std::chrono::seconds(10);
constexpr std::size_t max_sequence_faults = 16;
constexpr std::size_t max_own_messages = 36;   ///< This limit applies to each operation.
constexpr std::size_t max_other_messages = 6;  ///< without their replies
constexpr std::size_t max_rival_operations = 2;
constexpr std::size_t max_sequence_lines = 20;
constexpr std::size_t max_idle_lanes = 7;
constexpr int max_sequence_elections = 2;
constexpr int max_hops_back = 2;
/// A log line that comes more often than this is routine.
constexpr std::size_t max_rare_lines = 3;

/// "Own" events are those that the operations in question have caused.
class SequenceBuilder {
 public:
  explicit SequenceBuilder(const Run& run)
      : run_(run), messages_(run.film()->messages()), log_(run.film()->log()) {
    for (const FilmedMessage& each : messages_) operations_.push_back(operation_of(each.cause));
    for (const auto& service : run.services()) {
      for (std::size_t i = 0; i < service->size(); ++i) {
        services_[service->endpoint(i).id()] = service.get();
        if (lanes_.size() < max_idle_lanes) lanes_.insert(service->endpoint(i).id());
      }
    }
  }

  Json violation(const Json& witness) {
    for (const Json& each : witness["operations"]) {
      const auto id = each["id"].get<OperationId>();
      const Operation operation = run_.history().operations[id];
      const Time ended = operation.completed == never ? operation.invoked : operation.completed;
      own_.insert(id);
      keys_.insert(operation.key);
      landmarks_.insert(operation.invoked);
      end_ = std::max(end_, ended);
      events_.insert({{ended, 0}, {{"type", "operation"}, {"operation", each}}});
    }
    add_observed_writes(witness);
    choose_rivals();
    return build(witness["explanation"]);
  }

  Json failure(const std::string& text) {
    failed_ = run_.world().running;
    Cause cause = run_.film()->current_cause();
    if (operation_of(cause) != nobody) own_.insert(operation_of(cause));
    for (; cause.is_message(); cause = messages_[to_size(cause.number() - 1)].cause)
      causes_.insert(to_size(cause.number() - 1));
    return end_with(text);
  }

  /// The messages that led to the last step, and to the latest elections of its replica group.
  Json invariant(const std::string& text) {
    const EndpointId node = run_.world().running;
    const Service& service = *services_.at(node);
    const auto& group = service.view(service.copy_of(service.number_of(node))).nodes;
    lanes_.clear();
    for (std::size_t i = 0; i < std::min(group.size(), max_idle_lanes); ++i)
      lanes_.insert(group[i]);
    trace_back(node, run_.world().queue.now());
    // The other messages of the same request have brought the other nodes into their state.
    for (const std::size_t each : causes_) {
      if (messages_[each].cause.is_operation()) own_.insert(operations_[each]);
    }
    const auto& all = run_.recorder().events();
    int elections = 0;
    for (auto each = all.rbegin(); each != all.rend() && elections < max_sequence_elections;
         ++each) {
      if (!begins_to_lead(each->kind) || !std::ranges::contains(group, each->node)) continue;
      ++elections;
      trace_back(each->node, each->at);
      const std::string term = each->number > 0 ? fmt::format(" of term {}", each->number) : "";
      events_.insert(
          {{each->at, SIZE_MAX - 1},
           {{"type", "log"}, {"lane", lane(each->node)}, {"text", "becomes leader" + term}}});
    }
    other_messages_ = 0;
    return end_with(text);
  }

 private:
  /// Positions in the film, by what the events have in common.
  using Groups = std::map<std::string, std::vector<std::size_t>>;

  OperationId operation_of(Cause cause) const {
    if (cause.is_message()) return operations_[to_size(cause.number() - 1)];
    return cause.none() ? nobody : static_cast<OperationId>(cause.number());
  }

  const std::string& name(EndpointId id) const { return run_.world().endpoint(id).name(); }

  std::string lane(EndpointId id) {
    if (!services_.contains(id)) return "clients";
    lanes_.insert(id);
    return name(id);
  }

  Json end_with(const std::string& failure) {
    end_ = run_.world().queue.now();
    events_.insert(
        {{end_, SIZE_MAX},
         {{"type", "failure"}, {"lane", lane(run_.world().running)}, {"text", failure}}});
    return build(failure);
  }

  /// Adds the last message that `node` had received by then, and the messages that caused it. A
  /// broadcast also adds its messages to other nodes, and the answers that `node` had got.
  void trace_back(EndpointId node, Time at) {
    const FilmedMessage* last = nullptr;
    for (const FilmedMessage& each : messages_) {
      const bool counts = services_.contains(each.from) ? each.received <= at : each.received == at;
      if (each.to == node && counts && (last == nullptr || each.received >= last->received))
        last = &each;
    }
    const auto origin = [](const FilmedMessage& each) -> std::uint64_t {
      return each.answers == 0 && each.cause.is_message() ? each.cause.number() : each.answers;
    };
    for (int hop = 0; last != nullptr && hop < max_hops_back; ++hop) {
      for (std::size_t i = 0; i < messages_.size(); ++i) {
        const FilmedMessage& each = messages_[i];
        const bool is_copy =
            each.sent == last->sent && each.from == last->from && each.name == last->name;
        if (is_copy ||
            (each.to == node && each.received <= at && causes_.contains(to_size(origin(each) - 1))))
          causes_.insert(i);
      }
      last = origin(*last) == 0 ? nullptr : &messages_[to_size(origin(*last) - 1)];
    }
  }

  /// A checker's counterexample can omit the write of a value that its reads return.
  void add_observed_writes(const Json& witness) {
    std::set<Json> values;
    for (const Json& each : witness["operations"])
      values.insert(each["observed"].begin(), each["observed"].end());
    for (OperationId id = 0; id < run_.history().operations.size(); ++id) {
      const Operation write = run_.history().operations[id];
      if (!write.writes() || !keys_.contains(write.key) || !values.contains(Json(write.written)) ||
          !own_.insert(id).second)
        continue;
      Json operation{{"session", write.session},
                     {"kind", std::string(name_of(write.kind))},
                     {"written", write.written},
                     {"observed", Json::array()}};
      if (write.completed <= end_) operation["outcome"] = std::string(name_of(write.outcome));
      events_.insert({{std::min(write.completed, end_), 0},
                      {{"type", "operation"}, {"operation", operation}}});
    }
  }

  /// The first other operations on the key whose messages reach a peer once the last own write has
  /// begun. One of them may have undone that write.
  void choose_rivals() {
    Time from = never;
    for (const OperationId id : own_) {
      if (const Operation each = run_.history().operations[id]; each.writes()) from = each.invoked;
    }
    for (std::size_t i = 0; i < messages_.size() && rivals_.size() < max_rival_operations; ++i) {
      const FilmedMessage& each = messages_[i];
      const OperationId id = operations_[i];
      if (id != nobody && !own_.contains(id) && each.answers == 0 && each.name != Request::name &&
          services_.contains(each.from) && each.received >= from && each.received <= end_ &&
          keys_.contains(run_.history().operations[id].key))
        rivals_.insert(id);
    }
  }

  /// Fills `chosen` up to `limit` with each group's last event before each landmark: from small
  /// groups first, and then the latest.
  void sample(const Groups& groups, const std::function<Time(std::size_t)>& time, std::size_t limit,
              std::set<std::size_t>& chosen) const {
    std::set<std::tuple<std::size_t, std::size_t, std::size_t>> ranked;
    for (const auto& [shape, group] : groups) {
      const bool rare = group.size() <= max_rare_lines;
      std::size_t taken = 0;
      for (std::size_t i = group.size(); i-- > 0;) {
        const bool last = i + 1 == group.size() || landmarks_.lower_bound(time(group[i])) !=
                                                       landmarks_.lower_bound(time(group[i + 1]));
        if (rare || last) ranked.emplace(rare ? 0 : ++taken, SIZE_MAX - group[i], group[i]);
      }
    }
    for (const auto& [round, age, position] : ranked) {
      if (chosen.size() < limit) chosen.insert(position);
    }
  }

  Json cuts_at(Time at) const {
    Json cuts = Json::array();
    const auto host = [&](EndpointId id) { return run_.world().endpoint(id).host(); };
    for (const EndpointId from : lanes_) {
      for (const EndpointId to : lanes_) {
        if (run_.injector().was_cut(host(from), host(to), at))
          cuts.push_back(Json::array({name(from), name(to)}));
      }
    }
    return cuts;
  }

  std::set<std::string> lanes_on(const std::vector<HostId>& hosts) {
    std::set<std::string> names;
    for (const Endpoint* each : run_.world().endpoints) {
      const bool drawn = lanes_.contains(each->id()) || !services_.contains(each->id());
      if (drawn && std::ranges::contains(hosts, each->host())) names.insert(lane(each->id()));
    }
    return names;
  }

  Json link_json(const LinkFault& link) {
    const bool slow = link.latency_factor > 1 || link.extra_latency > Duration::zero() ||
                      link.bandwidth_factor < 1;
    const Json effects{{"slows", slow},
                       {"loses", link.loss > 0},
                       {"reorders", link.reordering > 0},
                       {"duplicates", link.duplication > 0}};
    return {{"from", lanes_on(link.from)},
            {"to", lanes_on(link.to)},
            {"one_way", link.one_way},
            {"effects", effects}};
  }

  // Each add_ function below returns how many events it has left out.

  std::size_t add_faults() {
    std::size_t count = 0;
    for (std::size_t i = run_.spans().size(); i-- > 0;) {
      const FaultSpan& span = run_.spans()[i];
      const FaultSettings& fault = run_.scenario().faults[span.fault];
      const auto strike = std::ranges::find(run_.strikes(), i, &Strike::span);
      const bool on_roles = strike != run_.strikes().end();
      const Time from = on_roles ? strike->at : span.from;
      if (from > end_ || (on_roles && strike->nodes.empty()) || ++count > max_sequence_faults)
        continue;
      Json event{{"type", "fault"}, {"kind", fault.kind}, {"text", fault.label}};
      if (on_roles) event["nodes"] = strike->nodes;
      if (std::holds_alternative<PartitionFault>(fault.fault)) event["cuts"] = cuts_at(from);
      if (const auto* link = std::get_if<LinkFault>(&fault.fault)) event["link"] = link_json(*link);
      const auto* crash = std::get_if<CrashFault>(&fault.fault);
      if (crash != nullptr && crash->disk != DiskFate::kept)
        event["loses"] = crash->disk == DiskFate::lost ? "the disk" : "all unsynced writes";
      event["until"] = instant(span.to);
      events_.insert({{from, 0}, event});
      landmarks_.insert(from);
      event["type"] = "fault_end";
      if (span.to <= end_) events_.insert({{span.to, 0}, event});
    }
    return count - std::min(count, max_sequence_faults);
  }

  std::size_t add_log() {
    Groups groups;
    std::set<std::size_t> chosen;
    std::size_t count = 0;
    for (; count < log_.size() && log_[count].at <= end_; ++count) {
      if (own_.contains(operation_of(log_[count].cause))) chosen.insert(count);
      if (chosen.size() > max_sequence_lines / 2) chosen.erase(chosen.begin());
      std::string shape = log_[count].text;
      std::erase_if(shape, [](char c) { return (c >= '0' && c <= '9') || c == '.'; });
      groups[name(log_[count].node) + " " + shape].push_back(count);
    }
    for (auto& [shape, group] : groups) {
      if (group.size() <= max_rare_lines || keys_.empty()) continue;
      std::erase_if(group, [&](std::size_t i) {
        const OperationId id = operation_of(log_[i].cause);
        return id != nobody && !keys_.contains(run_.history().operations[id].key);
      });
    }
    for (std::size_t i = 0; count <= max_sequence_lines && i < count; ++i) chosen.insert(i);
    sample(
        groups, [&](std::size_t i) { return log_[i].at; }, max_sequence_lines, chosen);
    for (const std::size_t i : chosen) {
      events_.insert({{log_[i].at, 2 * log_[i].messages_before},
                      {{"type", "log"}, {"lane", lane(log_[i].node)}, {"text", log_[i].text}}});
    }
    return count - chosen.size();
  }

  std::size_t add_messages() {
    std::map<OperationId, std::vector<std::size_t>> by_operation;
    Groups groups;
    std::set<std::size_t> chosen;
    std::size_t count = 0;
    for (; count < messages_.size() && messages_[count].sent <= end_; ++count) {
      const FilmedMessage& each = messages_[count];
      const bool is_background = operations_[count] == nobody && each.name != HealthCheck::name &&
                                 (each.key == 0 || keys_.contains(each.key));
      if (own_.contains(operations_[count]) || rivals_.contains(operations_[count]) ||
          causes_.contains(count)) {
        auto& own = by_operation[operations_[count]];
        own.push_back(count);
        if (own.size() > max_own_messages)  // keeps the beginning and the end
          own.erase(std::next(own.begin(), max_own_messages / 2));
      } else if (each.answers == 0 && each.from != each.to &&
                 (is_background || each.to == failed_)) {
        groups[fmt::format("{} {} {} {}", each.name, name(each.from), name(each.to),
                           each.received == never)]
            .push_back(count);
      }
    }
    for (const auto& [id, own] : by_operation) chosen.insert(own.begin(), own.end());
    std::set<std::size_t> others;
    sample(
        groups, [&](std::size_t i) { return messages_[i].sent; }, other_messages_, others);
    for (std::size_t i = 0; i < count; ++i) {
      if (others.contains(i) || others.contains(to_size(messages_[i].answers - 1)))
        chosen.insert(i);
    }
    for (const std::size_t i : chosen) {
      Json event = message(i);
      events_.insert({{messages_[i].sent, 2 * i + 1}, event});
      event["type"] = "duplicate";
      if (messages_[i].received_again <= end_)
        events_.insert({{messages_[i].received_again, 0}, event});
    }
    return count - chosen.size();
  }

  Json message(std::size_t i) {
    const FilmedMessage& each = messages_[i];
    std::string fields(run_.film()->fields(i + 1));
    if (each.name == Request::name && operations_[i] != nobody) {
      const Operation operation = run_.history().operations[operations_[i]];
      fields = fmt::format("{} session {}: {} key {}", each.cause.is_operation() ? "of" : "for",
                           operation.session, name_of(operation.kind), operation.key);
      if (operation.written != nil) fields += fmt::format(" = {}", operation.written);
    } else if (each.answers != 0 &&
               messages_[to_size(each.answers - 1)].server_error != Error::none) {
      fields = name_of(messages_[to_size(each.answers - 1)].server_error);
    } else if (each.answers != 0 && each.name == "reply") {
      fields = fmt::format("to {}: {}", messages_[to_size(each.answers - 1)].name, fields);
    }
    return {{"type", "message"},
            {"number", i + 1},
            {"lane", lane(each.from)},
            {"to", lane(each.to)},
            {"name", std::string(each.name)},
            {"text", fields},
            {"received", instant(each.received)},
            {"own", own_.contains(operations_[i]) || causes_.contains(i)}};
  }

  Json build(const std::string& title) {
    Json sequence{{"title", title}, {"from", seconds(run_.film()->settings().from)}};
    sequence["left_out"] = {{"faults", add_faults()},
                            {"log", add_log()},
                            {"messages", add_messages()},
                            {"unrecorded", run_.film()->dropped()}};
    sequence["lanes"] = Json::array({"clients"});
    for (const EndpointId id : lanes_) sequence["lanes"].push_back(name(id));
    for (auto& [order, event] : events_) {
      event["at"] = seconds(order.first);
      for (const EndpointId id : lanes_) {
        const Service& service = *services_.at(id);
        if (!service.was_up(service.number_of(id), order.first)) event["down"].push_back(name(id));
      }
      sequence["events"].push_back(event);
    }
    return sequence;
  }

  const Run& run_;
  const std::vector<FilmedMessage>& messages_;
  const std::vector<FilmedLine>& log_;
  std::vector<OperationId> operations_;  ///< Each message has the operation that caused it.
  std::map<EndpointId, const Service*> services_;
  std::set<OperationId> own_;
  std::set<OperationId> rivals_;
  std::set<Key> keys_;
  std::set<std::size_t> causes_;  ///< the chain of messages that led to the failure
  std::size_t other_messages_ = max_other_messages;
  EndpointId failed_ = no_endpoint;
  std::set<Time> landmarks_;  ///< when faults and own operations began
  Time end_{};
  std::set<EndpointId> lanes_;
  std::multimap<std::pair<Time, std::size_t>, Json> events_;  ///< by time and order within it
};

}  // namespace

FilmSettings film_for_sequence(Time from, Time to) {
  return {.key = {},
          .from = std::max(Time{}, from - sequence_lookback),
          .to = to,
          .messages_only = true};
}

Json sequence_of_violation(const Run& run, const Json& witness) {
  return SequenceBuilder(run).violation(witness);
}

Json sequence_of_failure(const Run& run, const std::string& text) {
  return SequenceBuilder(run).failure(text);
}

Json sequence_of_invariant(const Run& run, const std::string& name, const std::string& text) {
  Json sequence = SequenceBuilder(run).invariant(text);
  sequence["events"].back()["invariant"] = name;
  return sequence;
}

}  // namespace faultline
