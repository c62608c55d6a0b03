#include <algorithm>
#include <map>
#include <set>
#include <span>
#include <stdexcept>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "sim/engine/platform_file.hpp"
#include "sim/scenario/fault/timeline.hpp"
#include "sim/scenario/reader/read_roles.hpp"
#include "sim/scenario/reader/read_service_faults.hpp"
#include "sim/scenario/reader/reading.hpp"
#include "sim/scenario/schema/tables.hpp"

namespace faultline {
namespace {

constexpr std::size_t most_faults = 10'000;
constexpr std::size_t most_spans = 1'000'000;  // of all of them

/// The kinds of faults, in the order in which messages name them.
const std::vector<std::string> fault_kinds{"crash",         "pause", "slow",  "partition",
                                           "region_outage", "link",  "clock", "disk",
                                           "delay",         "abort", "flush"};

class FaultReader {
 public:
  FaultReader(Reading& reading, FaultSettings& fault) : reading_(reading), fault_(fault) {}

  /// Whether it is known when the fault strikes, and what it is called.
  bool read(ObjectReader& object) {
    const std::size_t before = reading_.count();
    object.table(tables::fault(), &fault_);
    read_times(object);
    const bool known = before == reading_.count();
    for (const std::string& kind : fault_kinds) {
      const auto at = object.take(kind);
      if (!at) continue;
      if (!fault_.kind.empty()) {
        reading_.problem_at_key(
            object.pointer(), kind,
            fmt::format("the fault already has a \"{}\" (split it into two faults)", fault_.kind));
        continue;
      }
      fault_.kind = kind;
      read_kind(kind, *at, object);
    }
    // Without a label it is called by what it strikes.
    if (!fault_.kind.empty()) return fault_.label.empty() ? before == reading_.count() : known;
    reading_.problem(object.pointer(), fmt::format("the fault has no kind (one of {})",
                                                   fmt::join(fault_kinds, ", ")));
    return false;
  }

 private:
  void read_times(ObjectReader& object) {
    const auto instant = [&](const char* key) -> std::optional<Time> {
      const auto at = object.take(key);
      if (!at) return std::nullopt;
      const auto span = reading_.span(*at);
      return span ? std::optional(Time{*span}) : std::nullopt;
    };
    const auto at = instant("at");
    const auto until = instant("until");
    fault_.at = at.value_or(Time{});
    fault_.until = until.value_or(never);
    const Scenario& scenario = reading_.scenario;
    if (fault_.at >= Time{scenario.duration + scenario.settle}) {
      wrong(object, "at", "the fault starts after the run ends");
    }
    if (until && *until <= fault_.at)
      wrong(object, "until", "must be after the start of the fault");
    if (object.has("flush")) refuse_length(object);
    if (object.has("mtbf") || object.has("mttr")) {
      check_random(object);
    } else {
      check_dated(object);
    }
  }

  void wrong(ObjectReader& object, const char* key, const std::string& message) {
    reading_.problem(object.has(key) ? object.at(key) : object.pointer(), message);
  }

  void refuse_length(ObjectReader& object) {
    for (const std::string key : {"for", "mttr"}) {
      if (!object.has(key)) continue;
      wrong(object, key.c_str(), fmt::format("a flush takes no time (remove \"{}\")", key));
    }
    fault_.length = closest;
  }

  void check_random(ObjectReader& object) {
    const bool lasts = !object.has("flush");
    if (lasts && !object.has("mtbf")) wrong(object, "mttr", "a random fault also needs \"mtbf\"");
    if (lasts && !object.has("mttr")) wrong(object, "mtbf", "a random fault also needs \"mttr\"");
    for (const char* key : {"for", "every"}) {
      if (!object.has(key)) continue;
      wrong(object, key,
            fmt::format("a random fault (mtbf, mttr) cannot have \"{}\" (remove it)", key));
    }
    if (!object.has("at")) reading_.fill(object.at("at"), "0s");
    // A plain span is a mean, as the names say.
    for (auto* spans : {&fault_.between_failures, &fault_.to_repair}) {
      if (*spans && (*spans)->is_constant()) *spans = Distribution::exponential((*spans)->mean());
    }
  }

