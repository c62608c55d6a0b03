// The scenario that a line starts from: a file, a chain, a lone store or an example.
#include <algorithm>
#include <filesystem>
#include <set>

#include <fmt/format.h>

#include "models/catalog.hpp"
#include "sim/core/same_word.hpp"
#include "sim/core/sandbox.hpp"
#include "sim/experiment/refuse.hpp"
#include "sim/experiment/stores/named_stores.hpp"
#include "sim/scenario/json/overlay.hpp"
#include "sim/scenario/json/standardized.hpp"
#include "sim/scenario/presets/real_names.hpp"
#include "sim/scenario/reader/reader.hpp"
#include "sim/scenario/topology/tails.hpp"
#include "sim/summary/look_up.hpp"

#include "tools/faultline/chains/wiring.hpp"
#include "tools/faultline/commands/starters.hpp"
#include "tools/faultline/what_if/line.hpp"
#include "tools/faultline/what_if/names.hpp"

namespace faultline::what_if {
namespace {

std::vector<std::string> regions_of(const Line& line) {
  const Edit* const option = line.find("regions");
  return option == nullptr ? std::vector<std::string>() : regions_named(option->value);
}

Document open_file(const Line& line) {
  std::error_code error;
  if (!std::filesystem::exists(line.word, error) &&
      std::filesystem::is_regular_file(split_word(line.word).name, error))
    refuse(line.word, "only a name takes settings after a colon (use --set for a file)");
  Document document = read_scenario_file(line.word);
  announce_aliases(document.root());
  if (std::ranges::all_of(line.edits, [](const Edit& each) { return each.name.starts_with('/'); }))
    return document;
  return standardized(document, registry(), folder_of_scenario(line.word));
}

Document open_example(const Line& line) {
  const auto name = word_meant(line.name, starter_names());
  if (!name) {
    if (line.name.contains(':')) unknown_words().push_back(line.name);
    refuse(line.word, fmt::format("no such file, preset, model or design ({})",
                                  nearest_three(line.name, starter_names())));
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
  Document document = Document::parse(starter.dump(), *name);
  // A zone of their own would keep replicated brokers out of every other zone and region.
  const Scenario placed = read_stored_scenario(document, registry(), folder_of_scenario(line.word));
  const ServiceSettings& target = placed.services[target_of(placed, 0)];
  if (!is_broker(*target.model) || target.hosts.size() < 2 || placed.topology.regions.size() > 1 ||
      !is_placed(starter["services"][target.name]))
    return document;
  starter.erase("topology");
  for (const ServiceSettings& service : placed.services) {
    starter["services"][service.name].erase("on");
    starter["services"][service.name]["nodes"] = service.nodes_each();
  }
  return Document::parse(starter.dump(), *name);
}

/// Such transactions are what a store of rows and one that takes only transactions can both do.
void send_single_row_transactions(Json& design) {
  design["workloads"]["clients"].update(
      {{"mix", {{"transaction", 1}}},
       {"transaction", {{"keys", 1}, {"writes", 1}, {"procedure", true}}}});
}

/// A lone store has clients on every side of a partition, and an everyday load that all the
/// `compared` stores can take.
Document open_store(const Line& line, const std::vector<std::string>& compared) {
  const ClusterShape shape{regions_of(line), {}};
  Json design = named_store(line.name, shape, registry());
  design.update({{"duration", "30s"}, {"warmup", "2s"}});
  if (!design["services"]["db"].contains("preset")) {
    design["topology"]["within"]["latency"] = tails::within_zone;
    design["topology"]["host"]["disk"]["fsync"] = tails::fsync;
  }
  Json& clients = design["workloads"]["clients"];
  if (shape.regions.size() < 2) {
    // Even a single node has them in every zone, like the stores that it is compared with.
    const std::string region = shape.regions.empty() ? "us-east-1" : shape.regions.front();
    clients["from"] = Json::array({region + "/a", region + "/b", region + "/c"});
  } else {
    design["topology"]["jitter"] = 0.02;
  }
  bool has_shards = line.find("shards") != nullptr;
  std::set<bool> transacts;
  for (const std::string& word : compared) {
    const Line other = parse_line(word, {}, compared);
    if (other.source != Line::Source::store) continue;
    has_shards |= other.find("shards") != nullptr;
    const Json theirs = named_store(other.name, {}, registry())["workloads"]["clients"];
    transacts.insert(member_at(theirs, {"mix"}).contains("transaction"));
  }
  if (transacts.size() > 1) send_single_row_transactions(design);
  // Checking a transaction takes far longer than simulating it.
  const bool has_transactions = member_at(clients, {"mix"}).contains("transaction");
  clients["arrivals"] = {{"poisson", has_transactions ? "200/s" : "1000/s"}};
  // Few hot keys make stale reads show, but would unbalance shards and abort transactions.
  const bool needs_many = has_shards || has_transactions;
  clients["keys"] = {{"count", needs_many ? 100'000 : 1'000},
                     {"hotspot", {{"keys", 0.1}, {"operations", 0.9}}}};
  // With half of them writes, the median would jump between the latencies of reads and of writes.
  clients.emplace("mix", Json{{"get", 3}, {"put", 1}});
  return Document::parse(design.dump(), line.word);
}

Document open_chain(const Line& line, const std::vector<std::string>& compared) {
  Chain all = compared.empty() ? line.parts : Chain();
  for (const std::string& word : compared) {
    if (!names_file(word))
      std::ranges::copy(chain_of(word, are_chains(compared)), std::back_inserter(all));
  }
  for (const Link& link : line.parts) store_meant(link.typed);  // It announces an alias.
  const auto lone = names_chain(line.word) ? std::nullopt : link_of(line.word);
  Json scenario = {{"name", lone && lone->configuration.empty() ? lone->part.name : line.word}};
  const auto sets = [&](const std::string& pointer) {
    return std::ranges::any_of(line.edits,
                               [&](const Edit& each) { return each.name.starts_with(pointer); });
  };
  // The user's own regions and distribution of keys replace those of the catalogue.
  if (line.find("/topology") != nullptr || sets("/topology/regions")) {
    for (Link& each : all) each.part.entry.erase("edge");
  }
  scenario.update(scenario_of(line.parts, all, regions_of(line)));
  for (const std::string kind : {"uniform", "latest", "hotspot"}) {
    if (sets("/workloads/clients/keys/" + kind))
      scenario["workloads"]["clients"]["keys"].erase("zipfian");
  }
  return Document::parse(scenario.dump(), line.word);
}

}  // namespace

Document open(const Line& line, const std::vector<std::string>& compared) {
  if (line.source == Line::Source::chain) return open_chain(line, compared);
  if (line.source == Line::Source::file) return open_file(line);
  return line.source == Line::Source::store ? open_store(line, compared) : open_example(line);
}

}  // namespace faultline::what_if
