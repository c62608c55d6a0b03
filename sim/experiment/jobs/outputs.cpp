#include "sim/experiment/jobs/outputs.hpp"

#include <algorithm>
#include <filesystem>
#include <regex>
#include <set>

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <unistd.h>

#include "sim/core/plain_text.hpp"
#include "sim/experiment/jobs/command.hpp"
#include "sim/experiment/jobs/folders.hpp"
#include "sim/run/result/digest.hpp"
#include "sim/run/result/manifest.hpp"
#include "sim/run/result/write.hpp"

namespace faultline {
namespace {

constexpr const char* move_or_choose = "move it away, or choose another --out";

/// What may follow the kind of a chart in its name: fileNames() of tools/report/charts/index.mjs.
std::string chart_subjects(const std::vector<const Scenario*>& scenarios) {
  const std::regex separators("[^a-z0-9]+");
  const std::regex ends("^-|-$");
  std::set<std::string> subjects;
  const auto add = [&](const std::string& name) {
    const std::string slug =
        std::regex_replace(std::regex_replace(in_lower_case(name), separators, "-"), ends, "");
    subjects.insert(slug.empty() ? "[0-9]+" : slug + "(-[0-9]+)?");
  };
  for (const Scenario* scenario : scenarios) {
    for (const WorkloadSettings& workload : scenario->workloads) add(workload.name);
    for (const ServiceSettings& service : scenario->services) add(service.name);
  }
  return fmt::format("(-({}))", fmt::join(subjects, "|"));
}

void add_report(Outputs& outputs, std::string charts) {
  outputs.files.insert(outputs.files.end(), {"findings.json", "report.html", "architecture.svg"});
  outputs.groups.emplace_back("report.html");
  outputs.charts = std::move(charts);
}

void refuse_if_input(const std::string& path, const std::vector<std::string>& inputs) {
  for (const std::string& input : inputs) {
    if (!is_same_file(path, input)) continue;
    throw CannotWrite(path, "is in the way", "it is an input of this command",
                      "choose another --out, or use a copy of it");
  }
}

}  // namespace

Outputs outputs_of_run(const Scenario& scenario, const OptionalFiles& optional) {
  Outputs outputs{
      {"result.json", "scenario.json", "architecture.json", "timeseries.csv", "spacetime.json"},
      {"result.json", "findings.json", "report.html"}};
  std::vector<std::string>& files = outputs.files;
  if (optional.history) files.emplace_back("history.jsonl");
  if (optional.trace) files.insert(files.end(), {"messages.jsonl", "trace.json", "otlp.json"});
  if (optional.trace && !named_plugins().empty()) files.emplace_back("log.jsonl");
  if (optional.trials || optional.report) files.emplace_back("trials.json");  // the report reads it
  if (optional.trials) files.emplace_back("trials_timeseries.csv");
  if (!optional.report) return outputs;
  add_report(outputs,
             fmt::format("cost|expectations|promises|queue-length|utilisation|"
                         "workloads-(availability|latency)|(metric-.+|parts|size){0}|"
                         "((phases-)?(availability|latency|staleness|throughput)|consistency|"
                         "diverged-keys|latency-by-hop|latency-distribution|leaders|load|"
                         "key-versions|lost-write|shard-map|spacetime|"
                         "replication-lag|staleness-in-time){0}?",
                         chart_subjects({&scenario})));
  return outputs;
}

Outputs outputs_of_comparison(const std::vector<Scenario>& scenarios, bool report) {
  Outputs outputs{{"comparison.json"}};
  if (!report) return outputs;
  std::vector<const Scenario*> all;
  all.reserve(scenarios.size());
  for (const Scenario& scenario : scenarios) all.push_back(&scenario);
  add_report(outputs,
             fmt::format("architecture-[0-9]+|pacelc-(partition|else)|compare-metric-.+{0}|"
                         "(partition|phases-(availability|latency-p99|stale-fraction)|"
                         "compare-(availability|latency(-p99|-distribution)?|staleness|throughput)|"
                         "difference-(availability|cost-monthly|goodput|latency-p50|latency-p99|"
                         "lost-updates|outage-longest|stale-fraction)){0}?",
                         chart_subjects(all)));
  return outputs;
}

Outputs outputs_of_capacity(bool report) {
  if (!report) return {{"capacity.json"}, {"capacity.html"}};
  return {{"capacity.json", "capacity.html"}, {"capacity.html"}, "latency-throughput"};
}

Outputs outputs_of_explanation(bool report) {
  if (!report) return {{"explain.json"}, {"explain.html"}};
  return {{"explain.json", "explain.html"}, {"explain.html"}, "before-after"};
}

Outputs outputs_of_resilience(bool report) {
  if (!report) return {{"resilience.json"}, {"resilience.html"}};
  return {
      {"resilience.json", "resilience.html", "single-points.svg"}, {"resilience.html"}, "downtime"};
}

Outputs outputs_of_cap(bool report) {
  if (!report) return {{"cap.json"}, {"cap.json", "cap.html"}};
  return {
      {"cap.json", "cap.html"}, {"cap.json", "cap.html"}, "cap-(timelines|timeline-.+|trade-off)"};
}

Outputs outputs_of_sweep_report(const Scenario& scenario) {
  return {{"sweep.html", "findings.json"},
          {"sweep.html"},
          "(pareto|(heat|lines|tornado)-"
          "(availability|goodput|latency-p50|latency-p99|stale-fraction|monthly-cost|.+-of" +
              chart_subjects({&scenario}) + "))(-.+)?"};
}

void check_outputs(const std::string& folder, const Outputs& outputs,
                   const std::vector<std::string>& inputs) {
  std::set<std::string> names(outputs.files.begin(), outputs.files.end());
  names.insert(manifest_name);
  const Manifest manifest(folder);
  const std::regex chart(fmt::format(R"(({})\.(svg|vl\.json))", outputs.charts));
  std::error_code error;
  for (const auto& entry : std::filesystem::directory_iterator(folder, error)) {
    const std::string name = entry.path().filename();
    if (std::ranges::contains(outputs.groups, manifest.group_of(name))) {
      refuse_if_input(entry.path(), inputs);
    }
    if (!outputs.charts.empty() && std::regex_match(name, chart)) names.insert(name);
  }
  std::vector<std::string> foreign;
  for (const std::string& name : names) {
    const std::string path = std::filesystem::path(folder) / name;
    refuse_if_input(path, inputs);
    if (manifest.is_foreign(name)) foreign.push_back(path);
  }
  if (!foreign.empty()) refuse_foreign(foreign, move_or_choose);
  // Later checks may still refuse the command, so the folder is tried only if it looks closed.
  std::filesystem::path existing = std::filesystem::absolute(folder, error);
  while (existing.has_relative_path() && !exists(existing, error))
    existing = existing.parent_path();
  if (access((existing / ".").c_str(), W_OK) != 0) prepare_folder(folder);
}

void check_can_write(const std::string& path) {
  std::error_code error;
  const auto status = std::filesystem::symlink_status(path, error);
  const bool is_written_into = is_other(status) || is_symlink(status);
  const std::string folder = folder_of_file(path);
  if (std::filesystem::is_directory(path, error) || !std::filesystem::is_directory(folder, error))
    throw CannotWrite(path, "cannot be written", "it is no file in a folder that exists",
                      "choose another --out");
  if (!is_written_into) prepare_folder(folder);
}

bool is_replaceable(const std::string& path) {
  const std::filesystem::path file = regular_file_at(path);
  if (std::error_code error; file.empty() || is_empty(file, error)) return true;
  const Manifest manifest(file.parent_path());
  return manifest.group_of(file.filename()).empty() && manifest.owns(file.filename());
}

void check_output_file(const std::string& path, const std::vector<std::string>& inputs,
                       bool is_ours) {
  refuse_if_input(path, inputs);
  if (!is_ours && !is_replaceable(path)) refuse_foreign({path}, move_or_choose);
}

void list_output(const std::string& path, Progress& progress) {
  const std::filesystem::path file = regular_file_at(path);
  try {
    if (!file.empty()) Manifest(file.parent_path()).add(file.filename(), "", digest_of_file(file));
  } catch (const CannotWrite& error) {
    progress.warn(fmt::format("{}; a later command will not replace {}", error.what(), path));
  }
}

std::string regular_file_at(const std::string& path) {
  std::error_code error;
  const bool is_stream = (path.starts_with("/dev/") || path.starts_with("/proc/")) &&
                         std::filesystem::is_symlink(path, error);
  if (is_stream || !std::filesystem::is_regular_file(path, error)) return "";
  return std::filesystem::canonical(path, error);
}

bool is_same_file(const std::string& one, const std::string& other) {
  std::error_code error;
  return std::filesystem::is_regular_file(one, error) &&
         std::filesystem::equivalent(one, other, error);
}

}  // namespace faultline
