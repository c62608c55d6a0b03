#include "tools/python/watchdog.hpp"

#include <array>
#include <csignal>
#include <string>
#include <thread>
#include <utility>

#include <Python.h>
#include <fcntl.h>

#include "sim/experiment/jobs/model_failure.hpp"

namespace faultline::python {
namespace {

constexpr timespec tick{0, 100'000'000};
constexpr int max_ticks = 20;

void on_tick(int signal) {
  if (!in_script || ++ticks_in_instant < max_ticks) return;
  PyErr_SetInterruptEx(signal);
  if (ticks_in_instant < 2 * max_ticks) return;
  // Compiled code, such as sum(), runs no handler of Python's. This is not safe, but ends the run.
  if (PyFrameObject* const frame = PyEval_GetFrame()) {
    fail_model(std::string(PyUnicode_AsUTF8(PyFrame_GetCode(frame)->co_filename)) + ":" +
               std::to_string(PyFrame_GetLineNumber(frame)) +
               ": a call did not return in 4 s (give it less work)");
  }
}

/// A thread that only waits for a core on a busy machine is not asleep.
bool is_main_thread_asleep() {
  std::array<char, 64> buffer{};
  const int file = open("/proc/self/stat", O_RDONLY | O_CLOEXEC);
  const bool has_read = read(file, buffer.data(), buffer.size() - 1) > 0;
  close(file);
  return has_read && std::string_view(buffer.data()).find(") S ") != std::string_view::npos;
}

/// A timer on the wall clock would also interrupt the system calls of the program itself.
void watch_for_blocking(pthread_t main_thread) {
  while (true) {
    nanosleep(&tick, nullptr);
    if (in_script && is_main_thread_asleep() && in_script) pthread_kill(main_thread, SIGRTMIN + 1);
  }
}

}  // namespace

void start_watchdog() {
  static pid_t watched = 0;  // a fork inherits neither timer nor thread
  if (std::exchange(watched, getpid()) == getpid()) return;
  ticks_in_instant = 0;
  std::signal(SIGRTMIN, on_tick);
  sigevent event{{}, SIGRTMIN, SIGEV_SIGNAL, {}};
  const itimerspec period{tick, tick};
  if (timer_t timer{}; timer_create(CLOCK_THREAD_CPUTIME_ID, &event, &timer) == 0)
    timer_settime(timer, 0, &period, nullptr);

  struct sigaction action {};  // without SA_RESTART, so that the blocked call returns
  action.sa_handler = on_tick;
  sigfillset(&action.sa_mask);
  sigset_t before;
  pthread_sigmask(SIG_SETMASK, &action.sa_mask, &before);  // the thread takes no signals
  std::thread(watch_for_blocking, pthread_self()).detach();
  pthread_sigmask(SIG_SETMASK, &before, nullptr);
  sigemptyset(&action.sa_mask);
  sigaction(SIGRTMIN + 1, &action, nullptr);
}

}  // namespace faultline::python
