#include "sim/run/result/write.hpp"

#include <algorithm>
#include <cerrno>
#include <cstring>
#include <filesystem>
#include <fstream>
#include <iterator>
#include <optional>
#include <sstream>
#include <string_view>
#include <vector>

#include <fmt/format.h>
#include <fmt/ostream.h>

#include "sim/check/history/jsonl.hpp"
#include "sim/run/result/architecture.hpp"
#include "sim/run/tracing/trace_files.hpp"

namespace faultline {
namespace fs = std::filesystem;

namespace {

[[noreturn]] void refuse_to_write(const std::string& path, const std::string& why) {
  throw CannotWrite(
      path, "cannot be written", why,
      "free some space, or choose another place with --out (TMPDIR for temporary files)");
}

}  // namespace

CannotWrite::CannotWrite(const std::string& place, std::string_view what, std::string why,
                         std::string_view remedy)
    : std::runtime_error(fmt::format("{}: {}: {} ({})", place, what, why, remedy)),
      why_(std::move(why)) {}

void prepare_folder(const std::string& folder) {
  std::error_code error;
  fs::create_directories(folder, error);
  if (error || !fs::is_directory(folder)) {
    throw CannotWrite(folder, "cannot create the result folder",
                      error ? error.message() : "a file has that name",
                      "choose another with --out");
  }
  // Permissions alone do not tell (read-only mounts, full disks): try.
  const std::string trial = folder + "/.trial";
  std::ofstream out(trial);
  out << "something";
  out.close();
  const int why = errno;
  fs::remove(trial, error);
  if (!out) refuse_to_write(folder, std::strerror(why));
}

bool holds_result(const std::string& folder) {
  std::error_code error;
  for (const char* name : {"/result.json", "/history.jsonl", "/timeseries.csv", "/trials.json"}) {
    if (fs::exists(folder + name, error)) return true;
  }
  return false;
}

void write_file(const std::string& path, const std::function<void(std::ostream&)>& write) {
  // A rename would replace a device, a pipe or a link, such as /dev/null or /dev/stdout.
  std::error_code absent;
  if (const auto status = fs::symlink_status(path, absent);
      fs::is_other(status) || fs::is_symlink(status)) {
    std::ofstream direct(path, std::ios::binary);
    if (direct) write(direct);
    direct.close();
    if (!direct) refuse_to_write(path, std::strerror(errno));
    return;
  }
  const std::string beside = path + ".partial";
  std::ofstream out(beside, std::ios::binary | std::ios::trunc);
  if (out) write(out);
  out.close();
  std::error_code error;
  if (out) fs::rename(beside, path, error);
  if (!out || error) {
    const std::string why = error ? error.message() : std::strerror(errno);
    fs::remove(beside, error);
    refuse_to_write(path, why);
  }
}

void write_json(const std::string& path, const Json& json) {
  write_file(path, [&](std::ostream& out) {
    out << json.dump(1, ' ', false, Json::error_handler_t::replace) << '\n';
  });
}

namespace {

void write_messages(const Run& run, std::ostream& out) {
  for (const FilmedMessage& message : run.film()->messages()) {
    const auto name = [&](EndpointId id) { return run.world().endpoint(id).name(); };
    fmt::print(out, R"({{"name":"{}","from":"{}","to":"{}","key":{},"sent":{},"received":{}}})",
               message.name, name(message.from), name(message.to), message.key,
               message.sent.time_since_epoch().count(),
               message.received == never
                   ? "null"
                   : fmt::format("{}", message.received.time_since_epoch().count()));
    out << '\n';
  }
}

}  // namespace

std::string lacking_in_trace(const Run& run) {
  if (run.film() == nullptr || run.film()->dropped() == 0) return "";
  const std::size_t filmed = run.film()->messages().size();
  return fmt::format(
      "the trace has the first {} messages and lacks {} (shorten the run, for example with --set "
      "/duration=10s)",
      filmed, run.film()->dropped());
}

namespace {

/// Removes what an earlier run has left. Of the charts there these are what its report shows.
void forget_result(const fs::path& folder) {
  std::vector<std::string> files{"result.json",    "scenario.json",         "history.jsonl",
                                 "timeseries.csv", "messages.jsonl",        "trace.json",
                                 "otlp.json",      "spacetime.json",        "trials.json",
                                 "report.html",    "trials_timeseries.csv", "architecture.json",
                                 "findings.json"};
  std::ifstream in(folder / "report.html", std::ios::binary);
  const std::string report(std::istreambuf_iterator<char>(in), {});
  constexpr std::string_view chart = "<figure id=\"";
  for (std::size_t at = report.find(chart); at != report.npos; at = report.find(chart, at)) {
    at += chart.size();
    const std::string name = report.substr(at, report.find('"', at) - at);
    files.insert(files.end(), {name + ".vl.json", name + ".svg"});
  }
  std::error_code error;
  for (const fs::path file : files) fs::remove(folder / file.filename(), error);
}

}  // namespace

double history_file_size(const Run& run) {
  constexpr std::size_t samples = 1000;
  const RunHistory& history = run.history();
  const std::size_t size = history.operations.size();
  if (size == 0) return 0;
  RunHistory sample;
  sample.workloads = history.workloads;
  sample.regions = history.regions;
  for (std::size_t i = 0; i < samples; ++i) {
    const Operation operation = history.operations[size * i / samples];
    sample.operations.push_back(operation);
    sample.set_siblings(sample.operations.back(), history.siblings(operation));
  }
  std::ostringstream text;
  write_history(sample, text);
  return static_cast<double>(text.view().size()) / samples * static_cast<double>(size);
}

void write_result(const Run& run, const Analysis& analysis, const std::string& folder,
                  bool history) {
  if (holds_result(folder)) forget_result(folder);
  std::optional<CannotWrite> first_lost;
  const auto keep = [&](const std::string& name, const auto& write, const auto& content) {
    try {
      write(folder + "/" + name, content);
    } catch (const CannotWrite& error) {
      if (!first_lost) first_lost = error;
    }
  };
  // What matters most comes first, in case that there is no room for the others.
  keep("result.json", write_json, analysis.result);
  keep("scenario.json", write_json, run.scenario().as_run);
  keep("architecture.json", write_json, architecture_of(run.scenario()));
  keep("timeseries.csv", write_file,
       [&](std::ostream& out) { write_series(analysis.series, out); });
  if (history) {
    keep("history.jsonl", write_file,
         [&](std::ostream& out) { write_history(run.history(), out); });
  }
  if (run.film() != nullptr) {
    keep("messages.jsonl", write_file, [&](std::ostream& out) { write_messages(run, out); });
    keep("trace.json", write_file, [&](std::ostream& out) { write_chrome_trace(run, out); });
    keep("otlp.json", write_file, [&](std::ostream& out) { write_otlp(run, out); });
  }
  if (first_lost) throw CannotWrite(*first_lost);
}

}  // namespace faultline
