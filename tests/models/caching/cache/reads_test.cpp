// What becomes of reads, one at a time: what is a hit, for how long, and what is done when an entry
// is old or everybody wants it.
#include <doctest/doctest.h>

#include "tests/models/caching/cache/shop.hpp"

namespace faultline::testing {
namespace {

Value value_of(const Shop::Answer& answer) {
  REQUIRE(answer.response.accepted());
  return answer.response.values.empty() ? nil : answer.response.values[0];
}

TEST_CASE("a miss takes the way to the store, a hit does not") {
  Shop shop(plain_cache());
  shop.put(7, 1);
  shop.crash(0);
  shop.boot(0);
  const auto miss = shop.get(7);
  CHECK(value_of(miss) == 1);
  CHECK(miss.took == 40ms);
  const auto hit = shop.get(7);
  CHECK(value_of(hit) == 1);
  CHECK(hit.took == 20ms);
  CHECK(shop.count(cache::cache_miss) == 1);
  CHECK(shop.count(cache::cache_hit) == 1);
}

TEST_CASE("an entry is good for its ttl, with jitter for a random part of it") {
  cache::Parameters parameters = plain_cache();
  parameters.ttl = 10s;
  parameters.ttl_jitter = 0.5;
  Shop shop(parameters);
  for (Key key = 0; key < 200; ++key) shop.ask(OperationKind::get, key);
  const auto hits_after = [&](Duration span) {
    shop.run_for(span);
    const std::size_t before = shop.count(cache::cache_hit);
    for (Key key = 0; key < 200; ++key) shop.ask(OperationKind::get, key);
    shop.run_for(15ms);  // they have reached the node
    return shop.count(cache::cache_hit) - before;
  };
  CHECK(hits_after(4900ms) == 200);
  const std::size_t half = hits_after(2600ms);  // 100 are left in the mean, give or take 7
  CHECK(half > 75);
  CHECK(half < 125);
}

TEST_CASE("that there is no such key is kept for as long as negative_ttl says") {
  cache::Parameters parameters = plain_cache();
  parameters.negative_ttl = 1s;
  Shop shop(parameters);
  CHECK(value_of(shop.get(7)) == nil);
  CHECK(shop.get(7).took == 20ms);
  shop.run_for(1s);
  CHECK(shop.get(7).took == 40ms);
  parameters.negative_ttl = 0s;
  Shop forgetful(parameters);
  forgetful.get(7);
  CHECK(forgetful.get(7).took == 40ms);
  forgetful.put(7, 1);  // what exists is kept for ever
  forgetful.run_for(100s);
  CHECK(forgetful.get(7).took == 20ms);
}

TEST_CASE("the least recently used entry goes, and is reported") {
  cache::Parameters parameters = plain_cache();
  parameters.entries = 2;
  Shop shop(parameters);
  shop.get(1);
  shop.get(2);
  shop.get(1);
  shop.get(3);
  CHECK(shop.numbers_of(cache::entry_evicted) == std::vector<std::uint64_t>{2});
  CHECK(shop.get(1).took == 20ms);
  CHECK(shop.get(2).took == 40ms);
}

TEST_CASE("memory is what answers take") {
  cache::Parameters parameters = plain_cache();
  parameters.memory = 300;
  Shop shop(parameters);
  for (Key key = 1; key <= 3; ++key) shop.put(key, key);  // 100 bytes each, and 32
  CHECK(shop.numbers_of(cache::entry_evicted) == std::vector<std::uint64_t>{1});
}

TEST_CASE("without coalescing everybody asks the store, with it the first one does") {
  for (const bool coalesce : {false, true}) {
    cache::Parameters parameters = plain_cache();
    parameters.coalesce = coalesce;
    Shop shop(parameters);
    const std::uint64_t before = shop.asked_of_store();
    std::vector<const Shop::Answer*> answers;
    for (int i = 0; i < 10; ++i) {
      answers.push_back(&shop.ask(OperationKind::get, 7));
      shop.run_for(1ms);
    }
    shop.run_for(100ms);
    CHECK(shop.asked_of_store() - before == (coalesce ? 1 : 10));
    CHECK(shop.count(cache::miss_coalesced) == (coalesce ? 9 : 0));
    for (const auto* answer : answers) CHECK(answer->response.accepted());
    CHECK(answers.back()->took == (coalesce ? 31ms : 40ms));  // the first answer was on its way
  }
}

TEST_CASE("nobody waits for an answer that a write has overtaken") {
  cache::Parameters parameters = plain_cache();
  parameters.coalesce = true;
  parameters.writes = cache::Writes::around;
  Shop shop(parameters);
  // The way back from the store is long for the first read, and short for all else.
  Duration from_store = 100ms;
  const std::size_t store_host = shop.machines.size() - 1;
  shop.network.latency = [&](HostId from, HostId, std::string_view) {
    return index_of(from) == store_host ? from_store : Duration(10ms);
  };
  const auto& early = shop.ask(OperationKind::get, 7);
  shop.run_for(25ms);  // the store has answered: nothing
  from_store = 10ms;
  shop.put(7, 1);
  const auto& late = shop.ask(OperationKind::get, 7);
  shop.run_for(200ms);
  CHECK(value_of(early) == nil);
  CHECK(value_of(late) == 1);
  CHECK(value_of(shop.get(7)) == 1);  // what came late is not kept
}

TEST_CASE("stale-while-revalidate: an old answer now, a new one for the next") {
  cache::Parameters parameters = plain_cache();
  parameters.ttl = 1s;
  parameters.stale_while_revalidate = 1s;
  Shop shop(parameters);
  shop.get(7);
  shop.run_for(1500ms);
  const std::uint64_t before = shop.asked_of_store();
  CHECK(shop.get(7).took == 20ms);
  CHECK(shop.get(7).took == 20ms);
  CHECK(shop.asked_of_store() - before == 1);
  CHECK(shop.count(cache::stale_hit) == 1);
  shop.run_for(2100ms);
  CHECK(shop.get(7).took == 40ms);  // too old
}

TEST_CASE("stale-if-error: better an old answer than none, for a while") {
  cache::Parameters parameters = plain_cache();
  parameters.ttl = 1s;
  parameters.stale_if_error = 10s;
  Shop shop(parameters);
  shop.put(7, 1);
  shop.store->crash(0, DiskFate::kept, true);  // with its host
  shop.run_for(2s);
  const auto old = shop.get(7);
  CHECK(value_of(old) == 1);
  CHECK(old.took > 500ms);  // the store's silence was waited for
  CHECK(old.response.quality == Quality::reduced);
  CHECK(shop.count(cache::stale_hit) == 1);
  CHECK_FALSE(shop.get(8).response.accepted());
  shop.run_for(10s);
  CHECK_FALSE(shop.get(7).response.accepted());
}

TEST_CASE("refresh-ahead: who reads an old entry has it asked for anew, and never waits") {
  cache::Parameters parameters = plain_cache();
  parameters.ttl = 1s;
  parameters.refresh_ahead = 0.5;
  Shop shop(parameters);
  shop.get(7);
  for (int i = 0; i < 20; ++i) {
    shop.run_for(300ms);
    REQUIRE(shop.get(7).took == 20ms);
  }
  CHECK(shop.count(cache::entry_refreshed) > 5);
  shop.run_for(1s);
  CHECK(shop.get(7).took == 40ms);  // nobody read it meanwhile
}

TEST_CASE("a filter answers for keys that were never written, until a crash") {
  cache::Parameters parameters = plain_cache();
  parameters.filter_keys = 1000;
  Shop shop(parameters);
  shop.put(7, 1);
  const std::uint64_t before = shop.asked_of_store();
  for (Key key = 100; key < 200; ++key) shop.get(key);
  CHECK(shop.asked_of_store() - before < 3);  // one false positive in millions, with one key in it
  CHECK(shop.count(cache::miss_filtered) > 97);
  shop.crash(0);
  shop.boot(0);
  CHECK(value_of(shop.get(7)) == 1);
}

}  // namespace
}  // namespace faultline::testing
