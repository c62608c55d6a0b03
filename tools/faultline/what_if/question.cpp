#include "tools/faultline/what_if/question.hpp"

#include <algorithm>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "models/catalog.hpp"
#include "sim/core/plain_text.hpp"
#include "sim/core/same_word.hpp"
#include "sim/core/sandbox.hpp"
#include "sim/core/text.hpp"
#include "sim/core/try_to.hpp"
#include "sim/experiment/cap/partitions.hpp"
#include "sim/experiment/refuse.hpp"
#include "sim/scenario/json/standardized.hpp"
#include "sim/scenario/presets/drivers.hpp"
#include "sim/scenario/presets/real_names.hpp"
#include "sim/scenario/reader/reader.hpp"
#include "sim/scenario/schema/metric_ref.hpp"
#include "sim/summary/look_up.hpp"

#include "tools/faultline/chains/wiring.hpp"
#include "tools/faultline/what_if/faults.hpp"
#include "tools/faultline/what_if/label.hpp"
#include "tools/faultline/what_if/lists.hpp"
#include "tools/faultline/what_if/names.hpp"
#include "tools/faultline/what_if/patterns.hpp"
#include "tools/faultline/what_if/setup.hpp"
#include "tools/faultline/what_if/table_partitions.hpp"
#include "tools/faultline/what_if/workloads.hpp"

