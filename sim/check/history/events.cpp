#include "sim/check/history/events.hpp"

#include <algorithm>
#include <array>
#include <limits>
#include <optional>
#include <utility>

#include <fmt/format.h>

#include "sim/check/history/edn.hpp"
#include "sim/check/history/event_source.hpp"
#include "sim/check/history/independent_keys.hpp"
#include "sim/check/history/jsonl.hpp"
#include "sim/check/history/micro_operations.hpp"
#include "sim/check/history/names.hpp"

namespace faultline {
namespace {

using edn::Term;

struct Function {
  std::string_view name;
  OperationKind kind;
};
constexpr std::array functions = {Function{"read", OperationKind::get},
                                  Function{"get", OperationKind::get},
                                  Function{"write", OperationKind::put},
                                  Function{"put", OperationKind::put},
                                  Function{"cas", OperationKind::compare_and_set},
                                  Function{"append", OperationKind::append},
                                  Function{"add", OperationKind::add},
                                  Function{"enqueue", OperationKind::enqueue},
                                  Function{"dequeue", OperationKind::dequeue},
                                  Function{"acquire", OperationKind::acquire},
                                  Function{"release", OperationKind::release}};

bool has_argument(OperationKind kind) {
  return kind != OperationKind::get && kind != OperationKind::dequeue &&
         kind != OperationKind::acquire && kind != OperationKind::release;
}

std::optional<OperationKind> kind_named(std::string_view name) {
  for (const Function& each : functions) {
    if (each.name == name) return each.kind;
  }
  return std::nullopt;
}

std::optional<Argument> argument_of(std::string_view function) {
  const std::optional<OperationKind> kind = kind_named(function);
  if (!kind) return std::nullopt;
  if (kind == OperationKind::compare_and_set) return Argument::pair;
  return has_argument(*kind) ? Argument::value : Argument::none;
}

class Pairing {
 public:
  Pairing(std::string_view text, const EventOptions& options, ReadingNotes& notes)
      : contents_(options.contents), notes_(notes) {
    edn::Reader reader(options.initial);
    std::optional<Term> initial = reader.next();
    if (!initial || reader.next()) complain_of_line(1, "the initial value must be a single value");
    initial_ = *std::move(initial);
    values_.number_of(edn::to_text(initial_));
    if (contents_ != Contents::registers) tuples_.emplace(text, argument_of);
    history_.workloads = {"recorded"};
    history_.regions = {""};
    history_.counts_events = true;
  }

  void take(Event& event) {
    if (contents_ == Contents::registers) {
      if (!unwrap_transaction(event)) return skip(event);
    } else if (event.function.empty()) {
      complain_of_line(event.line, "the event has no :f (for transactions, use --model txn)");
    } else if (event.function == "txn") {
      complain_of_line(event.line, "the event is a transaction (use --model txn)");
    } else if (!kind_named(event.function)) {
      return skip(event);
    } else {
      tuples_->unwrap(event);
    }
    if (event.type == EventType::invoke) {
      invoke(event);
    } else {
      complete(event);
    }
  }

  History finish() {
    if (!initial_.nothing() && contents_ != Contents::registers) forget_reads_of_nil();
    history_.value_names = values_.all();
    if (keyed_) history_.key_names = keys_.all();
    if (tuples_ && tuples_->present()) notes_.independent_keys = keys_.all().size();
    return std::move(history_);
  }

 private:
  /// What is kept of an open call.
  struct Kept {
    OperationId operation = 0;
    Term argument;
    std::string key;
  };

  void skip(const Event& event) { notes_.skip_function(event.function, event.line); }

  /// False if the event is not that of a transaction.
  bool unwrap_transaction(Event& event) const {
    const bool ends_one =
        event.type != EventType::invoke && open_.all().contains(process_number(event));
    if (!ends_one && !is_transaction(event)) return false;
    unwrap_steps(event);
    return true;
  }

  void invoke(const Event& event) {
    auto& open = open_.begin(event);
    Operation operation;
    operation.session = open.process;
    operation.attempts = 1;
    operation.invoked = operation.intended = Time{Duration{event.position}};
    keyed_ = keyed_ || !event.key.nothing();
    operation.key = keys_.number_of(edn::to_text(event.key));
    if (contents_ == Contents::registers) {
      require_steps(event.value, event.line);
      take_steps(event, operation);
    } else {
      take_argument(event, operation);
    }
    if (history_.operations.size() == std::numeric_limits<OperationId>::max()) {
      complain_of_line(event.line, "too many operations");
    }
    open.kept = {static_cast<OperationId>(history_.operations.size()), event.value,
                 edn::to_text(event.key)};
    history_.operations.push_back(operation);
  }

  void take_argument(const Event& event, Operation& operation) {
    operation.kind = *kind_named(event.function);
    if (operation.kind == OperationKind::compare_and_set) {
      if (!event.value.pair()) complain_of_line(event.line, "cas takes [expected new]");
      operation.observed = value_of(event.value.children[0]);
      operation.written = value_of(event.value.children[1]);
    } else if (has_argument(operation.kind)) {
      operation.written = value_of(event.value);
    }
  }

