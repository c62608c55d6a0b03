// The secondary index of one replica: which of its rows have some attribute. A database changes it
// together with its table, so it is never behind that.
//
//   AttributeIndex index;
//   index.holds(key, value);                  // with every change of the table
//   for (const FoundRow& row : index.find(query)) ...
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <utility>
#include <vector>

#include "sim/check/history/attribute.hpp"
#include "sim/core/flat_map.hpp"
#include "sim/core/task.hpp"
#include "sim/model/request.hpp"
#include "sim/model/stored_rows.hpp"

namespace faultline {

class AttributeIndex {
 public:
  /// What is under `key` now; nil: nothing.
  void holds(Key key, Value value) {
    Value& held = values_[key];
    if (held != nil) rows_.erase(attribute_of(held));
    held = value;
    if (value != nil) rows_[attribute_of(value)] = {key, value};
  }

  /// The rows that `query` asks for, in the order of their attributes; most_found of them at most.
  FoundRows find(const Request& query) const {
    const AttributeRange wanted = AttributeRange::of(query.key, query.length);
    FoundRows found;
    for (auto row = rows_.lower_bound(wanted.first);
         row != rows_.end() && row->first <= wanted.last && found.size() < most_found; ++row) {
      found.push_back(row->second);
    }
    return found;
  }

 private:
  std::map<std::uint64_t, FoundRow> rows_;  ///< by attribute
  FlatMap<Key, Value> values_;
};

/// The same for a table that may never be asked by it: it is made when somebody first does.
class AttributeIndexOnDemand {
 public:
  void holds(Key key, Value value) {
    if (index_) index_->holds(key, value);
  }
  /// `fill` puts all that the table has into an empty index.
  template <class Fill>
  const AttributeIndex& get(Fill fill) const {
    if (!index_) fill(index_.emplace());
    return *index_;
  }
  /// The table is another one.
  void drop() { index_.reset(); }

 private:
  mutable std::optional<AttributeIndex> index_;
};

/// The answer to a query that has found `rows`, of which `size_of(key)` says how large each is.
template <class SizeOf>
Response found(FoundRows rows, SizeOf size_of) {
  Response response;
  for (const FoundRow& row : rows) response.size += size_of(row.key);
  if (!rows.empty()) response.rows = Shared<FoundRows>::make(std::move(rows));
  return response;
}

/// Has a storage engine find what `read` looks at: the rows of a query lie anywhere, and `answer()`
/// says which they are. (The index itself is in memory.)
template <class Answer>
Task<> find_rows(StoredRows& engine, Request read, Answer answer) {
  if (read.kind != OperationKind::query) co_return co_await engine.read(read);
  const Response found = answer();
  std::vector<Key> keys;
  if (found.rows) {
    for (const FoundRow& row : *found.rows) keys.push_back(row.key);
  }
  co_await engine.read(std::move(keys));
}

}  // namespace faultline
