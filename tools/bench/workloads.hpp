// The workloads of tools/bench for programs that keep a queue of events, so that all of them do the
// same. A workload is driven by whoever keeps the time, its Clock:
//
//   double now();                                     seconds
//   void after(double seconds, std::uint64_t event);
//
// begin(clock) schedules the first events, happen(clock, event) is called for each, until none is
// left. Events are numbers, which only the workload understands.
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <cstring>
#include <deque>
#include <string>
#include <vector>

#include "tools/bench/bench.hpp"

namespace bench {

/// The hop workload (bench.hpp): an event is an arrival, its number the host.
class Hops {
 public:
  static constexpr const char* name = "hop";
  explicit Hops(HopWorkload work) : work_(std::move(work)) {}

  template <class Clock>
  void begin(Clock& clock) {
    for (std::uint64_t i = 0; i < work_.in_flight(); ++i) depart(clock);
  }
  template <class Clock>
  void happen(Clock& clock, std::uint64_t host) {
    work_.arrives(host);
    depart(clock);
  }
  std::uint64_t events() const { return work_.arrivals(); }
  std::string extra() const { return {}; }

 private:
  template <class Clock>
  void depart(Clock& clock) {
    if (!work_.departs()) return;
    const std::size_t host = work_.next_host();
    clock.after(work_.delay_seconds(), host);
  }

  HopWorkload work_;
};

/// An M/M/c queue at load 0.9: customers arrive as a Poisson stream, wait in one line for the first
/// free of some servers, are served for 1 ms on average. Arrivals and departures are the events.
class Customers {
 public:
  static constexpr const char* name = "mmc";
  static constexpr double mean_service = 1e-3;  // seconds
  static constexpr double load = 0.9;

  Customers(std::uint64_t events, std::uint64_t servers)
      : expected_(events / 2),
        servers_(servers),
        mean_gap_(mean_service / (load * static_cast<double>(servers))) {}

  template <class Clock>
  void begin(Clock& clock) {
    clock.after(gap(), arrives);
  }
  template <class Clock>
  void happen(Clock& clock, std::uint64_t event) {
    if (event == arrives) {
      if (++arrived_ < expected_) clock.after(gap(), arrives);
      if (busy_ == servers_) return waiting_.push_back(clock.now());
      ++busy_;
      clock.after(service(), leaves);
      return;
    }
    ++served_;
    if (waiting_.empty()) {
      --busy_;
      return;
    }
    waited(clock.now() - waiting_.front());
    waiting_.pop_front();
    clock.after(service(), leaves);
  }

  // For programs that have servers of their own.
  bool more() { return arrived_++ < expected_; }
  double gap() { return random_.exponential(mean_gap_); }
  double service() { return random_.exponential(mean_service); }
  void waited(double seconds) { waited_ += seconds; }
  void served() { ++served_; }
  std::uint64_t servers() const { return servers_; }
  std::uint64_t expected() const { return expected_; }

  std::uint64_t events() const { return 2 * served_; }
  /// The mean wait as it came out, and as Erlang's formula has it (1917).
  std::string extra() const {
    const auto servers = static_cast<double>(servers_);
    double blocked = 1;  // Erlang's B, from one server to the next
    for (double i = 1; i <= servers; ++i) {
      blocked = servers * load * blocked / (i + servers * load * blocked);
    }
    const double waits = blocked / (1 - load * (1 - blocked));
    return "\"mean_wait\": " + std::to_string(waited_ / static_cast<double>(served_) * 1e3) +
           ", \"mean_wait_by_erlang\": " +
           std::to_string(waits * mean_service / (servers * (1 - load)) * 1e3);
  }

 private:
  static constexpr std::uint64_t arrives = 0;
  static constexpr std::uint64_t leaves = 1;

