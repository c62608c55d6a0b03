#include "tools/faultline/what_if/question.hpp"

#include <algorithm>
#include <cstring>
#include <filesystem>
#include <sstream>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "models/catalog.hpp"
#include "sim/core/plain_text.hpp"
#include "sim/core/same_word.hpp"
#include "sim/core/sandbox.hpp"
#include "sim/experiment/cap/partitions.hpp"
#include "sim/experiment/refuse.hpp"
#include "sim/scenario/json/overlay.hpp"
#include "sim/scenario/json/standardized.hpp"
#include "sim/scenario/presets/real_names.hpp"
#include "sim/scenario/reader/reader.hpp"
#include "sim/scenario/topology/tails.hpp"
#include "sim/summary/look_up.hpp"

#include "tools/faultline/commands/starters.hpp"
#include "tools/faultline/what_if/faults.hpp"
#include "tools/faultline/what_if/names.hpp"
#include "tools/faultline/what_if/setup.hpp"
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

/// "R=2" and "W=2" for "quorum:R=2,W=2". A value may contain commas.
std::vector<std::string> settings_in(std::string word) {
  std::vector<std::string> settings;
  const std::size_t start = names_file(word) ? word.size() : without_settings(word).size();
  while (word.find('=', start) != std::string::npos) {
    const std::size_t mark = word.find_last_of(":,", word.rfind('='));
    settings.insert(settings.begin(), word.substr(mark + 1));
    word.resize(mark);
  }
  return settings;
}

}  // namespace

const Shorthand* find_shorthand(std::string name) {
  std::ranges::replace(name, '_', '-');
  for (const Shorthand& each : shorthands) {
    if (name == each.name) return &each;
  }
  return nullptr;
}

std::string without_settings(const std::string& word) {
  const std::size_t equals = word.find('=');
  const std::string name =
      word.substr(0, equals == std::string::npos ? equals : word.find_last_of(":,", equals));
  return name.ends_with(":default") ? name.substr(0, name.rfind(':')) : name;
}

bool names_file(const std::string& word) {
  if (without_settings(word).find_first_of("./") != std::string::npos || word == "-") return true;
  std::error_code error;
  // The results of `run etcd --out etcd` must not hide the preset.
  const std::string name = word.substr(0, word.find(':'));
  if (std::filesystem::is_directory(word, error))
    return !word_meant(name, starter_names()) &&
           find_other_store(name).value_or(OtherStore()).alias_of.empty();
  return std::filesystem::exists(word, error);
}

std::string stem_of(const std::string& word) {
  if (names_file(word)) return std::filesystem::path(word).stem();
  std::string stem = word;
  std::ranges::replace_if(
      stem, [](char c) { return std::strchr(":,=/", c) != nullptr; }, '-');
  return stem;
}

std::vector<std::string> regions_named(const std::string& text) {
  constexpr std::array usual{"us-east-1", "us-west-2", "eu-west-1", "ap-northeast-1", "sa-east-1"};
  if (finite_number(text) || text.empty()) {
    const std::size_t count = list_position(text).value_or(0);
    if (count < 1 || count > usual.size()) refuse("--regions " + text, "must be from 1 to 5");
    return {usual.begin(), usual.begin() + count};
  }
  std::vector<std::string> regions;
  std::istringstream names(text);
  for (std::string name; std::getline(names, name, ','); regions.push_back(name)) {
    if (std::ranges::count(regions, name) > 0)
      refuse("--regions " + text, "names a region twice (use --nodes for more nodes)");
  }
  return regions;
}

