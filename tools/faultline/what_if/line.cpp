#include "tools/faultline/what_if/line.hpp"

#include <algorithm>
#include <cstring>
#include <filesystem>
#include <set>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "models/catalog.hpp"
#include "sim/core/plain_text.hpp"
#include "sim/core/same_word.hpp"
#include "sim/experiment/refuse.hpp"
#include "sim/experiment/stores/named_stores.hpp"
#include "sim/scenario/fault/roles.hpp"
#include "sim/scenario/presets/presets.hpp"

#include "tools/faultline/commands/starters.hpp"
#include "tools/faultline/what_if/lists.hpp"
#include "tools/faultline/what_if/names.hpp"

namespace faultline::what_if {
namespace {

/// Whether a setting after a part is that part's. Others are options such as load=2x, or settings
/// of what a lone part brings along.
bool belongs_to(const Link& link, const std::string& name, const std::string& value, bool is_lone) {
  if (name.starts_with('/') || name.starts_with(link.service + ".")) return false;
  if (is_one_of(name, {"nodes", "cores"}) || (name == "writes" && value.starts_with("write")))
    return true;
  if (find_shorthand(name) != nullptr) return name == "shards" && !is_lone;
  return !is_lone || link.part.is_main(name) ||
         setting_meant(name, link.part.model->parameters().names());
}

/// `link` is the part that the setting follows, if any.
void add_edit(Line& line, const std::string& text, bool is_in_name, const Link* link) {
  const std::size_t equals = text.find('=');
  Edit one{text.substr(0, equals),
           text.substr(equals + 1),
           Layer::setting,
           is_in_name ? text : "--set " + text,
           is_in_name,
           text.substr(0, equals)};
  if (equals == std::string::npos)
    refuse(one.option, "has no value (for example --set /duration=10s)");
  const bool is_lone = !has_several_parts(line.word);
  if (link != nullptr && belongs_to(*link, one.name, one.value, is_lone)) {
    if (!is_lone) {
      one.typed = link->service + "." + one.name;
      one.scope = pointer_to("/services", link->service) + "/";
    }
    one.name = link->service + "." + counting_key(link->part["service"], one.name);
  } else if (const Shorthand* const shorthand = find_shorthand(one.name)) {
    one.name = shorthand->name;
    one.layer = shorthand->layer;
    if (!is_in_name) one.option = fmt::format("--{} {}", one.name, one.value);
    if (one.layer == Layer::incident && is_in_name)
      refuse(line.word,
             fmt::format("a name takes no fault (use --{0}, or plot --x {0}=...)", one.name));
    if (const Edit* other = line.find(one.name); other != nullptr && one.layer != Layer::incident)
      refuse(one.option, fmt::format("contradicts {} (remove one)", other->option));
  }
  if (one.takes_list() && line.source != Line::Source::file) one.value = with_commas(one.value);
  line.edits.push_back(one);
}

/// Whether a lone store was given a partitioner, and has no shards for it.
bool lacks_shards(const Line& line) {
  if (line.source != Line::Source::store || line.find("partitioner") == nullptr ||
      line.find("shards") != nullptr)
    return false;
  const auto part = find_part(line.name.substr(0, line.name.find(':')));
  const Preset* const preset = part ? find_preset(part->name) : nullptr;
  // shard_by_home_region() counts those shards.
  if (part && has_leader(*part->model) && line.find("partitioner")->value == "geographic" &&
      line.find("regions") != nullptr)
    return false;
  return part && part->model->parameters().find("partitioner") == nullptr &&
         (preset == nullptr || preset->sharding.shards == 0);
}

/// Two balancers or two caches that take each other's place are one service of the comparison.
void name_substitutes_alike(Chain& chain, const std::vector<std::string>& compared) {
  const auto has = [](const Chain& some, const std::string& service) {
    return std::ranges::contains(some, service, &Link::service);
  };
  const Chain own = chain;
  for (const std::string& word : compared) {
    const Chain other = names_chain(word) ? chain_of(word) : Chain();
    for (std::size_t i = 0; i < own.size() && own.size() == other.size(); ++i) {
      const std::string_view model = own[i].part.model->name();
      const std::string name = model == "load_balancer" ? "lb" : "cache";
      if (is_one_of(model, {"load_balancer", "cache"}) &&
          other[i].part.model == own[i].part.model && !has(other, own[i].service) &&
          !has(chain, name))
        chain[i].service = name;
    }
  }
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
  if (split_word(word).name.find_first_of("./") != std::string::npos || word == "-") return true;
  std::error_code error;
  // The results of `run etcd --out etcd` must not hide the preset.
  const std::string name = word.substr(0, word.find(':'));
  if (std::filesystem::is_directory(word, error))
    return !word_meant(name, starter_names()) && !find_part(name.substr(0, name.find('+')));
  return std::filesystem::exists(word, error);
}

bool names_chain(const std::string& word) { return !names_file(word) && has_several_parts(word); }

bool are_chains(const std::vector<std::string>& compared) {
  std::set<std::string> brokers;
  for (const std::string& word : compared) {
    if (names_chain(word)) return true;
    const auto link = names_file(word) ? std::nullopt : link_of(word);
    if (link && link->part.role == "broker") brokers.insert(link->part.name);
  }
  return brokers.size() > 1;
}

std::vector<std::string> sides_of(const std::vector<std::string>& words) {
  std::vector<Part> parts;
  for (const std::string& word : words) {
    const auto link = names_file(word) || has_several_parts(word) ? std::nullopt : link_of(word);
    if (!link) return words;
    parts.push_back(link->part);
  }
  const auto all = [&](const auto& holds) { return std::ranges::all_of(parts, holds); };
  const auto is_database = [stores = store_names(registry())](const Part& each) {
    return std::ranges::contains(stores, each.name);
  };
  if (all([&](const Part& each) { return each.name == parts[0].name; }) || all(is_database) ||
      all([](const Part& each) { return each.role == "broker"; }) ||
      all([](const Part& each) { return each.role == "store" && !find_preset(each.name); }))
    return words;
  // Redis is a cache beside another cache.
  const bool are_caches = all(
      [](const Part& each) { return each.role == "cache" || each["before_another"] == "cache"; });
  std::vector<std::string> chains;
  for (std::size_t i = 0; i < words.size(); ++i) {
    if (parts[i]["chains"] == false)
      refuse(words[i],
             "runs only by itself, so no other part can take its place (use faultline run)");
    chains.push_back(chain_around(words[i], are_caches ? "cache" : parts[i].role));
  }
  const auto other = std::ranges::find_if(parts, [&](const Part& each) {
    return each.role != parts[0].role || (each.role == "store" && each.model != parts[0].model &&
                                          !(is_database(each) && is_database(parts[0])));
  });
  if (are_caches || other == parts.end()) return chains;
  const bool has_front = parts[0].role == "front" || other->role == "front";
  const std::string advice =
      has_front ? "run them in one chain, such as " +
                      chain_around(parts[0].name + "+" + other->name, "front")
                : fmt::format("run each in a chain of its own: {}", fmt::join(chains, " or "));
  refuse(fmt::format("{} and {}", parts[0].name, other->name),
         fmt::format("do different jobs, so neither can take the other's place ({})", advice));
}

std::string subject_of(const std::string& word) {
  const auto link = names_file(word) || has_several_parts(word) ? std::nullopt : link_of(word);
  return link && link->part.name == link->part.model->name() ? link->part.name : "";
}

std::string stem_of(const std::string& word) {
  if (names_file(word)) return std::filesystem::path(word).stem();
  std::string stem = word;
  std::ranges::replace_if(
      stem, [](char c) { return std::strchr(":,=/", c) != nullptr; }, '-');
  return stem;
}

const Edit* Line::find(const std::string& edit) const {
  const auto found = std::ranges::find(edits, edit, &Edit::name);
  return found == edits.end() ? nullptr : &*found;
}

bool Line::has(Layer layer) const { return std::ranges::contains(edits, layer, &Edit::layer); }

Line parse_line(const std::string& word, const std::vector<std::string>& overrides,
                const std::vector<std::string>& compared) {
  Line line{word};
  if (!names_file(word)) {
    line.source = Line::Source::chain;
    line.parts = chain_of(word, are_chains(compared));
    name_substitutes_alike(line.parts, compared);
  }
  for (const Link& link : line.parts) {
    for (const std::string& each : link.settings) add_edit(line, each, true, &link);
  }
  if (line.source == Line::Source::chain && line.parts.empty()) {
    const auto link = link_of(word);
    for (const std::string& each : link ? link->settings : split_word(word).settings)
      add_edit(line, each, true, nullptr);
    const std::string head = split_word(word).name;
    // A bare value, as in postgres:serializable, has become a setting.
    const bool is_bare = link && link->part.role == "store" && link->configuration.empty();
    line.name = store_meant(is_bare ? head.substr(0, head.find(':')) : head);
    const bool is_store =
        word_meant(line.name.substr(0, line.name.find(':')), store_names(registry())).has_value();
    line.source = is_store ? Line::Source::store : Line::Source::example;
    if (!is_store && link && link->configuration.empty() && !word_meant(line.name, starter_names()))
      line.name = link->part.name;
  }
  for (const std::string& each : overrides) add_edit(line, each, false, nullptr);
  if (lacks_shards(line)) add_edit(line, "shards=4", true, nullptr);
  for (Edit& each : line.edits) {
    // An expectation may name a phase that only the added faults bring.
    const bool is_late = each.name.starts_with("/faults/") ||
                         (each.name.starts_with("/expect") &&
                          (line.find("/expect") != nullptr || each.name.ends_with("/conditions")));
    if (line.has(Layer::incident) && is_late) each.layer = Layer::incident_setting;
  }
  // A sloppy quorum decides what RF counts, and a preset what all other names mean.
  std::ranges::stable_partition(line.edits,
                                [](const Edit& each) { return each.name.ends_with("sloppy"); });
  std::ranges::stable_partition(line.edits,
                                [](const Edit& each) { return each.name.ends_with("preset"); });
  // A pattern and sequential keys turn the puts of --writes into other kinds. Later options replace
  // the load and the keys that a pattern brings.
  for (const char* first : {"pattern", "writes"})
    std::ranges::stable_partition(line.edits, [=](const Edit& each) { return each.name == first; });
  return line;
}

}  // namespace faultline::what_if