  void check_dated(ObjectReader& object) {
    if (!object.has("at")) wrong(object, "at", "the fault needs \"at\" (such as \"20s\")");
    if (object.has("every") && !object.has("for") && !object.has("flush")) {
      wrong(object, "every", "a recurring fault needs a duration (set \"for\")");
    }
    if (fault_.every && fault_.length && *fault_.every < *fault_.length) {
      wrong(object, "every",
            "the fault recurs before it ends (\"every\" must be at least \"for\")");
    }
    if (object.has("until") && !object.has("every")) {
      wrong(object, "until", "\"until\" applies only to a recurring fault (use \"for\")");
    }
  }

  void read_kind(const std::string& kind, const Located& at, ObjectReader& object) {
    if (is_service_fault(kind)) {
      read_service_fault(reading_, at, fault_);
    } else if (kind == "crash" && at.value->is_object() &&
               at.value->value("each", Json()) == true) {
      fault_.fault = read_random_crashes(at, object);
    } else if (kind == "crash") {
      CrashFault crash;
      read_targets(at, crash.nodes, crash.hosts, [&](ObjectReader& details) {
        details.table(tables::crash(), &crash);
        if (const auto each = details.take("each")) reading_.boolean(*each);
        const auto clients = details.take("clients");
        return clients && reading_.boolean(*clients).value_or(false);
      });
      check_notice(crash, at.pointer);
      if (crash.whole_host.value_or(false)) add_hosts_of_nodes(crash);
      fault_.fault = crash;
    } else if (kind == "pause") {
      PauseFault pause;
      read_targets(at, pause.nodes, pause.hosts, [](ObjectReader&) { return false; });
      fault_.fault = pause;
    } else if (kind == "region_outage") {
      CrashFault crash;
      for (const auto& [name, pointer] : reading_.texts(at, "a region")) {
        if (reading_.region(name, pointer)) {
          append(crash.hosts, reading_.hosts(name, pointer, false));
        }
        describe_as(name);
      }
      keep_first(crash.hosts);
      fault_.fault = crash;
    } else if (kind == "partition") {
      fault_.fault = read_partition(at, object);
    } else if (kind == "slow") {
      fault_.fault = on_hosts<SlowFault>(at, tables::slow());
    } else if (kind == "clock") {
      fault_.fault = on_hosts<ClockFault>(at, tables::clock_fault());
    } else if (kind == "disk") {
      fault_.fault = on_hosts<DiskFault>(at, tables::disk_fault());
    } else {
      fault_.fault = read_link(at);
    }
  }

  CrashFault read_random_crashes(const Located& at, const ObjectReader& fault) {
    CrashFault crash;
    ObjectReader object(reading_, at);
    object.table(tables::crash(), &crash);
    object.take("each");
    check_notice(crash, at.pointer);
    if (!fault_.between_failures && !reading_.is_at_fault(fault.pointer())) {
      reading_.problem(object.at("each"),
                       R"(applies only to random crashes (set "mtbf" and "mttr", or remove it))");
    }
    if (const auto target = object.take("target")) {
      read_crash_members(reading_, *target, crash, fault_);
    } else {
      reading_.problem(at.pointer,
                       R"(missing "target" (a service, a place, or "all" for all hosts))");
    }
    return crash;
  }

  void add_hosts_of_nodes(CrashFault& crash) const {
    for (const NodeRef node : crash.nodes) {
      const auto& hosts = reading_.scenario.services[node.service].hosts;
      if (node.number < hosts.size()) crash.hosts.push_back(hosts[node.number]);
    }
    keep_first(crash.hosts);
  }

  void check_notice(const CrashFault& crash, const std::string& pointer) {
    if (crash.notice == Duration::zero()) return;
    if (fault_.between_failures) {
      reading_.problem(pointer_to(pointer, "notice"),
                       "a random crash cannot have a notice (remove it)");
    } else if (fault_.length && *fault_.length <= crash.notice) {
      reading_.problem(pointer_to(pointer, "notice"),
                       "the fault ends before the notice does (the notice counts towards \"for\")");
    }
  }

