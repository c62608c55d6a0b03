#include "tools/import/services.hpp"

#include <algorithm>
#include <cmath>
#include <numeric>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "sim/core/plain_text.hpp"
#include "sim/scenario/presets/real_names.hpp"

#include "tools/import/names.hpp"

namespace faultline::traces {
namespace {

constexpr double usual_cpu_fraction = 0.5;
/// Traced times include the queueing at the traced load, so guesses must add little more.
constexpr double max_guessed_utilisation = 0.15;
constexpr std::int64_t usual_pool = 10;
constexpr std::int64_t usual_threads = 200;
constexpr std::int64_t max_members = 50;

/// The preset of a system, and whether it only stands in for it.
std::pair<std::string, bool> preset_of(const Component& component) {
  using Kind = Component::Kind;
  // The last word says most, as in "aws.dynamodb" and "aurora-mysql".
  const auto words = words_in(component.system, "._- ");
  for (auto word = words.rbegin(); word != words.rend(); ++word) {
    const Preset* const preset = preset_of_service({{"preset", *word}});
    if (preset == nullptr) continue;
    const bool fits = component.kind == Kind::broker
                          ? is_one_of(preset->model, {"log", "queue"})
                          : is_one_of(preset->model, {"leader_follower", "raft", "quorum",
                                                      "search_index", "object_store"});
    if (fits) return {preset->name, false};
  }
  return {component.kind == Kind::broker ? "rabbitmq" : "postgres", true};
}

Json plain_number(double value) {
  return value == std::floor(value) ? Json(std::llround(value)) : Json(value);
}

template <class Value>
Value value_or_default(const std::map<Index, Value>& values, Index key) {
  const auto found = values.find(key);
  return found == values.end() ? Value() : found->second;
}

std::string names_of(const std::vector<const DeployedService*>& workloads) {
  std::string names;
  for (const DeployedService* each : workloads) {
    if (!names.empty()) names += " + ";
    if (!each->name_space.empty()) names += shortened_name(each->name_space) + "/";
    names += shortened_name(each->name);
  }
  return names;
}

class ServiceWriter {
 public:
  ServiceWriter(const ServiceFacts& facts, SystemMap& map, Imported& imported)
      : facts_(facts), map_(map), imported_(imported), services_(imported.scenario["services"]) {}

  void write() {
    std::set<Index> used;
    for (const auto& [caller, upstreams] : facts_.totals.upstreams) {
      used.insert(upstreams.begin(), upstreams.end());
    }
    for (const Target& target : map_.targets) {
      if (target.requests.empty()) continue;
      used.insert(target.component);
      if (target.topic != no_index) used.insert(map_.targets[target.topic].component);
    }
    for (const Index index : used) add(index);
    note_names("Matched to deployments by name, so their settings are guesses", guessed_matches_,
               imported_.notes);
    note_unmatched();
  }

 private:
  using Kind = Component::Kind;

  void set(const std::string& key, Json value) { services_[name_][key] = std::move(value); }

  void guess(const std::string& key, const Json& value, const std::string& decides) {
    set(key, value);
    imported_.questions.push_back({fmt::format("/services/{}/{}", name_, key), value, decides});
  }

  void note(std::string text) { imported_.notes.push_back(std::move(text)); }

  /// A value of a deployment file is only as certain as the match with that file.
  void set_deployed(const std::string& key, const Json& value) {
    const DeploymentMatch& match = map_.components[index_].deployment;
    if (!match.is_guess) return set(key, value);
    guess(key, value,
          "from " + names_of(match.workloads) + " in the deployment files, matched by name");
  }

  void note_unmatched() {
    std::vector<std::string> names;
    for (const DeployedService& deployed : facts_.deployments.services) {
      if (!matched_.contains(&deployed)) names.push_back(names_of({&deployed}));
    }
    if (names.empty()) return;
    note(
        fmt::format("Deployed, but matched to nothing in the traces: {}.", fmt::join(names, ", ")));
  }

  void add(Index index) {
    const Component& component = map_.components[index];
    index_ = index;
    name_ = component.name;
    limits_ = value_or_default(facts_.limits, index);
    const auto& [settings, workloads, is_guess] = component.deployment;
    matched_.insert(workloads.begin(), workloads.end());
    if (is_guess && !workloads.empty()) {
      const std::string names = names_of(workloads);
      guessed_matches_.insert(names == name_ ? name_ : name_ + " = " + names);
    }
    deployed_ = settings;
    processes_ = 1;
    if (component.kind == Kind::service) {
      group_processes(component.traced);
    } else if (component.traced.replicas > 1) {
      limits_.replicas = std::min<std::int64_t>(component.traced.replicas, max_members);
      if (deployed_.replicas < limits_.replicas) deployed_.replicas.reset();
      note(fmt::format("{} addresses are guessed to be members of one cluster, {}.",
                       component.traced.replicas, name_));
    }
    if (component.kind == Kind::service) return add_application(component);
    if (component.kind == Kind::peer) return add_peer(component);
    const bool is_refilled = facts_.caches.caches.contains(index);
    if (component.kind == Kind::cache && !is_refilled) {
      note(
          fmt::format("No trace shows a hit and a refill of {}, so reads fail without it.", name_));
    }
    if (is_refilled || component.system.starts_with("memcache")) return add_cache(component);
    add_preset(component);
  }

