#include "tools/faultline/commands/placement.hpp"

#include <algorithm>

#include <CLI/CLI.hpp>
#include <fmt/format.h>
#include <fmt/ranges.h>

#include "sim/components/placement/figures.hpp"
#include "sim/components/placement/range_map.hpp"
#include "sim/core/units.hpp"
#include "sim/experiment/jobs/jobs.hpp"
#include "sim/experiment/jobs/outputs.hpp"
#include "sim/experiment/refuse.hpp"
#include "sim/run/result/manifest.hpp"
#include "sim/run/result/result.hpp"
#include "sim/run/result/write.hpp"
#include "sim/run/wording.hpp"

#include "tools/faultline/commands/run_options.hpp"
#include "tools/faultline/help/help.hpp"
#include "tools/faultline/terminal/layout.hpp"
#include "tools/faultline/terminal/terminal.hpp"

namespace faultline {
namespace {

constexpr std::int64_t most_nodes = 10'000;
constexpr std::int64_t most_keys = 100'000'000;
constexpr std::int64_t most_entries = 100'000'000;
/// Of keys times nodes: rendezvous hashing weighs every node for every key.
constexpr std::int64_t most_weighings = 20'000'000'000;

std::vector<PartitionerName> chosen(const PlacementOptions& options) {
  if (options.partitioners.empty()) {
    const auto all = partitioner_names();
    return {all.begin(), all.end()};
  }
  std::vector<std::string> names;
  for (const PartitionerName& one : partitioner_names()) names.emplace_back(one.name);
  std::vector<PartitionerName> chosen;
  for (const std::string& wanted : options.partitioners) {
    const auto kind = partitioner_named(wanted);
    if (!kind) {
      refuse("PARTITIONER",
             fmt::format("unknown partitioner \"{}\" ({})", wanted, suggestion(wanted, names)));
    }
    for (const PartitionerName& one : partitioner_names()) {
      if (one.kind == *kind) chosen.push_back(one);
    }
  }
  return chosen;
}

std::vector<KeyRange> ranges_of(const PlacementOptions& options) {
  try {
    return ranges_from(options.ranges, static_cast<std::uint32_t>(options.nodes));
  } catch (const BadValue& error) {
    refuse("--ranges", error.what());
  }
}

std::int64_t keys_of(const PlacementOptions& options) {
  if (options.keys) return *options.keys;
  if (options.ranges.empty()) return 1'000'000;
  std::uint64_t last = 0;
  for (const KeyRange& range : ranges_of(options)) last = std::max(last, range.last);
  return static_cast<std::int64_t>(std::min<std::uint64_t>(last, most_keys)) + 1;
}

void check_sizes(const PlacementOptions& options, std::int64_t keys) {
  if (options.nodes < 2 || options.nodes > most_nodes) {
    refuse("--nodes", fmt::format("{} is out of range (2 to {}: one node must be able to leave)",
                                  options.nodes, most_nodes));
  }
  if (keys < 1 || keys > most_keys) {
    refuse("--keys", fmt::format("{} is out of range (1 to {})", keys, most_keys));
  }
  if (options.nodes * keys > most_weighings) {
    refuse("--keys", fmt::format("{} keys on {} nodes take too long (at most {} keys)", keys,
                                 options.nodes, most_weighings / options.nodes));
  }
  const PartitionerSettings& settings = options.settings;
  for (const auto& [option, size] :
       {std::pair{"--virtual-nodes", options.nodes * settings.virtual_nodes},
        std::pair{"--ranges-per-node", options.nodes * settings.ranges},
        std::pair{"--partitions", std::int64_t{settings.partitions.value_or(0)}},
        std::pair{"--slots", std::int64_t{settings.slots}},
        std::pair{"--table-size", std::int64_t{settings.table_size}}}) {
    if (size > most_entries) {
      refuse(option, fmt::format("needs a table of {} entries (at most {})", size, most_entries));
    }
  }
  if (!options.ranges.empty() && options.partitioners != std::vector<std::string>{"range"}) {
    refuse("--ranges",
           "applies only to the range partitioner (faultline placement range --ranges ...)");
  }
}

std::unique_ptr<Partitioner> make(const PlacementOptions& options, PartitionerKind kind,
                                  std::int64_t keys) {
  if (!options.ranges.empty()) return std::make_unique<RangeMap>(ranges_of(options));
  PartitionerSettings settings = options.settings;
  settings.kind = kind;
  return make_partitioner(settings, static_cast<std::uint32_t>(options.nodes),
                          static_cast<std::uint64_t>(keys));
}

/// Whether it can have so many nodes and keys if no option says how.
bool fits_by_default(const PlacementOptions& options, PartitionerKind kind, std::int64_t keys) {
  PlacementOptions plain;
  plain.nodes = options.nodes;
  try {
    make(plain, kind, keys)->join(static_cast<Bucket>(options.nodes));
    return true;
  } catch (const BadValue&) {
    return false;
  }
}

Json as_json(const PartitionerName& name, const PlacementFigures& figures) {
  return {{"partitioner", name.name},
          {"nodes", figures.buckets},
          {"keys", figures.keys},
          {"max_over_mean", figures.max_over_mean},
          {"deviation", figures.deviation},
          {"memory", figures.bytes},
          {"steps", figures.steps},
          {"moved_by_join", figures.moved_by_join},
          {"least_by_join", figures.least_by_join},
          {"moved_by_leave", or_null(figures.moved_by_leave)},
          {"least_by_leave", or_null(figures.least_by_leave)}};
}

std::vector<std::string> row(const PartitionerName& name, const PlacementFigures& figures) {
  return {std::string(name.name),
          fmt::format("{:.3f}", figures.max_over_mean),
          wording::percent(figures.deviation),
          print_quantity(static_cast<double>(figures.bytes), Unit::size),
          fmt::format("{:.1f}", figures.steps),
          wording::percent(figures.moved_by_join),
          figures.moved_by_leave ? wording::percent(*figures.moved_by_leave) : "n/a"};
}

}  // namespace

CLI::App* add_placement_command(CLI::App& app, PlacementOptions& options) {
  CLI::App* command = app.add_subcommand(
      "placement", "Compare partitioners: how evenly they spread keys, and how many they move");
  std::vector<std::string> known;
  for (const PartitionerName& one : partitioner_names()) known.emplace_back(one.name);
  PartitionerSettings& settings = options.settings;
  complete_with(command->add_option("PARTITIONER", options.partitioners,
                                    fmt::format("{} (default: all)", fmt::join(known, ", "))),
                known);
  command->add_option("--nodes", options.nodes, "nodes before one joins or leaves")
      ->capture_default_str();
  command->add_option("--keys", options.keys,
                      "keys, all equally popular (default: those of --ranges, or 1000000)");
  command
      ->add_option("--virtual-nodes", settings.virtual_nodes,
                   "consistent, bounded, geographic: virtual nodes for each node")
      ->capture_default_str();
  command
      ->add_option("--load-bound,--bound", settings.bound,
                   "bounded: a node's maximum load, relative to the mean")
      ->type_name("RATIO")
      ->capture_default_str();
  command->add_option("--partitions", settings.partitions,
                      "bounded: partitions to place (default 256 for each node, at least 4096)");
  command
      ->add_option("--table-size", settings.table_size, "maglev: size of the lookup table, a prime")
      ->capture_default_str();
  command->add_option("--slots", settings.slots, "directory: number of slots")
      ->capture_default_str();
  command
      ->add_option("--ranges-per-node,--ranges-each", settings.ranges,
                   "range: ranges for each node")
      ->capture_default_str();
  command
      ->add_option("--ranges", options.ranges, "range: explicit ranges, such as 0-499:0,500-999:1")
      ->type_name("FIRST-LAST:NODE,...");
  command
      ->add_option("--groups", settings.groups,
                   "geographic, composite: number of regions or groups")
      ->capture_default_str();
  command
      ->add_option("--keys-per-prefix,--span", settings.span, "composite: keys that share a prefix")
      ->capture_default_str();
  command->add_option("--out", options.out, "write placement.json into this folder")
      ->type_name("DIR");
  command->add_flag("--json", options.json, "print placement.json instead of a table");
  command->footer(
      "\"steps\" counts the hashes and table entries of a lookup; \"moved\" is a fraction of all "
      "keys.\n"
      "example: faultline placement consistent maglev --nodes 5 --virtual-nodes 100");
  return command;
}

int placement_command(const PlacementOptions& options) {
  const std::int64_t keys = keys_of(options);
  check_sizes(options, keys);
  const std::vector<PartitionerName> partitioners = chosen(options);
  if (!options.out.empty()) {
    check_outputs(options.out, {{"placement.json"}}, {});
    prepare_folder(options.out);
  }
  terminal::Table table({"partitioner", "max/mean", "deviation", "memory", "steps", "moved by join",
                         "moved by leave"});
  Json all = Json::array();
  for (const PartitionerName& one : partitioners) {
    try {
      const PlacementFigures figures =
          figures_of(*make(options, one.kind, keys), static_cast<std::uint64_t>(keys));
      table.add(row(one, figures));
      all.push_back(as_json(one, figures));
    } catch (const BadValue& error) {
      // Nobody has chosen it, or how it is set: the others are still worth seeing.
      const bool unasked = options.partitioners.empty() && keys > options.nodes &&
                           !fits_by_default(options, one.kind, keys);
      if (!unasked) refuse(std::string(one.name), error.what());
      fmt::print(stderr, "{} is skipped: {}\n", one.name, error.what());
    }
  }
  if (!options.out.empty()) Manifest(options.out).write("placement.json", json_content(all));
  if (options.json) {
    print_json(all);
  } else {
    std::string why = fmt::format(
        "From {0} to {1} nodes, an even spread has to move the new node's share, 1/{1} of the "
        "keys.",
        options.nodes, options.nodes + 1);
    if (std::ranges::count(partitioners, "modulo", &PartitionerName::name) > 0)
      why += fmt::format(
          " Modulo moves {0}/{1}, because a key stays only if its hash mod {0} equals its hash mod "
          "{1}.",
          options.nodes, options.nodes + 1);
    fmt::print("{}\n{}", table.text(), layout::wrap("", why, 0));
  }
  return exit_ok;
}

}  // namespace faultline
