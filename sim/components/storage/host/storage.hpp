// A node's data on its host's disk: what a storage engine (components/storage/data_files.hpp) asks
// for is done by the disk and the cores of the host, in one queue with all else that they have to
// do.
//
// Any model that keeps data can stand on an engine that follows what was decided: on_engine.hpp. A
// model for which a write counts only once the engine has it uses this instead, by
//
//   included(&Parameters::storage, storage_parameters())            // among its parameters
//   settle_storage(parameters.storage, parameters.durability, out); // in settle()
//   return figures_of_storage(parameters.storage);                  // in figures()
//   std::unique_ptr<DataFiles> files;                               // in its Durable
//   storage_(make_storage(context, parameters.storage, durable.files))
//   if (storage_) storage_->show(gauges);                           // in gauges()
//
// and waits where it looks something up or applies a change:
//
//   if (storage_) co_await storage_->read(request.key);
//   if (storage_) co_await storage_->write(entry.key);
//
// That a change survives is no business of this: the model's log sees to it
// (components/replication/write_back.hpp is one with group commit).
#pragma once

#include <cstdint>
#include <memory>

#include "sim/components/replication/waiting.hpp"
#include "sim/components/storage/data_files.hpp"
#include "sim/model/catalog.hpp"
#include "sim/model/context.hpp"

namespace faultline {

/// Fills in what follows from the rest, and checks how it fits.
void settle_storage(StorageSettings& settings, Durability durability, Settlement& out);
/// What results tell of it (events.hpp); nothing if there is no engine.
Figures figures_of_storage(const StorageSettings& settings);

class Storage {
 public:
  /// All must outlive this, and what waits for it must not (a node's tasks do not).
  Storage(Context& context, const StorageSettings& settings, DataFiles& files)
      : context_(context), settings_(settings), files_(files) {}
  Storage(const Storage&) = delete;
  Storage& operator=(const Storage&) = delete;

  /// Finds a row, or a row and what belongs to it: `rows` in all.
  Task<> read(Key key, std::uint64_t rows = 1);
  /// Changes a row, or as many from there on; waits first if the engine is behind with what it has
  /// put off.
  Task<> write(Key key, std::uint64_t rows = 1) { return change(key, rows, true); }
  /// The same of something that the model puts into a row for itself, such as a lock: it costs as
  /// much, and is not among the bytes that clients have changed.
  Task<> mark(Key key) { return change(key, 1, false); }
  /// What it takes on the disk.
  void show(Gauges& gauges) const;

 private:
  Task<> change(Key key, std::uint64_t rows, bool for_clients);
  Task<> room_for_write();
  Task<> perform(DiskWork work);
  void catch_up_if_needed();
  Task<> catch_up();

  Context& context_;
  const StorageSettings& settings_;
  DataFiles& files_;
  bool catching_up_ = false;
  WaitingLine<std::uint32_t> stalled_;  ///< writes; all for the same
};

/// Null if the settings name no engine. `files` is made at the first boot and found again at the
/// next.
std::unique_ptr<Storage> make_storage(Context& context, const StorageSettings& settings,
                                      std::unique_ptr<DataFiles>& files);

}  // namespace faultline
