#include "sim/experiment/jobs/jobs.hpp"

#include <algorithm>
#include <atomic>
#include <cerrno>
#include <csignal>
#include <cstdlib>
#include <cstring>
#include <filesystem>
#include <fstream>
#include <functional>
#include <iostream>
#include <map>
#include <new>
#include <set>
#include <thread>
#include <utility>

#include <fmt/format.h>
#include <poll.h>
#include <sys/mman.h>
#include <sys/prctl.h>
#include <sys/syscall.h>
#include <sys/wait.h>
#include <unistd.h>

#include "sim/experiment/jobs/command.hpp"
#include "sim/run/result/write.hpp"
#include "sim/run/tracing/spacetime.hpp"
#include "sim/run/tracing/trace_files.hpp"

#include "tools/faultline/summary.hpp"
#include "tools/faultline/terminal.hpp"

namespace faultline {
namespace {

/// A value that this process shares with those that it starts afterwards.
template <class T>
class AmongProcesses {
 public:
  AmongProcesses() {
    void* memory =
        mmap(nullptr, sizeof(T), PROT_READ | PROT_WRITE, MAP_SHARED | MAP_ANONYMOUS, -1, 0);
    if (memory == MAP_FAILED) throw std::bad_alloc();
    value_ = new (memory) T();
  }
  ~AmongProcesses() { munmap(value_, sizeof(T)); }
  AmongProcesses(const AmongProcesses&) = delete;
  AmongProcesses& operator=(const AmongProcesses&) = delete;
  T& operator*() const { return *value_; }

