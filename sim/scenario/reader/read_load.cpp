#include "sim/scenario/reader/read_load.hpp"

#include <set>

#include <fmt/format.h>

#include "sim/scenario/cluster/cluster.hpp"
#include "sim/scenario/reader/check_kinds.hpp"
#include "sim/scenario/reader/read_stages.hpp"
#include "sim/scenario/reader/read_trace.hpp"
#include "sim/scenario/schema/parameter_roles.hpp"
#include "sim/scenario/schema/tables.hpp"

namespace faultline {
namespace {

constexpr double highest_rate = 1e9;

class LoadReader {
 public:
  LoadReader(Reading& reading, WorkloadSettings& settings)
      : reading_(reading), settings_(settings) {}

  const std::string& trace_pointer() const { return trace_pointer_; }

  /// "arrivals": {"poisson": "2000/s"} and its kin.
  void read_arrivals(ObjectReader& workload, const ServedKinds& served) {
    served_ = served;
    const auto at = workload.take("arrivals");
    if (!at) {
      const double rate = std::get<PoissonArrivals>(settings_.arrivals).rate;
      reading_.fill(workload.at("arrivals"), {{"poisson", print_quantity(rate, Unit::rate)}});
      return;
    }
    if (!reading_.is_object(*at, "an object (such as {\"poisson\": \"2000/s\"})")) return;
    ObjectReader object(reading_, *at);
    std::size_t kinds = 0;
    const auto kind = [&](const char* name, auto read_kind) {
      if (const auto value = object.take(name)) {
        ++kinds;
        (this->*read_kind)(*value);
      }
    };
    kind("poisson", &LoadReader::read_poisson);
    kind("constant", &LoadReader::read_constant);
    kind("bursts", &LoadReader::read_bursts);
    kind("diurnal", &LoadReader::read_diurnal);
    kind("trace", &LoadReader::read_trace);
    kind("closed", &LoadReader::read_closed);
    const auto stages = object.take("stages");
    if (stages && kinds == 1) read_stages(reading_, *stages, workload, settings_);
    if (kinds != 1) {
      reading_.problem(
          at->pointer,
          fmt::format("{} (choose one of poisson, constant, bursts, diurnal, trace, closed)",
                      kinds == 0 ? "no arrival process" : "several arrival processes"));
    }
  }

  double rate(const Located& at) {
    return reading_.number(at, Unit::rate, 0, highest_rate).value_or(1);
  }
  void read_poisson(const Located& at) { settings_.arrivals = PoissonArrivals{rate(at)}; }
  void read_constant(const Located& at) { settings_.arrivals = ConstantArrivals{rate(at)}; }

  void read_bursts(const Located& at) {
    BurstArrivals bursts;
    read_object(at, R"({"rate": "100/s"})", tables::bursts(), &bursts);
    if (bursts.burst_length > bursts.period) {
      reading_.problem(at.pointer, "\"burst_length\" is longer than \"period\"");
    }
    settings_.arrivals = bursts;
  }

  void read_diurnal(const Located& at) {
    DiurnalArrivals diurnal;
    read_object(at, R"({"low": "100/s"})", tables::diurnal(), &diurnal);
    if (diurnal.low > diurnal.high) reading_.problem(at.pointer, "\"low\" is above \"high\"");
    settings_.arrivals = diurnal;
  }

  void read_closed(const Located& at) {
    read_object(at, R"({"think": "10ms"})", tables::closed_loop(),
                &settings_.arrivals.emplace<ClosedLoop>());
  }

  void read_trace(const Located& at) {
    settings_.arrivals = read_trace_arrivals(reading_, at, served_);
    trace_pointer_ = at.pointer;
  }

  /// "keys": {"zipfian": 0.99, "count": 100000}, {"uniform": true}, {"hotspot": {...}}
  void read_keys(ObjectReader& workload) {
    const auto at = workload.take("keys");
    KeySettings& keys = settings_.keys;
    if (!at) {
      Json all = written(tables::key_count(), &keys);
      all.update(kind_of_keys());
      reading_.fill(workload.at("keys"), std::move(all));
      return;
    }
    if (!reading_.is_object(*at, "an object (such as {\"zipfian\": 0.99, \"count\": 100000})")) {
      return;
    }
    ObjectReader object(reading_, *at);
    object.table(tables::key_count(), &keys);
    if (object.take("tenants")) keys.tenants = reading_.scenario.tenants;
    std::size_t kinds = 0;
    const auto given = [&](const char* name, KeySettings::Kind kind) {
      const auto value = object.take(name);
      if (!value) return;
      ++kinds;
      keys.kind = kind;
      read_key_kind(*value);
    };
    given("uniform", KeySettings::Kind::uniform);
    given("zipfian", KeySettings::Kind::zipfian);
    given("latest", KeySettings::Kind::latest);
    given("hotspot", KeySettings::Kind::hotspot);
    if (kinds > 1) {
      reading_.problem(
          at->pointer,
          "several key distributions (choose one of uniform, zipfian, latest, hotspot)");
    } else if (kinds == 0) {
      const Json kind = kind_of_keys();
      reading_.fill(object.at(kind.begin().key()), kind.front());
    }
  }

