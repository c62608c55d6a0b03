// The rows of a node that applies what was decided elsewhere: by a log, a vote, another node.
//
// Whether a change was decided, and survives, is the business of the model and of its log. The
// engine has the state that comes of it. It takes changes in behind the decision, one after the
// other in the order in which they were applied, and answers wait for it: etcd, too, tells a client
// that a write is done when it is applied, and not when it is committed.
//
// Who cannot keep up falls behind, and its clients wait longer. Of a row that changes again before
// its turn only the latest content is written: no more can wait than a change and a mark a row.
//
// A node that restarts applies its log from the last snapshot on once more. So does its engine, as
// after a checkpoint.
#pragma once

#include <cstdint>
#include <deque>
#include <memory>
#include <unordered_set>

#include "sim/components/storage/host/storage.hpp"
#include "sim/model/stored_rows.hpp"

namespace faultline {

class AppliedRows final : public StoredRows {
 public:
  /// Precondition: `settings` name an engine. `files`: see make_storage().
  AppliedRows(Context& context, const StorageSettings& settings, std::unique_ptr<DataFiles>& files)
      : context_(context), storage_(make_storage(context, settings, files)) {}

  Task<> find(Key first, std::uint64_t count) override { return storage_->read(first, count); }
  void change(Key key) override;
  void change_together(Key first, std::uint64_t count) override;
  /// As change(), of what is no client's: see Storage::mark().
  void mark(Key key);
  /// Or for ten seconds: what was decided is done in any case, and nobody waits for ever.
  Task<> taken_in() override;
  void show(Gauges& gauges) const { storage_->show(gauges); }

 private:
  struct Changed {
    Key first;
    std::uint64_t count;
    bool is_mark = false;
  };
  void add(Changed rows);
  Task<> take_in();

  Context& context_;
  const std::unique_ptr<Storage> storage_;
  std::deque<Changed> changed_;      ///< in memory, and not in their rows yet
  std::unordered_set<Key> in_line_;  ///< of these, those that came by themselves
  std::unordered_set<Key> marked_;   ///< and those that are only marked
  std::uint64_t taken_ = 0;          ///< changes that are in their rows
  bool taking_in_ = false;           ///< one more
  WaitingLine<std::uint64_t> line_;  ///< for `taken_`
};

}  // namespace faultline
