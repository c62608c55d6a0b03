// Secondary indexes of a store that is divided: who wants "all red cars" does not know their keys,
// and rows are divided among machines by their keys (Kleppmann, "Designing data-intensive
// applications", 2017, chapter 6). This service divides and asks; it keeps nothing itself. Behind
// it are the copies of a store ("copies": 8), and for a global index a second store for its
// entries.
//
//   local (by document)   every shard has an index of its own rows. A write touches one shard; a
//                         query has to be *scattered* to all of them and *gathered*, and is as slow
//                         as the slowest.
//   global (by term)      the index is divided by the attribute, whoever has the rows. A query asks
//                         one shard of it; a write touches up to three: the row's, that of its new
//                         entry, and that of the old one, which has to go.
//
// When is a write done, that touches three shards?
//
//   synchronous    when all of them have it: one round trip more, and more that can fail. Nobody
//                  sees a row before its entry: who reads one that is being written waits, as for
//                  a lock.
//   asynchronous   when its row is there; the index hears of it later, as DynamoDB's global
//                  secondary indexes do. As quick as if there were none; but until then queries
//                  miss the row, or find it by what it was. With W writes a second that an index of
//                  V values is T behind with, an answer misses W T / V rows on average.
//
// In between the change is in the memory of a node alone. If that dies, the index stays wrong for
// ever, or until somebody writes the row again. What helps is to compare rows and entries in the
// background now and then (`check_every`), and to mend what differs.
//
// An entry is the row once more, under its own key, on the shard of its attribute. If the attribute
// changes, the old shard gets the new version, too, and does not find the row by the old one any
// more. Where the old entry is, follows from what the row was, which its shard says when it takes
// the write on. If that is not certain (a write timed out, or the store does not say such things),
// all shards of the index are asked.
//
// Two writes of a row must come to its entries in the order in which they came to the row. So each
// row has one node that sees to it, which clients know by a hash of the key (Contact::by_key), and
// there writes of a row take turns. Who gets no answer there tries another node. For a moment two
// of them see to the row then, and may leave an entry wrong, which is a second reason to compare.
//
// Where to find it: secondary_index.cpp queries, entries.cpp writes, check.cpp the comparison.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <string_view>
#include <vector>

#include "models/partitioning/secondary_index/events.hpp"
#include "models/partitioning/sharded/shards.hpp"
#include "sim/check/history/attribute.hpp"
#include "sim/components/replication/waiting.hpp"
#include "sim/model/catalog.hpp"

namespace faultline::secondary_index {

enum class IndexScope : std::uint8_t { local, global };
enum class Updates : std::uint8_t { synchronous, asynchronous };

/// Ways to break it on purpose; no scenario can. Each is one line of the protocol left out.
enum class Flaw : std::uint8_t {
  none,
  leaves_old_entries,  ///< the shard where the row was found before is not told
  answers_too_soon     ///< a synchronous write is answered before its entry is there
};

/// See parameters() for meanings, ranges and defaults in words.
struct Parameters {
  IndexScope index = IndexScope::local;
  std::optional<Updates> updates;
  std::optional<Distribution> delay;
  std::optional<Bytes> entry_size;
  std::optional<Duration> check_every;
  Distribution work = Distribution::constant(0);
  CallSettings call;
  Flaw flaw = Flaw::none;
};

/// A row that is being written, or that the index is behind with.
struct Change {
  // Whose turn it is to write it.
  std::uint64_t came = 0;
  std::uint64_t left = 0;
  WaitingLine<std::uint64_t> turns;

  // Writes are counted: the index knows of the first `entered`.
  std::uint64_t written = 0;
  std::uint64_t entered = 0;
  std::uint64_t in_doubt = 0;  ///< the last one that left open what the row was, or is
  WaitingLine<std::uint64_t> entries;
  Request latest;
  /// The shards of the index that may find the row, unless that is in doubt. More than one, if it
  /// is not known what came of telling them.
  std::vector<std::uint32_t> finders;

