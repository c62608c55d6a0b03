#include "sim/components/storage/settings.hpp"

namespace faultline {

const ParameterTable<StorageSettings>& storage_parameters() {
  using S = StorageSettings;
  static const ParameterTable<S> table{
      choice("storage", &S::engine,
             "the storage engine that a node pays its disk for; rows are in memory, and the disk "
             "has a log of them, if it is not given",
             {{"btree", StorageKind::btree, "a B-tree: rows are changed where they lie"},
              {"lsm", StorageKind::lsm,
               "a log-structured merge-tree: changes are written in runs, and merged later"}}),
      integer("storage_rows", &S::rows,
              "rows that a node has from the beginning, 1000000 if it is not given; a key is the "
              "row of its number, and keys beyond them get the rows that fewest others have")
          .between(1, 10'000'000'000),
      number("storage_absent", &S::absent, Unit::fraction,
             "the share of these that there is not, until a client writes them: to ask for one is "
             "to search in vain; 0 if it is not given")
          .between(0, 0.99),
      number("storage_row_size", &S::row_size, Unit::size,
             "what a row takes on the disk, whatever clients write; 1kB if it is not given")
          .between(1, 1'000'000),
      number("storage_cache", &S::cache, Unit::size,
             "memory for pages that were read or changed; 64MB if it is not given")
          .between(1, 1e12),
      choice("storage_eviction", &S::eviction,
             "which page goes when that is full; lru if it is not given", eviction_choices()),
      number("storage_page", &S::page, Unit::size,
             "what is read at once; 16KiB in a btree, 4KiB in an lsm if it is not given")
          .between(512, 1e8),
      choice(
          "storage_data_model", &S::data_model,
          "where that is which belongs to a row: what a scan of n keys reads, and a put changes; "
          "key_value if it is not given",
          {{"key_value", DataModel::key_value,
            "the store knows of nothing that belongs together: a scan reads the next n rows"},
           {"document", DataModel::document,
            "in the same document, as copies: a put rewrites all documents that have one"},
           {"wide_column", DataModel::wide_column,
            "beside it in its partition, as copies: a put changes them all"},
           {"relational", DataModel::relational, "anywhere, once: an index says where (a join)"},
           {"graph", DataModel::graph, "anywhere, once: the row itself says where"}}),
      integer("storage_relations", &S::relations,
              "how many others belong to a row; 10 if it is not given")
          .between(1, 100),
      integer("storage_columns", &S::columns,
              "pieces that rows are cut into, each kept with its like (column layout); 1 if it is "
              "not given: rows lie in one piece")
          .between(1, 1000),
      integer("storage_columns_read", &S::columns_read,
              "of these, those that a scan looks at; all if it is not given")
          .between(1, 1000),
      duration("storage_row_work", &S::row_work,
               "CPU time for each row that is found, changed or merged; 1us if it is not given"),
      number("storage_memtable", &S::memtable, Unit::size,
             "lsm: changes that are kept in memory until they become a run; 16MB if it is not "
             "given")
          .between(1000, 1e12),
      choice("storage_compaction", &S::compaction,
             "lsm: when runs are merged; levelled if it is not given",
             {{"levelled", Compaction::levelled,
               "soon: below the newest, each level is one run that takes in all that comes"},
              {"tiered", Compaction::tiered,
               "late: when a level has `storage_size_ratio` runs, they become one of the next"}}),
      integer("storage_size_ratio", &S::size_ratio,
              "lsm: how many times as large as the last each level is; 10 levelled, 4 tiered if it "
              "is not given")
          .between(2, 1000),
      number("storage_filter_bits", &S::filter_bits, Unit::none,
             "lsm: bits a row of the Bloom filters that say which runs lack it; 10 if it is not "
             "given, 0: no filters")
          .between(0, 100),
      integer("storage_filter_hashes", &S::filter_hashes,
              "lsm: places among them that each row sets; if it is not given, as many as let the "
              "fewest rows pass by mistake: ln 2 times the bits")
          .between(1, 100),
  };
  return table;
}

void StorageSettings::fill_in() {
  const auto fill = [](auto& setting, auto value) {
    if (!setting) setting = value;
  };
  fill(rows, 1'000'000U);
  fill(absent, 0.0);
  fill(row_size, 1000U);
  fill(cache, 64'000'000U);
  fill(eviction, Eviction::lru);
  fill(data_model, DataModel::key_value);
  fill(relations, 10U);
  fill(columns, 1U);
  fill(columns_read, *columns);
  fill(row_work, std::chrono::microseconds(1));
  if (*engine == StorageKind::btree) {
    fill(page, 16'384U);
    return;
  }
  fill(page, 4096U);
  fill(memtable, 16'000'000U);
  fill(compaction, Compaction::levelled);
  fill(size_ratio, *compaction == Compaction::levelled ? 10U : 4U);
  fill(filter_bits, 10.0);
}

}  // namespace faultline