void Question::parse(const std::vector<std::string>& overrides) {
  const auto add = [&](const std::string& text, bool is_in_name) {
    const std::size_t equals = text.find('=');
    Given one{text.substr(0, equals), text.substr(equals + 1), Layer::setting,
              is_in_name ? text : "--set " + text};
    if (equals == std::string::npos)
      refuse(one.option, "has no value (for example --set /duration=10s)");
    if (const Shorthand* shorthand = find_shorthand(one.name)) {
      one.name = shorthand->name;
      one.layer = shorthand->layer;
      if (!is_in_name) one.option = fmt::format("--{} {}", one.name, one.value);
      if (one.layer == Layer::incident && is_in_name)
        refuse(word_,
               fmt::format("a name takes no fault (use --{0}, or plot --x {0}=...)", one.name));
      if (one.layer != Layer::incident && given(one.name) != nullptr)
        refuse(one.option, fmt::format("contradicts {} (remove one)", given(one.name)->option));
    }
    given_.push_back(one);
    if (!is_in_name) pinned_.push_back(one.name + "=" + one.value);
  };
  for (const std::string& each : settings_in(word_)) add(each, true);
  for (const std::string& each : overrides) add(each, false);
  // A pattern and sequential keys turn the puts of --writes into other kinds.
  std::ranges::stable_partition(given_, [](const Given& each) { return each.name == "pattern"; });
  std::ranges::stable_partition(given_, [](const Given& each) { return each.name == "writes"; });
}

Document Question::for_cap(std::string word, const std::vector<std::string>& overrides,
                           Document design) {
  announce_aliases(design.root());
  Question question;
  question.is_store_ = !names_file(word) && !design.root()["services"]["db"].contains("nodes");
  if (!settings_in(word).empty()) design.set("/name", Json(word).dump());
  question.word_ = std::move(word);
  question.document_ = std::move(design);
  question.parse(overrides);
  for (Given& each : question.given_) {
    each.layer = Layer::setting;
    if (each.option.starts_with("--")) each.option = "--set " + each.name + "=" + each.value;
  }
  question.apply(Layer::setting, [&](const Given& each) {
    if (cap::is_derived(pointer_of(question.document_.root(), each.name))) {
      throw BadValue(
          "cap derives the faults, the load and the duration (use --for, or edit a scenario that "
          "--out writes)");
    }
    question.set_value(each);
  });
  return question.document_;
}

Question::Question(std::string word, const std::vector<std::string>& overrides,
                   std::optional<Document> content)
    : word_(std::move(word)), is_resumed_(content.has_value()) {
  parse(overrides);
  for (Given& each : given_) {
    if (has(Layer::incident) && each.name.starts_with("/faults/"))
      each.layer = Layer::incident_setting;
  }
  if (content) {
    document_ = std::move(*content);
  } else {
    open();
    if (!settings_in(word_).empty()) document_.set("/name", Json(word_).dump());
  }
  if (has(Layer::incident) && document_.root().contains("expect")) {
    document_.erase("", "expect");
    assumptions_.emplace_back("\"expect\" left out");
  }
  apply(Layer::workload, [&](const Given& each) { set_workloads(each); });
  apply(Layer::cluster, [&](const Given& each) { set_cluster(each); });
  apply(Layer::setting, [&](const Given& each) { set_value(each); });
  if (is_store_) dedicate_hosts(document_);
  if (std::ranges::all_of(given_, [](const Given& each) { return each.name.starts_with('/'); }))
    return;
  document_ = standardized(document_, registry(), folder_of_scenario(word_));
  const Scenario calm = read();
  for (const ServiceSettings& service : calm.services) {
    if (has(Layer::incident) && service.part_of.empty())
      timer_ =
          std::max(timer_, cap::longest_timer_of(cap::store_in(document_.root(), calm, service)));
  }
}

const Question::Given* Question::given(const std::string& name) const {
  const auto found = std::ranges::find(given_, name, &Given::name);
  return found == given_.end() ? nullptr : &*found;
}

bool Question::has(Layer layer) const {
  return std::ranges::count(given_, layer, &Given::layer) > 0;
}