  /// Turns what was observed of a process into that of a replica.
  void group_processes(const ReplicaCount& traced) {
    const std::int64_t declared = deployed_.autoscaler ? 0 : deployed_.replicas.value_or(0);
    // The spans of containers may name no host, or the one that they share.
    const bool goes_by_file = !traced.are_containers && declared > traced.replicas;
    processes_ = goes_by_file ? std::max<std::int64_t>(1, limits_.replicas / declared)
                              : traced.processes_each;
    if (processes_ == 1) return;
    limits_.replicas = goes_by_file ? declared : traced.replicas;
    limits_.replicas_known &= traced.are_containers;
    for (auto* peak : {&limits_.peak_requests, &limits_.peak_messages, &limits_.peak_connections}) {
      *peak *= processes_;
    }
    for (auto& [database, size] : limits_.pools) size *= processes_;
    note(
        fmt::format("A replica of {} has {} processes; its cores, threads and pools are their sum.",
                    name_, processes_));
  }

  void add_nodes(std::int64_t usual) {
    std::int64_t declared = deployed_.replicas.value_or(0);
    if (const auto& scaler = deployed_.autoscaler) {
      declared = std::max(scaler->min_replicas,
                          std::min(std::max(declared, limits_.replicas), scaler->max_replicas));
    }
    nodes_ = declared > 0 ? declared : std::max(usual, limits_.replicas);
    if (declared > 0 && limits_.replicas_known && limits_.replicas > declared) {
      note(fmt::format("{} has {} in its deployment file, and {} in the traces.", name_,
                       with_count(static_cast<std::size_t>(declared), "replica"),
                       limits_.replicas));
    }
    if (declared > 0) return set_deployed("nodes", nodes_);
    if (limits_.replicas_known) return set("nodes", nodes_);
    guess("nodes", nodes_, "replicas: whether it survives a crash");
  }

  /// `serving`: the nodes that share the work.
  void add_cpu(bool single_threaded, std::int64_t serving) {
    cores_ = std::clamp(deployed_.cpu_limit.value_or(usual_cores), 0.01, 1024.0);
    const auto processes = static_cast<double>(processes_);
    if (single_threaded) cores_ = deployed_.cpu_limit ? std::min(cores_, processes) : processes;
    if (single_threaded && deployed_.cpu_limit > cores_) {
      guess("cores", plain_number(cores_),
            fmt::format(
                "one for each worker process, up to the limit of {:g}: when its CPU saturates",
                *deployed_.cpu_limit));
    } else if (deployed_.cpu_limit) {
      set_deployed("cores", plain_number(cores_));
    } else {
      guess("cores", plain_number(cores_), "cores that a replica can use: when its CPU saturates");
    }
    const double work = value_or_default(facts_.totals.work, index_);
    if (work <= 0) return;
    const double utilisation =
        work * facts_.sampling_weight / facts_.seconds / (cores_ * static_cast<double>(serving));
    const double fraction =
        std::min({usual_cpu_fraction, cores_, max_guessed_utilisation / utilisation,
                  0.9 / (utilisation * std::max(1.0, facts_.busy_speedup))});
    guess(
        "cpu_fraction", significant(fraction, 2),
        fmt::format("cores in use during the recording, divided by {:.3g}: when its CPU saturates",
                    work * facts_.sampling_weight / facts_.seconds));
  }