  /// Whom a crash or a pause strikes: names, or {"target": names, ...}. `details` reads the
  /// other keys, and returns whether a place includes the hosts of its clients.
  template <class Details>
  void read_targets(const Located& at, std::vector<NodeRef>& nodes, std::vector<HostId>& hosts,
                    Details details) {
    Located targets = at;
    bool with_clients = false;
    if (at.value->is_object()) {
      ObjectReader object(reading_, at);
      const auto target = object.take("target");
      with_clients = details(object);
      if (!target) {
        reading_.problem(at.pointer, "missing \"target\" (nodes or hosts, as in \"store/1\")");
        return;
      }
      targets = *target;
    }
    for (const auto& [name, pointer] : reading_.texts(targets, "a node or a place")) {
      describe_as(name);
      if (take_role(name, pointer)) continue;
      if (const auto node = reading_.node(name, pointer)) {
        nodes.push_back(*node);
      } else {
        append(hosts, reading_.hosts(name, pointer, with_clients));
      }
    }
    const std::vector<HostId>& clients = reading_.scenario.client_hosts;
    if (with_clients && !reading_.is_at_fault(at.pointer) &&
        std::ranges::find_first_of(hosts, clients) == hosts.end()) {
      reading_.problem(pointer_to(at.pointer, "clients"),
                       "the target has no clients (name their region or zone, or remove it)");
    }
    keep_first(hosts);
  }

  template <class F>
  F on_hosts(const Located& at, const ParameterTable<F>& table) {
    F fault;
    if (!reading_.is_object(at, "an object with a \"target\"")) return fault;
    ObjectReader object(reading_, at);
    object.table(table, &fault);
    if constexpr (!std::is_same_v<F, SlowFault>) expect_change(object, table);
    const auto target = object.take("target");
    if (!target) {
      reading_.problem(at.pointer,
                       "missing \"target\" (hosts, regions or nodes, as in \"store/1\")");
      return fault;
    }
    for (const auto& [name, pointer] : reading_.texts(*target, "a place")) {
      describe_as(name);
      const bool of_clients = std::is_same_v<F, ClockFault> && name.starts_with(clients_prefix);
      if (!take_role(name, pointer)) append(fault.hosts, reading_.hosts(name, pointer, of_clients));
    }
    keep_first(fault.hosts);
    return fault;
  }

  /// Refuses a fault that does not say what changes. It may say that nothing does (a loss of 0):
  /// sweeps begin there.
  void expect_change(ObjectReader& object, const ParameterList& changes) const {
    std::vector<std::string> names = changes.names();
    std::erase(names, "one_way");
    if (std::any_of(names.begin(), names.end(), [&](const auto& name) { return object.has(name); }))
      return;
    reading_.problem(object.pointer(),
                     fmt::format("the fault has no effect (set {})", fmt::join(names, ", or ")));
  }

  PartitionFault read_partition(const Located& at, ObjectReader& object) {
    PartitionFault partition;
    if (const auto one_way = object.take("one_way")) {
      partition.one_way = reading_.boolean(*one_way).value_or(false);
    } else {
      reading_.fill(object.at("one_way"), false);
    }
    std::vector<Located> groups;
    if (at.value->is_array()) {
      for (std::size_t i = 0; i < at.value->size(); ++i) {
        groups.push_back({&(*at.value)[i], pointer_to(at.pointer, i)});
      }
    } else {
      groups.push_back(at);
    }
    const bool isolates = groups.size() == 1 && has_role(*groups.front().value);
    if (groups.size() < 2 && !isolates) {
      reading_.problem(at.pointer,
                       "a partition is a list of at least two groups (as in [[\"us-east\"], "
                       "[\"eu-west\"]]; [\"rest\"] is all other hosts)");
      return partition;
    }
    const char* separator = partition.one_way ? " > " : " | ";
    std::map<HostId, std::string> seen;
    std::optional<std::size_t> rest;
    for (std::size_t i = 0; i < groups.size(); ++i) {
      auto& members = partition.groups.emplace_back();
      std::string words;
      for (const auto& [name, pointer] : reading_.texts(groups[i], "a group of places")) {
        words += (words.empty() ? "" : ", ") + name;
        if (take_role(name, pointer, i) || take_rest(name, pointer, i, rest)) continue;
        add_members(name, pointer, members, seen);
      }
      fault_.what += (i > 0 ? separator : "") + words;
    }
    if (isolates) {
      rest = 1;
      partition.groups.emplace_back();
      fault_.what += separator + std::string("rest");
    }
    if (rest) {
      for (const HostId host : all_hosts()) {
        if (!seen.contains(host)) partition.groups[*rest].push_back(host);
      }
    } else if (partition.groups.back().empty()) {
      widen_last_follower(groups.size() - 1);
    }
    return partition;
  }

