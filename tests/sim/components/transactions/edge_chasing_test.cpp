// Edge chasing, against a look at the whole graph of who waits for whom.
#include "sim/components/transactions/edge_chasing.hpp"

#include <deque>
#include <map>
#include <random>
#include <set>
#include <vector>

#include <doctest/doctest.h>

namespace faultline {
namespace {

/// Transactions that lock keys in several places at once. Messages arrive in any order.
class Places {
 public:
  explicit Places(std::uint32_t seed) : dice_(seed) {
    for (std::size_t place = 0; place < count; ++place) all_.emplace_back();
  }

  /// Everybody wants a lock more, somewhere, one after the other or while probes are on their way.
  void get_in_each_others_way() {
    for (auto turns = 5 + dice_() % 35; turns > 0; --turns) {
      const auto owner = static_cast<int>(dice_() % 8);
      const std::size_t place = dice_() % count;
      const Key key = dice_() % 3;
      if (waits(owner, place) || !asked_.insert({owner, place, key}).second) continue;
      const LockMode mode = dice_() % 3 == 0 ? LockMode::shared : LockMode::exclusive;
      if (all_[place].locks.acquire(owner, key, mode).result == LockResult::waits) {
        begin(owner, place);
      }
      if (dice_() % 2 == 0) deliver_one();
    }
    while (!on_their_way_.empty()) deliver_one();
  }

  /// Who still waits asks again.
  void ask_again() {
    for (std::size_t place = 0; place < count; ++place) {
      for (int owner = 0; owner < 8; ++owner) {
        if (waits(owner, place)) begin(owner, place);
      }
    }
    while (!on_their_way_.empty()) deliver_one();
  }

  std::set<int> take_victims() { return std::exchange(victims_, {}); }
  /// It commits, or gives up. Whoever gets a lock by that sends a probe.
  void end(int owner) {
    for (std::size_t place = 0; place < count; ++place) {
      Place& at = all_[place];
      at.edges.ended(owner);
      for (const int next : at.locks.release(owner)) {
        at.edges.ended(next);
        send({at.edges.after(next, EndpointId{static_cast<std::uint32_t>(place)})});
      }
    }
  }
  /// Whoever waits nowhere ends, as long as there is somebody. Returns those who are left.
  std::set<int> end_all_who_can() {
    std::set<int> left;
    for (int round = 0; round <= 8; ++round) {
      left.clear();
      for (int owner = 0; owner < 8; ++owner) {
        for (std::size_t place = 0; place < count; ++place) {
          if (waits(owner, place)) left.insert(owner);
        }
        if (!left.contains(owner)) end(owner);
        while (!on_their_way_.empty()) deliver_one();
      }
    }
    return left;
  }

  /// Whether `owner` waits for itself, by a search through all places.
  bool in_a_circle(int owner) const {
    std::set<int> reached;
    std::vector<int> open = {owner};
    while (!open.empty()) {
      const int next = open.back();
      open.pop_back();
      for (const Place& each : all_) {
        for (const int other : each.locks.in_the_way_of(next)) {
          if (reached.insert(other).second) open.push_back(other);
        }
      }
    }
    return reached.contains(owner);
  }
  bool any_circle() const {
    for (int owner = 0; owner < 8; ++owner) {
      if (in_a_circle(owner)) return true;
    }
    return false;
  }

 private:
  static constexpr std::size_t count = 3;
  struct Place {
    LockTable<int> locks{DeadlockRule::detection};
    EdgeChasing<int> edges{};
  };

  bool waits(int owner, std::size_t place) const {
    return !all_[place].locks.in_the_way_of(owner).empty();
  }
  void begin(int owner, std::size_t place) {
    Place& at = all_[place];
    send(at.edges.begin(owner, at.locks, EndpointId{static_cast<std::uint32_t>(place)}));
  }
  void send(const std::vector<Probe<int>>& probes) {
    for (const Probe<int>& probe : probes) {
      for (std::size_t place = 0; place < count; ++place) on_their_way_.emplace_back(place, probe);
    }
  }
  void deliver_one() {
    if (on_their_way_.empty()) return;
    std::swap(on_their_way_.front(), on_their_way_[dice_() % on_their_way_.size()]);
    const auto [place, probe] = on_their_way_.front();
    on_their_way_.pop_front();
    Place& at = all_[place];
    const auto trace =
        at.edges.follow(probe, at.locks, EndpointId{static_cast<std::uint32_t>(place)});
    send(trace.onward);
    if (!trace.circle) return;
    victims_.insert(trace.circle->youngest);
    CHECK(waits(trace.circle->youngest, static_cast<std::size_t>(trace.circle->place)));
  }

  std::mt19937 dice_;
  std::deque<Place> all_;
  std::set<std::tuple<int, std::size_t, Key>> asked_;
  std::deque<std::pair<std::size_t, Probe<int>>> on_their_way_;
  std::set<int> victims_;
};

TEST_CASE("probes find a circle if there is one, and nobody who is in none") {
  int circles = 0;
  int none = 0;
  for (std::uint32_t seed = 1; seed <= 2'000; ++seed) {
    CAPTURE(seed);
    Places places(seed);
    places.get_in_each_others_way();
    std::set<int> victims = places.take_victims();
    CHECK(victims.empty() == !places.any_circle());
    ++(victims.empty() ? none : circles);
    for (const int victim : victims) CHECK(places.in_a_circle(victim));
    // To abort the victims breaks the circles. Some hide another.
    for (int round = 0; !victims.empty(); ++round) {
      REQUIRE(round < 8);
      for (const int victim : victims) places.end(victim);
      places.ask_again();
      victims = places.take_victims();
      CHECK(victims.empty() == !places.any_circle());
    }
  }
  CHECK(circles > 200);
  CHECK(none > 200);
}

TEST_CASE("a circle is found that closes when somebody gets the lock that it stood in line for") {
  int closed_late = 0;
  for (std::uint32_t seed = 1; seed <= 2'000; ++seed) {
    CAPTURE(seed);
    Places places(seed);
    places.get_in_each_others_way();
    if (!places.take_victims().empty()) continue;
    const std::set<int> stuck = places.end_all_who_can();
    const std::set<int> victims = places.take_victims();
    CHECK(victims.empty() == stuck.empty());
    for (const int victim : victims) CHECK(places.in_a_circle(victim));
    if (!stuck.empty()) ++closed_late;
  }
  CHECK(closed_late > 20);
}

TEST_CASE("the youngest in the circle gives up, where it waits") {
  const EndpointId east{0};
  const EndpointId west{1};
  LockTable<int> locks_east(DeadlockRule::detection);
  LockTable<int> locks_west(DeadlockRule::detection);
  EdgeChasing<int> edges_east;
  EdgeChasing<int> edges_west;
  locks_east.acquire(1, 7, LockMode::exclusive);
  locks_west.acquire(2, 8, LockMode::exclusive);
  locks_east.acquire(2, 7, LockMode::exclusive);
  const auto early = edges_east.begin(2, locks_east, east);
  REQUIRE(early.size() == 1);
  CHECK(edges_west.follow(early[0], locks_west, west).onward.empty());  // 1 does not wait yet
  locks_west.acquire(1, 8, LockMode::exclusive);
  const auto probes = edges_west.begin(1, locks_west, west);
  REQUIRE(probes.size() == 1);
  const auto trace = edges_east.follow(probes[0], locks_east, east);
  REQUIRE(trace.circle.has_value());
  CHECK(trace.circle->youngest == 2);
  CHECK(trace.circle->place == east);
}

}  // namespace
}  // namespace faultline
