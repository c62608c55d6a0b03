// Runs the coroutine that its argument names, and prints "done". See check.py.
#include <cstdio>
#include <string>

#include "sim/core/task.hpp"

using faultline::Task;

/// An argument whose move the optimiser cannot see through.
struct Opaque {
  Opaque() = default;
  Opaque(Opaque&&) noexcept { std::fflush(stdout); }
};

Task<int> one() { co_return 1; }

Task<> in_if(Opaque) {
  if (co_await one() == 1) std::puts("done");
}

Task<> in_while() {
  while (co_await one() == 0) std::puts("wrong");
  std::puts("done");
}

Task<> in_for() {
  for (; co_await one() == 0;) std::puts("wrong");
  std::puts("done");
}

Task<> in_switch() {
  switch (co_await one()) {
    case 1:
      std::puts("done");
  }
}

Task<> stored_first(Opaque) {
  const int result = co_await one();
  if (result == 1) std::puts("done");
}

int main(int, char** arguments) {
  const std::string name = arguments[1];
  faultline::TaskScope scope;
  if (name == "in_if") scope.spawn(in_if({}));
  if (name == "in_while") scope.spawn(in_while());
  if (name == "in_for") scope.spawn(in_for());
  if (name == "in_switch") scope.spawn(in_switch());
  if (name == "stored_first") scope.spawn(stored_first({}));
}
