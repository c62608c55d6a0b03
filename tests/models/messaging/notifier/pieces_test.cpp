// Who waits at a node, and what it remembers.
#include <vector>

#include <doctest/doctest.h>

#include "models/messaging/notifier/audience.hpp"
#include "models/messaging/notifier/recent_news.hpp"

namespace faultline::testing {
namespace {

using namespace std::chrono_literals;
using notifier::Audience;
using notifier::Line;
using notifier::RecentNews;

std::vector<NewsId> ids(const std::vector<notifier::News>& news) {
  std::vector<NewsId> all;
  for (const notifier::News& each : news) all.push_back(each.id);
  return all;
}
using Ids = std::vector<NewsId>;

TEST_CASE("what came after the last, in the order in which it came") {
  RecentNews recent(10s);
  CHECK(recent.newest(7) == no_news);
  CHECK(recent.add(Time{1s}, {7, 3, 0}));
  CHECK(recent.add(Time{2s}, {8, 4, 0}));
  CHECK(recent.add(Time{3s}, {7, 6, 0}));
  CHECK(recent.add(Time{4s}, {7, 5, 0}));  // written earlier, learnt of later
  CHECK_FALSE(recent.add(Time{5s}, {7, 6, 0}));
  CHECK(recent.newest(7) == 5);
  CHECK(ids(recent.since(7, no_news)) == Ids{3, 6, 5});
  CHECK(ids(recent.since(7, 3)) == Ids{6, 5});
  CHECK(ids(recent.since(7, 6)) == Ids{5});
  CHECK(ids(recent.since(7, 5)).empty());
  CHECK(ids(recent.since(9, no_news)).empty());
}

TEST_CASE("of a last that nobody remembers here, numbers say what was later") {
  RecentNews recent(10s);
  for (const NewsId id : Ids{11, 13, 12, 16}) recent.add(Time{1s}, {7, id, 0});
  CHECK(ids(recent.since(7, 14)) == Ids{16});
  CHECK(ids(recent.since(7, 10)) == Ids{11, 13, 12, 16});
}

TEST_CASE("who was told by another node gets what has a greater number, too") {
  RecentNews recent(10s);
  for (const NewsId id : Ids{13, 16, 15}) recent.add(Time{1s}, {7, id, 0});
  CHECK(ids(recent.since(7, 15)).empty());
  CHECK(ids(recent.since(7, 15, true)) == Ids{16});
  CHECK(ids(recent.since(7, 16, true)) == Ids{15});
  CHECK(ids(recent.since(7, 13, true)) == Ids{16, 15});
  CHECK(ids(recent.since(7, 14, true)) == Ids{16, 15});
}

TEST_CASE("old news is forgotten") {
  RecentNews recent(10s);
  recent.add(Time{1s}, {7, 1, 0});
  recent.add(Time{5s}, {7, 2, 0});
  recent.add(Time{5s}, {8, 3, 0});
  recent.add(Time{12s}, {8, 4, 0});
  CHECK(ids(recent.since(7, no_news)) == Ids{2});
  CHECK(recent.size() == 3);
  recent.add(Time{30s}, {9, 5, 0});
  CHECK(recent.size() == 1);
  CHECK(recent.newest(7) == no_news);
  CHECK(recent.add(Time{31s}, {7, 1, 0}));
}

TEST_CASE("lines come and go, and a ticket is good for one of them") {
  Audience audience;
  const auto line = [](Key key, std::uint32_t subscriber) {
    Line made;
    made.key = key;
    made.subscriber = subscriber;
    return made;
  };
  const Ticket first = audience.add(line(7, 1));
  const Ticket second = audience.add(line(7, 2));
  const Ticket third = audience.add(line(7, 3));
  audience.add(line(8, 4));
  audience.remove(first);
  audience.remove(first);
  CHECK(audience.find(first) == nullptr);
  CHECK(audience.size() == 3);
  const Ticket fifth = audience.add(line(7, 5));  // where the first was
  CHECK(fifth.place == first.place);
  CHECK(audience.find(first) == nullptr);
  std::vector<std::uint32_t> who;
  for (const Ticket ticket : audience.of(7)) who.push_back(audience.find(ticket)->subscriber);
  CHECK(who == std::vector<std::uint32_t>{3, 2, 5});
  audience.remove(third);
  audience.remove(second);
  audience.remove(fifth);
  CHECK(audience.of(7).empty());
  CHECK(audience.of(8).size() == 1);
}

TEST_CASE("a refusal has a ticket for nothing: giving it back frees no line twice") {
  Audience audience;
  audience.remove(audience.add(Line{}));
  audience.remove(Ticket{});
  CHECK(audience.add(Line{}).place != audience.add(Line{}).place);
  CHECK(audience.size() == 2);
}

}  // namespace
}  // namespace faultline::testing
