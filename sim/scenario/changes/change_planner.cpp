#include "sim/scenario/changes/change_planner.hpp"

#include <algorithm>
#include <array>
#include <cctype>
#include <chrono>
#include <map>
#include <memory>
#include <utility>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "sim/core/lists.hpp"
#include "sim/core/try_to.hpp"
#include "sim/scenario/changes/rollouts.hpp"
#include "sim/scenario/changes/spare_hosts.hpp"
#include "sim/scenario/changes/store_orders.hpp"
#include "sim/scenario/cluster/cluster.hpp"
#include "sim/scenario/cluster/read_cluster.hpp"
#include "sim/scenario/reader/named_targets.hpp"
#include "sim/scenario/rules.hpp"
#include "sim/scenario/schema/parameter_roles.hpp"
#include "sim/scenario/workload/later.hpp"

namespace faultline {
namespace {

/// Values of the scenario as run, by JSON pointer.
using Values = std::map<std::string, Json>;

/// A preset gives these only without "work". So a change of "work" removes them, which the scenario
/// as run writes as null.
constexpr std::array<std::string_view, 3> parts_of_work{"work_per_kb", "write_work",
                                                        "write_work_per_kb"};

/// The keys of an object as run that have another value in `after`.
std::vector<std::string> changed_keys(const Json& before, const Json& after) {
  std::vector<std::string> keys;
  for (const auto& [key, value] : after.items()) {
    if (!before.contains(key) || before[key] != value) keys.push_back(key);
  }
  for (const std::string_view key : parts_of_work) {
    if (before.contains(key) && !after.contains(key)) keys.emplace_back(key);
  }
  return keys;
}

/// "threads=50", "arrivals/poisson=500/s"
std::string difference_text(const std::string& key, const Json& before, const Json& after) {
  const Json patch = Json::diff(before, after);
  if (patch.size() != 1 || !patch[0].contains("value") || patch[0]["value"].is_structured()) {
    return key;
  }
  return fmt::format("{}{}={}", key, as_typed(patch[0]["path"]), as_typed(patch[0]["value"]));
}

/// Why nodes of `after` cannot stand in for those of `before`; empty if they can.
std::string incompatibility(const Reading& reading, const ServiceSettings& before,
                            const ServiceSettings& after) {
  const Model& model = *before.model;
  const void* const old_ones = before.parameters.get();
  const void* const new_ones = after.parameters.get();
  if (before.upstreams != after.upstreams) return "it would call other services";
  const bool splits_differently = value_in_role(before, ParameterInfo::Role::cpu_share) !=
                                  value_in_role(after, ParameterInfo::Role::cpu_share);
  const bool has_other_front_door =
      (model.front_door(old_ones) != nullptr || model.front_door(new_ones) != nullptr) &&
      std::ranges::any_of(front_door_parameters().names(), [&](const std::string& key) {
        return model.parameters().find(key) != nullptr &&
               before.parameter(key) != after.parameter(key);
      });
  if (splits_differently || has_other_front_door || model.has_driver() || model.finds_copies() ||
      model.resolver(old_ones) != nullptr || model.contact(old_ones) != model.contact(new_ones) ||
      model.window(old_ones) != model.window(new_ones)) {
    return "its callers read its settings once, at the start";
  }
  const auto kinds = [&](const void* parameters) {
    return collect(model.endpoints(parameters), &NamedEndpoint::kind);
  };
  if (kinds(old_ones) != kinds(new_ones)) return "it would have other endpoints";
  const Figures had = model.figures(old_ones);
  const Figures has = model.figures(new_ones);
  const auto is_new = [&](const EventKind* kind) {
    return had.position(*kind) >= had.kinds().size();
  };
  if (std::ranges::any_of(has.kinds(), is_new))
    return "it would need metrics that the run does not start with";
  if (before.checkers != after.checkers) return "it would need other checks";
  if (!model.keeps_data()) return "";
  if (model.data_kind(old_ones) == DataKind::opaque)
    return "its nodes share the settings that they started with";
  const ServiceView view = preview(reading, before);
  bool alike = model.data_kind(old_ones) == model.data_kind(new_ones) &&
               model.token_scope(old_ones) == model.token_scope(new_ones);
  for (Key key = 0; alike && key < 100; ++key) {
    alike = model.replica_nodes(old_ones, view, key) == model.replica_nodes(new_ones, view, key);
  }
  return alike ? "" : "its data would have to move, or take another form";
}

/// Whether the running nodes can take this value at once.
bool is_live(const ServiceSettings& before, const ServiceSettings& after, const std::string& key) {
  const ParameterList& list = before.model->parameters();
  if (!list.find(key)->live || std::holds_alternative<std::monostate>(before.parameter(key))) {
    return false;
  }
  // A distribution may come from a file that is not found from here.
  const auto assign = [&] {
    list.assign(before.model->make_parameters().get(), key, after.parameter(key), ".");
  };
  return try_to<BadValue>(assign).has_value();
}

/// A cache has either "entries" or "memory", and a stored scenario spells out the default one.
void apply_assignment(Document& document, const ChangeDraft& change,
                      const ChangeDraft::Assignment& set) {
  document.set(set.pointer, set.value.value->dump());
  const auto steps = *steps_of(set.pointer);
  if (steps[0] == "services" && set.value.value->is_null() &&
      std::ranges::contains(parts_of_work, steps[2]))
    return document.erase(pointer_to("/services", steps[1]), steps[2]);
  if (steps[0] != "services" || (steps[2] != "entries" && steps[2] != "memory")) return;
  const std::string service = pointer_to("/services", steps[1]);
  const std::string other = steps[2] == "entries" ? "memory" : "entries";
  if (!std::ranges::contains(change.set, pointer_to(service, other),
                             &ChangeDraft::Assignment::pointer)) {
    document.erase(service, other);
  }
}

class ChangePlanner {
 public:
  explicit ChangePlanner(Reading& reading) : reading_(reading), scenario_(reading.scenario) {
    read_state(reading.document, reading.registry, reading.folder, *state_);
    rollouts_.reserve(scenario_.services.size());
    for (ServiceSettings& service : scenario_.services) rollouts_.emplace_back(reading, service);
  }

