// What trials measured over time, on series made up so that every answer is known.
#include "sim/experiment/trials/series_of_trials.hpp"

#include <filesystem>
#include <fstream>
#include <sstream>

#include <doctest/doctest.h>
#include <unistd.h>

namespace faultline {
namespace {

/// trials_timeseries.csv of trials whose timeseries.csv have these rows.
std::string series_of(const std::vector<std::string>& trials) {
  const std::filesystem::path path =
      std::filesystem::temp_directory_path() / ("faultline-series-" + std::to_string(getpid()));
  SeriesOfTrials all;
  for (const std::string& rows : trials) {
    std::ofstream(path) << "time,scope,name,metric,value\n" << rows;
    all.add(path.string());
  }
  std::filesystem::remove(path);
  std::ostringstream out;
  all.write(out);
  const std::string text = out.str();
  REQUIRE(text.starts_with("time,scope,name,metric,value,low,high,trials\n"));
  return text.substr(text.find('\n') + 1);
}

TEST_CASE("over time a figure is the mean of the trials, in each interval") {
  // Student's interval of 1 and 3 reaches 12.7 times their standard error of 1 to both sides.
  const std::string two = series_of({"0,service,store,leaders,1\n0.5,service,store,leaders,2\n",
                                     "0,service,store,leaders,3\n0.5,service,store,leaders,2\n"});
  CHECK(two.starts_with("0,service,store,leaders,2,0,14.70620"));
  CHECK(two.ends_with("\n0.5,service,store,leaders,2,2,2,2\n"));
}

TEST_CASE("where a trial has no row, nothing was counted, or nobody knows") {
  const std::string rows = "0.5,workload,w,failed,4\n0.5,workload,w,availability,0.5\n";
  const std::string later = "1,workload,w,failed,0\n";
  const std::string both = series_of({later, rows + later});
  CHECK(both.starts_with("0.5,workload,w,failed,2,0,"));
  CHECK(both.find("0.5,workload,w,availability,0.5,,,1\n") != std::string::npos);
  CHECK(both.ends_with("1,workload,w,failed,0,0,0,2\n"));
}

TEST_CASE("percentiles over time are the middle trial's, with an interval from six trials on") {
  std::vector<std::string> trials;
  for (const char* latency : {"9", "1", "2", "3", "4"}) {
    trials.push_back(std::string("0,workload,w,latency_p99,") + latency + "\n");
  }
  CHECK(series_of(trials) == "0,workload,w,latency_p99,3,,,5\n");
  trials.push_back("0,workload,w,latency_p99,5\n");
  CHECK(series_of(trials) == "0,workload,w,latency_p99,3,1,9,6\n");
}

TEST_CASE("shares stay below one, and hosts are left out") {
  CHECK(series_of({"0,host,a/0,cpu_utilisation,1\n0,workload,w,availability,1\n",
                   "0,workload,w,availability,0.5\n"}) == "0,workload,w,availability,0.75,0,1,2\n");
}

TEST_CASE("a trial that left no series is named") {
  SeriesOfTrials all;
  CHECK_THROWS_WITH_AS(all.add("/nowhere/1.csv"), "/nowhere/1.csv: a trial left no time series",
                       std::runtime_error);
}

}  // namespace
}  // namespace faultline
