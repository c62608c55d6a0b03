// The main function of all unit tests. SimGrid allows one engine in a process, so each case runs in
// a fork of the loaded program. The last runs in the program itself, where a debugger can follow
// it. A run that finds no case fails.
#define DOCTEST_CONFIG_IMPLEMENT
#include <cstdlib>
#include <iostream>

#include <doctest/doctest.h>
#include <sys/wait.h>
#include <unistd.h>

namespace {

int cases = 0;

struct CaseCounter final : doctest::IReporter {
  explicit CaseCounter(const doctest::ContextOptions&) {}
  void report_query(const doctest::QueryData& query) override {
    if (query.run_stats) cases = static_cast<int>(query.run_stats->numTestCasesPassingFilters);
  }
  void test_run_start() override {}
  void test_run_end(const doctest::TestRunStats&) override {}
  void test_case_start(const doctest::TestCaseData&) override {}
  void test_case_reenter(const doctest::TestCaseData&) override {}
  void test_case_end(const doctest::CurrentTestCaseStats&) override {}
  void test_case_exception(const doctest::TestCaseException&) override {}
  void subcase_start(const doctest::SubcaseSignature&) override {}
  void subcase_end() override {}
  void log_assert(const doctest::AssertData&) override {}
  void log_message(const doctest::MessageData&) override {}
  void test_case_skipped(const doctest::TestCaseData&) override {}
};
REGISTER_LISTENER("count of cases", 1, CaseCounter);

int run_case(doctest::Context& context, int number) {
  context.setOption("first", number);
  context.setOption("last", number);
  return context.run();
}

bool passes_in_fork(doctest::Context& context, int number) {
  std::cout.flush();
  const pid_t child = fork();
  if (child == 0) std::exit(run_case(context, number));
  int status = 0;
  if (child > 0 && waitpid(child, &status, 0) == child && status == 0) return true;
  std::cout << "Case " << number << " of " << cases << " failed, with status " << status << ".\n";
  return false;
}

}  // namespace

int main(int argc, char** argv) {
  {
    doctest::Context counting(argc, argv);
    if (counting.shouldExit()) return counting.run();
    const char* const flag = "--count";
    counting.applyCommandLine(1, &flag);
    counting.run();
  }
  doctest::Context context(argc, argv);
  context.setOption("minimal", true);
  bool passed = cases > 0;
  for (int number = 1; number < cases; ++number) passed &= passes_in_fork(context, number);
  return run_case(context, cases) == 0 && passed ? 0 : 1;
}