  bool plan(const ChangeDraft& draft) {
    draft_ = &draft;
    change_ = {};
    targets_.clear();
    length_ = Duration{1};
    entries_.push_back({scenario_.faults.size()});
    if (draft.rolls_back) {
      roll_back(*draft.service);
    } else {
      assign();
    }
    if (reading_.clean()) add_fault();
    for (const Change::Step& each : change_.steps) {
      if (each.reshard_to) rollouts_[each.service].set_shards(*each.reshard_to);
      if (each.rollout || !each.live.empty())
        scenario_.services[each.service].later.push_back(
            {draft.at, {state_, &state_->services[each.service]}});
    }
    return reading_.clean();
  }

 private:
  /// What is kept of each change for those after it.
  struct Entry {
    std::size_t fault;
    Values set{};
    Values replaced{};
    std::map<std::uint32_t, std::size_t> releases{};  ///< It has the releases that it made.
    bool has_defect = false;
  };
  /// A service or a workload, and what is done to it.
  struct Target {
    std::string name;
    std::vector<std::string> words;
  };

  void assign() {
    Document document = document_now();
    Json node_counts = Json::object();
    for (const ChangeDraft::Assignment& each : draft_->set) {
      const auto steps = *steps_of(each.pointer);
      if (!names_exist(steps, each.value.pointer)) return;
      if (is_operation(steps)) {
        const std::uint32_t position = *reading_.service(steps[1], each.value.pointer);
        if (is_order(scenario_.services[position], steps[2])) {
          order(position, steps[2], each);
        } else if (steps[2] == "nodes") {
          resize(position, each);
        } else if (steps[2] == "isolate") {
          isolate(position, each.value);
        } else {
          reshard(position, each);
        }
        node_counts[each.pointer] = *each.value.value;
        continue;
      }
      try {
        apply_assignment(document, *draft_, each);
      } catch (const BadInput& error) {
        return reading_.problem(each.value.pointer, error.problems().front().message);
      }
    }
    const auto before = state_;
    if (!reading_.clean() || !enter(document)) return;
    for (std::uint32_t i = 0; i < scenario_.services.size() && reading_.clean(); ++i) {
      if (scenario_.services[i].part_of.empty()) {
        change_service(i, *before);
      } else if (draft_->service == i) {
        reading_.problem(place_of_cause(""), why_not_by_itself(scenario_.services[i]));
      }
    }
    for (std::size_t i = 0; i < scenario_.workloads.size(); ++i) change_workload(i, *before);
    // The scenario as run has all defaults written out, so that none would follow another value.
    Json all = node_counts;
    for (const auto& [pointer, value] : entries_.back().set) all[pointer] = value;
    if (!all.empty()) reading_.fill(pointer_to(draft_->pointer, "set"), all);
  }

