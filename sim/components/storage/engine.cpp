#include "sim/components/storage/engine.hpp"

#include "sim/components/storage/b_tree.hpp"
#include "sim/components/storage/lsm_tree.hpp"

namespace faultline {

std::unique_ptr<StorageEngine> make_storage_engine(const StorageSettings& settings,
                                                   const TableShape& table, PageCache& cache) {
  if (*settings.engine == StorageKind::lsm) {
    return std::make_unique<LsmTree>(settings, table, cache);
  }
  return std::make_unique<BTree>(settings, table, cache);
}

}  // namespace faultline
