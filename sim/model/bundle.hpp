// Bundles: how many rows get from one store to another at once.
//
//   whoever moves keys  -- CopyRows -->  the store that will have them  -- FetchRows -->  the one
//                      <-- RowsCopied --                               <-- Bundle    --  that has
//
// The rows themselves go straight from node to node. A bundle is a transfer, which
// shares links with others (engine/message_network.hpp), and the new store takes it in by one
// write. Real ones do the same: a shard of MongoDB clones chunks from another in batches,
// CockroachDB and TiKV take a file of sorted rows as one command of the log (AddSSTable,
// IngestSST).
//
// Whoever can be told so overrides three functions of Node (node.hpp), and says so in the catalog:
//
//   static bool takes_bundles(const Parameters&);
//   bool may_take_in() const override;                                 // a leader can
//   Task<Bundle> hand_out(FetchRows wanted) override;                  // as it reads
//   Task<Outcome> take_in(Bundle bundle, Duration patience) override;  // as it writes
//
// Rows that nobody has written (first_rows.hpp) have no versions and need no order, so every store
// takes those: unless it overrides these functions, they go to its replicas as files, beside its
// protocol (LoadRows; Cassandra streams SSTables so), and Node::keepers_of() says to which.
#pragma once

#include <algorithm>
#include <compare>
#include <cstdint>
#include <limits>
#include <optional>
#include <string_view>
#include <utility>
#include <vector>

#include "sim/check/history/operation.hpp"
#include "sim/core/shared.hpp"
#include "sim/core/time.hpp"
#include "sim/engine/topology.hpp"
#include "sim/model/first_rows.hpp"
#include "sim/model/key_set.hpp"
#include "sim/model/observer.hpp"

namespace faultline {

/// What a bulk message may take beyond the ordinary timeout.
inline Duration time_to_send(Bytes size) { return from_seconds(static_cast<double>(size) / 10e6); }
/// How long to wait for as much to arrive: others may use the link, too.
inline Duration patience_to_send(Bytes size) { return 10 * time_to_send(size); }

/// What a message to a replica that is far behind has at most, but for its last entry: of much that
/// it has missed each part is answered, so that none is sent again only because all of it takes
/// long, and heartbeats come in between.
inline constexpr Bytes most_at_once = 4'000'000;

struct Bundle;

/// "What do you have under these keys?"
struct FetchRows {
  static constexpr std::string_view name = "fetch rows";
  using Reply = Bundle;
  static constexpr bool bulk = true;
  Bytes bytes() const { return 64; }  // keys move by ranges, of themselves or of their hashes

  Shared<KeySet> keys;
  const DividedRows* first_rows = nullptr;         ///< null: only written ones are wanted
  bool with_written = true;                        ///< else all count as they were before the run
  Key key = 0;                                     ///< those before it are done,
  Key before = std::numeric_limits<Key>::max();    ///< and those from here on are not wanted
  Bytes most = std::numeric_limits<Bytes>::max();  ///< ends with the row with which it has as much
  Duration patience{0};                            ///< of whoever asks
  Bytes unnamed = 0;        ///< These bytes of rows are wanted too, which no key names.
  Duration work_per_mb{0};  ///< Each end spends this CPU time.
};

struct Rows {
  struct Row {
    Key key;
    Value value;
    Bytes size;
  };
  std::vector<Row> written;     ///< keys ascending
  std::uint64_t unwritten = 0;  ///< rows that are as they were before the run
  Bytes size = 0;               ///< of all
  Key begin = 0;                ///< they are of keys from here on,
  Key end = 0;                  ///< and before this one,
  bool all = false;             ///< and none is left behind it

  std::uint64_t count() const { return written.size() + unwritten; }
  /// Of a written one, in `size`: it has a name.
  static Bytes weight(Bytes value) { return 16 + value; }
};

struct Bundle {
  static constexpr std::string_view name = "bundle";
  Bundle() = default;
  explicit Bundle(Rows content) : rows(Shared<Rows>::make(std::move(content))) {}
  bool accepted() const { return static_cast<bool>(rows); }
  Bytes bytes() const { return 32 + (rows ? rows->size : 0); }

  Shared<Rows> rows;  ///< null: this node cannot say
};

/// Answers `wanted`. `find(key)` points to what has a `value` and a `size`, or to nothing.
template <class Find>
Bundle bundle_of(const FetchRows& wanted, Find find) {
  std::optional<Key> key = wanted.keys->next(wanted.key);
  Rows rows;
  rows.begin = rows.end = key.value_or(wanted.key);
  for (; key && *key < wanted.before && rows.size < wanted.most;
       key = wanted.keys->next(rows.end)) {
    if (const auto* row = wanted.with_written ? find(*key) : nullptr) {
      rows.written.push_back({*key, row->value, row->size});
      rows.size += Rows::weight(row->size);
    } else if (wanted.first_rows != nullptr && wanted.first_rows->exists(*key)) {
      ++rows.unwritten;
      rows.size += wanted.first_rows->each();
    }
    rows.end = *key + 1;
  }
  rows.all = !key;
  if (const Bytes more = std::min(wanted.unnamed, wanted.most); more > 0) {
    const Bytes each = wanted.first_rows != nullptr ? wanted.first_rows->each() : 0;
    rows.unwritten += each > 0 ? std::max<Bytes>((more + each / 2) / each, 1) : 1;
    rows.size += more;
  }
  return Bundle(std::move(rows));
}

/// Who is to have a row, and how many of them must before it counts as written.
struct Keepers {
  std::vector<EndpointId> nodes;
  std::size_t needed;
  friend auto operator<=>(const Keepers&, const Keepers&) = default;
};

struct RowsLoaded {
  static constexpr std::string_view name = "rows loaded";
};

/// "Keep this file of rows that nobody has written."
struct LoadRows {
  static constexpr std::string_view name = "load rows";
  using Reply = RowsLoaded;
  static constexpr bool bulk = true;
  Bytes bytes() const { return 32 + size; }
  bool once() const { return true; }

  Key first;
  std::uint64_t count;
  Bytes size;  ///< of all
};

struct SlotMarked {
  static constexpr std::string_view name = "slot marked";
};

/// It stands for a command that prepares or ends the move of a slot, such as CLUSTER SETSLOT.
struct SlotCommand {
  static constexpr std::string_view name = "slot command";
  using Reply = SlotMarked;
  Duration work;
};

struct RowsCopied {
  static constexpr std::string_view name = "rows copied";
  enum class Ending : std::uint8_t {
    done,
    refused,   ///< this node cannot take them in: another may
    withheld,  ///< the source's node cannot hand them out: another may
    silent,    ///< or it takes too long
    in_doubt   ///< they may be here, or may yet be
  };
  Ending ending = Ending::refused;
  bool all = false;  ///< no key is left
  Key next = 0;      ///< else go on from here
  std::uint64_t rows = 0;
  Bytes size = 0;  ///< of all of them
};

/// "Have what that node has under these keys."
struct CopyRows {
  static constexpr std::string_view name = "copy rows";
  using Reply = RowsCopied;
  Bytes bytes() const { return 32 + wanted.bytes(); }
  /// Sent by a connection: rows that come twice could undo what clients have written since.
  bool once() const { return true; }

  FetchRows wanted;
  EndpointId source{};
  Time deadline{};          ///< nothing of this may begin later
  bool names_only = false;  ///< have no more than their names: what orphans are left with
};

}  // namespace faultline
