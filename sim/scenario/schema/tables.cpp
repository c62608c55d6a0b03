#include "sim/scenario/schema/tables.hpp"

#include <string>
#include <utility>
#include <vector>

#include "sim/core/period.hpp"

namespace faultline::tables {

using namespace std::chrono_literals;

const ParameterTable<Scenario>& scenario() {
  static const ParameterTable<Scenario> table{
      text("name", &Scenario::name, "name of the scenario in tables and charts"),
      text("description", &Scenario::description, "what the scenario shows, in a sentence or two"),
      integer("seed", &Scenario::seed, "seed of all random streams of the run"),
      duration("duration", &Scenario::duration, "how long the workloads send requests")
          .between(1ms, 8760h),
      duration("settle", &Scenario::settle,
               "drain period after the workloads end, in which replicas can converge")
          .between(0s, 8760h),
      duration("interval", &Scenario::interval,
               "resolution of the time series; 0s: about 1/120 of the duration"),
  };
  return table;
}

const ParameterTable<HostSettings>& host() {
  static const ParameterTable<HostSettings> table{
      integer("cores", &HostSettings::cores, "number of CPU cores").between(1, 1024),
      number("speed", &HostSettings::speed, Unit::none,
             "relative speed of a core: CPU time is divided by it")
          .between(0.001, 1000),
      number("uplink", &HostSettings::uplink, Unit::bandwidth,
             "outgoing network bandwidth of the host")
          .between(1.0, 1e13),
  };
  return table;
}

const ParameterTable<DiskSettings>& disk() {
  static const ParameterTable<DiskSettings> table{
      distribution("write", &DiskSettings::write, Unit::duration,
                   "latency of a write to the disk cache, excluding transfer time"),
      distribution("fsync", &DiskSettings::fsync, Unit::duration,
                   "latency of an fsync; with a preset, the default has a tail"),
      number("bandwidth", &DiskSettings::bandwidth, Unit::bandwidth, "read and write throughput")
          .between(1.0, 1e12),
      distribution("access", &DiskSettings::access, Unit::duration,
                   "latency of a random page access by a storage engine; default: 100us"),
  };
  return table;
}

const ParameterTable<ClockSettings>& clock() {
  static const ParameterTable<ClockSettings> table{
      duration("skew", &ClockSettings::skew, "initial clock offset (may be negative)")
          .between(-8760h, 8760h),
      number("drift", &ClockSettings::drift, Unit::none,
             "clock drift in seconds per second; 20e-6 is typical of a quartz clock")
          .between(-0.5, 0.5),
  };
  return table;
}

const ParameterTable<PathSettings>& path() {
  static const ParameterTable<PathSettings> table{
      distribution("latency", &PathSettings::latency, Unit::duration,
                   "one-way latency from host to host; with a preset, the default has a tail"),
      number("bandwidth", &PathSettings::bandwidth, Unit::bandwidth,
             "bandwidth shared by bulk transfers")
          .between(1.0, 1e13),
      number("loss", &PathSettings::loss, Unit::fraction, "fraction of messages that are lost"),
      number("duplication", &PathSettings::duplication, Unit::fraction,
             "fraction of messages that are duplicated"),
      number("reordering", &PathSettings::reordering, Unit::fraction,
             "fraction of messages that are delayed by one extra latency"),
  };
  return table;
}

const ParameterTable<NetworkSettings>& network() {
  using Fidelity = NetworkSettings::Fidelity;
  using TransportProtocol = NetworkSettings::TransportProtocol;
  static const ParameterTable<NetworkSettings> table{
      choice("fidelity", &NetworkSettings::fidelity, "how messages are simulated",
             {{"message", Fidelity::message,
               "small messages are events; bulk data and traffic that competes with it are SimGrid "
               "flows"},
              {"flow", Fidelity::flow, "every message is a SimGrid flow"}}),
      number("bulk_threshold", &NetworkSettings::bulk_threshold, Unit::size,
             "messages above this size are bulk transfers that share bandwidth"),
      number("overhead", &NetworkSettings::overhead, Unit::size,
             "header bytes added to every message"),
      choice("transport", &NetworkSettings::transport,
             "what carries messages; by default tcp for presets, and datagram for plain models",
             {{"tcp", TransportProtocol::tcp, "lost messages are sent again, and later ones wait"},
              {"datagram", TransportProtocol::datagram,
               "messages can be lost, duplicated and reordered"}}),
  };
  return table;
}

const ParameterTable<WorkloadSettings>& workload() {
  using Rule = WorkloadSettings::ContactRule;
  static const ParameterTable<WorkloadSettings> table{
      text("target", &WorkloadSettings::target, "service that receives the requests"),
      integer("sessions", &WorkloadSettings::sessions,
              "number of client sessions; open-loop arrivals are assigned to them round robin")
          .between(1, 10'000'000),
      integer("operands", &WorkloadSettings::operands,
              "add and remove use an element or amount from 1 to this number")
          .between(1, static_cast<double>(Response::most_values)),
      integer("max_sessions", &WorkloadSettings::most_sessions,
              "open loop: maximum number of sessions, including those added while others are busy")
          .between(1, 10'000'000),
      distribution("value_size", &WorkloadSettings::value_size, Unit::size,
                   "size of written values")
          .at_least(0.0),
      distribution("scan_length", &WorkloadSettings::scan_length, Unit::none,
                   "keys per scan, rounded; at most 1000")
          .at_least(0.5),
      boolean("read_before_write", &WorkloadSettings::read_before_write,
              "a put first reads its key, and so merges its siblings; by default if the store "
              "keeps siblings"),
      duration("read_after_write", &WorkloadSettings::read_after_write,
               "a session reads back each of its acknowledged writes after this delay, in addition "
               "to the mix; never by default"),
      duration("read_again", &WorkloadSettings::read_again,
               "a session repeats each of its gets after this delay, in addition to the mix; never "
               "by default"),
      choice("criticality", &WorkloadSettings::criticality,
             "request priority for load shedding (see queue_discipline)",
             {{"critical_plus", Criticality::critical_plus, "shed last"},
              {"critical", Criticality::critical, "failures are visible to users"},
              {"sheddable_plus", Criticality::sheddable_plus,
               "occasional failures are acceptable, as for batch jobs that retry"},
              {"sheddable", Criticality::sheddable, "frequent failures are acceptable"}}),
      period("timeout", &WorkloadSettings::timeout, "timeout of one attempt"),
      number("retry_budget", &WorkloadSettings::retry_budget, Unit::fraction,
             "maximum retries as a fraction of requests; unlimited by default"),
      client_parameter(&WorkloadSettings::client),
      duration("hedge_after", &WorkloadSettings::hedge_after,
               "delay after which an unanswered read is also sent to another node; 0s: no hedging"),
      choice("contact", &WorkloadSettings::contact, "how a session chooses a node",
             {{"model", Rule::model,
               "the default of the service's model; the leader, if there is one"},
              {"nearest", Rule::nearest,
               "the node with the lowest latency; the next nearest on a retry"},
              {"random", Rule::random, "a random node"},
              {"round_robin", Rule::round_robin, "each node in rotation"},
              {"by_key", Rule::by_key, "the node chosen by a hash of the key"}}),
      integer("max_operations", &WorkloadSettings::most_operations,
              "the workload stops after this many operations")
          .between(1, std::numeric_limits<OperationId>::max()),
  };
  return table;
}

const ParameterTable<WorkloadSettings>& typed_workload(bool passive) {
  const auto lines_named = [](std::initializer_list<std::string_view> names) {
    ParameterLines<WorkloadSettings> part = workload().lines();
    std::erase_if(part.lines, [&](const auto& line) {
      return std::find(names.begin(), names.end(), line.info.name) == names.end();
    });
    return part;
  };
  static const ParameterTable<WorkloadSettings> common{
      lines_named({"target", "sessions", "contact", "max_operations"})};
  static const ParameterTable<WorkloadSettings> calling{
      common.lines(), lines_named({"timeout", "retry_budget", "client", "hedge_after",
                                   "max_sessions", "criticality"})};
  return passive ? common : calling;
}

const ParameterTable<Mix>& mix() {
  const auto weight = [](std::string name, double Mix::*member, std::string sentence) {
    return number(std::move(name), member, Unit::none, std::move(sentence)).between(0.0, 1e9);
  };
  static const ParameterTable<Mix> table{
      weight("get", &Mix::get, "weight of single-key reads"),
      weight("put", &Mix::put, "weight of updates of existing keys"),
      weight("insert", &Mix::insert, "weight of inserts of new keys"),
      weight("scan", &Mix::scan, "weight of range scans"),
      weight("read_modify_write", &Mix::read_modify_write, "weight of a get followed by a put"),
      weight("add", &Mix::add, "weight of adds to a set or counter, if the model has them"),
      weight("remove", &Mix::remove, "weight of removes from a set or counter"),
      weight("transaction", &Mix::transaction,
             "weight of multi-key transactions, if the model supports them"),
      weight("query", &Mix::query, "weight of queries by attribute, if the model supports them"),
  };
  return table;
}

const ParameterTable<TransactionSettings>& transaction() {
  constexpr auto most = static_cast<double>(Statements::most_keys);
  static const ParameterTable<TransactionSettings> table{
      integer("keys", &TransactionSettings::keys,
              "number of distinct keys that a transaction reads")
          .between(1, most),
      integer("writes", &TransactionSettings::writes, "number of those keys that it then writes")
          .between(0, most),
      boolean("pairs", &TransactionSettings::pairs,
              "keys form fixed pairs, and a transaction's second key is the partner of its first; "
              "off by default"),
      boolean("procedure", &TransactionSettings::procedure,
              "the transaction is a stored procedure, which the client sends as one request; by "
              "default each statement is a round trip"),
  };
  return table;
}

const ParameterTable<QuerySettings>& query() {
  static const ParameterTable<QuerySettings> table{
      integer("values", &QuerySettings::values,
              "number of distinct attribute values; a query looks up one, and a write assigns one "
              "at random")
          .between(1, 1e9),
  };
  return table;
}

const ParameterTable<PageSettings>& page() {
  using By = PageSettings::By;
  static const ParameterTable<PageSettings> table{
      distribution("number", &PageSettings::number, Unit::none,
                   "page number, rounded, from 1; each page has scan_length keys")
          .at_least(0.5),
      choice("by", &PageSettings::by, "pagination method",
             {{"cursor", By::cursor,
               "keyset pagination: continue after the last key of the previous page"},
              {"offset", By::offset, "offset pagination: read and discard all earlier pages"}}),
  };
  return table;
}

const ParameterTable<BurstArrivals>& bursts() {
  static const ParameterTable<BurstArrivals> table{
      number("rate", &BurstArrivals::rate, Unit::rate, "request rate between bursts")
          .between(0.0, 1e9),
      number("burst_rate", &BurstArrivals::burst_rate, Unit::rate, "request rate during a burst")
          .between(1e-9, 1e9),
      period("period", &BurstArrivals::period, "time from the start of one burst to the next"),
      duration("burst_length", &BurstArrivals::burst_length, "duration of a burst").above(0ns),
  };
  return table;
}

const ParameterTable<DiurnalArrivals>& diurnal() {
  static const ParameterTable<DiurnalArrivals> table{
      number("low", &DiurnalArrivals::low, Unit::rate, "lowest request rate").between(0.0, 1e9),
      number("high", &DiurnalArrivals::high, Unit::rate, "peak request rate").between(1e-9, 1e9),
      duration("period", &DiurnalArrivals::period, "length of one daily cycle").above(0ns),
  };
  return table;
}

const ParameterTable<ClosedLoop>& closed_loop() {
  static const ParameterTable<ClosedLoop> table{
      distribution("think", &ClosedLoop::think, Unit::duration,
                   "think time between a response and the next request"),
  };
  return table;
}

const ParameterTable<KeySettings>& key_count() {
  static const ParameterTable<KeySettings> table{
      integer("count", &KeySettings::count, "number of keys").between(1, 1e9),
      integer("first", &KeySettings::first,
              "first key; use disjoint ranges to give workloads separate keys")
          .between(0, 1e9),
      number("hot_key", &KeySettings::hot_key, Unit::fraction,
             "this fraction of the requests goes to one key, and the rest follow the distribution")
          .between(0.0, 1.0),
      number("away", &KeySettings::away, Unit::fraction,
             "gives each region an equal range of the keys, as the geographic partitioner does; "
             "this fraction of the requests comes from users who are away from their home region")
          .between(0.0, 1.0),
  };
  return table;
}

const ParameterTable<KeySettings>& hotspot() {
  static const ParameterTable<KeySettings> table{
      number("keys", &KeySettings::hot_keys, Unit::fraction, "fraction of the keys that are hot"),
      number("operations", &KeySettings::hot_operations, Unit::fraction,
             "fraction of the operations that go to hot keys"),
  };
  return table;
}

const ParameterTable<FaultSettings>& fault() {
  static const ParameterTable<FaultSettings> table{
      text("label", &FaultSettings::label, "name of the fault in phases and charts"),
      duration("for", &FaultSettings::length,
               "duration of the fault; default: until the end of the run")
          .above(0ns),
      duration("every", &FaultSettings::every, "period at which the fault recurs").above(0ns),
      distribution("mtbf", &FaultSettings::between_failures, Unit::duration,
                   "random time from a repair to the next failure; a plain duration is the mean")
          .above(0ns),
      distribution("mttr", &FaultSettings::to_repair, Unit::duration,
                   "random time from a failure to its repair; a plain duration is the mean")
          .above(0ns),
  };
  return table;
}

const ParameterTable<CrashFault>& crash() {
  static const ParameterTable<CrashFault> table{
      choice("disk", &CrashFault::disk, "what the disk retains after the crash",
             {{"kept", DiskFate::kept, "process crash: all written data survives"},
              {"unsynced_lost", DiskFate::unsynced_lost, "power loss: only synced data survives"},
              {"lost", DiskFate::lost, "disk loss: no data survives"}}),
      duration("notice", &CrashFault::notice,
               "graceful shutdown: how long before they stop nodes are deregistered from balancers "
               "and callers, to finish their requests; counts towards \"for\""),
      boolean("host", &CrashFault::whole_host,
              "crash the whole host of each named node, so that clients see timeouts instead of "
              "refused connections"),
  };
  return table;
}

const ParameterTable<SlowFault>& slow() {
  static const ParameterTable<SlowFault> table{
      number("factor", &SlowFault::factor, Unit::none, "multiplies the CPU speed")
          .between(0.0001, 1000),
  };
  return table;
}

const ParameterTable<LinkFault>& link() {
  static const ParameterTable<LinkFault> table{
      boolean("one_way", &LinkFault::one_way,
              "affect only messages from the first place to the second"),
      number("latency_factor", &LinkFault::latency_factor, Unit::none, "multiplies the latency")
          .between(0.0, 1e6),
      duration("extra_latency", &LinkFault::extra_latency, "added to the latency"),
      number("loss", &LinkFault::loss, Unit::fraction, "fraction of messages that are lost"),
      number("duplication", &LinkFault::duplication, Unit::fraction,
             "fraction of messages that are duplicated"),
      number("reordering", &LinkFault::reordering, Unit::fraction,
             "fraction of messages that are delayed and so reordered"),
      number("bandwidth_factor", &LinkFault::bandwidth_factor, Unit::none,
             "multiplies the bandwidth")
          .between(0.000001, 1000),
  };
  return table;
}

const ParameterTable<ClockFault>& clock_fault() {
  static const ParameterTable<ClockFault> table{
      duration("step", &ClockFault::step, "size of the clock jump (may be negative)")
          .between(-8760h, 8760h),
      number("drift", &ClockFault::drift, Unit::none, "clock drift in seconds per second")
          .between(-0.5, 0.5),
  };
  return table;
}

const ParameterTable<DiskFault>& disk_fault() {
  static const ParameterTable<DiskFault> table{
      number("factor", &DiskFault::factor, Unit::none, "multiplies the disk speed")
          .between(0.0001, 1000),
      boolean("lose_syncs", &DiskFault::lose_syncs,
              "acknowledge fsync without making the data durable"),
  };
  return table;
}

const ParameterTable<SweepSettings>& sweep() {
  static const ParameterTable<SweepSettings> table{
      choice("plan", &SweepSettings::plan, "how parameter values are combined",
             {{"grid", SweepPlanKind::grid, "every combination of values"},
              {"latin_hypercube", SweepPlanKind::latin_hypercube,
               "random points that cover the range of each parameter evenly"},
              {"one_at_a_time", SweepPlanKind::one_at_a_time,
               "the base scenario, then one changed value at a time"}}),
      integer("points", &SweepSettings::points, "number of points of a Latin hypercube")
          .between(1, 1'000'000),
      integer("trials", &SweepSettings::trials, "runs of each point, each with a different seed")
          .between(1, 100'000),
  };
  return table;
}

}  // namespace faultline::tables
