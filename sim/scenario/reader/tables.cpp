#include "sim/scenario/reader/tables.hpp"

#include <string>
#include <utility>
#include <vector>

#include "sim/core/period.hpp"

namespace faultline::tables {

using namespace std::chrono_literals;

const ParameterTable<Scenario>& scenario() {
  static const ParameterTable<Scenario> table{
      text("name", &Scenario::name, "what the scenario is called in tables and charts"),
      text("description", &Scenario::description, "what it shows, in a sentence or two"),
      integer("seed", &Scenario::seed, "the seed of every random stream of the run"),
      duration("duration", &Scenario::duration, "how long the workloads ask").between(1ms, 8760h),
      duration("settle", &Scenario::settle,
               "how long the run goes on after the workloads, for replicas to converge")
          .between(0s, 8760h),
      duration("interval", &Scenario::interval,
               "of the time series; 0s chooses a 120th of the duration"),
  };
  return table;
}

const ParameterTable<HostSettings>& host() {
  static const ParameterTable<HostSettings> table{
      integer("cores", &HostSettings::cores, "servers of the host's queue of work")
          .between(1, 1024),
      number("speed", &HostSettings::speed, Unit::none,
             "relative speed of a core: work of d takes d / speed")
          .between(0.001, 1000),
      number("uplink", &HostSettings::uplink, Unit::bandwidth, "how fast the host sends")
          .between(1.0, 1e13),
  };
  return table;
}

const ParameterTable<DiskSettings>& disk() {
  static const ParameterTable<DiskSettings> table{
      distribution("write", &DiskSettings::write, Unit::duration,
                   "a write into the disk's cache, apart from its bytes"),
      distribution("fsync", &DiskSettings::fsync, Unit::duration,
                   "until everything written is durable"),
      number("bandwidth", &DiskSettings::bandwidth, Unit::bandwidth,
             "bytes read or written per second")
          .between(1.0, 1e12),
      distribution(
          "access", &DiskSettings::access, Unit::duration,
          "to get to a page anywhere on the disk, as storage engines do; 100us if it is not "
          "given"),
  };
  return table;
}

const ParameterTable<ClockSettings>& clock() {
  static const ParameterTable<ClockSettings> table{
      duration("skew", &ClockSettings::skew,
               "how far the clock is ahead at the start (may be negative)")
          .between(-8760h, 8760h),
      number("drift", &ClockSettings::drift, Unit::none,
             "seconds gained per second; 20e-6 is an ordinary quartz")
          .between(-0.5, 0.5),
  };
  return table;
}

const ParameterTable<PathSettings>& path() {
  static const ParameterTable<PathSettings> table{
      distribution("latency", &PathSettings::latency, Unit::duration, "one way, host to host"),
      number("bandwidth", &PathSettings::bandwidth, Unit::bandwidth, "shared by transfers")
          .between(1.0, 1e13),
      number("loss", &PathSettings::loss, Unit::fraction, "share of messages that are lost"),
      number("duplication", &PathSettings::duplication, Unit::fraction,
             "share of messages that arrive twice"),
      number("reordering", &PathSettings::reordering, Unit::fraction,
             "share of messages that are held back by one more latency"),
  };
  return table;
}

const ParameterTable<NetworkSettings>& network() {
  using Fidelity = NetworkSettings::Fidelity;
  static const ParameterTable<NetworkSettings> table{
      choice("fidelity", &NetworkSettings::fidelity, "how messages are simulated",
             {{"message", Fidelity::message,
               "small messages as events, bulk data and what meets it as SimGrid communications"},
              {"flow", Fidelity::flow, "everything as SimGrid communications"}}),
      number("bulk_threshold", &NetworkSettings::bulk_threshold, Unit::size,
             "messages above this size share bandwidth as transfers"),
      number("overhead", &NetworkSettings::overhead, Unit::size,
             "bytes that every message carries beside its content"),
  };
  return table;
}

const ParameterTable<WorkloadSettings>& workload() {
  using Rule = WorkloadSettings::ContactRule;
  static const ParameterTable<WorkloadSettings> table{
      text("target", &WorkloadSettings::target, "the service that is asked"),
      integer("sessions", &WorkloadSettings::sessions,
              "logical processes; open-loop arrivals are dealt to them in turn")
          .between(1, 10'000'000),
      integer("operands", &WorkloadSettings::operands,
              "adds and removes are of a number from 1 to this: an element, or an amount")
          .between(1, static_cast<double>(Response::most_values)),
      integer("most_sessions", &WorkloadSettings::most_sessions,
              "open loop: further sessions step in for those that wait, up to so many in all")
          .between(1, 10'000'000),
      distribution("value_size", &WorkloadSettings::value_size, Unit::size, "of written values")
          .at_least(0.0),
      distribution("scan_length", &WorkloadSettings::scan_length, Unit::none,
                   "keys in a scan, rounded; 1000 at most")
          .at_least(0.5),
      choice("criticality", &WorkloadSettings::criticality,
             "how much its requests matter, to services that serve by it (queue_discipline)",
             {{"critical_plus", Criticality::critical_plus, "the last to be shed"},
              {"critical", Criticality::critical, "users notice if it fails"},
              {"sheddable_plus", Criticality::sheddable_plus,
               "may fail now and then: batch jobs, which try again"},
              {"sheddable", Criticality::sheddable, "may fail often"}}),
      period("timeout", &WorkloadSettings::timeout, "of one attempt"),
      client_parameter(&WorkloadSettings::client),
      duration("hedge_after", &WorkloadSettings::hedge_after,
               "sends an unanswered read again, to another node; 0s: never"),
      choice("contact", &WorkloadSettings::contact, "which node a session asks",
             {{"model", Rule::model, "as the service's model advises; the leader, if it has one"},
              {"nearest", Rule::nearest, "the one with the least latency; on a retry the next"},
              {"random", Rule::random, "any"},
              {"round_robin", Rule::round_robin, "one after the other"},
              {"by_key", Rule::by_key, "the one that a hash of the key prefers"}}),
      integer("most_operations", &WorkloadSettings::most_operations,
              "the workload ends after this many")
          .between(1, 100'000'000),
  };
  return table;
}

const ParameterTable<WorkloadSettings>& typed_workload(bool passive) {
  const auto lines_named = [](std::initializer_list<std::string_view> names) {
    std::vector<Parameter<WorkloadSettings>> lines = workload().lines();
    std::erase_if(lines, [&](const Parameter<WorkloadSettings>& line) {
      return std::find(names.begin(), names.end(), line.info.name) == names.end();
    });
    return ParameterLines<WorkloadSettings>(lines);
  };
  static const ParameterTable<WorkloadSettings> common{
      lines_named({"target", "sessions", "contact", "most_operations"})};
  static const ParameterTable<WorkloadSettings> calling{
      ParameterLines<WorkloadSettings>(common.lines()),
      lines_named({"timeout", "client", "hedge_after", "most_sessions", "criticality"})};
  return passive ? common : calling;
}

const ParameterTable<Mix>& mix() {
  const auto weight = [](std::string name, double Mix::*member, std::string sentence) {
    return number(std::move(name), member, Unit::none, std::move(sentence)).between(0.0, 1e9);
  };
  static const ParameterTable<Mix> table{
      weight("get", &Mix::get, "weight of reads of one key"),
      weight("put", &Mix::put, "weight of writes of an existing key"),
      weight("insert", &Mix::insert, "weight of writes of new keys"),
      weight("scan", &Mix::scan, "weight of reads of a range of keys"),
      weight("read_modify_write", &Mix::read_modify_write, "weight of a get followed by a put"),
      weight("add", &Mix::add, "weight of adds to a set or a counter, where a model has such"),
      weight("remove", &Mix::remove, "weight of removes from one"),
      weight("transaction", &Mix::transaction,
             "weight of several reads and writes that take effect at once, where a model has such"),
      weight("query", &Mix::query,
             "weight of reads of all rows that have some attribute, where a model finds them"),
  };
  return table;
}

const ParameterTable<TransactionSettings>& transaction() {
  constexpr auto most = static_cast<double>(Statements::most_keys);
  static const ParameterTable<TransactionSettings> table{
      integer("keys", &TransactionSettings::keys, "that it reads, all different").between(1, most),
      integer("writes", &TransactionSettings::writes, "of them that it then writes")
          .between(0, most),
  };
  return table;
}

const ParameterTable<QuerySettings>& query() {
  static const ParameterTable<QuerySettings> table{
      integer("values", &QuerySettings::values,
              "how many different values the attribute has; a query asks for one of them, a write "
              "gives its row any")
          .between(1, 1e9),
  };
  return table;
}

const ParameterTable<PageSettings>& page() {
  using By = PageSettings::By;
  static const ParameterTable<PageSettings> table{
      distribution("number", &PageSettings::number, Unit::none,
                   "which one, rounded: the first is 1, and each has scan_length keys")
          .at_least(0.5),
      choice(
          "by", &PageSettings::by, "how the service finds it",
          {{"cursor", By::cursor, "by the last key of the page before, which the client has kept"},
           {"offset", By::offset,
            "by counting: it reads all pages before this one, too, and throws them away"}}),
  };
  return table;
}

const ParameterTable<BurstArrivals>& bursts() {
  static const ParameterTable<BurstArrivals> table{
      number("rate", &BurstArrivals::rate, Unit::rate, "between bursts").between(0.0, 1e9),
      number("burst_rate", &BurstArrivals::burst_rate, Unit::rate, "during a burst")
          .between(1e-9, 1e9),
      period("period", &BurstArrivals::period, "from one burst to the next"),
      duration("burst_length", &BurstArrivals::burst_length, "how long a burst lasts").above(0ns),
  };
  return table;
}

const ParameterTable<DiurnalArrivals>& diurnal() {
  static const ParameterTable<DiurnalArrivals> table{
      number("low", &DiurnalArrivals::low, Unit::rate, "the quietest rate").between(0.0, 1e9),
      number("high", &DiurnalArrivals::high, Unit::rate, "the busiest rate").between(1e-9, 1e9),
      duration("period", &DiurnalArrivals::period, "of a day").above(0ns),
  };
  return table;
}

const ParameterTable<ClosedLoop>& closed_loop() {
  static const ParameterTable<ClosedLoop> table{
      distribution("think", &ClosedLoop::think, Unit::duration,
                   "between an answer and the next question"),
  };
  return table;
}

const ParameterTable<KeySettings>& key_count() {
  static const ParameterTable<KeySettings> table{
      integer("count", &KeySettings::count, "how many keys there are").between(1, 1e9),
      integer("first", &KeySettings::first,
              "the number of the first of them: who begins behind another's keys has keys of his "
              "own")
          .between(0, 1e9),
  };
  return table;
}

const ParameterTable<KeySettings>& hotspot() {
  static const ParameterTable<KeySettings> table{
      number("keys", &KeySettings::hot_keys, Unit::fraction, "share of the keys that are hot"),
      number("operations", &KeySettings::hot_operations, Unit::fraction,
             "share of the operations that go to them"),
  };
  return table;
}

const ParameterTable<FaultSettings>& fault() {
  static const ParameterTable<FaultSettings> table{
      text("label", &FaultSettings::label, "its name in phases and charts"),
      duration("for", &FaultSettings::length, "how long it lasts; without it, to the end")
          .above(0ns),
      duration("every", &FaultSettings::every, "comes back after this span").above(0ns),
      distribution("mtbf", &FaultSettings::between_failures, Unit::duration,
                   "from a repair to the next failure, at random; a plain span is the mean")
          .above(0ns),
      distribution("mttr", &FaultSettings::to_repair, Unit::duration,
                   "from a failure to its repair, at random; a plain span is the mean")
          .above(0ns),
  };
  return table;
}

const ParameterTable<CrashFault>& crash() {
  static const ParameterTable<CrashFault> table{
      choice("disk", &CrashFault::disk, "what the crash leaves of the disk",
             {{"kept", DiskFate::kept, "a process crash: everything written"},
              {"unsynced_lost", DiskFate::unsynced_lost, "a power loss: what was synced"},
              {"lost", DiskFate::lost, "nothing"}}),
      duration("notice", &CrashFault::notice,
               "how long before it they know, and tell health checks that they want no more "
               "requests; it is the first part of the fault"),
      boolean("host", &CrashFault::whole_host,
              "crash the whole host of each named node, so that clients see timeouts instead of "
              "refused connections"),
  };
  return table;
}

const ParameterTable<SlowFault>& slow() {
  static const ParameterTable<SlowFault> table{
      number("factor", &SlowFault::factor, Unit::none, "of the cores' speed").between(0.0001, 1000),
  };
  return table;
}

const ParameterTable<LinkFault>& link() {
  static const ParameterTable<LinkFault> table{
      boolean("one_way", &LinkFault::one_way, "only from the first to the second"),
      number("latency_factor", &LinkFault::latency_factor, Unit::none, "multiplies the latency")
          .between(0.0, 1e6),
      duration("extra_latency", &LinkFault::extra_latency, "is added to the latency"),
      number("loss", &LinkFault::loss, Unit::fraction, "share of messages that are lost"),
      number("duplication", &LinkFault::duplication, Unit::fraction,
             "share of messages that arrive twice"),
      number("reordering", &LinkFault::reordering, Unit::fraction,
             "share of messages that are held back"),
      number("bandwidth_factor", &LinkFault::bandwidth_factor, Unit::none, "of the bandwidth")
          .between(0.000001, 1000),
  };
  return table;
}

const ParameterTable<ClockFault>& clock_fault() {
  static const ParameterTable<ClockFault> table{
      duration("step", &ClockFault::step, "how far the clock jumps ahead (may be negative)")
          .between(-8760h, 8760h),
      number("drift", &ClockFault::drift, Unit::none, "seconds gained per second")
          .between(-0.5, 0.5),
  };
  return table;
}

const ParameterTable<DiskFault>& disk_fault() {
  static const ParameterTable<DiskFault> table{
      number("factor", &DiskFault::factor, Unit::none, "of the disk's speed").between(0.0001, 1000),
      boolean("lose_syncs", &DiskFault::lose_syncs, "report syncs that did not happen"),
  };
  return table;
}

const ParameterTable<SweepSettings>& sweep() {
  static const ParameterTable<SweepSettings> table{
      choice("plan", &SweepSettings::plan, "which values come together",
             {{"grid", SweepPlanKind::grid, "every value of each with every value of the others"},
              {"latin_hypercube", SweepPlanKind::latin_hypercube,
               "so many points at random that each parameter's range is covered evenly"},
              {"one_at_a_time", SweepPlanKind::one_at_a_time,
               "the scenario itself, then each value alone in it"}}),
      integer("points", &SweepSettings::points, "of a Latin hypercube: how many")
          .between(1, 1'000'000),
      integer("trials", &SweepSettings::trials,
              "how often each point is run, with seeds of its own")
          .between(1, 100'000),
  };
  return table;
}

}  // namespace faultline::tables