namespace faultline::what_if {
namespace {

std::string span_text(double length) { return fmt::format("{:.10g}s", length); }

/// Removes a time such as "@20s" from the end of `text`, and returns its seconds.
std::optional<double> take_time(std::string& text, char mark) {
  const std::size_t at = text.rfind(mark);
  if (at == std::string::npos) return std::nullopt;
  const double time = seconds(parse_duration(text.substr(at + 1)));
  text.resize(at);
  return time;
}

}  // namespace

Question::Question(Line line, Document design)
    : line_(std::move(line)), document_(std::move(design)) {
  if (!is(Line::Source::file) && !split_word(line_.word).settings.empty())
    document_.set("/name", Json(line_.word).dump());
  // Nothing is derived for a store that was given its size.
  if (is(Line::Source::store) && document_.root()["services"]["db"].contains("nodes"))
    line_.source = Line::Source::example;
  for (Edit& each : line_.edits) {
    each.layer = Layer::setting;
    if (each.option.starts_with("--")) each.option = "--set " + each.name + "=" + each.value;
  }
  apply_settings([&](const Edit& each) {
    if (cap::is_derived(pointer_of(each.name))) {
      throw BadValue(
          "cap derives the faults, the load and the duration (use --for, or edit a scenario that "
          "--out writes)");
    }
    set_value(each);
  });
}

Question::Question(const std::string& word, const std::vector<std::string>& overrides,
                   const std::vector<std::string>& compared, std::optional<Document> content)
    : line_(parse_line(word, overrides, compared)),
      document_(content ? *content : open(line_, compared)),
      compared_(compared),
      is_resumed_(content.has_value()) {
  // Only a file shows which of its names have spaces.
  for (Edit& each : line_.edits) {
    if (each.takes_list()) each.value = with_commas(each.value, document_.root());
  }
  if (const Edit* regions = line_.find("regions"); regions != nullptr && is_generated())
    options_["/topology"] = regions->option;
  if (std::ranges::any_of(line_.edits, &Edit::is_in_name))
    document_.set("/name", Json(word).dump());
  if (line_.find("/expect") != nullptr) put("/expect", {});
  // These options edit each region's part of a workload, so the regions must be settled first.
  const bool has_parts = has_per_region(document_.root());
  if (!has_parts) apply(Layer::workload, [&](const Edit& each) { set_workloads(each); });
  apply(Layer::cluster, [&](const Edit& each) { set_cluster(each); });
  apply_settings([&](const Edit& each) { set_value(each); });
  if (has_parts) apply(Layer::workload, [&](const Edit& each) { set_workloads(each); });
  if (is_generated()) shard_by_home_region(document_, options_.contains("/services/db/hosts"));
  if (is(Line::Source::store)) dedicate_hosts(document_);
  if (std::ranges::all_of(line_.edits, [](const Edit& each) { return each.name.starts_with('/'); }))
    return;
  document_ = standardized(document_, registry(), folder_of_scenario(word));
  const Scenario calm = read();
  if (line_.has(Layer::incident)) timer_ = longest_timer(calm);
}

void Question::apply_settings(const std::function<void(Edit&)>& step) {
  if (!line_.has(Layer::setting)) return;
  const Json before = document_.root();
  const Chain chain = is(Line::Source::chain) ? line_.parts : chain_in(before);
  apply(Layer::setting, step);
  if (options_.contains("/services/db/replicas") && !is(Line::Source::example) && !is_valid())
    add_nodes_for_replicas();
  // A file that is valid with its settings means just what it says.
  if (chain.empty() || (!is(Line::Source::chain) && is_valid())) return;
  Json edits;
  try {
    edits = wiring_edits(chain, before, document_.root());
  } catch (const BadValue& error) {
    refuse(line_.word, error.what());
  }
  for (const auto& [pointer, value] : edits.items()) {
    put(pointer, value);
    // A problem with a step is one with the setting that it came from.
    if (value.is_null())
      options_[pointer.substr(0, pointer.rfind('/')) + "/endpoints"] = options_[pointer];
  }
  for (const Link& link : chain) drop_displaced_defaults(pointer_to("/services", link.service));
}

void Question::drop_displaced_defaults(const std::string& service) {
  const auto is_given = [&](const std::string& key) {
    return options_.contains(pointer_to(service, key));
  };
  for (const auto& [key, rivals] : catalogue()["gives_way_to"].items()) {
    if (!is_given(key) && std::ranges::any_of(rivals, is_given)) put(pointer_to(service, key), {});
  }
}

std::string Question::pointer_of(const std::string& name) const {
  return resolve(document_.root(), name, subject_of(line_.word));
}

bool Question::is_valid() const {
  return try_to<BadInput>([&] { read(); }).has_value();
}

double Question::longest_timer(const Scenario& calm) const {
  const auto needs_no_failover = [&](const Edit& each) {
    if (each.layer != Layer::incident || each.value.starts_with("load=")) return true;
    const std::string target =
        service_meant(document_.root(), each.value.substr(0, each.value.find_first_of("/@+:")));
    const auto link = std::ranges::find(line_.parts, target, &Link::service);
    return link != line_.parts.end() && !each.value.contains(',') &&
           !link->part.model->keeps_data() && !link->part.model->consumes();
  };
  // A fault of a chain's stateless parts only has to outlast health checks, by about 10 s, and
  // autoscalers.
  const bool is_brief =
      is(Line::Source::chain) && std::ranges::all_of(line_.edits, needs_no_failover);
  double timer = 5;
  for (const ServiceSettings& service : calm.services) {
    if (!service.part_of.empty()) continue;
    const Json& settings = calm.as_run["services"][service.name];
    if (!is_brief) {
      timer =
          std::max(timer, cap::longest_timer_of(cap::store_in(document_.root(), calm, service)));
    } else if (settings.contains("startup_time") && settings.contains("every")) {
      timer = std::max(timer, seconds(parse_duration(string_at(settings, {"startup_time"})) +
                                      parse_duration(string_at(settings, {"every"}))));
    } else if (const std::string every = string_at(settings, {"check_every"}); !every.empty()) {
      timer = std::max(
          timer, std::ceil(seconds(parse_duration(every)) * settings.value("check_fall", 1.0) / 2));
    }
  }
  return timer;
}

void Question::apply(Layer layer, const std::function<void(Edit&)>& step) {
  for (Edit& each : line_.edits) {
    applying_ = each.option;
    try {
      if (each.layer == layer) step(each);
    } catch (const BadValue& error) {
      refuse(each.option, fmt::format("in {}: {}", line_.word, error.what()));
    }
  }
}

/// Sets a value that follows from an option, and that no option contradicts. Null removes it.
void Question::put(const std::string& pointer, const Json& value) {
  const Json::json_pointer place(pointer);
  if (!value.is_null())
    document_.set(pointer, value.dump());
  else if (document_.root().contains(place))
    document_.erase(place.parent_pointer().to_string(), place.back());
}

void Question::set(const std::string& pointer, const Json& value) {
  document_.set(pointer, value.dump());
  options_[pointer] = applying_;
}

void Question::set_workloads(const Edit& option) {
  if (option.name == "pattern" && is_listed_pattern(option.value)) return set_pattern(option);
  const Edit* rival = nullptr;
  if (option.name == "keys" && !is_key_count(option.value)) rival = line_.find("skew");
  if (option.name == "pattern" && in_lower_case(option.value).starts_with("ycsb"))
    rival = line_.find("writes");
  if (rival != nullptr) throw BadValue(fmt::format("contradicts {} (remove one)", rival->option));
  const Json edits = workload_edits(option.name, option.value, read());
  for (const auto& [pointer, value] : edits.items()) set(pointer, value);
  if (option.name == "pattern") assumptions_.push_back("pattern " + option.value);
}

void Question::set_pattern(const Edit& option) {
  std::vector<Scenario> sides;
  sides.reserve(compared_.size());
  for (const std::string& word : compared_) sides.push_back(Question(word, {}).read());
  const Json edits =
      pattern_assignments(option.value, document_.root(), read(), !is(Line::Source::file), sides);
  for (const auto& [pointer, value] : edits.items()) {
    if (pointer.ends_with("/mix") && line_.find("writes") != nullptr)
      throw BadValue("decides what its clients write (remove --writes)");
    // These are defaults, which later settings replace without a contradiction.
    put(pointer, value);
    if (!value.is_null()) pattern_defaults_[pointer] = option.option;
  }
  assumptions_.push_back("pattern " + option.value);
}

void Question::set_cluster(const Edit& option) {
  const Json root = document_.root();
  if (option.name == "duration")
    return set_value({"/duration", option.value, option.layer, option.option});
  if (option.name == "regions") {
    if (is_generated()) return;
    const Json& own = member_at(root, {"topology", "regions"});
    Json regions;
    for (const std::string& name : regions_named(option.value))
      regions[name] = own.contains(name) ? own[name]
                      : own.empty()      ? Json{{"zones", 3}}
                                         : own.front();
    return set("/topology/regions", regions);
  }
  set(pointer_of(option.name), json_or_text(option.value));
}

/// Reads a real setting together with the others of its service, in whatever order they came.
bool Question::warn_if_no_effect(const std::string& pointer, const Edit& setting) const {
  const Json::json_pointer place(pointer);
  const std::string service = place.parent_pointer().to_string() + "/";
  Json settings = document_.root().at(place.parent_pointer());
  for (const Edit& each : line_.edits) {
    if (each.layer != Layer::setting) continue;
    // An unknown name is reported when its turn comes.
    const auto other = try_to<BadValue>([&] { return pointer_of(each.name); });
    if (other && other->starts_with(service)) settings[other->substr(service.size())] = each.value;
  }
  settings[place.back()] = setting.value;
  const std::string why = why_no_effect(place.back(), settings);
  if (why.empty()) return false;
  warn_once(fmt::format("{} has no effect {}.", setting.option, why));
  return true;
}

/// False if the setting is one of faultline's own.
bool Question::set_real_setting(const std::string& pointer, const Edit& setting) {
  if (setting.value.find_first_of("{[") == 0 && pointer == setting.name) return false;
  const Json typed = json_or_text(setting.value);
  const Json assignments = assignments_of(document_.root(), pointer, typed);
  if (assignments == Json{{pointer, typed}}) return false;
  if (warn_if_no_effect(pointer, setting)) return true;
  // A setting that refines a switch replaces it, as appendfsync replaces appendonly.
  const bool is_switch = is_one_of(in_lower_case(setting.value), {"true", "on", "yes"}) ||
                         (setting.name.ends_with("_enabled") && setting.value == "1");
  for (const auto& [own, value] : assignments.items()) {
    const bool is_refined = translated_.contains(own) && translated_[own] != is_switch;
    if (is_refined && is_switch) continue;
    translated_[own] = is_switch;
    if (!is_refined && options_.contains(own) &&
        document_.root().value(Json::json_pointer(own), Json()) != value)
      throw BadValue(fmt::format("contradicts {} (remove one)", options_[own]));
    if (value.is_null()) {
      put(own, value);
      continue;
    }
    set_value({own, value.dump(), setting.layer,
               fmt::format("{}, which sets {}={}", setting.option, own.substr(own.rfind('/') + 1),
                           shown_value(value))});
  }
  return true;
}

void Question::set_value(const Edit& setting) {
  const std::string pointer = pointer_of(setting.name);
  if (set_real_setting(pointer, setting)) return;
  if (pointer != setting.name && options_.contains(pointer))
    throw BadValue(fmt::format("contradicts {} (remove one)", options_[pointer]));
  document_.set(pointer, setting.value);
  if (is_generated() && pointer == "/duration" && !options_.contains("/warmup") &&
      seconds(parse_duration(shown_value(document_.root()["duration"]))) < 5)
    document_.set("/warmup", "0s");
  options_[pointer] = setting.option;
  if (is(Line::Source::store) && pointer == "/services/db/replicas") add_nodes_for_replicas();
}

void Question::add_nodes_for_replicas() {
  const std::string nodes = "/services/db/nodes";
  const Json db = member_at(document_.root(), {"services", "db"});
  const auto count = [](const Json& value) { return list_position(shown_value(value)); };
  const std::size_t replicas =
      count(member_at(db, {"replicas"}))
          .value_or(count(member_at(db, {"replicas", "per_region"})).value_or(0) *
                    member_at(document_.root(), {"topology", "regions"}).size());
  if (!options_.contains(nodes) && replicas > count(member_at(db, {"nodes"})).value_or(3))
    document_.set(nodes, std::to_string(replicas));
}

/// The reader numbers an entry without a label, but refuses the same label twice.
void Question::append(const std::string& list, Json entry) {
  if (!document_.root().contains(list)) document_.set("/" + list, "[]");
  for (const Json& earlier : document_.root()[list]) {
    if (member_at(earlier, {"label"}) == member_at(entry, {"label"})) entry.erase("label");
  }
  set(pointer_to("/" + list, document_.root()[list].size()), entry);
}

void Question::add_incident(Edit& option, const Scenario& calm) {
  const bool is_change = option.name == "change";
  const bool is_fixed = options_.contains("/duration");
  const double duration = seconds(calm.duration);
  const double warmup = seconds(calm.warmup);
  std::string value = option.value;
  const bool lasts = !is_change && option.name != "flush";
  const bool changes_load = is_change && value.starts_with("load=");
  // These set off no failover, so they need not outlast its timers.
  const bool only_adds_load = changes_load || option.name == "flush";
  const auto given_length = lasts || changes_load ? take_time(value, '+') : std::nullopt;
  const bool ends = lasts || given_length;
  for (const Edit& other : line_.edits) {
    if (changes_load && ends && other.name == "change" && other.value.starts_with("load=") &&
        !other.value.contains('+'))
      throw BadValue(
          fmt::format("a spike ends at the initial load, which would undo {} (end the spike with "
                      "another --change)",
                      other.option));
  }
  const auto given_start = take_time(value, '@');
  const double at = given_start.value_or(
      warmup + (is_fixed || only_adds_load ? std::min(8.0, (duration - warmup) / 4) : 8));
  if (is_fixed && at >= duration) throw BadValue("starts after the run ends (raise --duration)");
  const double usual = only_adds_load ? 0 : 2 * timer_ + 10;
  const double length =
      given_length.value_or(is_fixed ? std::min(usual, (duration - at) / 2) : usual);
  const Incident incident =
      incident_of(option.name, value, document_.root(), calm, subject_of(line_.word));
  // The parts of a real chain talk over TCP, which sends a lost packet again.
  if (option.name == "loss" && is(Line::Source::chain) &&
      !options_.contains("/network/transport")) {
    document_.set("/network/transport", "tcp");
    assumptions_.emplace_back("TCP");
  }
  const std::string list = is_change ? "changes" : "faults";
  const auto is_same = [&](const Json& stored) {
    Json asked = stored;
    if (!incident.entry.is_null()) asked.update(incident.entry);
    // Older folders have only the targets of a site's crash.
    if (member_at(stored, {"crash"}).is_array() &&
        stored["crash"] == member_at(asked, {"crash", "target"}))
      asked["crash"] = stored["crash"];
    if (given_start) asked["at"] = span_text(at);
    if (given_length && lasts) asked["for"] = span_text(length);
    return asked == stored;
  };
  if (is_resumed_ && std::ranges::any_of(document_.root().value(list, Json()), is_same)) return;
  option.value = fmt::format("{}@{}{}", value, span_text(at), ends ? "+" + span_text(length) : "");
  // After a silence, TCP may wait as long again before it retransmits.
  const double recovery = std::max(timer_ + 20, option.name == "crash" || !lasts ? 0 : length + 10);
  const double adaptation =
      std::max(std::min(duration, 20.0), !is(Line::Source::chain) || ends ? 0 : 2 * timer_);
  end_ = std::max(end_, at + length + (only_adds_load ? adaptation : recovery));
  if (incident.entry.is_null()) return;
  Json entry = {{"at", span_text(at)}};
  if (lasts) entry["for"] = span_text(length);
  entry.update(incident.entry);
  append(list, entry);
  if (is_change && ends) {
    entry = incident_of("change", "load=1x", document_.root(), calm, "").entry;
    entry["at"] = span_text(at + length);
    append(list, entry);
  }
  faults_.push_back(fmt::format("{} at {:g} s{}", incident.text, at,
                                ends ? fmt::format(" for {:g} s", length) : ""));
}

/// A driver with a list of hosts stays with one replica, whereas a fleet of clients uses them all.
void Question::spread_replica_reads() {
  const auto caller = std::ranges::find_if(line_.parts, [&](const Link& each) {
    const Json& client = member_at(document_.root(), {"services", each.service, "client"});
    return !client.is_null() && client != "failover" && client != "naive";
  });
  const std::string client = caller == line_.parts.end()
                                 ? "/workloads/clients/client"
                                 : "/services/" + caller->service + "/client";
  const Json& db = member_at(document_.root(), {"services", "db"});
  const Preset* const preset = find_preset(string_at(db, {"preset"}));
  if (preset == nullptr || !preset->driver || options_.contains(client) ||
      !db.contains("read_from") || db.at("read_from") == "leader")
    return;
  if (preset->driver->multiplexes() ||
      preset->driver->discovery == ClientPolicy::Discovery::monitor)
    return;
  const bool prefers_replicas = string_at(db, {"read_from"}).ends_with("followers");
  if (caller != line_.parts.end()) {
    const Json& own = member_at(document_.root(), {"services", caller->service});
    if (own.at("client") != "driver") return;
    // An application has no other timeout by which it would leave a silent node.
    if (caller->part.role == "application" && !own.contains("connect_timeout")) {
      document_.set("/services/" + caller->service + "/connect_timeout",
                    print_duration(*drivers_of(preset->name).front().connect_timeout));
    }
  }
  document_.set(client, "failover");
  // The nearest replica would take all the reads of its zone, however many other zones have.
  const std::string contact = "/workloads/clients/contact";
  if (is(Line::Source::store) && prefers_replicas && !is_resumed_ && !options_.contains(contact) &&
      read().topology.regions.size() == 1)
    document_.set(contact, "round_robin");
  assumptions_.emplace_back("clients spread reads over replicas");
}

Json Question::seed() const { return document_.root().value("seed", Json(Scenario().seed)); }

void Question::warn_of_unused_seed(const Question& first) const {
  if (!document_.root().contains("seed") || seed() == first.seed()) return;
  warn_once(fmt::format("All designs run with the same seed, so the seed {} of {} is not used.",
                        seed().dump(), line_.word));
}

/// Added faults rename the phases that they fall into, such as "steady".
void Question::drop_expectations_without_phase() {
  Json expectations = member_at(document_.root(), {"expect"});
  if (!expectations.is_array()) return;
  put("/expect", {});
  const std::vector<std::string> phases = planned_phases(read());
  std::erase_if(expectations.get_ref<Json::array_t&>(), [&](const Json& each) {
    const std::string phase = string_at(each, {"phase"});
    if (phase.empty() || phase == worst_phase_name || std::ranges::contains(phases, phase) ||
        member_at(each, {"conditions"}).is_array())
      return false;
    warn_once(
        fmt::format(R"(With {}, there is no phase "{}", so its expectations are not checked ({}).)",
                    faults_.empty() ? "these faults" : "the " + faults_.back(), phase,
                    suggestion(phase, phases)));
    return true;
  });
  put("/expect", expectations);
}

void Question::finish(double timer, const std::optional<std::uint64_t>& seed) {
  timer_ = timer;
  if (seed) document_.set("/seed", std::to_string(*seed));
  if (is(Line::Source::file) && !line_.has(Layer::workload) && !line_.has(Layer::cluster) &&
      !line_.has(Layer::incident))
    return;
  if (is_generated()) spread_replica_reads();
  // Faults name the nodes and sites of a store as it was typed, whatever shards it gets here.
  const Scenario unsharded = read();
  const Json as_typed = document_.root();
  const auto stops_nodes = [](const Edit& each) {
    // With several leaders, no zone has only followers.
    return is_one_of(each.name, {"crash", "partition", "pause"}) &&
           !each.value.starts_with("follower-minority");
  };
  // With shards, these would mean a whole host, or the partitions of each shard.
  const auto needs_one_group = [](const Edit& each) {
    const std::string target = each.value.substr(0, each.value.find_first_of("@+:"));
    return each.name.ends_with("hosts") ||
           (each.layer == Layer::incident && (list_position(target.substr(target.rfind('/') + 1)) ||
                                              target.contains("partitions=")));
  };
  if (!is_resumed_ && !is(Line::Source::file) && std::ranges::any_of(line_.edits, stops_nodes) &&
      std::ranges::none_of(line_.edits, needs_one_group))
    shard_partitions(document_, unsharded);
  const Scenario calm = document_.root() == as_typed ? unsharded : read();
  const std::vector<std::string> setup = setup_of(calm, false, is(Line::Source::chain));
  assumptions_.insert(assumptions_.begin(), setup.begin(), setup.end());
  setup_phrases_ = setup.size();
  brief_setup_ = setup_of(calm, true, is(Line::Source::chain));
  for (const Edit& each : line_.edits) {
    const std::string text = each.name + "=" + each.value;
    if (each.layer == Layer::setting && !text.starts_with('/') &&
        !(each.is_in_name && is(Line::Source::chain)) && !std::ranges::contains(setup, text) &&
        !std::ranges::contains(setup, label_of(text)))
      assumptions_.push_back(text);
  }
  faults_ = fault_phrases(calm);
  double duration = seconds(calm.duration);
  if (line_.has(Layer::incident)) {
    apply(Layer::incident, [&](Edit& each) { add_incident(each, unsharded); });
    apply(Layer::incident_setting, [&](const Edit& each) { set_value(each); });
    if (!options_.contains("/duration") && end_ > duration)
      document_.set("/duration", span_text(end_));
    drop_expectations_without_phase();
    duration = seconds(read().duration);
    if (line_.has(Layer::incident_setting)) faults_ = fault_phrases(read());
    // The default interval of such a run is longer than an election.
    if (is(Line::Source::store) && duration > 60 && duration < 300 &&
        !options_.contains("/interval"))
      document_.set("/interval", "500ms");
  }
  assumptions_.insert(assumptions_.end(), faults_.begin(), faults_.end());
  assumptions_.push_back(fmt::format("a run of {:g} s", duration));
}

std::vector<std::string> Question::pinned_overrides() const {
  std::vector<std::string> all;
  for (const Edit& each : line_.edits) {
    if (!each.is_in_name) all.push_back(each.name + "=" + each.value);
  }
  if (line_.has(Layer::incident) && !options_.contains("/duration"))
    all.push_back("duration=" + span_text(seconds(read().duration)));
  return all;
}

summary::TypedSettings Question::typed_settings() const {
  summary::TypedSettings all;
  for (const Edit& each : line_.edits) {
    if (!each.is_in_name) continue;
    all.push_back({each.typed, each.value});
    for (const auto& [pointer, option] : options_) {
      // The option of a real setting goes on after a comma.
      if (!pointer.starts_with(each.scope) || !(option + ",").starts_with(each.option + ","))
        continue;
      const auto steps = steps_of(pointer).value_or(std::vector<std::string>());
      all.back().sets.push_back(fmt::format("{}", fmt::join(steps, ".")));
    }
  }
  return all;
}

findings::PageSetup Question::outline(const Scenario& scenario) const {
  std::vector<std::string> phrases = brief_setup_.empty() ? setup_of(scenario, true) : brief_setup_;
  // The last is the length of the run, which a timeline shows.
  for (std::size_t i = setup_phrases_; i + 1 < assumptions_.size(); ++i)
    phrases.push_back(assumptions_[i]);
  const std::vector<std::string> faults = assumptions_.empty() ? fault_phrases(scenario) : faults_;
  if (assumptions_.empty()) phrases.insert(phrases.end(), faults.begin(), faults.end());
  // A real driver has retries of its own, which the findings name.
  const WorkloadSettings& clients = scenario.workloads.front();
  const auto timeout = std::ranges::find_if(
      phrases, [](const std::string& each) { return each.starts_with("timeout "); });
  if (timeout != phrases.end() && line_.has(Layer::incident) && clients.retry.attempts == 1 &&
      clients.client != ClientMode::driver)
    phrases.insert(timeout + 1, "no client retries");
  findings::PageSetup setup{phrases};
  setup.faults = faults;
  setup.typed = typed_settings();
  setup.clauses = effects_of(scenario);
  for (const auto& [pointer, option] : options_)
    setup.asked.push_back(
        fmt::format("{}", fmt::join(steps_of(pointer).value_or(summary::Names()), ".")));
  if (!is(Line::Source::file)) setup.products = products_in(scenario, setup.asked);
  for (const Link& each : line_.parts) setup.asked.push_back("services." + each.service + ".model");
  if (is(Line::Source::file)
          ? !chain_in(document_.root()).empty()
          : is(Line::Source::chain) || (!is(Line::Source::store) && link_of(line_.word)))
    setup.gauges = gauges_of(scenario);
  return setup;
}

/// A problem with what an option has set is reported as a problem with that option.
Scenario Question::read() const {
  try {
    return read_stored_scenario(document_, registry(), folder_of_scenario(line_.word));
  } catch (const BadInput& error) {
    std::vector<Problem> problems;
    for (const Problem& problem : error.problems()) {
      Problem located = problem;
      if (!is(Line::Source::file)) located.line = 0;
      auto origins = options_;
      origins.insert(pattern_defaults_.begin(), pattern_defaults_.end());
      for (const auto& [pointer, option] : origins) {
        if ((problem.pointer + "/").starts_with(pointer + "/"))
          located = {option, 0, 0, "", fmt::format("in {}: {}", line_.word, problem.message)};
      }
      if (!std::ranges::contains(problems, located)) problems.push_back(located);
    }
    throw BadInput(std::move(problems));
  }
}

}  // namespace faultline::what_if
