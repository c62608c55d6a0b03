// Rules that deal requests out in turn. They need to know nothing of the servers, and so cannot see
// that one is slow, or that one request takes longer than another.
#pragma once

#include <cmath>
#include <vector>

#include "models/serving/load_balancer/rule.hpp"

namespace faultline::load_balancer {

/// Everybody gets the same number, one after the other.
class RoundRobin final : public Rule {
 public:
  ServerNumber choose(const Choice& choice) override {
    const ServerNumber chosen = *choice.from(next_);
    next_ = chosen + 1;
    return chosen;
  }

 private:
  ServerNumber next_ = 0;
};

/// A server of weight 5 gets five requests in a row when its turn comes: a a a a a b c. Exact in
/// every round, but bursts hit one server at a time. A weight that is no whole number leaves credit
/// for the next round (deficit round robin: Shreedhar and Varghese, "Efficient fair queuing using
/// deficit round-robin", IEEE/ACM Transactions on Networking 4(3), 1996).
class WeightedRoundRobin final : public Rule {
 public:
  explicit WeightedRoundRobin(std::uint32_t servers) : credit_(servers) {}

  ServerNumber choose(const Choice& choice) override {
    auto place = choice.from(turn_);
    if (*place != turn_ || !begun_) begin_turn(choice, *place);
    while (credit_[turn_] < 1) {
      if (++place == choice.among.end()) place = choice.among.begin();
      begin_turn(choice, *place);
    }
    credit_[turn_] -= 1;
    return turn_;
  }

 private:
  void begin_turn(const Choice& choice, ServerNumber server) {
    begun_ = true;
    turn_ = server;
    double& credit = credit_[server];
    credit += choice.servers[server].weight - std::floor(credit);  // a turn cut short is over
  }

  std::vector<double> credit_;
  ServerNumber turn_ = 0;
  bool begun_ = false;
};

/// The same shares, spread as evenly as they can be: a a b a c a a for weights 5, 1, 1. All gain
/// their weight with each request; the richest gets it and pays what all have gained together.
/// (nginx 1.3.1, 2012, "smooth weighted round-robin balancing".)
class SmoothWeightedRoundRobin final : public Rule {
 public:
  explicit SmoothWeightedRoundRobin(std::uint32_t servers) : wealth_(servers) {}

  ServerNumber choose(const Choice& choice) override {
    double gained = 0;
    ServerNumber richest = choice.among.front();
    for (const ServerNumber server : choice.among) {
      gained += choice.servers[server].weight;
      wealth_[server] += choice.servers[server].weight;
      if (wealth_[server] > wealth_[richest]) richest = server;
    }
    wealth_[richest] -= gained;
    return richest;
  }

 private:
  std::vector<double> wealth_;  ///< adds up to zero
};

}  // namespace faultline::load_balancer