  /// Above what a process had in flight, with those requests that were not traced.
  std::int64_t roomy(std::int64_t usual, std::int64_t peak) const {
    const double real = 1 + static_cast<double>(peak - 1) * facts_.sampling_weight;
    return std::clamp<std::int64_t>(std::llround(significant(2 * real, 1)), usual, 10'000);
  }

  void add_application(const Component& component) {
    set("model", "application");
    add_nodes(1);
    add_cpu(is_one_of(component.system, {"nodejs", "python", "ruby"}), nodes_);
    if (!is_one_of(component.system, {"nodejs", "go", "erlang", "rust", "envoy"})) {
      guess("threads", roomy(usual_threads, limits_.peak_requests),
            "requests that a replica serves at once: whether a slow dependency blocks it");
    }
    if (deployed_.startup_seconds)
      set_deployed("startup_time", duration_text(*deployed_.startup_seconds));
    if (facts_.totals.upstreams.contains(index_)) add_call_limits();
    if (facts_.backoffs.contains(index_)) services_[name_].update(facts_.backoffs.at(index_));
    set("endpoints", facts_.endpoints.at(index_));
    if (deployed_.autoscaler) {
      add_autoscaler(component.name, *deployed_.autoscaler);
      set_deployed("max_size", deployed_.autoscaler->max_replicas);
    }
    for (const Target& target : map_.targets) {
      if (target.component != index_ || target.topic == no_index || target.requests.empty())
        continue;
      add_consumer(component.name, target);
    }
  }

  void add_duration(const std::string& key, std::optional<double> observed, double guessed,
                    const std::string& decides) {
    if (!observed) return guess(key, duration_text(guessed), decides);
    set(key, duration_text(*observed));
    note(fmt::format("The traces show a {} of {} in {}.", key, duration_text(*observed), name_));
  }

  void add_call_limits() {
    const double timeout = generous_timeout(limits_.longest_call);
    // A fallback helps only if it comes before the caller gives up.
    const bool falls_back =
        std::ranges::any_of(facts_.totals.upstreams.at(index_),
                            [&](Index each) { return facts_.totals.optional.contains(each); });
    const bool has_room = timeout > 3 * limits_.longest_call;
    add_duration("timeout", limits_.timeout, falls_back && has_room ? timeout / 2 : timeout,
                 "of its calls: when slowness becomes errors");
    std::size_t databases = 0;
    Json pools = Json::object();
    for (const Index upstream : facts_.totals.upstreams.at(index_)) {
      const Component& store = map_.components[upstream];
      if (store.kind != Kind::database) continue;
      ++databases;
      if (!limits_.pools.contains(upstream)) continue;
      pools[store.name] = limits_.pools.at(upstream);
      note(fmt::format("The traces show a pool of {} from {} to {}.", limits_.pools.at(upstream),
                       name_, store.name));
    }
    if (databases == 0) return;
    if (pools.size() < databases) {
      guess("pool_size", roomy(usual_pool * processes_, limits_.peak_connections),
            "connections from a replica to a database: often the capacity");
    }
    if (!pools.empty()) databases == 1 ? set("pool_size", pools.front()) : set("pools", pools);
    add_duration("pool_timeout", limits_.pool_timeout, timeout / 5,
                 "the longest wait for a connection: latency and errors in overload");
  }

  void add_autoscaler(const std::string& service, const AutoscalerSpec& scaler) {
    name_ = map_.unique_name(service + "-hpa");
    services_[name_] = {{"preset", "kubernetes-hpa"},
                        {"upstream", service},
                        {"min_size", std::max<std::int64_t>(1, scaler.min_replicas)},
                        {"max_size", scaler.max_replicas}};
    if (!scaler.cpu_target) return guess("target_utilization", 0.8, "of the CPU: when it scales");
    // Kubernetes measures against the request, whatever cores the user gives the service.
    const double request = deployed_.cpu_request.value_or(deployed_.cpu_limit.value_or(0));
    if (request <= 0) return set("target_utilization", std::clamp(*scaler.cpu_target, 0.01, 1.0));
    set("target_cores", significant(std::clamp(*scaler.cpu_target * request, 1e-6, 1e6), 3));
  }

  void add_consumer(const std::string& service, const Target& endpoint) {
    const Target& topic = map_.targets[endpoint.topic];
    name_ = map_.unique_name(service + "-consumer");
    services_[name_] = {{"model", "worker"},

                        {"upstream", {map_.components[topic.component].name, service}},
                        {"topic", topic.name},
                        {"endpoint", endpoint.name},
                        {"work", "0ms"}};
    guess("timeout", duration_text(60 * generous_timeout(limits_.longest_request)),
          "for one message: when slow processing is begun again");
    // An autoscaled service has hosts for nodes that do not run yet.
    deployed_.autoscaler ? set("nodes", nodes_) : set("on", service);
    const double in_flight = limits_.message_seconds * facts_.sampling_weight / facts_.seconds /
                             static_cast<double>(nodes_);
    const auto concurrency = std::clamp<std::int64_t>(
        std::max<std::int64_t>(limits_.peak_messages, std::llround(in_flight + 0.4)), 1, 10'000);
    guess("concurrency", concurrency, "messages that a replica processes at once: when lag grows");
    // Traced failures include the real redeliveries, which the worker must not add again.
    if (facts_.totals.failing.contains(&endpoint)) {
      const bool is_log = preset_of(map_.components[topic.component]).first == "kafka";
      guess(is_log ? "record_attempts" : "requeue", is_log ? Json(1) : Json(false),
            "whether a message that failed is processed again");
    }
    consumers_ = std::max(consumers_, concurrency * nodes_);
  }

  void add_peer(const Component& peer) {
    set("model", "application");
    add_nodes(1);
    set("endpoints", facts_.endpoints.at(index_));
    note(fmt::format("{}{} has no spans of its own, so it is a delay that no load lengthens.",
                     name_, peer.address.empty() ? "" : " (" + shown_text(peer.address) + ")"));
  }

  void add_cache(const Component& component) {
    set("model", "cache");
    add_nodes(1);
    if (!component.system.starts_with("memcache")) set("threads", 1);
    if (!facts_.caches.caches.contains(index_)) return;
    const CacheFit::Cache& cache = facts_.caches.caches.at(index_);
    set("entries", std::clamp<std::int64_t>(2 * cache.keys, 100'000, 100'000'000));
    add_duration("ttl", cache.ttl_observed ? std::optional(cache.ttl) : std::nullopt, cache.ttl,
                 "how the hit ratio rises with the load (then import again)");
  }

  void add_preset(const Component& component) {
    const auto [preset, stands_in] = preset_of(component);
    set("preset", preset);
    if (stands_in) {
      note(fmt::format("{} has its traced times, but the limits and failover of the preset {}.",
                       name_, preset));
    }
    const bool is_sql_server = is_one_of(preset, {"postgres", "mysql", "mariadb"});
    if (preset == "s3") note(name_ + " takes the times of the preset s3, and not its traced ones.");
    // The traced times include the API.
    if (is_one_of(preset, {"dynamodb", "sqs"})) set("api_latency", "0s");
    if (!is_one_of(preset, {"dynamodb", "sqs", "s3"})) {
      add_nodes(is_sql_server || is_one_of(preset, {"redis", "rabbitmq"}) ? 1 : 3);
      if (component.kind == Kind::database) add_cpu(false, 1);
    }
    if (component.kind == Kind::broker) add_topics(preset == "kafka");
    if (is_sql_server) add_max_connections(preset == "postgres" ? 100 : 151);
    const auto has = [&](Verb verb) {
      return std::ranges::any_of(map_.targets, [&](const Target& each) {
        return each.component == index_ && each.verb == verb;
      });
    };
    if ((is_sql_server || is_one_of(preset, {"cockroachdb", "tidb"})) && has(Verb::write) &&
        !has(Verb::begin)) {
      note(
          fmt::format("No trace shows a COMMIT at {}, so a connection is held for one query at a "
                      "time. If your code holds it longer, its pool fills sooner.",
                      name_));
    }
  }

  void add_max_connections(std::int64_t usual) {
    std::int64_t pooled = 0;
    for (const auto& [caller, upstreams] : facts_.totals.upstreams) {
      const Json& settings = services_[map_.components[caller].name];
      if (!upstreams.contains(index_)) continue;
      pooled += settings.value("nodes", std::int64_t{1}) * settings.value("pool_size", usual_pool);
    }
    guess("max_connections", std::clamp<std::int64_t>(pooled, usual, 1'000'000),
          "how far replicas and pools can grow");
  }

  void add_topics(bool is_log) {
    std::int64_t seen = 0;
    Json topics = Json::array();
    Json partitions = Json::object();  // It has the topics whose spans show all.
    for (const Target& target : map_.targets) {
      if (target.component != index_) continue;
      topics.push_back(target.name);
      const double spans = std::accumulate(target.partitions.begin(), target.partitions.end(), 0.0);
      if (spans > 20 * static_cast<double>(target.partitions.size()))
        partitions[target.name] = target.partitions.size();
      seen = std::max<std::int64_t>(seen, std::ssize(target.partitions));
    }
    set("topics", topics);
    if (!is_log) return;
    set("linger", "0ms");  // the traced time of a publish includes it
    if (partitions.size() == topics.size()) return set("topics", partitions);
    guess("partitions", std::max<std::int64_t>(seen > 0 ? seen : 12, consumers_),
          "of a topic: how many consumers can share it");
  }

  const ServiceFacts& facts_;
  SystemMap& map_;
  Imported& imported_;
  Json& services_;
  std::set<const DeployedService*> matched_;
  std::set<std::string> guessed_matches_;
  std::int64_t consumers_ = 0;  ///< in the largest group

  // These members describe the service that is being written.
  Index index_ = no_index;
  std::string name_;
  ObservedLimits limits_;
  DeployedService deployed_;
  std::int64_t nodes_ = 1;
  std::int64_t processes_ = 1;  ///< Each replica has this many.
  double cores_ = 1;
};

}  // namespace

double generous_timeout(double longest) { return std::max(5.0, significant(3 * longest, 1)); }

void add_services(const ServiceFacts& facts, SystemMap& map, Imported& imported) {
  ServiceWriter(facts, map, imported).write();
}

}  // namespace faultline::traces