  bool names_exist(const std::vector<std::string>& steps, const std::string& place) {
    const std::vector<std::string> names = member_names(state_->as_run[steps[0]]);
    if (std::ranges::contains(names, steps[1])) return true;
    reading_.problem(place, fmt::format("unknown {} \"{}\" ({})",
                                        steps[0] == "services" ? "service" : "workload", steps[1],
                                        reading_.hint(steps[1], names)));
    return false;
  }

  /// The file with what the earlier changes have set.
  Document document_now() const {
    Document document = reading_.document;
    for (const auto& [draft, rolled_back] : applied_) {
      for (const ChangeDraft::Assignment& each : draft->set) {
        const auto steps = *steps_of(each.pointer);
        const bool of_service = steps[0] == "services";
        if (of_service && (is_operation(steps) || std::ranges::contains(rolled_back, steps[1])))
          continue;
        apply_assignment(document, *draft, each);
      }
    }
    return document;
  }

  /// Makes the document the present state, if it is valid.
  bool enter(const Document& document) {
    auto state = std::make_shared<Scenario>();
    const std::vector<Problem> problems =
        read_state(document, reading_.registry, reading_.folder, *state);
    for (const Problem& problem : problems) {
      const std::string place = place_of_cause(problem.pointer);
      reading_.problem(place, place != draft_->pointer
                                  ? problem.message
                                  : fmt::format("after this change, {} is invalid: {}",
                                                problem.pointer, problem.message));
    }
    if (!problems.empty()) return false;
    scenario_.files.insert(state->files.begin(), state->files.end());
    state_ = std::move(state);
    applied_.emplace_back(draft_, std::vector<std::string>{});
    return true;
  }

  /// The assignment that is at, above or below `pointer`; else the whole change.
  std::string place_of_cause(const std::string& pointer) const {
    for (const ChangeDraft::Assignment& each : draft_->set) {
      if ((each.pointer + "/").starts_with(pointer + "/") ||
          (pointer + "/").starts_with(each.pointer + "/")) {
        return each.value.pointer;
      }
    }
    return draft_->pointer;
  }

  /// Notes the keys of a service or a workload that differ from `before`, and returns them.
  /// Stages move a load away from its stated rate, so that setting that rate again is a change.
  std::vector<std::string> note_differences(const char* group, const std::string& name,
                                            const Scenario& before) {
    const Json& old_values = before.as_run[group][name];
    const Json& new_values = state_->as_run[group][name];
    std::vector<std::string> keys = changed_keys(old_values, new_values);
    const std::string own = pointer_to(pointer_to("", group), name);
    if (new_values.contains(Json::json_pointer("/arrivals/stages")) &&
        !std::ranges::contains(keys, "arrivals") &&
        std::ranges::any_of(draft_->set, [&](const auto& each) {
          return each.pointer.starts_with(own + "/arrivals");
        })) {
      keys.emplace_back("arrivals");
    }
    for (const std::string& key : keys) {
      const std::string pointer = pointer_to(own, key);
      const Json old_value = old_values.value(key, Json());
      entries_.back().set[pointer] = new_values.value(key, Json());
      entries_.back().replaced[pointer] = old_value;
      if (new_values.contains(key)) say(name, difference_text(key, old_value, new_values[key]));
    }
    return keys;
  }

  /// Whether the key would have its present value without being set, as the first size of an
  /// autoscaler follows its minimum.
  bool is_derived(const std::string& service, const std::string& key) const {
    Document document = document_now();
    document.erase(service, key);
    Scenario without;
    const Json::json_pointer place(pointer_to(service, key));
    return read_state(document, reading_.registry, reading_.folder, without).empty() &&
           without.as_run.value(place, Json()) == state_->as_run.value(place, Json());
  }

