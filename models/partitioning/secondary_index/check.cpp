// The comparison in the background. A node that dies takes along what it had yet to tell the index,
// and nobody else knows of it. So each node looks through rows and entries now and then, for the
// rows that it sees to.
#include <algorithm>
#include <iterator>
#include <limits>
#include <utility>

#include "models/partitioning/secondary_index/secondary_index.hpp"
#include "sim/components/rpc/together.hpp"

namespace faultline::secondary_index {
namespace {

FoundRows sorted_rows(const Response& answer) {
  FoundRows rows = answer.rows ? *answer.rows : FoundRows();
  std::sort(rows.begin(), rows.end());
  return rows;
}

/// The keys of rows that are not the same in both, each once.
std::vector<Key> differing(const FoundRows& one, const FoundRows& other) {
  FoundRows rows;
  std::set_symmetric_difference(one.begin(), one.end(), other.begin(), other.end(),
                                std::back_inserter(rows));
  std::vector<Key> keys;
  for (const FoundRow& row : rows) {
    if (keys.empty() || keys.back() != row.key) keys.push_back(row.key);
  }
  return keys;
}

}  // namespace

Task<> SecondaryIndex::check_now_and_then() {
  for (;;) {
    co_await sleep(*parameters_.check_every);
    co_await check();
  }
}

/// Goes through all attributes, part by part.
Task<> SecondaryIndex::check() {
  for (std::uint32_t part = 0; part < check_parts_;) {
    Request query;
    query.kind = OperationKind::query;
    query.key = part;
    query.length = check_parts_;
    query.with_value = false;
    const Response entries = co_await gather(IndexScope::global, query);
    const Response rows = co_await gather(IndexScope::local, query);
    const FoundRows said = sorted_rows(entries);
    const FoundRows there = sorted_rows(rows);
    if (std::max(said.size(), there.size()) == most_found) {  // there may be more of them
      check_parts_ *= 2;
      part *= 2;
      continue;
    }
    ++part;
    if (!entries.accepted() || !rows.accepted()) continue;
    std::vector<Task<bool>> mending;
    for (const Key key : differing(said, there)) {
      // What is being written is different for a moment.
      if (sees_to(key) && !changes_.contains(key)) mending.push_back(mend(key));
    }
    co_await together(context_.endpoint(), std::move(mending));
  }
}

/// Whether anything was wrong.
Task<bool> SecondaryIndex::mend(Key key) {
  bool mended = false;
  const ChangeRef change = change_of(key);
  co_await take_turn(change);
  if (!change->behind()) {
    Request row;
    row.key = key;
    row.session = std::numeric_limits<std::uint32_t>::max();  // nobody's
    const std::optional<Finding> found = co_await find_out(row);
    if (found && !found->wrong.empty()) {
      mended = co_await inform(found->wrong, found->row);
      if (mended) emit(entry_mended, key);
    }
  }
  end_turn(key, change);
  co_return mended;
}

}  // namespace faultline::secondary_index
