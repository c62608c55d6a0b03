// A node's rows, where they are more than its memory holds: what a model waits for before it says
// what is under a key, and after it has changed that.
//
//   if (rows_) co_await rows_->read(request);     // its turn has come: before it is looked up
//   holds(key, value);                            // the row changes, too
//   if (rows_) co_await rows_->taken_in();        // before anybody is told that it is done
//
// The pointer is null where all is in memory: unless the scenario puts the service on a storage
// engine, and the catalog says that its model can stand on one
// (components/storage/host/on_engine.hpp).
#pragma once

#include <cstdint>
#include <vector>

#include "sim/core/task.hpp"
#include "sim/model/request.hpp"

namespace faultline {

class StoredRows {
 public:
  virtual ~StoredRows() = default;

  /// Finds the row of `first`, or as many from there on.
  virtual Task<> find(Key first, std::uint64_t count) = 0;
  /// What is under a key has changed. Its row follows, behind those that have changed before.
  virtual void change(Key key) = 0;
  /// The same of `count` rows that come together (bundle.hpp), from `first` on.
  virtual void change_together(Key first, std::uint64_t count) = 0;
  /// Waits until the rows have followed all changes up to now.
  virtual Task<> taken_in() = 0;

  /// What a get or a scan looks at.
  Task<> read(const Request& request) {
    return find(request.key, request.kind == OperationKind::scan ? request.keys_to_scan() : 1);
  }
  /// What a transaction does, one after the other.
  Task<> read(std::vector<Key> keys) {
    for (const Key key : keys) co_await find(key, 1);
  }
};

}  // namespace faultline
