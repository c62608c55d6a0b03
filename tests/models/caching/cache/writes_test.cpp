// What becomes of writes: when they are acknowledged, when the store has them, and which entries
// are old afterwards.
#include <doctest/doctest.h>

#include "tests/models/caching/cache/shop.hpp"

namespace faultline::testing {
namespace {

cache::Parameters writing(cache::Writes writes) {
  cache::Parameters parameters = plain_cache();
  parameters.writes = writes;
  return parameters;
}

TEST_CASE("write-through leaves an entry, write-around none") {
  for (const auto writes : {cache::Writes::through, cache::Writes::around}) {
    Shop shop(writing(writes));
    CHECK(shop.put(7, 1).took == 40ms);
    CHECK(shop.in_store(7) == 1);
    CHECK(shop.put(7, 2).took == 40ms);
    const auto read = shop.get(7);
    CHECK(read.response.values[0] == 2);
    CHECK(read.took == (writes == cache::Writes::through ? 20ms : 40ms));
  }
}

TEST_CASE("write-back answers at once, and the store gets the last of several writes later") {
  Shop shop(writing(cache::Writes::back));
  const std::uint64_t before = shop.asked_of_store();
  CHECK(shop.put(7, 1).took == 20ms);
  CHECK(shop.put(7, 2).took == 20ms);
  CHECK(shop.in_store(7) == nil);
  const auto read = shop.get(7);
  CHECK(read.response.values[0] == 2);
  CHECK(read.took == 20ms);
  shop.run_for(1s);
  CHECK(shop.in_store(7) == 2);
  CHECK(shop.asked_of_store() - before == 1);
  CHECK(shop.count(cache::write_flushed) == 1);
  CHECK(shop.get(7).took == 20ms);
}

TEST_CASE("write-back: what is written during a flush is flushed, too") {
  Shop shop(writing(cache::Writes::back));
  shop.put(7, 1);
  shop.run_for(995ms);  // the flush is on its way
  shop.put(7, 2);
  CHECK(shop.in_store(7) == 1);
  CHECK(shop.get(7).response.values[0] == 2);
  shop.run_for(1100ms);
  CHECK(shop.in_store(7) == 2);
  CHECK(shop.get(7).response.values[0] == 2);
}

TEST_CASE("write-back: a crash loses what was acknowledged and not flushed") {
  Shop shop(writing(cache::Writes::back));
  shop.put(7, 1);
  shop.run_for(2s);
  shop.put(7, 2);
  shop.crash(0);
  shop.boot(0);
  shop.run_for(2s);
  CHECK(shop.get(7).response.values[0] == 1);
}

TEST_CASE("write-back: with no room all are flushed, and the next one is written through") {
  cache::Parameters parameters = writing(cache::Writes::back);
  parameters.dirty_entries = 3;
  parameters.flush_after = 1h;
  Shop shop(parameters);
  for (Key key = 1; key <= 3; ++key) CHECK(shop.put(key, key).took == 20ms);
  CHECK(shop.put(2, 12).took == 20ms);  // has its place already
  CHECK(shop.in_store(1) == nil);
  CHECK(shop.put(4, 4).took == 40ms);
  CHECK(shop.in_store(1) == 1);
  CHECK(shop.in_store(2) == 12);
  CHECK(shop.in_store(4) == 4);
  CHECK(shop.put(5, 5).took == 20ms);
}

TEST_CASE("write-back: what the store does not take stays, and is tried again") {
  Shop shop(writing(cache::Writes::back));
  shop.store->crash(0, DiskFate::kept);
  shop.put(7, 1);
  shop.run_for(5s);
  CHECK(shop.get(7).response.values[0] == 1);
  shop.store->boot(0);
  shop.run_for(5s);
  CHECK(shop.in_store(7) == 1);
  CHECK(shop.count(cache::write_flushed) == 1);
}

TEST_CASE("of two writes at once nobody knows the later one: neither is kept") {
  Shop shop(writing(cache::Writes::through));
  shop.ask(OperationKind::put, 7, 1);
  shop.run_for(5ms);
  shop.put(7, 2);
  const auto read = shop.get(7);
  CHECK(read.took == 40ms);
  CHECK(read.response.values[0] == 2);
}

TEST_CASE("another node's entry is old after a write, unless it hears of it") {
  for (const bool invalidates : {false, true}) {
    cache::Parameters parameters = plain_cache();
    parameters.invalidates = invalidates;
    Shop shop(parameters, 2);
    shop.get(7, 0);
    shop.get(7, 1);
    shop.put(7, 1, 0);
    CHECK(shop.get(7, 0).response.values.size() == 1);
    CHECK(shop.get(7, 1).response.values.size() == (invalidates ? 1 : 0));
    CHECK(shop.numbers_of(cache::entry_invalidated).size() == (invalidates ? 1 : 0));
  }
}

}  // namespace
}  // namespace faultline::testing