void Question::open() {
  if (names_file(word_)) {
    std::error_code error;
    if (!std::filesystem::exists(word_, error) &&
        std::filesystem::is_regular_file(without_settings(word_), error))
      refuse(word_, "only a name takes settings after a colon (use --set for a file)");
    document_ = read_scenario_file(word_);
    announce_aliases(document_.root());
    if (std::ranges::any_of(given_, [](const Given& each) { return !each.name.starts_with('/'); }))
      document_ = standardized(document_, registry(), folder_of_scenario(word_));
    return;
  }
  const std::string base = store_meant(without_settings(word_));
  is_store_ = word_meant(base.substr(0, base.find(':')), cap::store_names(registry())).has_value();
  if (is_store_) return open_store();
  const auto name = word_meant(base, starter_names());
  if (!name) {
    refuse(word_, fmt::format("no such file, preset, model or design ({})",
                              nearest_three(base, starter_names())));
  }
  Json starter = starter_named(*name);
  for (const char* key : {"faults", "changes", "expect", "description"}) starter.erase(key);
  starter["name"] = *name;
  // A host for each node, in three zones, leaves room for --nodes and for the loss of a zone.
  const Json topology = member_at(starter, {"topology"}).flatten();
  const auto is_placed = [](const Json& service) { return service.contains("on"); };
  if (topology.size() == 1 && topology.contains("/regions/us-east-1") &&
      std::ranges::none_of(starter["services"], is_placed))
    starter.erase("topology");
  document_ = Document::parse(starter.dump(), *name);
  // A zone of their own would keep replicated brokers out of every other zone and region.
  const Scenario placed = read();
  const ServiceSettings& target = placed.services[target_of(placed, 0)];
  if (!cap::is_broker(*target.model) || target.hosts.size() < 2 ||
      placed.topology.regions.size() > 1 || !is_placed(starter["services"][target.name]))
    return;
  starter.erase("topology");
  for (const ServiceSettings& service : placed.services) {
    starter["services"][service.name].erase("on");
    starter["services"][service.name]["nodes"] = service.nodes_each();
  }
  document_ = Document::parse(starter.dump(), *name);
}

/// cap's cluster, with clients on every side of a partition and an everyday load.
void Question::open_store() {
  cap::ClusterShape shape;
  if (const Given* regions = given("regions")) {
    shape.regions = regions_named(regions->value);
    options_["/topology"] = regions->option;
  }
  Json design = cap::design_for(store_meant(without_settings(word_)), shape, registry()).root();
  design.update({{"duration", "30s"}, {"warmup", "2s"}});
  // cap's rare slow messages, which are there to provoke anomalies, would decide every p99.
  design["topology"]["between_zones"]["latency"] = tails::between_zones;
  if (!design["services"]["db"].contains("preset")) {
    design["topology"]["within"]["latency"] = tails::within_zone;
    design["topology"]["host"]["disk"]["fsync"] = tails::fsync;
  }
  Json& clients = design["workloads"]["clients"];
  if (shape.regions.size() < 2) {
    const std::string region = shape.regions.empty() ? "us-east-1" : shape.regions.front();
    clients["from"] = Json::array({region + "/a", region + "/b", region + "/c"});
  } else {
    design["topology"]["jitter"] = 0.02;
    assumptions_.emplace_back("clients in every region");
  }
  clients["arrivals"] = {{"poisson", "1000/s"}};
  // Few hot keys make stale reads show, but would unbalance shards and abort transactions.
  const bool needs_many =
      given("shards") != nullptr || member_at(clients, {"mix"}).contains("transaction");
  clients["keys"] = {{"count", needs_many ? 100'000 : 1'000},
                     {"hotspot", {{"keys", 0.1}, {"operations", 0.9}}}};
  // With half of them writes, the median would jump between the latencies of reads and of writes.
  clients.emplace("mix", Json{{"get", 3}, {"put", 1}});
  document_ = Document::parse(design.dump(), word_);
}

void Question::apply(Layer layer, const std::function<void(const Given&)>& step) {
  for (const Given& each : given_) {
    applying_ = each.option;
    try {
      if (each.layer == layer) step(each);
    } catch (const BadValue& error) {
      refuse(each.option, fmt::format("in {}: {}", word_, error.what()));
    }
  }
}

void Question::set(const std::string& pointer, const Json& value) {
  document_.set(pointer, value.dump());
  options_[pointer] = applying_;
}

void Question::set_workloads(const Given& option) {
  const Given* rival = nullptr;
  if (option.name == "keys" && !is_key_count(option.value)) rival = given("skew");
  if (option.name == "pattern" && in_lower_case(option.value).starts_with("ycsb"))
    rival = given("writes");
  if (rival != nullptr) throw BadValue(fmt::format("contradicts {} (remove one)", rival->option));
  const Json edits = workload_edits(option.name, option.value, read());
  for (const auto& [pointer, value] : edits.items()) set(pointer, value);
  if (option.name == "pattern") assumptions_.push_back("pattern " + option.value);
}

