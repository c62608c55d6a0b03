#include "sim/scenario/topology/platform_use.hpp"

#include <algorithm>
#include <cmath>
#include <map>
#include <set>

#include <fmt/format.h>

#include "sim/core/text.hpp"
#include "sim/engine/platform_file.hpp"

namespace faultline {
namespace {

/// Between two groups of hosts, all routes are tried up to this many, and a sample beyond.
constexpr std::size_t max_probed_pairs = 40'000;
constexpr std::size_t max_profile_changes = 10'000;  // This limit covers all profiles.

/// Checks the routes between the hosts of a scenario's nodes and clients.
class RouteCheck {
 public:
  RouteCheck(Scenario& scenario, const PlatformXml& xml, std::vector<std::string>& notes)
      : scenario_(scenario), hosts_(scenario.topology.hosts), xml_(xml), notes_(notes) {
    for (const ServiceSettings& service : scenario.services) {
      nodes_.insert(service.hosts.begin(), service.hosts.end());
    }
    for (std::size_t i = 0; i < hosts_.size(); ++i) {
      beside_.try_emplace(hosts_[i].region, static_cast<HostId>(i));
    }
  }

  /// Throws BadValue if a route is missing that the run is sure to need.
  RouteProbe run() {
    for (;;) {
      list_pairs();
      std::vector<HostPair> names;
      names.reserve(pairs_.size());
      for (const Pair& pair : pairs_) names.emplace_back(name_of(pair.from), name_of(pair.to));
      RouteProbe probe = probe_routes(xml_, names);
      std::size_t i = 0;
      while (i < probe.found.size() && (probe.found[i] || !pairs_[i].needed)) ++i;
      if (i == pairs_.size()) {
        for (auto& [name, link] : probe.links) link.crossed |= sampled_;
        return probe;
      }
      if (!move_clients(pairs_[i].from) && !move_clients(pairs_[i].to)) {
        refuse(pairs_[i], i == probe.found.size() ? probe.failure : "");
      }
    }
  }

  const std::set<HostId>& hosts_of_nodes() const { return nodes_; }

 private:
  struct Pair {
    HostId from;
    HostId to;
    bool needed;  ///< else it is tried only to see that SimGrid survives the question
  };

  bool is_client(HostId host) const {
    return index_of(host) >= hosts_.size() - scenario_.client_hosts.size();
  }
  /// The host of the file that it is, or stands beside.
  HostId in_file(HostId host) const {
    return is_client(host) ? beside_.at(hosts_[index_of(host)].region) : host;
  }
  const std::string& name_of(HostId host) const { return hosts_[index_of(in_file(host))].name; }

  void list_pairs() {
    pairs_.clear();
    listed_.clear();
    std::set<HostId> in_use = nodes_;
    const auto& services = scenario_.services;
    for (std::uint32_t i = 0; i < services.size(); ++i) {
      if (keeper_of(services, i) == i) join(services[i].hosts, services[i].hosts, true);
      for (const std::uint32_t behind : services[i].upstreams) {
        join(services[i].hosts, services[behind].hosts, true);
      }
    }
    for (std::size_t i = 0; i < scenario_.workloads.size(); ++i) {
      for (const auto& [site, share] : scenario_.workloads[i].from) {
        in_use.insert(scenario_.client_hosts[site]);
        join({scenario_.client_hosts[site]}, services[target_of(scenario_, i)].hosts, true);
      }
    }
    const std::vector<HostId> all(in_use.begin(), in_use.end());
    join(all, all, false);
  }

  /// Lists the routes between two groups, both ways. In a sample, every host has two partners.
  void join(const std::vector<HostId>& some, const std::vector<HostId>& others, bool needed) {
    const auto add = [&](HostId a, HostId b) {
      for (const Pair& pair : {Pair{a, b, needed}, Pair{b, a, needed}}) {
        if (in_file(a) != in_file(b) && listed_.emplace(pair.from, pair.to).second) {
          pairs_.push_back(pair);
        }
      }
    };
    if (some.size() * others.size() <= max_probed_pairs) {
      for (const HostId a : some) {
        for (const HostId b : others) add(a, b);
      }
      return;
    }
    sampled_ = true;
    for (std::size_t i = 0; i < std::max(some.size(), others.size()); ++i) {
      add(some[i % some.size()], others[(i + 1) % others.size()]);
      add(some[0], others[i % others.size()]);
    }
  }