  void change_service(std::uint32_t position, const Scenario& before) {
    ServiceSettings& service = scenario_.services[position];
    const ServiceSettings& was = before.services[position];
    const ServiceSettings& now = state_->services[position];
    const std::string pointer = pointer_to("/services", service.name);
    const bool deploys = draft_->service == position;
    const std::vector<std::string> keys = note_differences("services", service.name, before);
    for (const std::string& key : keys) {
      if (now.model == was.model && was.model->parameters().find(key) != nullptr) continue;
      return reading_.problem(
          place_of_cause(pointer_to(pointer, key)),
          fmt::format("\"{}\" cannot change during a run (only \"{}\" and the parameters of the "
                      "model can; use faultline compare for the rest)",
                      key, service.is_cluster() ? "shards" : "nodes"));
    }
    for (const ScenarioRules* rules : reading_.registry.rules()) {
      for (const std::string& key : keys) {
        const auto why = rules->refuse_change(was, key);
        if (why && (keys.size() == 1 || !is_derived(pointer, key)))
          return reading_.problem(place_of_cause(pointer_to(pointer, key)), *why);
      }
    }
    const auto live = [&](const std::string& key) { return is_live(was, now, key); };
    if (!deploys && std::ranges::all_of(keys, live)) {
      for (const std::string& key : keys) step(position).live.emplace_back(key, now.parameter(key));
      return;
    }
    if (const std::string why = keys.empty() ? "" : incompatibility(reading_, was, now);
        !why.empty()) {
      return reading_.problem(
          place_of_cause(pointer_to(pointer, keys.front())),
          fmt::format("this cannot change during a run, since {} (use faultline compare)", why));
    }
    // Parameters may point to those of other services, so they keep their whole scenario alive.
    Release release{{state_, now.parameters.get()}};
    release.defect.of_release = true;
    if (deploys) {
      release.defect.latency = draft_->deploy.latency.value_or(release.defect.latency);
      release.defect.error_rate = draft_->deploy.error_rate.value_or(0);
    }

    const bool is_new = !keys.empty() || draft_->deploy.latency || draft_->deploy.error_rate;
    const auto plan = deploys ? rollouts_[position].deploy(*draft_, std::move(release), is_new)
                              : rollouts_[position].restart(*draft_, std::move(release));
    if (!plan) return;
    adopt(position, *plan);
    entries_.back().releases[position] = plan->rollout.release;
    entries_.back().has_defect |= service.releases[plan->rollout.release - 1].defect.has_effect();
  }

  void change_workload(std::size_t position, const Scenario& before) {
    WorkloadSettings& workload = scenario_.workloads[position];
    const std::vector<std::string> keys = note_differences("workloads", workload.name, before);
    if (keys.empty()) return;
    change_.of_workloads = true;
    workload.later.push_back({draft_->at, {state_, &state_->workloads[position]}});
    for (const std::string& key : keys) {
      if (auto problem = adopt_change(workload, key)) {
        const std::string pointer = pointer_to(pointer_to("/workloads", workload.name), key);
        return reading_.problem(place_of_cause(pointer), std::move(*problem));
      }
    }
  }

  /// Whether the key is one for the operator of a store. A ring changes its size by itself.
  static bool is_order(const ServiceSettings& service, const std::string& key) {
    if (key == "nodes") return is_operable(service);
    return (key == "leader" || (key == "hosts" && service.is_cluster())) &&
           service.model->parameters().find(key) == nullptr;
  }

  /// Whether the pointer sets a number of nodes, hosts or shards, the place of a leader, or a
  /// tenant to isolate.
  bool is_operation(const std::vector<std::string>& steps) const {
    if (steps[0] != "services" || steps.size() != 3) return false;
    const auto service = std::ranges::find(scenario_.services, steps[1], &ServiceSettings::name);
    return steps[2] == "nodes" || steps[2] == "isolate" || is_order(*service, steps[2]) ||
           (steps[2] == "shards" && can_be_sharded(*service->model));
  }

  StoreOrders& orders_of(std::uint32_t position) {
    return orders_.try_emplace(position, reading_, scenario_.services[position]).first->second;
  }

  void order(std::uint32_t position, const std::string& key, const ChangeDraft::Assignment& set) {
    const ServiceSettings& store = scenario_.services[position];
    auto order = orders_of(position).read(key, set.value, draft_->at);
    if (!order) return;
    if (key == "nodes" && order->size < store.members_each()) {
      const std::string why = problem_at_size(store, set, store.nodes_each());
      if (!why.empty()) return reading_.problem(set.value.pointer, why);
    }
    order->start_up = draft_->pace.start_up.value_or(store.lifecycle.start_up.value_or(Duration{}));
    step(position).orders.push_back(std::move(*order));
    say(store.name, fmt::format("{}={}", key, as_typed(*set.value.value)));
  }