void Question::set_cluster(const Given& option) {
  const Json root = document_.root();
  if (option.name == "duration")
    return set_value({"/duration", option.value, option.layer, option.option});
  if (option.name == "regions") {
    if (is_store_) return;
    const Json& own = member_at(root, {"topology", "regions"});
    Json regions;
    for (const std::string& name : regions_named(option.value))
      regions[name] = own.contains(name) ? own[name]
                      : own.empty()      ? Json{{"zones", 3}}
                                         : own.front();
    return set("/topology/regions", regions);
  }
  set(pointer_of(root, option.name), json_or_text(option.value));
}

/// False if the setting is one of faultline's own.
bool Question::set_real_setting(const std::string& pointer, const Given& setting) {
  if (setting.value.find_first_of("{[") == 0 && pointer == setting.name) return false;
  const Json typed = json_or_text(setting.value);
  const Json assignments = assignments_for(document_.root(), pointer, typed);
  if (assignments == Json{{pointer, typed}}) return false;
  // A switch gives way to the setting that refines it, as appendonly does to appendfsync.
  const bool is_switch = is_one_of(in_lower_case(setting.value), {"true", "on", "yes"}) ||
                         (setting.name.ends_with("_enabled") && setting.value == "1");
  for (const auto& [own, value] : assignments.items()) {
    const bool is_refined = translated_.contains(own) && translated_[own] != is_switch;
    if (is_refined && is_switch) continue;
    translated_[own] = is_switch;
    if (!is_refined && options_.contains(own) &&
        document_.root().value(Json::json_pointer(own), Json()) != value)
      throw BadValue(fmt::format("contradicts {} (remove one)", options_[own]));
    set_value({own, value.dump(), setting.layer,
               fmt::format("{}, which sets {}={}", setting.option, own.substr(own.rfind('/') + 1),
                           shown_value(value))});
  }
  return true;
}

void Question::set_value(const Given& setting) {
  const std::string pointer = pointer_of(document_.root(), setting.name);
  if (set_real_setting(pointer, setting)) return;
  if (pointer != setting.name && options_.contains(pointer))
    throw BadValue(fmt::format("contradicts {} (remove one)", options_[pointer]));
  document_.set(pointer, setting.value);
  if (is_store_ && pointer == "/duration" && !options_.contains("/warmup") &&
      seconds(parse_duration(shown_value(document_.root()["duration"]))) < 5)
    document_.set("/warmup", "0s");
  options_[pointer] = setting.option;
  const std::string nodes = "/services/db/nodes";
  if (!is_store_ || pointer != "/services/db/replicas" || options_.contains(nodes)) return;
  if (list_position(setting.value) > document_.root().value(Json::json_pointer(nodes), 3U))
    document_.set(nodes, setting.value);
}

/// The reader numbers an entry without a label, but refuses the same label twice.
void Question::append(const std::string& list, Json entry) {
  if (!document_.root().contains(list)) document_.set("/" + list, "[]");
  for (const Json& earlier : document_.root()[list]) {
    if (member_at(earlier, {"label"}) == member_at(entry, {"label"})) entry.erase("label");
  }
  set(pointer_to("/" + list, document_.root()[list].size()), entry);
}

