// What nodes of a cache have from each other: each other's entries as long as these are there, and
// ways in vain as often as the formula of Bloom filters says.
#include <cmath>

#include <doctest/doctest.h>

#include "tests/models/caching/cache/shop.hpp"

namespace faultline::testing {
namespace {

/// Each node holds what is read there.
cache::Parameters siblings(std::int64_t entries) {
  cache::Parameters parameters = plain_cache();
  parameters.contact = Contact::nearest;
  parameters.entries = entries;
  parameters.summaries = 1s;
  return parameters;
}

Value seen_in(const Shop::Answer& answer) {
  return answer.response.values.empty() ? nil : answer.response.values[0];
}

TEST_CASE("what one node has, the others need not ask the store for, once they know") {
  Shop shop(siblings(100), 2);
  shop.put(99, 1);
  CHECK(seen_in(shop.get(99, 1)) == 1);
  CHECK(shop.asked_of_store() == 2);  // too soon
  for (Key key = 0; key < 50; ++key) shop.put(key, 1 + key);
  const std::uint64_t written = shop.asked_of_store();
  shop.run_for(2s);
  for (Key key = 0; key < 50; ++key) CHECK(seen_in(shop.get(key, 1)) == 1 + key);
  CHECK(shop.asked_of_store() == written);
  CHECK(shop.count(cache::entry_borrowed) == 50);
  for (Key key = 0; key < 50; ++key) CHECK(shop.get(key, 1).took == 20ms);  // it has them now
}

TEST_CASE("of what a node has dropped the others are not told for long") {
  Shop shop(siblings(100), 2);
  for (Key key = 0; key < 50; ++key) shop.put(key, 1 + key);
  shop.run_for(2500ms);
  for (Key key = 100; key < 300; ++key) shop.ask(OperationKind::get, key);  // they take their place
  shop.run_for(100ms);
  CHECK(shop.count(cache::asked_in_vain) == 0);
  CHECK(shop.get(7, 1).took == 60ms);  // to the other, which has it no more, and to the store
  CHECK(shop.count(cache::asked_in_vain) == 1);
  shop.run_for(2s);
  for (Key key = 10; key < 50; ++key) shop.get(key, 1);
  CHECK(shop.count(cache::asked_in_vain) < 6);  // 2 % in the mean
}

TEST_CASE("an entry that is borrowed is good for no longer than with its owner") {
  cache::Parameters parameters = siblings(100);
  parameters.ttl = 10s;
  Shop shop(parameters, 2);
  shop.put(7, 1);
  shop.run_for(9s);
  CHECK(seen_in(shop.get(7, 1)) == 1);
  CHECK(shop.count(cache::entry_borrowed) == 1);
  const std::uint64_t before = shop.asked_of_store();
  shop.run_for(2s);
  shop.get(7, 1);
  CHECK(shop.asked_of_store() == before + 1);
}

TEST_CASE("a summary errs as the formula says: 2.4 % with 8 bits and 4 hashes (Fan et al. 2000)") {
  constexpr std::int64_t entries = 2000;
  cache::Parameters parameters = siblings(entries);
  parameters.summary_bits = 8;
  parameters.summary_hashes = 4;
  Shop shop(parameters, 2);
  for (Key key = 0; key < entries; ++key) shop.ask(OperationKind::get, key);
  shop.run_for(3s);
  constexpr int strangers = 20'000;
  for (Key key = 0; key < strangers; ++key) shop.ask(OperationKind::get, 10'000 + key, nil, 1);
  shop.run_for(3s);
  const double expected = std::pow(1 - std::exp(-4 / 8.0), 4);
  const double share = static_cast<double>(shop.count(cache::asked_in_vain)) / strangers;
  // Chance in the strangers, and in the bits that are set.
  const double bits = expected * 4 / 0.3935 / (2 * std::sqrt(8.0 * entries));
  CHECK(std::abs(share - expected) <
        3.29 * std::hypot(std::sqrt(expected * (1 - expected) / strangers), bits));
}

}  // namespace
}  // namespace faultline::testing