  void reshard(std::uint32_t position, const ChangeDraft::Assignment& set) {
    const ServiceSettings& service = scenario_.services[position];
    const auto size = reading_.whole_number(set.value, 1, max_shards);
    if (!size) return;
    const std::string key = steps_of(set.pointer)->back();
    if (key == "shards" && !service.is_cluster()) {
      return reading_.problem(
          set.value.pointer,
          fmt::format(R"({} is not sharded (give it "shards": {} from the start))", service.name,
                      service.copies));
    }
    if (*size < service.initial_size.value_or(0)) {
      const std::string why = problem_at_size(
          service, set, service.is_cluster() ? service.copies : service.hosts.size());
      if (!why.empty()) return reading_.problem(set.value.pointer, why);
    }
    step(position).reshard_to = static_cast<std::uint32_t>(*size);
    say(service.name, fmt::format("{}={}", key, *size));
  }

  /// Adds a shard for one tenant.
  void isolate(std::uint32_t position, const Located& value) {
    const std::string& store = scenario_.services[position].name;
    const auto own = orders_of(position).read_isolation(value, state_->as_run["services"][store]);
    if (!own) return;
    step(position).reshard_to = own->shards;
    step(position).isolates = own->tenant;
    say(store, "isolate=" + as_typed(*value.value));
  }

  /// What is wrong with the service as it runs, had it this size from the start; empty if nothing.
  std::string problem_at_size(const ServiceSettings& service, const ChangeDraft::Assignment& set,
                              std::size_t largest) const {
    Json root = state_->as_run;
    root[Json::json_pointer(set.pointer)] = *set.value.value;
    // A change to the largest size keeps its hosts. Explicit ranges fit the first size only.
    root.erase("changes");
    root["changes"][0]["set"][set.pointer] = largest;
    root["services"][service.name].erase("key_ranges");
    Scenario smaller;
    const auto problems =
        read_state(Document::parse(root.dump(), ""), reading_.registry, reading_.folder, smaller);
    return problems.empty() ? ""
                            : fmt::format("after this change, {} is invalid: {}",
                                          problems.front().pointer, problems.front().message);
  }

  void resize(std::uint32_t position, const ChangeDraft::Assignment& set) {
    const auto nodes = rollouts_[position].resize(set.value);
    if (!nodes) return;
    const bool is_ring = scenario_.services[position].initial_size.has_value();
    if (is_ring && nodes->after == nodes->before && crashes_before(scenario_, draft_->at)) {
      return reading_.problem(
          set.value.pointer, R"(a ring does not replace a dead node with a new host (for an empty )"
                             R"(node in its place, crash it with "disk": "lost"))");
    }
    if (is_ring) return reshard(position, set);
    Change::Step& of_service = step(position);
    of_service.nodes = nodes->after;
    of_service.pace = pace_of(*draft_, scenario_, scenario_.services[position]);
    length_ = std::max(
        length_, nodes->after > nodes->before ? of_service.pace.start_up : of_service.pace.drain);
    say(scenario_.services[position].name, fmt::format("nodes={}", nodes->after));
  }

  void roll_back(std::uint32_t position) {
    const auto plan = rollouts_[position].roll_back(*draft_);
    if (!plan) return;
    adopt(position, *plan);
    for (std::size_t i = 0; i < applied_.size(); ++i) {
      const auto made = entries_[i].releases.find(position);
      if (made == entries_[i].releases.end() || made->second <= plan->rollout.release) continue;
      applied_[i].second.push_back(scenario_.services[position].name);
    }
    enter(document_now());
  }

  /// With a surge, new nodes take other places than the old ones.
  void refuse_numbered_nodes(const std::string& service) {
    const auto has_numbered = [&](const std::vector<std::string>& names) {
      return std::ranges::any_of(names, [&](const std::string& name) {
        return name.starts_with(service + "/") &&
               std::isdigit(static_cast<unsigned char>(name[service.size() + 1])) != 0;
      });
    };
    for (const FaultSettings& fault : scenario_.faults) {
      if (!fault.position) continue;
      const bool recurs = fault.every || fault.between_failures;
      if ((recurs ? fault.until : fault.at) <= draft_->at ||
          std::ranges::none_of(named_targets(*state_, fault), has_numbered))
        continue;
      reading_.problem(
          pointer_to("/faults", *fault.position),
          fmt::format("after a deploy with a surge, the nodes of {0} have other numbers "
                      "(name {0}/random, or set max_surge to 0)",
                      service));
    }
  }