  bool behind() const { return entered < written; }
  bool idle() const { return came == left && !behind(); }
};

/// What has been found out of a row, and of what the index says of it.
struct Finding {
  Request row;                       ///< that would write what is there
  std::vector<std::uint32_t> wrong;  ///< shards of the index that say something else
};

class SecondaryIndex : public ModelNode<SecondaryIndex> {
 public:
  using Parameters = secondary_index::Parameters;
  static constexpr std::string_view name = "secondary_index";
  static constexpr std::string_view summary =
      "Local or global secondary index on a sharded store (MongoDB, DynamoDB GSI).";

  static const ParameterTable<Parameters>& parameters();
  static void settle(Parameters& parameters, const ServiceView& service, Settlement& out);
  static const Figures& figures();
  static Contact contact(const Parameters& parameters) {
    return parameters.index == IndexScope::global ? Contact::by_key : Contact::nearest;
  }
  static bool serves(const Parameters&, OperationKind kind) {
    return is_of_registers(kind) || kind == OperationKind::query;
  }

  /// It finds the copies of what is behind it, and its clients do not.
  static std::unique_ptr<KeyMap> key_map(const Parameters&) { return nullptr; }
  /// Queries go to the index, if that is a service of its own, and all else to the rows.
  static bool passes_on(const Parameters& parameters, std::size_t upstream, OperationKind kind) {
    const bool elsewhere = kind == OperationKind::query && parameters.index == IndexScope::global;
    return upstream == (elsewhere ? 1 : 0);
  }

  SecondaryIndex(Context& context, const Parameters& parameters);

  void start() override;
  Task<Response> serve(Request request) override;

 private:
  using ChangeRef = std::shared_ptr<Change>;  ///< who wakes others, keeps it meanwhile

  Task<Response> gather(IndexScope index, Request query);
  Task<Response> ask_rows(Request read);
  Task<Response> read(Request request);

  // What a write changes in a global index (entries.cpp).
  Task<Response> write(Request request);
  Task<Response> write_in_turn(ChangeRef change, Request request);
  void note(Change& change, const Request& request, const Response& answer) const;
  Task<> keep_up(ChangeRef change);
  Task<bool> enter(ChangeRef change);
  Task<bool> inform(std::vector<std::uint32_t> shards, Request row);
  Task<std::optional<Finding>> find_out(Request row);
  ChangeRef change_of(Key key);
  Task<> take_turn(ChangeRef change);
  void end_turn(Key key, const ChangeRef& change);
  void forget_if_idle(Key key, const ChangeRef& change);
  Duration patience_for(const Request& request) const;

  // The comparison in the background (check.cpp).
  Task<> check_now_and_then();
  Task<> check();
  Task<bool> mend(Key key);
  bool sees_to(Key key) const { return Route(nodes_, 0, 0, key).next() == self(); }

  std::uint32_t number_of_shard(Key row) const {
    return static_cast<std::uint32_t>(scatter(row) % row_shards_);
  }
  Caller& shard_with(Key row) { return rows_[number_of_shard(row)]; }
  /// The shard of the index that finds the row which holds `value`.
  std::uint32_t entry_shard(Value value) const {
    return static_cast<std::uint32_t>(part_of(attribute_of(value), entry_shards_));
  }
  bool global() const { return parameters_.index == IndexScope::global; }
  bool synchronous() const { return global() && *parameters_.updates == Updates::synchronous; }
  bool flawed(Flaw flaw) const { return parameters_.flaw == flaw; }

  const Parameters& parameters_;
  const NodeOrder nodes_;  ///< as clients choose among them
  sharded::Shards rows_;
  const std::uint32_t row_shards_;
  // Of a global index.
  std::optional<sharded::Shards> entries_;
  std::uint32_t entry_shards_ = 0;
  std::map<Key, ChangeRef> changes_;  ///< one a row, however long the entries are out of reach
  std::uint32_t check_parts_ = 16;    ///< in so many parts rows and entries are compared
};

}  // namespace faultline::secondary_index
