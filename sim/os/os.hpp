// What differs between Linux and WebAssembly: processes, timers and the terminal. The folders
// linux/ and web/ implement the headers here. web/ also supplies the POSIX calls that Emscripten
// lacks, such as waitpid() and execvp().
#pragma once

#include <charconv>
#include <chrono>
#include <functional>
#include <stdexcept>
#include <string>

#include <sys/types.h>

namespace faultline::os {

class NeedsNative : public std::runtime_error {
 public:
  explicit NeedsNative(const std::string& feature)
      : std::runtime_error(feature + ": needs the native program (install faultline for Linux)") {}
};

#ifndef __EMSCRIPTEN__

inline constexpr bool is_native = true;

/// Throws NeedsNative in WebAssembly, where the code after the call is not linked.
inline void require_native(const std::string& /*feature*/) {}

#else

inline constexpr bool is_native = false;

[[noreturn]] inline void require_native(const std::string& feature) { throw NeedsNative(feature); }

#endif

/// Calls `handler` after each `period` of CPU time. It must be safe in a signal handler.
void start_timer(std::chrono::microseconds period, void (*handler)(int signal));

/// Runs `work` in a copy of this process, which exits with its result. Returns the ID for
/// waitpid(), or -1. In WebAssembly the copy runs to its end first, so it calls `show_progress` in
/// its parent's place whenever its timer fires.
pid_t start_process(const std::function<int()>& work,
                    const std::function<void()>& show_progress = {});

/// Zeroed memory that is shared with the processes started later. Throws std::bad_alloc.
void* map_shared(std::size_t size);
void unmap_shared(void* memory, std::size_t size);

std::string program_path();
/// Whether execvp() would find a program.
bool can_execute(const std::string& name);

using StreamWriter = ssize_t (*)(void* state, const char* data, std::size_t size);
/// From now on, `writer` gets what C and C++ streams print to standard output or standard error. It
/// passes the text on with write().
void intercept_stream(int descriptor, StreamWriter writer, void* state);

/// std::from_chars(), which libc++ 19 has only for integers.
std::from_chars_result from_chars(const char* first, const char* last, double& value);

}  // namespace faultline::os
