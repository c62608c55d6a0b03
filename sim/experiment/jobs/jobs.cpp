#include "sim/experiment/jobs/jobs.hpp"

#include <atomic>
#include <cerrno>
#include <csignal>
#include <cstring>
#include <iostream>
#include <map>

#include <fmt/format.h>
#include <poll.h>
#include <sys/prctl.h>
#include <sys/syscall.h>
#include <sys/wait.h>
#include <unistd.h>

#include "sim/engine/platform_file.hpp"
#include "sim/experiment/jobs/among_processes.hpp"
#include "sim/experiment/jobs/watchdog.hpp"
#include "sim/run/result/write.hpp"

namespace faultline {
namespace {

std::atomic<bool>& something_lost() {
  static const AmongProcesses<std::atomic<bool>> lost;
  return *lost;
}

}  // namespace

bool all_written() { return !something_lost(); }

bool try_to_write(const std::function<void()>& write, Progress& progress) {
  try {
    write();
    return true;
  } catch (const CannotWrite& error) {
    if (!something_lost().exchange(true)) progress.warn(error.what());
    return false;
  }
}

pid_t start_child(const std::function<int()>& work, Progress& progress) {
  something_lost();  // to be shared, it must be there before
  share_watchdog();
  std::cout.flush();
  std::cerr.flush();
  const pid_t child = fork();
  if (child < 0) progress.warn("faultline: cannot start a process for the run");
  if (child != 0) return child;
  prctl(PR_SET_PDEATHSIG, SIGKILL);  // nobody waits for the result of who is gone
  int status = exit_internal;
  try {
    if (!try_to_write([&] { status = work(); }, progress)) status = exit_bad_input;
  } catch (const MissingRoute& error) {
    progress.warn(error.what());
    status = exit_bad_input;
  } catch (const std::exception& error) {
    stop_if_exhausted();
    progress.warn(fmt::format("faultline: internal error: {}", error.what()));
  }
  std::cout.flush();
  std::fflush(nullptr);
  _exit(status);  // the parent's files and handlers are not this process's to close
}

namespace {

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

}  // namespace

int status_of_child(pid_t child, Progress& progress, const std::function<void()>& waiting) {
  if (child < 0) return exit_internal;
  if (waiting) wait_for_end(child, waiting);
  int status = 0;
  pid_t ended = 0;
  while ((ended = waitpid(child, &status, 0)) < 0 && errno == EINTR) {
  }
  if (ended < 0) return exit_internal;
  if (WIFEXITED(status) && WEXITSTATUS(status) == exit_bad_input) report_limit(progress);
  if (WIFEXITED(status)) return WEXITSTATUS(status);
  progress.warn(
      fmt::format("faultline: internal error: the run ended by signal {}", WTERMSIG(status)));
  return exit_internal;
}

int in_child(const std::function<int()>& work, Progress& progress,
             const std::function<void()>& waiting) {
  return status_of_child(start_child(work, progress), progress, waiting);
}

void run_in_processes(const ProcessPool& pool, Progress& progress) {
  std::map<pid_t, std::uint64_t> running;
  bool going = true;
  const auto fill = [&] {
    while (going && running.size() < pool.at_once) {
      const auto next = pool.next();
      if (!next) return;
      const pid_t child = start_child([&] { return pool.work(*next); }, progress);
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
    if (end.status == exit_bad_input) report_limit(progress);
    // The next begins before anything is made of this one: collecting keeps no processor idle.
    if (end.status <= exit_unmet) fill();
    going &= pool.ended(number, end);
  }
}

std::string words_of(const ProcessEnd& end) {
  if (end.signal != 0) {
    return fmt::format("ended by signal {} ({})", end.signal, strsignal(end.signal));
  }
  return "an internal error";
}

}  // namespace faultline