 private:
  T* value_;
};
using SharedShare = AmongProcesses<std::atomic<double>>;

std::atomic<bool>& something_lost() {
  static const AmongProcesses<std::atomic<bool>> lost;
  return *lost;
}

}  // namespace

bool all_written() { return !something_lost(); }

bool try_to_write(const std::function<void()>& write) {
  try {
    write();
    return true;
  } catch (const CannotWrite& error) {
    if (!something_lost().exchange(true)) fmt::print(stderr, "{}\n", error.what());
    return false;
  }
}

namespace {

/// Starts `work` in a child process. -1 if that cannot be done, with a line on standard error.
pid_t start_child(const std::function<int()>& work) {
  something_lost();  // to be shared, it must be there before
  std::cout.flush();
  std::cerr.flush();
  const pid_t child = fork();
  if (child < 0) fmt::print(stderr, "faultline: cannot start a process for the run\n");
  if (child != 0) return child;
  prctl(PR_SET_PDEATHSIG, SIGKILL);  // nobody waits for the result of who is gone
  int status = exit_internal;
  try {
    if (!try_to_write([&] { status = work(); })) status = exit_bad_input;
  } catch (const std::exception& error) {
    fmt::print(stderr, "faultline: internal fault: {}\n", error.what());
  }
  std::cout.flush();
  std::fflush(nullptr);
  _exit(status);  // the parent's files and handlers are not this process's to close
}

void say_signal(int signal) {
  fmt::print(stderr, "faultline: internal fault: the run ended by signal {}\n", signal);
}

/// Calls `waiting` now and then until a child has ended.
void wait_for_end(pid_t child, const std::function<void()>& waiting) {
  constexpr int between_calls = 30;  // milliseconds
  // glibc 2.36 declares pidfd_open() in a way that C++ cannot link.
  const int watched = static_cast<int>(syscall(SYS_pidfd_open, child, 0));
  if (watched < 0) return;  // a kernel without it: waitpid waits, nothing is shown meanwhile
  pollfd ended{watched, POLLIN, 0};
  do {
    waiting();
  } while (poll(&ended, 1, between_calls) <= 0);
  close(watched);
}

/// Waits for a child and returns its exit status; one that dies of a signal counts as an internal
/// fault, with a line on standard error. `waiting`, if given, is called now and then until then.
int status_of_child(pid_t child, const std::function<void()>& waiting) {
  if (child < 0) return exit_internal;
  if (waiting) wait_for_end(child, waiting);
  int status = 0;
  pid_t ended = 0;
  while ((ended = waitpid(child, &status, 0)) < 0 && errno == EINTR) {
  }
  if (ended < 0) return exit_internal;
  if (WIFEXITED(status)) return WEXITSTATUS(status);
  say_signal(WTERMSIG(status));
  return exit_internal;
}

}  // namespace

int in_child(const std::function<int()>& work, const std::function<void()>& waiting) {
  return status_of_child(start_child(work), waiting);
}

namespace {

/// What there is to film after a run, from its result, if that is there.
std::optional<Violation> violation_in(const std::string& folder) {
  std::ifstream in(folder + "/result.json");
  return in ? first_violation(Json::parse(in)) : std::nullopt;
}

/// The program of the report, beside the folder of this one: PREFIX/bin and PREFIX/share when
/// installed, and the same two in a build tree.
std::string report_program() {
  if (const char* named = std::getenv("FAULTLINE_REPORT")) return named;
  const auto self = std::filesystem::read_symlink("/proc/self/exe");
  return self.parent_path().parent_path() / "share/faultline/report/report.mjs";
}

/// What node ends with if it cannot even load the program: it is too old, or packages are missing.
constexpr int node_failed = 1;

/// Becomes the program that draws. Returns only if it cannot be started.
int become_report(std::vector<std::string> words) {
  std::vector<char*> argv;
  for (std::string& word : words) argv.push_back(word.data());
  argv.push_back(nullptr);
  execvp(argv.front(), argv.data());
  return node_failed;
}

bool call_report(const std::vector<std::string>& arguments) {
  if (!all_written()) return false;  // there is no room for a report either
  const std::string program = report_program();
  const auto cannot = [](const std::string& why) {
    fmt::print(stderr, "the report was not drawn: {}\n", why);
    return false;
  };
  if (!std::filesystem::exists(program)) {
    return cannot(fmt::format("there is no {} (install faultline again)", program));
  }
  if (!has_command("node")) {
    return cannot("there is no node (install version 18 or later; faultline report draws it then)");
  }
  std::vector<std::string> words{"node", program};
  words.insert(words.end(), arguments.begin(), arguments.end());
  const int status = in_child([&] { return become_report(words); }, {});
  if (status == node_failed) {
    return cannot("node cannot run its program (version 18 or later can; tools/setup installs it)");
  }
  if (status != exit_ok) throw NotDrawn{status};
  return true;
}

}  // namespace

namespace {

void say_what_trace_lacks(const Run& run) {
  const std::string lacking = lacking_in_trace(run);
  if (!lacking.empty()) fmt::print(stderr, "--trace: {}\n", lacking);
}

/// Films the first violation in a result directory, if there is one, in a second run.
int film_into(const Scenario& scenario, const std::string& folder) {
  const auto violation = violation_in(folder);
  if (!violation) return exit_ok;
  return in_child(
      [&] {
        Run run(scenario, violation->film);
        run.simulate();
        try_to_write([&] { write_spacetime(run, *violation, folder); });
        return exit_ok;
      },
      {});
}

}  // namespace

int run_into(const Scenario& scenario, const std::string& folder, RunFiles files) {
  prepare_folder(folder);
  const SharedShare share;
  terminal::Progress bar(scenario.name);
  const int status = in_child(
      [&] {
        Run run(scenario,
                files == RunFiles::messages ? std::optional(FilmSettings{}) : std::nullopt);
        run.simulate([&](double done) { *share = done; });
        const Analysis analysis = analyse(run);
        if (files == RunFiles::figures) {
          write_json(folder + "/result.json", analysis.result);
        } else {
          try_to_write([&] { write_result(run, analysis, folder); });
          say_what_trace_lacks(run);
        }
        if (!std::filesystem::exists(folder + "/result.json")) {
          fmt::print("{}", run_summary(analysis.result));  // or nobody would ever see it
          return exit_bad_input;
        }
        return analysis.expectations_met ? exit_ok : exit_unmet;
      },
      [&] { bar.show(*share); });
  if (status > exit_unmet || files == RunFiles::figures) return status;
  const int filmed = film_into(scenario, folder);
  return filmed == exit_ok ? status : filmed;
}

void run_in_processes(const ProcessPool& pool) {
  std::map<pid_t, std::uint64_t> running;
  bool going = true;
  const auto fill = [&] {
    while (going && running.size() < pool.at_once) {
      const auto next = pool.next();
      if (!next) return;
      const pid_t child = start_child([&] { return pool.work(*next); });
      if (child > 0) running[child] = *next;
      if (child < 0) going = pool.ended(*next, {exit_internal, 0});
    }
  };
  while (true) {
    fill();
    if (running.empty()) return;
    int status = 0;
    const pid_t child = waitpid(-1, &status, 0);  // whichever ends first
    if (child < 0 && errno == EINTR) continue;
    if (child < 0) throw std::runtime_error("cannot wait for the runs");
    const auto found = running.find(child);
    if (found == running.end()) continue;  // was there before this program was
    const std::uint64_t number = found->second;
    running.erase(found);
    const bool killed = WIFSIGNALED(status);
    const ProcessEnd end =
        killed ? ProcessEnd{exit_internal, WTERMSIG(status)} : ProcessEnd{WEXITSTATUS(status), 0};
    // The next begins before anything is made of this one: collecting keeps no processor idle.
    if (end.status <= exit_unmet) fill();
    going &= pool.ended(number, end);
  }
}

std::optional<double> seconds_of_run(const Scenario& scenario) {
  constexpr auto patience = std::chrono::seconds(2);
  const SharedShare share;
  const auto begun = std::chrono::steady_clock::now();
  const auto passed = [&] { return std::chrono::steady_clock::now() - begun; };
  const pid_t child = start_child([&] {
    Scenario timed = scenario;
    timed.detect_warmup = false;  // which is still to be found, and changes no time
    Run run(timed);
    run.simulate([&](double done) { *share = done; });
    analyse(run);
    *share = 1;
    return exit_ok;
  });
  if (child < 0) return std::nullopt;
  int status = 0;
  while (waitpid(child, &status, WNOHANG) == 0) {
    if (passed() > patience) {
      kill(child, SIGKILL);
      while (waitpid(child, &status, 0) < 0 && errno == EINTR) {
      }
      break;
    }
    std::this_thread::sleep_for(std::chrono::milliseconds(1));
  }
  const double done = *share;
  if (done <= 0) return std::nullopt;
  return std::chrono::duration<double>(passed()).count() / done;
}

std::string words_of(const ProcessEnd& end) {
  if (end.signal != 0) {
    return fmt::format("ended by signal {} ({})", end.signal, strsignal(end.signal));
  }
  return "an internal fault";
}

namespace {

int work_on(const TrialJob& job) {
  return simulate_trial(job, say_what_trace_lacks) ? exit_ok : exit_unmet;
}

}  // namespace

int settle_result(TrialJob job, std::uint64_t seed) {
  if (job.seed != seed) {
    job.seed = seed;
    job.file.clear();
    job.series.clear();
    if (const int status = in_child([&] { return work_on(job); }, {}); status > exit_unmet) {
      return status;
    }
  }
  return film_into(with_seed(*job.scenario, job.seed), job.folder);
}

TrialsEnd run_trials(const std::vector<TrialJob>& jobs, std::size_t at_once,
                     const std::function<void(std::size_t)>& finished) {
  TrialsEnd all;
  std::map<const Scenario*, std::size_t> lost;
  std::map<const Scenario*, std::size_t> left;
  std::size_t next = 0;
  run_in_processes({at_once,
                    [&]() -> std::optional<std::uint64_t> {
                      if (next == jobs.size()) return std::nullopt;
                      return next++;
                    },
                    [&](std::uint64_t number) { return work_on(jobs[number]); },
                    [&](std::uint64_t number, const ProcessEnd& end) {
                      const Scenario* const scenario = jobs[number].scenario;
                      all.status = std::max(all.status, end.status);
                      if (end.status == exit_internal) {
                        all.lost[number] = end;
                        ++lost[scenario];
                      } else if (std::filesystem::exists(jobs[number].file)) {
                        all.left.insert(number);
                        ++left[scenario];
                        finished(all.left.size());
                        return true;
                      }
                      // No room for what trials measure; or what strikes most of them and would
                      // strike the others.
                      all.complete &=
                          end.status == exit_internal && lost[scenario] <= left[scenario] + at_once;
                      return all.complete;
                    }});
  return all;
}

namespace {

/// The exit status that a result deserves by a check, of whichever service.
int status_by(const std::string& claim, const Json& checks) {
  int status = exit_bad_input;
  for (const auto& [name, check] : checks.items()) {
    if (name != claim && !name.starts_with(claim + " ")) continue;
    const auto& verdict = check["verdict"].get_ref<const std::string&>();
    if (verdict == "invalid") return exit_unmet;
    if (verdict == "unknown") status = exit_undecided;
    if (verdict == "valid" && status == exit_bad_input) status = exit_ok;
  }
  return status;
}

}  // namespace

std::vector<int> judge_runs(const std::vector<const Scenario*>& scenarios,
                            const std::string& claim) {
  std::vector<pid_t> children;
  for (const Scenario* scenario : scenarios) {
    children.push_back(start_child([&] {
      Run run(*scenario, std::nullopt);
      run.simulate();
      return status_by(claim, analyse(run).result["checks"]);
    }));
  }
  std::vector<int> statuses;
  for (const pid_t child : children) statuses.push_back(status_of_child(child, {}));
  return statuses;
}

bool draw_report(const std::vector<std::string>& folders) { return call_report(folders); }

bool draw_verdict(const std::string& folder) { return call_report({"--verdict", folder}); }

bool draw_sweep(const std::string& folder) { return call_report({"--sweep", folder}); }

bool draw_comparison(const std::string& out, const std::vector<std::string>& folders) {
  std::vector<std::string> arguments{"--compare", out};
  arguments.insert(arguments.end(), folders.begin(), folders.end());
  return call_report(arguments);
}

}  // namespace faultline
