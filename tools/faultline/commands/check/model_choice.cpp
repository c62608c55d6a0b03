#include "tools/faultline/commands/check/model_choice.hpp"

#include <algorithm>
#include <set>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "sim/check/consistency/objects.hpp"
#include "sim/check/history/event_source.hpp"
#include "sim/check/history/events.hpp"
#include "sim/check/history/jsonl.hpp"
#include "sim/core/to_size.hpp"
#include "sim/experiment/refuse.hpp"

namespace faultline {
namespace {

/// Adds "r" of [[:r 1 nil]], also within an independent key's tuple.
void add_step_names(const edn::Term& value, std::set<std::string>& names, int depth = 2) {
  for (const edn::Term& step : value.children) {
    if (step.children.empty()) continue;
    if (!step.children[0].collection()) {
      const std::string& name = step.children[0].text;
      names.insert(name.substr(name.starts_with(':') ? 1 : 0));
    } else if (depth > 1) {
      add_step_names(step, names, depth - 1);
    }
  }
}

/// The models of transactions, logs and drained queues; none if the events are not theirs.
std::vector<std::string> models_of_workload(const std::string& text) {
  std::set<std::string> functions;
  std::set<std::string> steps;
  const auto source = make_event_source(text);
  for (Event event; source->next_of_client(event);) {
    const std::string& name = event.function;
    functions.insert(name);
    if (name.empty() || name == "txn" || name == "send" || name == "poll") {
      add_step_names(event.value, steps);
    }
    if (steps.contains("send") || steps.contains("poll")) return {"kafka"};
    if (steps.contains("append") || steps.contains("w")) return {"txn"};
  }
  if (steps.contains("read") || steps.contains("write")) return {"txn", "multi-register"};
  if (steps.contains("r")) return {"txn"};
  if (functions.contains("drain") && functions.contains("enqueue")) return {"total-queue"};
  return {};
}

/// What reads return tells a set from a counter, and a list from a string.
void keep_models_of_reads(const History& history, std::vector<std::string>& models) {
  for (const Operation& each : history.operations) {
    if (!each.reads() || each.outcome != Outcome::ok || each.observed == nil) continue;
    const bool collection =
        edn::Reader(history.value_names[to_size(each.observed)]).next()->collection();
    std::erase_if(models, [&](const std::string& name) {
      return find_object_kind(name)->keeps_all != collection;
    });
    return;
  }
}

std::vector<std::string> models_of_events(const std::string& text) {
  std::vector<std::string> models = models_of_workload(text);
  if (!models.empty()) return models;
  const History history = read_events(text);
  models = object_models_for(history);
  if (models.empty() || models.front() == "register") return {};
  if (models.size() > 1) keep_models_of_reads(history, models);
  if (std::ranges::contains(models, "queue")) models.emplace_back("total-queue");
  return models;
}

}  // namespace

std::vector<std::string> object_models_for(const History& history) {
  std::set<OperationKind> used;
  for (const Operation& each : history.operations) {
    if (accesses_one_object(each.kind)) used.insert(each.kind);
  }
  std::vector<std::string> models;
  for (const ObjectKind& kind : object_kinds()) {
    const auto has = [&](OperationKind each) {
      return std::ranges::contains(kind.operations, each);
    };
    if (contents_of(kind) != Contents::registers && std::ranges::all_of(used, has)) {
      models.emplace_back(kind.name);
    }
  }
  return models;
}

std::string choose_model(const std::string& path, const std::string& text) {
  std::vector<std::string> models;
  try {
    if (is_event_text(text)) models = models_of_events(text);
  } catch (const HistoryFormatError&) {
    return "register";
  }
  if (models.size() > 1) {
    refuse(path, fmt::format("its operations fit several models (choose --model {})",
                             fmt::join(models, " or --model ")));
  }
  return models.empty() ? "register" : models.front();
}

}  // namespace faultline
