#include "sim/experiment/sweep/points.hpp"

#include <algorithm>
#include <cstdio>
#include <memory>
#include <thread>

#include <fmt/format.h>
#include <sys/mman.h>

#include "sim/experiment/jobs/jobs.hpp"
#include "sim/experiment/sweep/executors/runner.hpp"
#include "sim/experiment/trials/pilots.hpp"
#include "sim/scenario/json/strict.hpp"
#include "sim/scenario/reader/file_notes.hpp"

namespace faultline {
namespace {

constexpr std::uint64_t most_piloted = 5;  // of three by three: the corners and the middle
/// Points are read in so many parts, if they are many: a part is a percent on the bar.
constexpr std::uint64_t most_parts = 100;
constexpr std::uint64_t least_part = 200;  // takes longer than to start a process for it

/// What is wrong with some points: "points", their numbers, and "problems", what they have between
/// them: by its text each with the fields of a Problem, the "first" point that has it and how
/// "many" do. As JSON, since processes hand it on.
class Flaws {
 public:
  void add(std::uint64_t point, const std::vector<Problem>& problems) {
    found_["points"].push_back(point);
    for (const Problem& problem : problems) {
      add({{"file", problem.file},
           {"line", problem.line},
           {"column", problem.column},
           {"pointer", problem.pointer},
           {"message", problem.message},
           {"first", point},
           {"many", 1U}},
          problem.text());
    }
  }
  /// What a valid point has skipped or assumed in its files: "notes", with how many points have it.
  void add_note(const std::string& note, std::uint64_t points) {
    const auto before = found_["notes"].value(note, std::uint64_t{0});
    found_["notes"][note] = before + points;
  }
  /// Those of points behind these.
  void add(const Json& others) {
    for (const auto& [note, points] : others["notes"].items()) add_note(note, points);
    for (const Json& point : others["points"]) found_["points"].push_back(point);
    for (const auto& [text, flaw] : others["problems"].items()) add(flaw, text);
  }
  const Json& found() const { return found_; }

 private:
  void add(const Json& flaw, const std::string& text) {
    Json& known = found_["problems"][text];
    if (known.is_null()) {
      known = flaw;
    } else {
      known["many"] = known["many"].get<std::uint64_t>() + flaw["many"].get<std::uint64_t>();
    }
  }

  Json found_ = {
      {"points", Json::array()}, {"problems", Json::object()}, {"notes", Json::object()}};
};

/// Memory in which a process leaves something for the one that has started it.
class Handover {
 public:
  void leave(const Json& json) const {
    const std::string text = json.dump();
    if (memory_) std::fwrite(text.data(), 1, text.size(), memory_.get());
  }
  /// Discarded if nothing was left, or not all of it.
  Json take() const {
    if (!memory_) return Json::value_t::discarded;
    std::fseek(memory_.get(), 0, SEEK_END);
    std::string text(static_cast<std::size_t>(std::max(0L, std::ftell(memory_.get()))), '\0');
    std::rewind(memory_.get());
    text.resize(std::fread(text.data(), 1, text.size(), memory_.get()));
    return parse_or_discard(text);
  }