  void adopt(std::uint32_t position, const RolloutPlan& plan) {
    if (plan.rollout.surge > 0) refuse_numbered_nodes(scenario_.services[position].name);
    step(position).rollout = plan.rollout;
    length_ = std::max(length_, plan.length);
    say(scenario_.services[position].name, plan.words);
  }

  Change::Step& step(std::uint32_t service) {
    const auto found = std::ranges::find(change_.steps, service, &Change::Step::service);
    if (found != change_.steps.end()) return *found;
    change_.steps.push_back({service});
    return change_.steps.back();
  }

  void say(const std::string& name, std::string words) {
    auto target = std::ranges::find(targets_, name, &Target::name);
    if (target == targets_.end()) target = targets_.insert(target, {name, {}});
    target->words.push_back(std::move(words));
  }

  void add_fault() {
    FaultSettings fault;
    fault.kind = draft_->rolls_back ? "rollback" : draft_->service ? "deploy" : "change";
    const auto parts = collect(targets_, [](const Target& target) {
      return fmt::format("{}: {}", target.name, fmt::join(target.words, ", "));
    });
    fault.what = parts.empty() ? "no value differs" : fmt::format("{}", fmt::join(parts, "; "));
    fault.label = label_for(fault.kind);
    fault.at = draft_->at;
    fault.length = length_;
    fault.fault = change_;
    scenario_.faults.push_back(std::move(fault));
    settle_earlier();
  }

  std::string label_for(const std::string& kind) {
    const auto is_taken = [&](const std::string& label) {
      return std::ranges::contains(scenario_.faults, label, &FaultSettings::label);
    };
    if (!draft_->label.empty()) {
      if (is_taken(draft_->label)) {
        reading_.problem(pointer_to(draft_->pointer, "label"),
                         "another fault or change has this label (choose another)");
      }
      return draft_->label;
    }
    std::string plain = kind;
    if (draft_->service) {
      plain += " " + scenario_.services[*draft_->service].name;
    } else if (targets_.size() == 1) {
      plain += " " + targets_.front().name;
    }
    std::string label = plain;
    for (int number = 2; is_taken(label); ++number) label = fmt::format("{} {}", plain, number);
    reading_.fill(pointer_to(draft_->pointer, "label"), label);
    return label;
  }

  /// Cuts short the rollouts that this change interrupts, and finds the changes that it undoes.
  void settle_earlier() {
    for (const Entry& entry : entries_) {
      FaultSettings& fault = scenario_.faults[entry.fault];
      auto& change = std::get<Change>(fault.fault);
      Duration cold{0};
      bool resizes = false;
      for (const Change::Step& each : change.steps) {
        cold = std::max(cold, scenario_.services[each.service].lifecycle.cold_for);
        resizes = resizes || each.nodes || each.reshard_to || !each.orders.empty();
        const auto again = std::ranges::find(change_.steps, each.service, &Change::Step::service);
        if (&entry != &entries_.back() && each.rollout && again != change_.steps.end() &&
            again->rollout) {
          fault.length = std::clamp(draft_->at - fault.at, Duration{1}, *fault.length);
        }
      }
      if (change.undone == never && !resizes && !is_in_force(entry)) {
        change.undone = draft_->at + length_ + cold;
      }
    }
  }

  bool is_in_force(const Entry& entry) const {
    for (const auto& [service, release] : entry.releases) {
      if (entry.has_defect && rollouts_[service].release() == release) return true;
    }
    return std::ranges::any_of(entry.replaced, [&](const auto& old) {
      return state_->as_run.value(Json::json_pointer(old.first), Json()) != old.second;
    });
  }

  Reading& reading_;
  Scenario& scenario_;
  std::shared_ptr<Scenario> state_ = std::make_shared<Scenario>();
  std::vector<Rollouts> rollouts_;               ///< by service
  std::map<std::uint32_t, StoreOrders> orders_;  ///< by service
  std::vector<Entry> entries_;
  /// The changes so far, each with the services in which it was rolled back.
  std::vector<std::pair<const ChangeDraft*, std::vector<std::string>>> applied_;
  // These members describe the change that is being planned.
  const ChangeDraft* draft_ = nullptr;
  Change change_;
  std::vector<Target> targets_;
  Duration length_{0};
};

}  // namespace

bool plan_changes(Reading& reading, const std::vector<ChangeDraft>& changes) {
  if (changes.empty()) return true;
  ChangePlanner planner(reading);
  return std::ranges::all_of(changes, [&](const ChangeDraft& each) { return planner.plan(each); });
}

}  // namespace faultline