  void add_members(const std::string& name, const std::string& pointer,
                   std::vector<HostId>& members, std::map<HostId, std::string>& seen) {
    for (const HostId host : reading_.hosts(name, pointer, true)) {
      const auto [before, first] = seen.emplace(host, name);
      if (!first) {
        return reading_.problem(
            pointer,
            before->second == name
                ? fmt::format("\"{}\" is listed twice in the partition", name)
                : fmt::format("\"{}\" and \"{}\" have hosts in common", name, before->second));
      }
      members.push_back(host);
    }
  }

  /// [["etcd/leader"], ["etcd/follower"]] is meant to cut the leader off from all its followers.
  void widen_last_follower(std::size_t last_side) {
    auto& roles = fault_.roles;
    if (roles.size() < 2 || roles[roles.size() - 2].side == last_side) return;
    RoleTarget& last = roles.back();
    if (last.side != last_side || last.role != Role::follower) return;
    last.all |= std::any_of(roles.begin(), roles.end(), [&](const RoleTarget& other) {
      return other.service == last.service && other.role == Role::leader;
    });
  }

  bool has_role(const Json& names) const {
    const auto is_role = [&](const Json& name) {
      return name.is_string() && names_role(reading_, name.get<std::string>());
    };
    return names.is_array() ? std::any_of(names.begin(), names.end(), is_role) : is_role(names);
  }

  /// Reads `name` if it is a role, and returns whether it is.
  bool take_role(const std::string& name, const std::string& pointer, std::size_t side = 0) {
    if (!names_role(reading_, name)) return false;
    read_role(reading_, name, pointer, side, fault_.roles);
    return true;
  }

  /// Notes the side of "rest" if `name` is that word and no region's name.
  bool take_rest(const std::string& name, const std::string& pointer, std::size_t side,
                 std::optional<std::size_t>& rest) {
    const auto& regions = reading_.scenario.topology.regions;
    if (name != "rest" || std::count(regions.begin(), regions.end(), name) > 0) return false;
    if (rest) reading_.problem(pointer, "\"rest\" is listed twice (name the hosts of one side)");
    rest = side;
    return true;
  }

  std::vector<HostId> all_hosts() const {
    std::vector<HostId> hosts(reading_.scenario.topology.hosts.size());
    for (std::size_t i = 0; i < hosts.size(); ++i) hosts[i] = static_cast<HostId>(i);
    return hosts;
  }

  LinkFault read_link(const Located& at) {
    LinkFault link;
    if (!reading_.is_object(at,
                            "an object such as {\"between\": [\"us-east\", \"eu-west\"], "
                            "\"loss\": 0.1}")) {
      return link;
    }
    ObjectReader object(reading_, at);
    object.table(tables::link(), &link);
    expect_change(object, tables::link());
    const auto between = object.take("between");
    if (!between || !between->value->is_array() || between->value->size() != 2) {
      reading_.problem(
          between ? between->pointer : at.pointer,
          "a link fault needs \"between\" with two places (as in [\"us-east\", \"eu-west\"])");
      return link;
    }
    std::optional<std::size_t> rest;
    for (std::size_t i = 0; i < 2; ++i) {
      const Located end{&(*between->value)[i], pointer_to(between->pointer, i)};
      for (const auto& [name, pointer] : reading_.texts(end, "a place")) {
        describe_as(name);
        if (take_role(name, pointer, i) || take_rest(name, pointer, i, rest)) continue;
        append(i == 0 ? link.from : link.to, reading_.hosts(name, pointer, true));
      }
    }
    if (rest) {
      const std::vector<HostId>& named = *rest == 0 ? link.to : link.from;
      const std::set<HostId> other_side(named.begin(), named.end());
      for (const HostId host : all_hosts()) {
        if (!other_side.contains(host)) (*rest == 0 ? link.from : link.to).push_back(host);
      }
    }
    keep_first(link.from);
    keep_first(link.to);
    return link;
  }

  void describe_as(const std::string& name) {
    fault_.what += (fault_.what.empty() ? "" : ", ") + name;
  }
  /// Adds hosts; those that are named again are dropped when all are there.
  static void append(std::vector<HostId>& to, const std::vector<HostId>& more) {
    to.insert(to.end(), more.begin(), more.end());
  }
  void keep_first(std::vector<HostId>& hosts) const {
    std::vector<bool> seen(reading_.scenario.topology.hosts.size(), false);
    std::erase_if(hosts, [&](HostId host) {
      const bool again = seen[index_of(host)];
      seen[index_of(host)] = true;
      return again;
    });
  }

