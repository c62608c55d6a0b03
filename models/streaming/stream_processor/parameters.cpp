#include <algorithm>

#include <fmt/format.h>

#include "models/streaming/stream_processor/stream_processor.hpp"
#include "sim/core/period.hpp"
#include "sim/core/trimmed.hpp"

namespace faultline::stream_processor {
namespace {

constexpr std::size_t max_stages = 20;
constexpr std::string_view last_stage = "process";

Stage parse_stage(std::string_view item) {
  const std::size_t colon = item.find(':');
  const std::string_view name = trimmed(item.substr(0, colon));
  if (colon == std::string_view::npos || name.empty() || name.contains('(')) {
    throw BadValue(
        fmt::format(R"("{}" is no stage (write a name and its CPU time, as in "parse: 0.1ms"))",
                    trimmed(item)));
  }
  Stage stage{std::string(name),
              Distribution::parse(trimmed(item.substr(colon + 1)), Unit::duration)};
  if (stage.work.mean() < 0) {
    throw BadValue(fmt::format(R"(the stage "{}" has a negative CPU time (use 0s or more))", name));
  }
  return stage;
}

/// Reads "parse: 0.1ms, enrich: uniform(1ms, 2ms)". Throws BadValue.
std::vector<Stage> parse_stages(std::string_view list) {
  std::vector<Stage> stages;
  std::size_t begin = 0;
  int depth = 0;
  for (std::size_t i = 0; i <= list.size(); ++i) {
    if (i < list.size() && list[i] == '(') ++depth;
    if (i < list.size() && list[i] == ')') --depth;
    if (i < list.size() && (list[i] != ',' || depth > 0)) continue;
    Stage stage = parse_stage(list.substr(begin, i - begin));
    if (std::ranges::contains(stages, stage.name, &Stage::name) || stage.name == last_stage ||
        stage.name == "source" || stage.name == "sink") {
      throw BadValue(fmt::format(R"(the pipeline has a stage "{}" already (choose another name))",
                                 stage.name));
    }
    if (stages.size() == max_stages) {
      throw BadValue(fmt::format("there are too many stages (at most {})", max_stages));
    }
    stages.push_back(std::move(stage));
    begin = i + 1;
  }
  return stages;
}

}  // namespace

const ParameterTable<Parameters>& StreamProcessor::parameters() {
  using streaming::JobSettings;
  static const ParameterTable<JobSettings> job{
      text("topic", &JobSettings::topic,
           "the topics that it reads from its first upstream, a log; the log's first by default")
          .or_list(),
      text("output_topic", &JobSettings::output_topic,
           "publish each result here: at the brokers among the further upstreams, or else at its "
           "own"),
      integer("slots", &JobSettings::slots,
              "pipelines per node, each with partitions of its own; one per core by default")
          .between(1, 1000)
          .also("taskmanager.numberOfTaskSlots"),
      distribution("work", &JobSettings::work, Unit::duration,
                   R"(CPU time per record in the last stage, "process", which has the windows)"),
      period("heartbeat_timeout", &JobSettings::heartbeat_timeout,
             "silence after which a node or the coordinator counts as lost")
          .also("heartbeat.timeout"),
  };
  static const ParameterTable<Parameters> table{
      inherited<Parameters>(job),
      text("stages", &Parameters::stages,
           R"(earlier stages with their CPU time per record: ["parse: 0.1ms", "enrich: 1ms"])")
          .or_list(),
      distribution("sink_wait", &Parameters::sink_wait, Unit::duration,
                   "time per result that the sink waits for a system that is not modelled"),
      integer("buffer", &Parameters::buffer,
              "records that fit in front of each stage; a full buffer blocks the stage before it")
          .between(1, 1'000'000),
      period_or_zero("window", &Parameters::window,
                     "length of the tumbling event-time windows, which give one result per key; "
                     "0s: one result per record"),
      distribution("event_delay", &Parameters::event_delay, Unit::duration,
                   "time from an event until its record is published"),
      duration("out_of_orderness", &Parameters::out_of_orderness,
               "how far a partition's watermark stays behind its highest event time"),
      period("watermark_interval", &Parameters::watermark_interval,
             "how often a source emits its watermark")
          .also("pipeline.auto-watermark-interval"),
      period_or_zero(
          "idle_timeout", &Parameters::idle_timeout,
          "a partition without records for this long no longer holds back the watermark; 0s: "
          "it always does")
          .also("table.exec.source.idle-timeout"),
      choice("guarantee", &Parameters::guarantee, "when results become visible",
             {{"exactly_once", Guarantee::exactly_once, "when the next checkpoint completes"},
              {"at_least_once", Guarantee::at_least_once, "at once; a replay repeats them"}})
          .also("sink.delivery-guarantee"),
      period("checkpoint_interval", &Parameters::checkpoint_interval,
             "time from the end of one checkpoint to the start of the next")
          .also("execution.checkpointing.interval"),
      duration("checkpoint_pause", &Parameters::checkpoint_pause,
               "how long the last stage stands still to snapshot its state"),
      duration("restart_delay", &Parameters::restart_delay,
               "time from noticing a failure until the job runs again")
          .also("restart-strategy.fixed-delay.delay"),
  };
  return table;
}

void StreamProcessor::settle(Parameters& parameters, const ServiceView& service, Settlement& out) {
  streaming::settle_job(parameters, service, out);
  parameters.operators.clear();
  try {
    if (parameters.stages) parameters.operators = parse_stages(*parameters.stages);
  } catch (const BadValue& error) {
    out.problems.push_back({"stages", error.what()});
  }
  parameters.operators.push_back({std::string(last_stage), parameters.work});
  if (parameters.guarantee == Guarantee::exactly_once) {
    out.notes.emplace_back(
        R"(results wait for the next checkpoint; Flink's Kafka sink defaults to "guarantee": )"
        R"("at_least_once", which shows them at once and repeats some after a failure)");
  }
  if (!parameters.slots) {
    out.notes.emplace_back(R"(a node has one slot per core; Flink defaults to "slots": 1)");
  }
  if (parameters.has_windows()) return;
  const Parameters plain;
  const ParameterList& table = StreamProcessor::parameters();
  for (const char* key :
       {"event_delay", "out_of_orderness", "watermark_interval", "idle_timeout"}) {
    if (table.read(&parameters, key) == table.read(&plain, key)) continue;
    out.problems.push_back({key, R"(has no effect without windows (set "window"))"});
  }
}

}  // namespace faultline::stream_processor