  /// The steps on a multi-register, without the reads that have no result.
  void take_steps(const Event& event, Operation& operation) {
    Term steps{Term::Kind::vector, "", {}, event.line};
    bool writes = false;
    for (const Term& step : event.value.children) {
      if (step_kind(step) == StepKind::append) {
        complain_of_line(event.line, "a multi-register has no :append (use --model txn)");
      }
      if (step_kind(step) == StepKind::write) {
        writes = true;
      } else if (event.type != EventType::ok) {
        continue;
      } else if (step.children[2].nothing() && !initial_of(initial_, step.children[1]).nothing()) {
        ++notes_.nil_reads;
        continue;
      }
      steps.children.push_back(step);
    }
    operation.kind = writes ? OperationKind::put : OperationKind::get;
    (writes ? operation.written : operation.observed) = value_of(steps);
  }

  void complete(const Event& event) {
    const auto open = open_.end(event);
    Operation& operation = history_.operations[open.kept.operation];
    if (!event.key.nothing() && edn::to_text(event.key) != open.kept.key) {
      complain_of_line(
          event.line,
          fmt::format("completes an operation on key {}, but line {} invoked it on key {}",
                      edn::excerpt(event.key), open.line, open.kept.key));
    }
    operation.completed = Time{Duration{event.position}};
    if (event.type == EventType::info) return;
    operation.outcome = event.type == EventType::ok ? Outcome::ok : Outcome::failed;
    if (contents_ == Contents::registers) {
      if (event.type != EventType::ok) return;
      require_same_steps(open.kept.argument, open.line, event.value, event.line);
      take_steps(event, operation);
    } else if (has_argument(operation.kind)) {
      require_same_argument(open, event);
    } else if (event.type == EventType::ok) {
      observe(event, operation);
    }
  }

  /// A failure may have its cause in place of the value.
  static void require_same_argument(const OpenCalls<Kept>::Open& open, const Event& event) {
    const bool repeats = event.type == EventType::ok || event.value.kind == Term::Kind::number;
    if (!repeats || edn::to_text(event.value) == edn::to_text(open.kept.argument)) return;
    complain_of_line(event.line, fmt::format("completes {} {}, but line {} invoked {} {}",
                                             event.function, edn::excerpt(event.value), open.line,
                                             open.function, edn::excerpt(open.kept.argument)));
  }

  void observe(const Event& event, Operation& operation) {
    if (contents_ != Contents::elements || !event.value.collection()) {
      operation.observed = value_of(event.value);
      return;
    }
    if (event.value.kind == Term::Kind::map) {
      complain_of_line(event.line, "a read returns a map (expected a vector or a set of elements)");
    }
    const std::vector<Term>& elements = event.value.children;
    if (elements.empty()) return;
    if (elements.size() > std::numeric_limits<std::uint16_t>::max()) {
      complain_of_line(event.line, "a read returns more than 65535 elements");
    }
    operation.observed = value_of(elements.front());
    operation.more_begin = static_cast<std::uint32_t>(history_.more.size());
    operation.more_count = static_cast<std::uint16_t>(elements.size() - 1);
    for (std::size_t place = 1; place < elements.size(); ++place) {
      history_.more.push_back(value_of(elements[place]));
    }
  }

  /// Where nothing ever holds nil, a read that is answered with nil has no result: so Knossos
  /// writes it.
  void forget_reads_of_nil() {
    const Value nothing = value_of(Term{});
    for (const Operation& each : history_.operations) {
      if (each.kind != OperationKind::get && each.written == nothing) return;
    }
    for (Operation& each : history_.operations) {
      const bool sees_nothing = each.observed == nothing && each.more_count == 0;
      if (!each.reads() || !sees_nothing) continue;
      each.outcome = Outcome::unknown;
      ++notes_.nil_reads;
    }
  }

  Value value_of(const Term& term) { return values_.number_of(edn::to_text(term)); }

  Contents contents_;
  ReadingNotes& notes_;
  Term initial_;
  std::optional<IndependentKeys> tuples_;
  History history_;
  Names keys_;
  Names values_;
  OpenCalls<Kept> open_;
  bool keyed_ = false;
};

}  // namespace

bool is_event_text(std::string_view text) {
  const std::size_t first = text.find_first_not_of(" \t\r\n");
  if (first == std::string_view::npos) return false;
  if (text[first] != '{' || event_format(text) != EventFormat::json) return true;
  try {
    const Term object = edn::Reader(text, 1, edn::Syntax::json).next().value();
    return object.get("type") != nullptr && object.get("outcome") == nullptr;
  } catch (const HistoryFormatError&) {
    return false;
  }
}

History read_events(std::string_view text, const EventOptions& options, ReadingNotes* notes) {
  const auto source = make_event_source(text);
  Pairing pairing(text, options, source->notes());
  for (Event event; source->next_of_client(event);) pairing.take(event);
  History history = pairing.finish();
  if (notes != nullptr) *notes = source->notes();
  return history;
}

}  // namespace faultline