  /// Moves a region's clients from its first host to the first that runs a node, if that is
  /// another.
  bool move_clients(HostId host) {
    if (!is_client(host)) return false;
    Host& clients = hosts_[index_of(host)];
    const auto node = std::ranges::find_if(
        nodes_, [&](HostId each) { return hosts_[index_of(each)].region == clients.region; });
    if (node == nodes_.end() || *node == in_file(host)) return false;
    notes_.push_back(fmt::format("the clients of {} are beside {}, since {} lacks a route",
                                 scenario_.topology.regions[clients.region], name_of(*node),
                                 name_of(host)));
    clients.name = fmt::format("{}{}", clients_prefix, name_of(*node));
    beside_[clients.region] = *node;
    return true;
  }

  [[noreturn]] void refuse(const Pair& pair, const std::string& failure) const {
    std::string message =
        fmt::format("{}: no route from {} to {} (add one, or {})", xml_.path, name_of(pair.from),
                    name_of(pair.to),
                    is_client(pair.from) || is_client(pair.to)
                        ? "place the clients with \"from\" and the services with \"on\""
                        : "place the services with \"on\"");
    if (!failure.empty()) {
      message += "; " + (xml_.unrouted_zone.empty() ? failure : xml_.unrouted_zone);
    }
    throw BadValue(message);
  }

  const Scenario& scenario_;
  std::vector<Host>& hosts_;
  const PlatformXml& xml_;
  std::vector<std::string>& notes_;
  std::set<HostId> nodes_;
  std::map<std::uint32_t, HostId> beside_;  ///< by region: where its clients stand
  std::vector<Pair> pairs_;
  std::set<std::pair<HostId, HostId>> listed_;
  bool sampled_ = false;
};

/// Adds a fault for each period in which a profile differs from what the platform declares.
class ProfileFaults {
 public:
  explicit ProfileFaults(Scenario& scenario)
      : faults_(scenario.faults), end_(scenario.duration + scenario.settle) {
    for (const FaultSettings& fault : faults_) labels_.insert(fault.label);
  }

  /// Throws BadValue if the profiles so far change too often in the run.
  void count(const PlatformProfile& profile) {
    for (const PlatformProfile::Step& step : profile.steps) {
      if (step.at >= end_) break;
      const Duration left = end_ - step.at - Duration{1};
      changes_ += 1 + static_cast<std::size_t>(profile.period ? left / *profile.period : 0);
      if (changes_ > max_profile_changes) {
        throw BadValue(fmt::format(
            "{}: with the profile of \"{}\", profiles change more than {} times (make them "
            "coarser or the run shorter)",
            profile.place, profile.resource, max_profile_changes));
      }
    }
  }

  void add_host(const PlatformProfile& profile, HostId host) {
    add(profile, 1, [host, &profile](double value) -> Effect {
      if (profile.kind == ProfileKind::host_state) return {"crash", CrashFault{{}, {host}}};
      if (value == 0) return {"pause", PauseFault{{}, {host}}};
      return {"slow", SlowFault{{host}, value}};
    });
  }

  /// The engine changes the link itself, so these faults strike no hosts: they divide the run into
  /// phases and appear in its results.
  void add_link(const PlatformProfile& profile, const RouteProbe::Link& link) {
    const bool of_latency = profile.kind == ProfileKind::latency;
    add(profile, of_latency ? link.latency : link.bandwidth, [of_latency](double value) -> Effect {
      if (of_latency) return {"link_latency", LinkFault{}};
      return {value == 0 ? "link_outage" : "link_bandwidth", LinkFault{}};
    });
  }

 private:
  struct Effect {
    const char* kind;
    FaultKind fault;
  };

  template <class MakeEffect>
  void add(const PlatformProfile& profile, double declared, MakeEffect effect_of) {
    const auto& steps = profile.steps;
    const bool of_state =
        profile.kind == ProfileKind::host_state || profile.kind == ProfileKind::link_state;
    const auto value_at = [&](std::size_t i) {
      if (!of_state) return steps[i].value;
      return steps[i].value > 0 ? declared : 0.0;
    };
    for (std::size_t i = 0, next = 0; i < steps.size() && steps[i].at < end_; i = next) {
      const double value = value_at(i);
      while (next < steps.size() && value_at(next) == value) ++next;
      FaultSettings fault;
      fault.at = steps[i].at;
      fault.every = profile.period;
      if (next < steps.size()) {
        fault.length = steps[next].at - fault.at;
      } else if (profile.period) {
        fault.length = steps[0].at + *profile.period - fault.at;
      }
      // "10ms" in the file and 0.01 in a profile may differ in the last bit.
      if (std::abs(value - declared) <= 1e-12 * declared || fault.length == Duration::zero()) {
        continue;
      }
      Effect effect = effect_of(value);
      fault.kind = effect.kind;
      fault.fault = std::move(effect.fault);
      fault.what = profile.resource;
      fault.label = free_label(fault.kind + " " + fault.what);
      faults_.push_back(std::move(fault));
    }
  }