  void read_key_kind(const Located& at) {
    KeySettings& keys = settings_.keys;
    if (keys.kind == KeySettings::Kind::hotspot) {
      read_object(at, R"({"keys": 0.2, "operations": 0.8})", tables::hotspot(), &keys);
    } else if (keys.kind == KeySettings::Kind::uniform) {
      if (*at.value != true) reading_.problem(at.pointer, "write \"uniform\": true");
    } else if (*at.value != true) {  // true: with the usual exponent
      keys.exponent = reading_.number(at, Unit::none, 0, 10).value_or(keys.exponent);
    }
  }

  Json kind_of_keys() const {
    const KeySettings& keys = settings_.keys;
    switch (keys.kind) {
      case KeySettings::Kind::zipfian:
        return {{"zipfian", keys.exponent}};
      case KeySettings::Kind::latest:
        return {{"latest", keys.exponent}};
      case KeySettings::Kind::hotspot:
        return {{"hotspot", written(tables::hotspot(), &keys)}};
      case KeySettings::Kind::uniform:
        break;
    }
    return {{"uniform", true}};
  }

 private:
  void read_object(const Located& at, const char* example, const ParameterList& table, void* into) {
    if (reading_.is_object(at, fmt::format("an object (such as {})", example).c_str()))
      ObjectReader(reading_, at).table(table, into);
  }

  Reading& reading_;
  WorkloadSettings& settings_;
  ServedKinds served_;
  std::string trace_pointer_;
};

}  // namespace

std::string read_arrivals(Reading& reading, ObjectReader& workload, WorkloadSettings& settings,
                          const ServedKinds& served) {
  LoadReader reader(reading, settings);
  reader.read_arrivals(workload, served);
  return reader.trace_pointer();
}

void read_keys(Reading& reading, ObjectReader& workload, WorkloadSettings& settings) {
  LoadReader(reading, settings).read_keys(workload);
}

void find_homes(Reading& reading, const ObjectReader& workload, WorkloadSettings& settings,
                const ServiceSettings* target) {
  if (target == nullptr) return;
  const auto& services = reading.scenario.services;
  const Topology& topology = reading.scenario.topology;
  std::set<std::uint32_t> homes;
  for (std::uint32_t i = 0; i < services.size() && homes.empty(); ++i) {
    if (!reading.is_settled(services[i].name) ||
        !is_set_to(services[i], ParameterInfo::Role::partitioner, "geographic") ||
        !reaches(services, static_cast<std::uint32_t>(target - services.data()), i))
      continue;
    const bool routes = services[i].model->finds_copies();
    const ServiceSettings& shards = services[routes ? services[i].upstreams.front() : i];
    for (std::size_t node = 0; node < shards.hosts.size(); node += routes ? shards.nodes_each() : 1)
      homes.insert(topology.hosts[index_of(shards.hosts[node])].region);
  }
  if (!settings.keys.away && (homes.size() < 2 || settings.type != nullptr)) return;
  const bool has_store = !homes.empty();
  for (std::uint32_t i = 0; i < topology.regions.size() && !has_store; ++i) homes.insert(i);
  const auto refuse = [&](const std::string& message) {
    reading.problem(pointer_to(workload.at("keys"), "away"), message);
  };
  if (settings.type != nullptr) return refuse("needs a mix of requests (remove it)");
  if (homes.size() < 2)
    return refuse("needs data in several regions (add regions or shards, as with --regions 3)");
  if (settings.keys.away && settings.keys.count < homes.size())
    return refuse(fmt::format("needs a key for each of {} regions (add keys)", homes.size()));
  settings.keys.homes.assign(homes.begin(), homes.end());
}

}  // namespace faultline