  Reading& reading_;
  FaultSettings& fault_;
};

/// The labels of a scenario's faults: no two alike.
class Labels {
 public:
  explicit Labels(Reading& reading) : reading_(reading) {}

  /// Those that the file gives come first, so that none of them is taken.
  void note_given(const Located& faults) {
    for (std::size_t i = 0; i < faults.value->size(); ++i) {
      const Json& fault = (*faults.value)[i];
      const auto label = fault.is_object() ? fault.find("label") : fault.end();
      if (label == fault.end() || !label->is_string()) continue;
      const std::string pointer = pointer_to(pointer_to(faults.pointer, i), "label");
      const auto& text = label->get_ref<const std::string&>();
      if (text.size() > 100) {
        reading_.problem(pointer, "the label is longer than 100 characters");
      } else if (!text.empty() && !taken_.insert(text).second) {
        reading_.problem(pointer, fmt::format("two faults are labelled \"{}\"", text));
      }
    }
  }

  /// A label for a fault that has none. Partitions are named by their kind, what strikes few by
  /// whom it strikes.
  std::string make(const FaultSettings& fault) {
    const std::size_t longest = is_service_fault(fault.kind) ? 60 : 24;
    const bool by_kind = fault.kind == "partition" || fault.what.size() > longest;
    const std::string plain = by_kind ? fault.kind : fault.kind + " " + fault.what;
    for (;;) {
      const int number = ++numbers_[plain];
      std::string label = number == 1 ? plain : fmt::format("{} {}", plain, number);
      if (taken_.insert(label).second) return label;
    }
  }

 private:
  Reading& reading_;
  std::set<std::string> taken_;
  std::map<std::string, int> numbers_;
};

/// Whether it is known when the fault strikes, and what it is called.
bool read_fault(Reading& reading, const Located& at, Labels& labels, FaultSettings& fault) {
  bool known = false;
  std::size_t before = 0;
  {
    ObjectReader object(reading, at);
    known = FaultReader(reading, fault).read(object);
    before = reading.count();
  }
  if (fault.label.empty()) {
    fault.label = labels.make(fault);
    reading.fill(pointer_to(at.pointer, "label"), fault.label);
  }
  return known && before == reading.count();  // a key that nobody knows may be one of these
}

/// How often a fault strikes, found by writing its repetitions out; nothing if that is too often.
std::optional<std::size_t> repetitions(Reading& reading, const FaultSettings& fault,
                                       const std::string& pointer) {
  const Scenario& scenario = reading.scenario;
  try {
    return unfold({&fault, 1}, Time{scenario.duration + scenario.settle}, scenario.seed).size();
  } catch (const std::length_error&) {
    reading.problem(
        pointer,
        fmt::format("the fault occurs more than {} times (make it rarer or the run shorter)",
                    most_spans_per_fault));
    return std::nullopt;
  }
}

/// Whether it is known when all of them strike, and what they are called.
bool read_list(Reading& reading, const Located& at) {
  if (!reading.is_list(at, "a list of faults")) return false;
  if (at.value->size() > most_faults) {
    reading.problem(at.pointer, fmt::format("more than {} faults", most_faults));
    return false;
  }
  Labels labels(reading);
  labels.note_given(at);
  std::size_t total = 0;
  bool all_known = true;
  for (std::size_t i = 0; i < at.value->size(); ++i) {
    const Located here{&(*at.value)[i], pointer_to(at.pointer, i)};
    FaultSettings fault;
    fault.position = i;
    std::optional<std::size_t> times;
    if (reading.is_object(here, "a fault (as in {\"at\": \"20s\", \"crash\": \"store/0\"})") &&
        read_fault(reading, here, labels, fault) && !reading.phases_in_doubt && !reading.full() &&
        total <= most_spans) {
      times = repetitions(reading, fault, here.pointer);
    }
    all_known &= times.has_value();
    total += times.value_or(0);
    reading.scenario.faults.push_back(std::move(fault));
  }
  if (total <= most_spans) return all_known;
  reading.problem(
      at.pointer,
      fmt::format(
          "the faults occur more than {} times in total (make them rarer or the run shorter)",
          most_spans));
  return false;
}

}  // namespace

void read_faults(Reading& reading, ObjectReader& root) {
  const auto at = root.take("faults");
  if (at && !read_list(reading, *at)) reading.phases_in_doubt = true;
}

}  // namespace faultline
