// One key with several versions, and whom it lets write.
#include "sim/components/transactions/versioned_record.hpp"

#include <doctest/doctest.h>

namespace faultline {
namespace {

using Timestamp = VersionedRecord::Timestamp;

VersionedRecord::Lock lock_of(Timestamp start, Value value) {
  VersionedRecord::Lock lock;
  lock.start = start;
  lock.value = value;
  return lock;
}

/// Versions committed at 10, 20, ..., each with the timestamp for a value.
VersionedRecord with_versions(int count, std::size_t most) {
  VersionedRecord record;
  for (int i = 1; i <= count; ++i) {
    const auto at = static_cast<Timestamp>(10 * i);
    REQUIRE(record.admits(at - 1));
    record.lock(lock_of(at - 1, at));
    record.commit(at - 1, at, most);
  }
  return record;
}

TEST_CASE("a snapshot shows the latest version that is not later") {
  const VersionedRecord record = with_versions(3, 8);
  CHECK(record.read(9)->value == nil);
  CHECK(record.read(10)->value == 10);
  CHECK(record.read(29)->value == 20);
  CHECK(record.read(1000)->value == 30);
}

TEST_CASE("old versions go, and whoever needs them is told so") {
  const VersionedRecord record = with_versions(10, 3);
  CHECK_FALSE(record.read(79));
  CHECK(record.read(80)->value == 80);
  CHECK(record.newest().value == 100);
  CHECK_FALSE(with_versions(2, 1).read(5));  // it was empty then; nobody knows that any more
}

TEST_CASE("the first to commit wins") {
  VersionedRecord record = with_versions(1, 8);
  CHECK_FALSE(record.admits(9));  // has not seen what was committed at 10
  CHECK(record.admits(10));
  record.lock(lock_of(11, 5));
  CHECK_FALSE(record.admits(12));
  record.unlock(12);  // not its own
  CHECK(record.locked_by(11));
  record.unlock(11);
  CHECK(record.admits(12));
  CHECK(record.newest().value == 10);
}

TEST_CASE("only a lock that began earlier can bring what a snapshot has to show") {
  VersionedRecord record;
  record.lock(lock_of(11, 5));
  CHECK(record.pending(12));
  CHECK_FALSE(record.pending(10));
  record.commit(11, 20, 8);
  CHECK_FALSE(record.pending(12));
  CHECK(record.read(12)->value == nil);  // committed later

  record.lock(lock_of(21, nil));  // writes nothing
  CHECK_FALSE(record.pending(30));
  record.commit(21, 25, 8);
  CHECK(record.newest().committed == 20);
}

TEST_CASE("a lock that was taken away does not come back") {
  VersionedRecord record;
  record.lock(lock_of(11, 5));
  record.bar(11);
  CHECK_FALSE(record.lock());
  CHECK_FALSE(record.admits(11));
  CHECK(record.admits(12));
  record.bar(3);
  CHECK_FALSE(record.admits(11));
}

}  // namespace
}  // namespace faultline