 private:
  struct Close {
    void operator()(std::FILE* file) const { std::fclose(file); }
  };
  std::unique_ptr<std::FILE, Close> memory_{fdopen(memfd_create("handover", MFD_CLOEXEC), "w+")};
};

/// Of the points from `first` to `last`.
Flaws flaws_among(std::uint64_t first, std::uint64_t last, const SweepPlan& plan,
                  const PointChecks& checks) {
  Flaws flaws;
  for (std::uint64_t point = first; point <= last; ++point) {
    try {
      for (const std::string& note : file_notes(plan.scenario(point))) flaws.add_note(note, 1);
    } catch (const BadInput& error) {
      std::vector<Problem> problems;
      for (const Problem& problem : error.problems()) {
        problems.push_back(checks.locate(plan.problem(problem, point)));
        problems.back().pointer = problem.pointer;
      }
      flaws.add(point, problems);
    }
  }
  return flaws;
}

/// Reads the points on all processors that there are: to read one takes 0.1 ms, and there may be a
/// million.
Flaws flaws_of(const SweepPlan& plan, const PointChecks& checks, Progress& progress) {
  const std::uint64_t size = std::max(least_part, (plan.points() - 1) / most_parts + 1);
  const std::uint64_t parts = (plan.points() - 1) / size + 1;
  const auto read = [&](std::uint64_t part) {
    return flaws_among(part * size + 1, std::min((part + 1) * size, plan.points()), plan, checks);
  };
  const std::vector<Handover> found(parts);
  const auto bar = progress.stage(fmt::format("{}, validating points", plan.base().name));
  std::uint64_t begun = 0;
  std::uint64_t ended = 0;
  run_in_processes({std::max(std::thread::hardware_concurrency(), 1U),
                    [&]() -> std::optional<std::uint64_t> {
                      if (begun == parts) return std::nullopt;
                      return begun++;
                    },
                    [&](std::uint64_t part) {
                      found[part].leave(read(part).found());
                      return exit_ok;
                    },
                    [&](std::uint64_t, const ProcessEnd&) {
                      bar->show(static_cast<double>(++ended) / static_cast<double>(parts));
                      return true;
                    }},
                   progress);
  Flaws all;
  for (std::uint64_t part = 0; part < parts; ++part) {
    const Json there = found[part].take();
    // What a process could not find, or not leave, is found here.
    all.add(there.is_discarded() ? read(part).found() : there);
  }
  return all;
}

/// "[point 4: read_quorum=4]"
std::string who_has(const Json& flaw, const SweepPlan& plan) {
  const auto first = flaw["first"].get<std::uint64_t>();
  const auto many = flaw["many"].get<std::uint64_t>();
  return fmt::format(" [{}point {}: {}]", many > 1 ? fmt::format("{} points, first ", many) : "",
                     first, plan.words(first));
}

void warn_of_notes(const Json& notes, const SweepPlan& plan, Progress& progress) {
  constexpr std::size_t max_listed = 10;
  std::size_t listed = 0;
  for (const auto& [note, points] : notes.items()) {
    if (listed++ == max_listed) {
      return progress.warn(
          fmt::format("{} more notes on files (faultline validate --set ... shows "
                      "those of a point)",
                      notes.size() - max_listed));
    }
    const auto many = points.get<std::uint64_t>();
    progress.warn(many == plan.points()
                      ? note
                      : fmt::format("{} [{} of {} points]", note, many, plan.points()));
  }
}

}  // namespace

std::set<std::uint64_t> invalid_points(const SweepPlan& plan, const PointChecks& checks,
                                       Progress& progress) {
  const Flaws flaws = flaws_of(plan, checks, progress);
  const auto invalid = flaws.found()["points"].get<std::set<std::uint64_t>>();
  const bool none_left = invalid.size() == plan.points();
  if (invalid.empty() || (checks.skip_invalid && !none_left)) {
    warn_of_notes(flaws.found()["notes"], plan, progress);
    return invalid;
  }
  std::vector<Problem> problems;
  for (const Json& flaw : flaws.found()["problems"]) {
    if (problems.size() == most_problems) break;
    problems.push_back({flaw["file"], flaw["line"], flaw["column"], flaw["pointer"],
                        flaw["message"].get<std::string>() + who_has(flaw, plan)});
  }
  problems.push_back(
      {checks.scenario, 0, 0, "",
       none_left
           ? std::string("no point is a valid scenario (fix the errors "
                         "above)")
           : fmt::format("{} of {} points are not valid scenarios (--skip-invalid skips them)",
                         invalid.size(), plan.points())});
  throw BadInput(std::move(problems));
}

namespace {

/// Spread evenly over the plan, the first and the last among them.
std::set<std::uint64_t> piloted_points(const SweepPlan& plan,
                                       const std::set<std::uint64_t>& left_out) {
  std::set<std::uint64_t> chosen;
  const std::uint64_t wanted = std::min(plan.points(), most_piloted);
  for (std::uint64_t i = 0; i < wanted; ++i) {
    const double place = static_cast<double>(i) / static_cast<double>(std::max(wanted, 2UL) - 1);
    auto point = 1 + static_cast<std::uint64_t>(place * static_cast<double>(plan.points() - 1));
    while (left_out.count(point) > 0) point = point % plan.points() + 1;
    chosen.insert(point);
  }
  return chosen;
}

/// The longest time until a workload of the scenario has settled.
double longest_in(const Scenario& scenario) {
  double longest = 0;
  for (const auto& [name, end] : scenario.warmup_detection["workloads"].items()) {
    longest = std::max(longest, end.get<double>());
  }
  return longest;
}

int find_common_warmup(SweepPlan& plan, const SweepRunOptions& options,
                       const std::set<std::uint64_t>& left_out, Progress& progress) {
  std::vector<Scenario> scenarios;
  std::vector<std::string> names;
  for (const std::uint64_t point : piloted_points(plan, left_out)) {
    Scenario scenario = plan.scenario(point);
    if (!scenario.detect_warmup) continue;  // a warm-up of its own
    scenarios.push_back(std::move(scenario));
    names.push_back(fmt::format("point {} ({})", point, plan.words(point)));
  }
  // Pilots are few, and run here whoever runs the sweep.
  const std::int64_t jobs =
      options.executor.name == "local" ? options.jobs : std::thread::hardware_concurrency();
  const int status =
      find_warmups(scenarios, names, std::max<std::int64_t>(jobs, 1), true, progress);
  if (status != exit_ok || scenarios.empty()) return status;
  const auto longest = std::max_element(
      scenarios.begin(), scenarios.end(),
      [](const Scenario& a, const Scenario& b) { return longest_in(a) < longest_in(b); });
  Json detection = longest->warmup_detection;
  detection.erase("common");
  detection["points"] = scenarios.size();
  plan.set_warmup({longest->warmup, std::move(detection)});
  return status;
}

}  // namespace

int settle_points(SweepPlan& plan, const SweepRunOptions& options, const PointChecks& checks,
                  const Registry& registry, Progress& progress, std::set<std::uint64_t>& left_out) {
  if (plan.wants_warmup() && options.resume) plan.take_warmup(load_plan(options.out, registry));
  left_out = invalid_points(plan, checks, progress);
  if (!plan.wants_warmup()) return exit_ok;
  if (const int status = find_common_warmup(plan, options, left_out, progress); status != exit_ok) {
    return status;
  }
  left_out = invalid_points(plan, checks, progress);  // some may be shorter than their warm-up
  return exit_ok;
}

}  // namespace faultline
