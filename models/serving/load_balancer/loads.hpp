// Rules by chance, and rules that look at how busy servers are.
//
// Chance alone makes queues: some server always gets more than its share for a while. To look at
// two at random and take the less busy one is exponentially better than to look at one: of n
// servers at load rho the busiest has log log n requests instead of log n, and a request spends
// 1 + rho^2 + rho^6 + rho^14 + ... services there instead of 1 / (1 - rho). A third look adds
// little. (Mitzenmacher, "The power of two choices in randomized load balancing", IEEE Transactions
// on Parallel and Distributed Systems 12(10), 2001; the *supermarket model*.)
//
// To look at all and take the least busy is better still, as long as one balancer sees everything.
// Of several, each knows its own requests alone; and if what they know is old, all run to the same
// server at once. Two choices are robust against both.
#pragma once

#include <array>
#include <cmath>
#include <limits>
#include <vector>

#include "models/serving/load_balancer/rule.hpp"
#include "sim/core/to_size.hpp"

namespace faultline::load_balancer {

/// More looks than this are no better than a look at all.
inline constexpr std::uint32_t most_choices = 16;

/// Each request anywhere, by weight.
class Random final : public Rule {
 public:
  explicit Random(double heaviest) : heaviest_(heaviest) {}

  ServerNumber choose(const Choice& choice) override {
    for (;;) {  // a server is kept as often as it is heavy
      const ServerNumber server = choice.among[to_size(choice.random.below(choice.among.size()))];
      if (choice.random.chance(choice.servers[server].weight / heaviest_)) return server;
    }
  }

 private:
  double heaviest_;
};

/// The best of `count` different ones at random: that of the least `cost`, the first drawn of
/// equals. With `may_repeat` the draws are independent. Precondition: count <= most_choices.
template <class Cost>
ServerNumber best_of_some(const Choice& choice, std::uint32_t count, Cost cost,
                          bool may_repeat = false) {
  std::array<ServerNumber, most_choices> drawn{};
  count = static_cast<std::uint32_t>(std::min<std::size_t>(count, choice.among.size()));
  ServerNumber best = 0;
  double least = std::numeric_limits<double>::infinity();
  for (std::uint32_t i = 0; i < count;) {
    const ServerNumber server = choice.among[to_size(choice.random.below(choice.among.size()))];
    if (!may_repeat && std::find(drawn.begin(), drawn.begin() + static_cast<std::ptrdiff_t>(i),
                                 server) != drawn.begin() + static_cast<std::ptrdiff_t>(i))
      continue;
    drawn[i++] = server;
    const double price = cost(server);
    if (price < least) {
      least = price;
      best = server;
    }
  }
  return best;
}

/// The less busy of two, or of d, at random.
class RandomChoices final : public Rule {
 public:
  explicit RandomChoices(std::uint32_t choices, bool may_repeat = false)
      : choices_(choices), may_repeat_(may_repeat) {}

  ServerNumber choose(const Choice& choice) override {
    return best_of_some(
        choice, choices_, [&](ServerNumber server) { return choice.load_with_one_more(server); },
        may_repeat_);
  }

 private:
  std::uint32_t choices_;
  bool may_repeat_;
};

/// The least busy of all; equals in turn. With connections instead of requests: least connections.
class LeastRequests final : public Rule {
 public:
  ServerNumber choose(const Choice& choice) override {
    auto place = choice.from(next_);
    ServerNumber best = *place;
    for (std::size_t left = choice.among.size(); left > 0; --left) {
      if (choice.load_with_one_more(*place) < choice.load_with_one_more(best)) best = *place;
      if (++place == choice.among.end()) place = choice.among.begin();
    }
    next_ = best + 1;
    return best;
  }

 private:
  ServerNumber next_ = 0;
};

/// The one of two, or of d, at random whose answer is expected first: by a moving average of how
/// long answers take, times what is waiting there. The average follows a slow answer at once and
/// forgets it in time (*peak EWMA*, as in Twitter's Finagle), so a server that stalls is left alone
/// after one request. It measures speed, and needs no weights; but a server that refuses quickly
/// is the fastest of all, unless somebody ejects it.
class LeastResponseTime final : public Rule {
 public:
  LeastResponseTime(std::uint32_t servers, std::uint32_t choices, Duration memory)
      : choices_(choices), memory_(seconds(memory)), averages_(servers) {}

  ServerNumber choose(const Choice& choice) override {
    return best_of_some(choice, choices_, [&](ServerNumber server) {
      const double average = this->average(server, choice.now);
      const std::uint32_t tasks = choice.servers[server].tasks;
      // Nobody knows yet how fast it is: one request finds out, others wait for its answer.
      if (average == 0 && tasks > 0) return unknown + tasks;
      return average * (tasks + 1);
    });
  }

  void answered(ServerNumber server, Duration took, Time now) override {
    Average& average = averages_[server];
    const double old = average.value * kept(average, now);
    const double sample = seconds(took);
    average.value = std::max(sample, old + sample * (1 - kept(average, now)));
    average.at = now;
  }

  /// In seconds. What is not confirmed fades, or who was slow once would never be asked again.
  double average(ServerNumber server, Time now) const {
    return averages_[server].value * kept(averages_[server], now);
  }

 private:
  static constexpr double unknown = 1e9;
  struct Average {
    double value = 0;
    Time at{};
  };
  double kept(const Average& average, Time now) const {
    return std::exp(-seconds(now - average.at) / memory_);
  }

  std::uint32_t choices_;
  double memory_;
  std::vector<Average> averages_;
};

}  // namespace faultline::load_balancer
