#include "tools/faultline/what_if/question.hpp"

#include <algorithm>
#include <cstring>
#include <filesystem>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "models/catalog.hpp"
#include "sim/core/plain_text.hpp"
#include "sim/core/same_word.hpp"
#include "sim/core/sandbox.hpp"
#include "sim/core/standard_names.hpp"
#include "sim/experiment/cap/partitions.hpp"
#include "sim/experiment/refuse.hpp"
#include "sim/scenario/json/standardized.hpp"
#include "sim/scenario/presets/real_names.hpp"
#include "sim/scenario/reader/reader.hpp"
#include "sim/summary/look_up.hpp"

#include "tools/faultline/commands/starters.hpp"
#include "tools/faultline/what_if/faults.hpp"
#include "tools/faultline/what_if/names.hpp"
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

/// Whether a setting after a part is that part's. Others are options such as load=2x, or settings
/// of what a lone part brings along.
bool belongs_to(const Link& link, const std::string& name, const std::string& value, bool is_lone) {
  if (name.starts_with('/') || name.starts_with(link.service + ".")) return false;
  if (is_one_of(name, {"nodes", "cores"}) || (name == "writes" && value.starts_with("write")))
    return true;
  if (find_shorthand(name) != nullptr) return name == "shards" && !is_lone;
  return !is_lone || link.part.is_main(name) || link.part.model->parameters().find(name) != nullptr;
}

/// Up to 0.6.0, `nodes` after a lone part sized the store that it brings. A line that is valid only
/// in that reading keeps it: it sizes the part once more, or names a node that would not exist.
const Link& sized_by(const Link& lone, const std::string& count, const Chain& chain,
                     std::vector<std::string> options) {
  const auto store =
      std::ranges::find_if(chain, [](const Link& each) { return each.part.model->keeps_data(); });
  const auto needs_store = [&](const std::string& option) {
    const auto exceeds = [&](const Link& link, std::size_t nodes) {
      const std::size_t at = option.rfind(link.service + "/");
      if (at == std::string::npos) return false;
      const std::string node = option.substr(at + link.service.size() + 1);
      return list_position(node.substr(0, node.find_first_of(",@+:"))) >= nodes;
    };
    return option.starts_with(lone.service + ".nodes=") ||
           exceeds(lone, list_position(count).value_or(0)) ||
           exceeds(*store, store->part["service"].value("nodes", 3U));
  };
  std::ranges::copy(lone.settings, std::back_inserter(options));
  if (store == chain.end() || lone.part.role == "cache" ||
      std::ranges::none_of(options, needs_store))
    return lone;
  warn_once(fmt::format(
      "nodes={0} is read as {1}.nodes={0}, since the other options do not fit {2}.nodes={0}.",
      count, store->service, lone.service));
  return *store;
}

}  // namespace

const Shorthand* find_shorthand(std::string name) {
  std::ranges::replace(name, '_', '-');
  for (const Shorthand& each : shorthands) {
    if (name == each.name) return &each;
  }
  return nullptr;
}

bool names_file(const std::string& word) {
  if (without_settings(word).find_first_of("./") != std::string::npos || word == "-") return true;
  std::error_code error;
  // The results of `run etcd --out etcd` must not hide the preset.
  const std::string name = word.substr(0, word.find(':'));
  if (std::filesystem::is_directory(word, error))
    return !word_meant(name, starter_names()) && !find_part(name.substr(0, name.find('+')));
  return std::filesystem::exists(word, error);
}

bool names_chain(const std::string& word) { return !names_file(word) && has_several_parts(word); }

std::string stem_of(const std::string& word) {
  if (names_file(word)) return std::filesystem::path(word).stem();
  std::string stem = word;
  std::ranges::replace_if(
      stem, [](char c) { return std::strchr(":,=/", c) != nullptr; }, '-');
  return stem;
}