  std::string free_label(const std::string& plain) {
    for (;;) {
      const int number = ++numbers_[plain];
      std::string label = number == 1 ? plain : fmt::format("{} {}", plain, number);
      if (labels_.insert(label).second) return label;
    }
  }

  std::vector<FaultSettings>& faults_;
  Time end_;
  std::size_t changes_ = 0;
  std::set<std::string> labels_;
  std::map<std::string, int> numbers_;
};

void add_profile_faults(Scenario& scenario, const PlatformXml& xml, const std::set<HostId>& nodes,
                        const RouteProbe& probe, std::vector<std::string>& notes) {
  std::map<std::string, HostId> hosts;
  for (const HostId host : nodes) hosts[scenario.topology.hosts[index_of(host)].name] = host;
  ProfileFaults faults(scenario);
  std::size_t unused = 0;
  for (const PlatformProfile& profile : xml.profiles) {
    if (is_of_link(profile.kind)) {
      faults.count(profile);
      const RouteProbe::Link& link = probe.links.at(profile.resource);
      if (link.crossed) {
        faults.add_link(profile, link);
        continue;
      }
    } else if (const auto host = hosts.find(profile.resource); host != hosts.end()) {
      faults.count(profile);
      faults.add_host(profile, host->second);
      continue;
    }
    ++unused;
  }
  if (unused > 0) {
    notes.push_back(fmt::format(
        "the platform's profiles of unused hosts and links ({}) have no effect", unused));
  }
}

/// Says where the file's hardware is not what the scenario alone would suggest.
void note_platform_hardware(const Reading& reading, const std::set<HostId>& nodes,
                            std::vector<std::string>& notes) {
  const auto& hosts = reading.scenario.topology.hosts;
  const Json cores =
      reading.document.root().value(Json::json_pointer("/topology/host/cores"), Json(1));
  const Host* slowest = nullptr;
  const Host* own_cores = nullptr;
  for (const HostId id : nodes) {
    const Host& host = hosts[index_of(id)];
    if (slowest == nullptr || host.settings.speed < slowest->settings.speed) slowest = &host;
    if (own_cores == nullptr && cores.is_number() && cores != 1 && cores != host.settings.cores) {
      own_cores = &host;
    }
  }
  if (slowest != nullptr && slowest->settings.speed != 1) {
    notes.push_back(
        fmt::format("CPU times are for a core of 1 Gflop/s; the slowest host, {}, has {:g} Gflop/s",
                    slowest->name, slowest->settings.speed));
  }
  if (own_cores != nullptr) {
    notes.push_back(fmt::format("{} has the platform file's {} cores, not those of \"host\"",
                                own_cores->name, own_cores->settings.cores));
  }
}

}  // namespace

void read_platform_use(Reading& reading) {
  Scenario& scenario = reading.scenario;
  if (!scenario.topology.platform_file) return;
  const bool known = reading.clean() && reading.attempt("/topology/platform", [&] {
    const PlatformXml xml = read_platform_xml(scenario.topology.platform_file.value_or(""));
    for (const auto& [name, path] : xml.files) scenario.files.emplace(name, path);
    std::vector<std::string> notes = xml.notes;
    RouteCheck routes(scenario, xml, notes);
    const RouteProbe probe = routes.run();
    add_profile_faults(scenario, xml, routes.hosts_of_nodes(), probe, notes);
    note_platform_hardware(reading, routes.hosts_of_nodes(), notes);
    const auto file = reading.document.root()["topology"]["platform"].get<std::string>();
    for (const std::string& note : notes) {
      reading.notes_on_files.push_back({"/topology/platform", file, {note}});
    }
  });
  if (!known) reading.phases_in_doubt = true;  // profiles may add phases
}

}  // namespace faultline