  std::uint64_t expected_;
  std::uint64_t servers_;
  double mean_gap_;
  std::uint64_t arrived_ = 0;
  std::uint64_t busy_ = 0;
  std::uint64_t served_ = 0;
  double waited_ = 0;
  std::deque<double> waiting_;  ///< since when
  Random random_;
};

/// The conversation of bare_quorum.cpp as bare events: clients arrive as a Poisson stream of
/// 100,000 a second, half reads and half writes over 10,000 keys; a coordinator asks three replicas
/// and answers after two. An event is a step of an operation; there are nine.
class Conversations {
 public:
  static constexpr const char* name = "quorum";
  static constexpr std::uint64_t call = 0;  ///< the event by which an operation begins
  explicit Conversations(std::uint64_t events) : expected_(events / 9) {
    for (auto& replica : versions_) replica.resize(keys);
  }

  template <class Clock>
  void begin(Clock& clock) {
    clock.after(0, call);
  }
  template <class Clock>
  void happen(Clock& clock, std::uint64_t event) {
    ++events_;
    const std::uint64_t step = event % steps;
    if (step == call) return arrive(clock);
    const std::uint64_t place = event / steps;
    Operation& operation = operations_[place];
    if (step == coordinate) {
      for (std::uint64_t i = 0; i < replicas; ++i) clock.after(delay(), place * steps + ask + i);
    } else if (step < answer) {
      std::uint64_t& version = versions_[step - ask][operation.key];
      if (operation.version != 0) version = operation.version;
      clock.after(delay(), place * steps + answer);
    } else {
      if (step == done) ++completed_;
      const bool enough = step == answer && ++operation.answers == quorum;
      if (++operation.ended == replicas + 1) free_.push_back(place);
      if (enough) clock.after(delay(), place * steps + done);
    }
  }
  std::uint64_t events() const { return events_; }
  std::string extra() const { return "\"operations\": " + std::to_string(completed_); }

 private:
  static constexpr std::uint64_t replicas = 3;
  static constexpr std::uint64_t quorum = 2;
  static constexpr std::uint64_t keys = 10'000;
  static constexpr double mean_gap = 1e-5;  // seconds
  enum Step : std::uint64_t { coordinate = 1, ask, answer = ask + replicas, done, steps };
  struct Operation {
    std::uint64_t key = 0;
    std::uint64_t version = 0;  ///< to be written; 0 = a read
    std::uint64_t answers = 0;
    std::uint64_t ended = 0;  ///< of the ways back to the coordinator and to the client
  };

  template <class Clock>
  void arrive(Clock& clock) {
    if (free_.empty()) {
      free_.push_back(operations_.size());
      operations_.emplace_back();
    }
    const std::uint64_t place = free_.back();
    free_.pop_back();
    operations_[place] = {random_.below(keys), random_.uniform() < 0.5 ? begun_ + 1 : 0, 0, 0};
    clock.after(delay(), place * steps + coordinate);
    if (++begun_ < expected_) clock.after(random_.exponential(mean_gap), call);
  }
  double delay() { return 1e-3 + random_.exponential(1e-3); }

  std::uint64_t expected_;
  std::uint64_t begun_ = 0;
  std::uint64_t completed_ = 0;
  std::uint64_t events_ = 0;
  std::vector<Operation> operations_;
  std::vector<std::uint64_t> free_;
  std::array<std::vector<std::uint64_t>, replicas> versions_;
  Random random_;
};

/// Calls `run(workload)` with what the command line asks for:
///   hop EVENTS IN_FLIGHT HOSTS | mmc EVENTS SERVERS | quorum EVENTS
/// Ends the program with status 2 if that is none of them.
template <class Run>
void with_workload(int count, char** values, const Run& run) {
  const char* const wanted = count > 1 ? values[1] : "";
  const auto number = [&](int position, std::uint64_t otherwise) {
    return positive_argument(count, values, position, otherwise);
  };
  const std::uint64_t events = number(2, 1'000'000);
  if (std::strcmp(wanted, Hops::name) == 0) {
    run(Hops({events, number(3, 1000), number(4, 100)}));
  } else if (std::strcmp(wanted, Customers::name) == 0) {
    run(Customers(events, number(3, 100)));
  } else if (std::strcmp(wanted, Conversations::name) == 0) {
    run(Conversations(events));
  } else {
    std::fprintf(stderr, "%s: argument 1: \"%s\" is none of hop, mmc, quorum\n", values[0], wanted);
    std::exit(2);
  }
}

}  // namespace bench