void Question::add_incident(const Given& option, const Scenario& calm) {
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
  for (const Given& other : given_) {
    if (changes_load && ends && other.name == "change" && other.value.starts_with("load=") &&
        other.value.find('+') == std::string::npos)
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
  const Incident incident = incident_of(option.name, value, document_.root(), calm);
  const std::string list = is_change ? "changes" : "faults";
  const auto is_same = [&](const Json& stored) {
    Json asked = stored;
    if (!incident.entry.is_null()) asked.update(incident.entry);
    if (given_start) asked["at"] = span_text(at);
    if (given_length && lasts) asked["for"] = span_text(length);
    return asked == stored;
  };
  if (is_resumed_ && std::ranges::any_of(document_.root().value(list, Json()), is_same)) return;
  std::ranges::replace(pinned_, option.name + "=" + option.value,
                       fmt::format("{}={}@{}{}", option.name, value, span_text(at),
                                   ends ? "+" + span_text(length) : ""));
  // After a silence, TCP may wait as long again before it retransmits.
  const double recovery = std::max(timer_ + 20, option.name == "crash" || !lasts ? 0 : length + 10);
  end_ = std::max(end_, at + length + (only_adds_load ? std::min(duration, 20.0) : recovery));
  if (incident.entry.is_null()) return;
  Json entry = {{"at", span_text(at)}};
  if (lasts) entry["for"] = span_text(length);
  entry.update(incident.entry);
  append(list, entry);
  if (is_change && ends) {
    entry = incident_of("change", "load=1x", document_.root(), calm).entry;
    entry["at"] = span_text(at + length);
    append(list, entry);
  }
  assumptions_.push_back(fmt::format("{} at {:g} s{}", incident.text, at,
                                     ends ? fmt::format(" for {:g} s", length) : ""));
}

/// A driver with a list of hosts stays with one replica, whereas a fleet of clients uses them all.
void Question::spread_replica_reads() {
  const std::string client = "/workloads/clients/client";
  const Json& db = member_at(document_.root(), {"services", "db"});
  const Preset* const preset = find_preset(string_at(db, {"preset"}));
  if (preset == nullptr || !preset->driver || options_.contains(client) ||
      !db.contains("read_from") || db.at("read_from") == "leader")
    return;
  if (preset->driver->multiplexes() ||
      preset->driver->discovery == LibrarySettings::Discovery::monitor)
    return;
  document_.set(client, "failover");
  assumptions_.emplace_back("clients spread reads over replicas");
}

void Question::finish(double timer, const std::optional<std::uint64_t>& seed) {
  timer_ = timer;
  if (seed) document_.set("/seed", std::to_string(*seed));
  if (names_file(word_) && !has(Layer::workload) && !has(Layer::cluster) && !has(Layer::incident))
    return;
  if (is_store_) spread_replica_reads();
  if (!is_resumed_ && !names_file(word_)) spread_over_zones(document_, read());
  const Scenario calm = read();
  const std::vector<std::string> setup = setup_of(calm);
  assumptions_.insert(assumptions_.begin(), setup.begin(), setup.end());
  setup_phrases_ = setup.size();
  brief_setup_ = setup_of(calm, true);
  for (const Given& each : given_) {
    const std::string text = each.name + "=" + each.value;
    if (each.layer == Layer::setting && !text.starts_with('/') &&
        std::ranges::count(setup, text) == 0)
      assumptions_.push_back(text);
  }
  if (!calm.faults.empty()) assumptions_.emplace_back("the file's own faults");
  double duration = seconds(calm.duration);
  if (has(Layer::incident)) {
    apply(Layer::incident, [&](const Given& each) { add_incident(each, calm); });
    apply(Layer::incident_setting, [&](const Given& each) { set_value(each); });
    if (!options_.contains("/duration") && end_ > duration)
      document_.set("/duration", span_text(end_));
    duration = seconds(read().duration);
    if (!options_.contains("/duration")) pinned_.push_back("duration=" + span_text(duration));
    // The default interval of such a run is longer than an election.
    if (is_store_ && duration > 60 && duration < 300 && !options_.contains("/interval"))
      document_.set("/interval", "500ms");
  }
  assumptions_.push_back(fmt::format("a run of {:g} s", duration));
}

std::vector<std::string> Question::outline(const Scenario& scenario) const {
  std::vector<std::string> phrases = brief_setup_.empty() ? setup_of(scenario, true) : brief_setup_;
  // The last is the length of the run, which a timeline shows.
  for (std::size_t i = setup_phrases_; i + 1 < assumptions_.size(); ++i)
    phrases.push_back(assumptions_[i]);
  return phrases;
}

/// A problem with what an option has set is reported as a problem with that option.
Scenario Question::read() const {
  try {
    return read_stored_scenario(document_, registry(), folder_of_scenario(word_));
  } catch (const BadInput& error) {
    std::vector<Problem> problems;
    for (const Problem& problem : error.problems()) {
      Problem located = problem;
      if (!names_file(word_)) located.line = 0;
      for (const auto& [pointer, option] : options_) {
        if ((problem.pointer + "/").starts_with(pointer + "/"))
          located = {option, 0, 0, "", fmt::format("in {}: {}", word_, problem.message)};
      }
      if (std::ranges::count(problems, located) == 0) problems.push_back(located);
    }
    throw BadInput(std::move(problems));
  }
}

}  // namespace faultline::what_if