void Question::parse(const std::vector<std::string>& overrides) {
  const auto add = [&](const std::string& text, bool is_in_name, const Link* link = nullptr) {
    const std::size_t equals = text.find('=');
    Given one{text.substr(0, equals), text.substr(equals + 1), Layer::setting,
              is_in_name ? text : "--set " + text, is_in_name};
    if (equals == std::string::npos)
      refuse(one.option, "has no value (for example --set /duration=10s)");
    one.typed = one.name;
    const Shorthand* const shorthand = find_shorthand(one.name);
    if (link != nullptr && belongs_to(*link, one.name, one.value, !has_several_parts(word_))) {
      if (one.name == "nodes" && !has_several_parts(word_))
        link = &sized_by(*link, one.value, chain_, overrides);
      if (has_several_parts(word_)) {
        one.typed = link->service + "." + one.name;
        one.scope = pointer_to("/services", link->service) + "/";
      }
      one.name = link->service + "." + counting_key(link->part["service"], one.name);
    } else if (shorthand != nullptr) {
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
  for (const Link& link : chain_) {
    for (const std::string& each : link.settings) add(each, true, &link);
  }
  if (chain_.empty() && !names_file(word_)) {
    const auto link = link_of(word_);
    for (const std::string& each : link ? link->settings : settings_in(word_)) add(each, true);
  }
  for (const std::string& each : overrides) add(each, false);
  // A sloppy quorum decides what RF counts.
  std::ranges::stable_partition(given_,
                                [](const Given& each) { return each.name.ends_with("sloppy"); });
  // A pattern and sequential keys turn the puts of --writes into other kinds.
  std::ranges::stable_partition(given_, [](const Given& each) { return each.name == "pattern"; });
  std::ranges::stable_partition(given_, [](const Given& each) { return each.name == "writes"; });
}

Document Question::for_cap(std::string word, const std::vector<std::string>& overrides,
                           Document design) {
  announce_aliases(design.root());
  Question question;
  if (design.root().is_null() && !names_file(word)) {
    question.chain_ = chain_of(word);
  } else if (!names_file(word)) {
    question.is_store_ = !design.root()["services"]["db"].contains("nodes");
    if (!settings_in(word).empty()) design.set("/name", Json(word).dump());
  }
  question.word_ = std::move(word);
  question.document_ = std::move(design);
  if (!question.chain_.empty()) question.open_chain({});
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
  question.rewire();
  return question.document_;
}

Question::Question(std::string word, const std::vector<std::string>& overrides,
                   const std::vector<std::string>& compared, std::optional<Document> content)
    : word_(std::move(word)), is_resumed_(content.has_value()) {
  if (!names_file(word_)) chain_ = chain_of(word_, std::ranges::any_of(compared, names_chain));
  parse(overrides);
  for (Given& each : given_) {
    if (has(Layer::incident) && each.name.starts_with("/faults/"))
      each.layer = Layer::incident_setting;
  }
  if (content) {
    document_ = std::move(*content);
  } else {
    open(compared);
    share_load(compared);
    if (std::ranges::any_of(given_, &Given::is_in_name)) document_.set("/name", Json(word_).dump());
  }
  if (has(Layer::incident) && document_.root().contains("expect")) {
    document_.erase("", "expect");
    assumptions_.emplace_back("\"expect\" left out");
  }
  apply(Layer::workload, [&](const Given& each) { set_workloads(each); });
  apply(Layer::cluster, [&](const Given& each) { set_cluster(each); });
  apply(Layer::setting, [&](const Given& each) { set_value(each); });
  rewire();
  if (is_store_) dedicate_hosts(document_);
  if (std::ranges::all_of(given_, [](const Given& each) { return each.name.starts_with('/'); }))
    return;
  document_ = standardized(document_, registry(), folder_of_scenario(word_));
  const Scenario calm = read();
  if (has(Layer::incident)) timer_ = longest_timer(calm);
}

double Question::longest_timer(const Scenario& calm) const {
  const auto needs_no_failover = [&](const Given& each) {
    if (each.layer != Layer::incident || each.value.starts_with("load=")) return true;
    const std::string target =
        service_meant(document_.root(), each.value.substr(0, each.value.find_first_of("/@+:")));
    const auto link = std::ranges::find(chain_, target, &Link::service);
    return link != chain_.end() && each.value.find(',') == std::string::npos &&
           !link->part.model->keeps_data() && !link->part.model->consumes();
  };
  // A fault of a chain's stateless parts only has to outlast health checks, by about 10 s, and
  // autoscalers.
  const bool is_brief = !chain_.empty() && std::ranges::all_of(given_, needs_no_failover);
  double timer = 5;
  for (const ServiceSettings& service : calm.services) {
    if (!service.part_of.empty()) continue;
    const Json& settings = calm.as_run["services"][service.name];
    if (!is_brief) {
      timer =
          std::max(timer, cap::longest_timer_of(cap::store_in(document_.root(), calm, service)));
    } else if (settings.contains("start_up") && settings.contains("every")) {
      timer = std::max(timer, seconds(parse_duration(string_at(settings, {"start_up"})) +
                                      parse_duration(string_at(settings, {"every"}))));
    } else if (const std::string every = string_at(settings, {"check_every"}); !every.empty()) {
      timer = std::max(
          timer, std::ceil(seconds(parse_duration(every)) * settings.value("check_fall", 1.0) / 2));
    }
  }
  return timer;
}

const Question::Given* Question::given(const std::string& name) const {
  const auto found = std::ranges::find(given_, name, &Given::name);
  return found == given_.end() ? nullptr : &*found;
}

bool Question::has(Layer layer) const {
  return std::ranges::count(given_, layer, &Given::layer) > 0;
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
    if (is_store_ || !chain_.empty()) return;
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

/// Reads a real setting together with the others of its service, in whatever order they came.
bool Question::warn_if_no_effect(const std::string& pointer, const Given& setting) const {
  const Json::json_pointer place(pointer);
  const std::string service = place.parent_pointer().to_string() + "/";
  Json settings = document_.root().at(place.parent_pointer());
  for (const Given& each : given_) {
    if (each.layer != Layer::setting) continue;
    try {
      const std::string other = pointer_of(document_.root(), each.name);
      if (other.starts_with(service)) settings[other.substr(service.size())] = each.value;
    } catch (const BadValue&) {
      continue;  // An unknown name is reported when its turn comes.
    }
  }
  settings[place.back()] = setting.value;
  const std::string why = why_no_effect(place.back(), settings);
  if (why.empty()) return false;
  warn_once(fmt::format("{} has no effect {}.", setting.option, why));
  return true;
}

/// False if the setting is one of faultline's own.
bool Question::set_real_setting(const std::string& pointer, const Given& setting) {
  if (setting.value.find_first_of("{[") == 0 && pointer == setting.name) return false;
  const Json typed = json_or_text(setting.value);
  const Json assignments = assignments_for(document_.root(), pointer, typed);
  if (assignments == Json{{pointer, typed}}) return false;
  if (warn_if_no_effect(pointer, setting)) return true;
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
    if (value.is_null()) {
      const Json::json_pointer place(own);
      if (document_.root().contains(place))
        document_.erase(place.parent_pointer().to_string(), place.back());
      continue;
    }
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
  if ((is_store_ || !chain_.empty()) && pointer == "/duration" && !options_.contains("/warmup") &&
      seconds(parse_duration(shown_value(document_.root()["duration"]))) < 5)
    document_.set("/warmup", "0s");
  options_[pointer] = setting.option;
  const std::string nodes = "/services/db/nodes";
  if (!is_store_ || pointer != "/services/db/replicas" || options_.contains(nodes)) return;
  const Json per_region = member_at(document_.root(), {"services", "db", "replicas", "per_region"});
  const std::size_t replicas =
      list_position(setting.value)
          .value_or(list_position(per_region.dump()).value_or(0) *
                    member_at(document_.root(), {"topology", "regions"}).size());
  if (replicas > document_.root().value(Json::json_pointer(nodes), 3U))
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
    // Older folders have only the targets of a site's crash.
    if (member_at(stored, {"crash"}).is_array() &&
        stored["crash"] == member_at(asked, {"crash", "target"}))
      asked["crash"] = stored["crash"];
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
  const double adaptation =
      std::max(std::min(duration, 20.0), chain_.empty() || ends ? 0 : 2 * timer_);
  end_ = std::max(end_, at + length + (only_adds_load ? adaptation : recovery));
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
  const auto caller = std::ranges::find_if(chain_, [&](const Link& each) {
    return member_at(document_.root(), {"services", each.service, "client"}) == "driver";
  });
  const std::string client = caller == chain_.end() ? "/workloads/clients/client"
                                                    : "/services/" + caller->service + "/client";
  const Json& db = member_at(document_.root(), {"services", "db"});
  const Preset* const preset = find_preset(string_at(db, {"preset"}));
  if (preset == nullptr || !preset->driver || options_.contains(client) ||
      !db.contains("read_from") || db.at("read_from") == "leader")
    return;
  if (preset->driver->multiplexes() ||
      preset->driver->discovery == LibrarySettings::Discovery::monitor)
    return;
  const bool prefers_replicas = string_at(db, {"read_from"}).ends_with("followers");
  document_.set(client, "failover");
  // The nearest replica would take all the reads of its zone, however many other zones have.
  const std::string contact = "/workloads/clients/contact";
  if (is_store_ && prefers_replicas && !is_resumed_ && !options_.contains(contact) &&
      read().topology.regions.size() == 1)
    document_.set(contact, "round_robin");
  assumptions_.emplace_back("clients spread reads over replicas");
}

void Question::finish(double timer, const std::optional<std::uint64_t>& seed) {
  timer_ = timer;
  if (seed) document_.set("/seed", std::to_string(*seed));
  if (names_file(word_) && !has(Layer::workload) && !has(Layer::cluster) && !has(Layer::incident))
    return;
  if (is_store_ || !chain_.empty()) spread_replica_reads();
  if (!is_resumed_ && !names_file(word_)) spread_over_zones(document_, read());
  // Faults name the nodes and sites of a store as it was typed, whatever shards it gets here.
  const Scenario unsharded = read();
  const Json as_typed = document_.root();
  const auto stops_nodes = [](const Given& each) {
    // With several leaders, no zone has only followers.
    return is_one_of(each.name, {"crash", "partition", "pause"}) &&
           !each.value.starts_with("follower-minority");
  };
  // With shards, these would mean a whole host, or the partitions of each shard.
  const auto needs_one_group = [](const Given& each) {
    const std::string target = each.value.substr(0, each.value.find_first_of("@+:"));
    return each.name.ends_with("hosts") ||
           (each.layer == Layer::incident && (list_position(target.substr(target.rfind('/') + 1)) ||
                                              target.find("partitions=") != std::string::npos));
  };
  if (!is_resumed_ && !names_file(word_) && std::ranges::any_of(given_, stops_nodes) &&
      std::ranges::none_of(given_, needs_one_group))
    shard_partitions(document_, unsharded);
  const Scenario calm = document_.root() == as_typed ? unsharded : read();
  const std::vector<std::string> setup = setup_of(calm, false, !chain_.empty());
  assumptions_.insert(assumptions_.begin(), setup.begin(), setup.end());
  setup_phrases_ = setup.size();
  brief_setup_ = setup_of(calm, true, !chain_.empty());
  for (const Given& each : given_) {
    const std::string text = each.name + "=" + each.value;
    if (each.layer == Layer::setting && !text.starts_with('/') &&
        !(each.is_in_name && !chain_.empty()) && std::ranges::count(setup, text) == 0)
      assumptions_.push_back(text);
  }
  if (!calm.faults.empty()) assumptions_.emplace_back("the file's own faults");
  double duration = seconds(calm.duration);
  if (has(Layer::incident)) {
    apply(Layer::incident, [&](const Given& each) { add_incident(each, unsharded); });
    apply(Layer::incident_setting, [&](Given each) {
      // A position in the crash of a site is one in the list of its targets.
      const std::size_t last = each.name.rfind('/');
      const std::string targets = each.name.substr(0, last) + "/target";
      const std::string step = each.name.substr(last + 1);
      if ((step == "-" || list_position(step)) && steps_of(targets) &&
          document_.root().contains(Json::json_pointer(targets)))
        each.name = targets + "/" + step;
      set_value(each);
    });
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

summary::TypedSettings Question::typed_settings() const {
  summary::TypedSettings all;
  for (const Given& each : given_) {
    if (!each.is_in_name) continue;
    all.push_back({each.typed, each.value});
    for (const auto& [pointer, option] : options_) {
      // The option of a real setting goes on after a comma.
      if (!pointer.starts_with(each.scope) || !(option + ",").starts_with(each.option + ","))
        continue;
      std::vector<std::string> steps = steps_of(pointer).value_or(std::vector<std::string>());
      for (std::string& step : steps) step = std::string(standard_key(step));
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
  findings::PageSetup setup{phrases};
  setup.typed = typed_settings();
  if (names_file(word_) ? !is_of_chain(document_.root()) : chain_.empty() && !link_of(word_))
    return setup;
  if (!is_store_) setup.gauges = gauges_of(scenario, "metrics");
  setup.clauses = gauges_of(scenario, "clauses");
  return setup;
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
