// What the nodes of a quorum service say to each other.
#pragma once

#include <memory>
#include <optional>
#include <utility>
#include <vector>

#include "models/replication/quorum/merkle_tree.hpp"
#include "models/replication/quorum/record.hpp"
#include "models/replication/quorum/token_ranges.hpp"
#include "sim/model/node.hpp"

namespace faultline::quorum {

/// Why a record is on its way to a replica.
enum class Why : std::uint8_t { put, read_repair, handoff, anti_entropy };

/// A set of places on a preference list, as bits.
using Places = std::uint16_t;

struct Stored {
  static constexpr std::string_view name = "stored";
  bool taken = true;  ///< it is in the replica's table, or kept as a hint
  bool accepted() const { return taken; }
  Bytes bytes() const { return 16; }
};

struct Store {
  static constexpr std::string_view name = "store";
  using Reply = Stored;
  Store(Key at, Record content, Why reason, Places unreachable = 0, Time expires = never)
      : key(at), record(std::move(content)), why(reason), missing(unreachable), deadline(expires) {}
  Bytes bytes() const { return 32 + record.bytes(); }

  Key key;
  Record record;
  Why why;
  Places missing;  ///< replicas for which a stand-in is to keep it
  Time deadline;
};

/// A write for the replicas of another region. Its receiver passes it on to the others, and each
/// replies to the coordinator.
struct ForwardStore {
  static constexpr std::string_view name = Store::name;
  using Reply = void;
  ForwardStore(Store write, std::vector<EndpointId> further, ReturnAddress<Stored> address)
      : key(write.key),
        store(std::move(write)),
        others(std::move(further)),
        coordinator(std::move(address)) {}
  Bytes bytes() const { return store.bytes() + 8 * others.size(); }

  Key key;
  Store store;
  std::vector<EndpointId> others;
  ReturnAddress<Stored> coordinator;
};

struct Shutdown {
  static constexpr std::string_view name = "shutdown";
  using Reply = void;
};

/// W replicas have this version, so that no read has to write it back.
struct Confirm {
  static constexpr std::string_view name = "confirm";
  using Reply = void;
  Key key = 0;
  Timestamp stamp;
};

struct Fetched {
  static constexpr std::string_view name = "fetched";
  Fetched(Record content, bool stable, bool whole)
      : record(std::move(content)), firm(stable), with_value(whole) {}
  Bytes bytes() const {
    return 16 + (with_value ? record.bytes() + unwritten : record.version_bytes());
  }

  Record record;
  Bytes unwritten = 0;     ///< a row that is there all the same (model/first_rows.hpp)
  bool firm;               ///< as durable as the replica's answers to writes are
  bool with_value;         ///< else the reply weighs only as much as the version
  bool confirmed = false;  ///< see Confirm
  bool in_time = true;
  bool accepted() const { return in_time; }
};

struct Fetch {
  static constexpr std::string_view name = "fetch";
  using Reply = Fetched;
  Key key = 0;
  Bytes unwritten = 0;  ///< how large the row is if nobody has written it
  bool with_value = true;
  Time deadline = never;
  Bytes bytes() const { return 24; }
};

struct Pong {
  static constexpr std::string_view name = "pong";
  Bytes bytes() const { return 16; }
};

struct Ping {
  static constexpr std::string_view name = "ping";
  using Reply = Pong;
  Bytes bytes() const { return 16; }
};

/// Several records at once.
struct KeyedRecord {
  Key key;
  Record record;
};
using Batch = std::vector<KeyedRecord>;
inline Bytes bytes_of(const Batch& batch) {
  Bytes size = 16;
  for (const KeyedRecord& item : batch) size += 8 + item.record.bytes();
  return size;
}

struct Delivered {
  static constexpr std::string_view name = "delivered";
  bool relayed = true;  ///< to the successors of ranges that change hands
  Bytes bytes() const { return 16; }
};

struct Deliver {
  static constexpr std::string_view name = "deliver";
  using Reply = Delivered;
  static constexpr std::size_t most = 128;  ///< records in one message
  Deliver(Batch records, Why reason)
      : batch(std::make_shared<const Batch>(std::move(records))), why(reason) {}
  Bytes bytes() const { return bytes_of(*batch) + unwritten_size; }

  std::shared_ptr<const Batch> batch;
  Why why;
  /// Rows besides that come from another store, where nobody has written them yet.
  std::uint64_t unwritten = 0;
  Bytes unwritten_size = 0;
  std::uint32_t partition = 0;  ///< theirs
};

struct ChunkTaken {
  static constexpr std::string_view name = "chunk taken";
  std::uint64_t incarnation = 0;  ///< another after a restart, which may lose earlier chunks
};

/// A part of a range that changes hands.
struct StreamChunk {
  static constexpr std::string_view name = "stream chunk";
  using Reply = ChunkTaken;
  StreamChunk(RangeTransfer of, Batch records) : transfer(of), rows(std::move(records), Why::put) {
    rows.partition = of.range;
  }
  Bytes bytes() const { return 32 + rows.bytes(); }

  RangeTransfer transfer;
  Deliver rows;
  std::optional<std::uint64_t> completes_for;  ///< of the last: who has taken all the others
};

struct FetchedMany {
  static constexpr std::string_view name = "fetched many";
  FetchedMany(Batch records, Key behind, bool whole)
      : batch(std::make_shared<const Batch>(std::move(records))), end(behind), with_values(whole) {}
  Bytes bytes() const {
    return with_values ? bytes_of(*batch) : 16 + batch->size() * (8 + sizeof(Timestamp));
  }

  std::shared_ptr<const Batch> batch;
  Key end;           ///< all that it has of the keys before
  bool with_values;  ///< else the reply weighs only as much as the versions
};

/// What do you have of these rows? (bundles.cpp)
struct FetchMany {
  static constexpr std::string_view name = "fetch many";
  using Reply = FetchedMany;
  Bytes bytes() const { return wanted.bytes(); }

  FetchRows wanted;
  bool with_values;
};

struct TreeCompared {
  static constexpr std::string_view name = "tree compared";
  std::uint32_t differ = 0;  ///< bit i: hash i
  Bytes bytes() const { return 16; }
};

/// Do our hash trees of a partition agree here?
struct CompareTree {
  static constexpr std::string_view name = "compare tree";
  using Reply = TreeCompared;
  enum class Level : std::uint8_t { root, inner, leaves };
  std::uint32_t partition = 0;
  Level level = Level::root;
  std::uint32_t node = 0;       ///< the inner node above the leaves
  MerkleTree::Hashes hashes{};  ///< of the root, only the first
  Bytes bytes() const { return 16 + (level == Level::root ? 8 : sizeof(hashes)); }
};

struct FirstRowsFetched {
  static constexpr std::string_view name = "first rows fetched";
  std::optional<std::uint64_t> moved_in;  ///< as of this node; nothing: it lacks them, too
  std::uint64_t rows = 0;
  Bytes size = 0;
  Bytes bytes() const { return 32 + size; }
};

/// Rows that nobody has written are in no tree. Which do you have of a partition that I have not?
struct FetchFirstRows {
  static constexpr std::string_view name = "fetch first rows";
  using Reply = FirstRowsFetched;
  std::uint32_t partition = 0;
  std::optional<std::uint64_t> moved_in;  ///< see Durable
};

struct LeafCompared {
  static constexpr std::string_view name = "leaf compared";
  explicit LeafCompared(Batch records) : batch(std::make_shared<const Batch>(std::move(records))) {}
  Bytes bytes() const { return bytes_of(*batch); }

  /// What the answerer has, where it has something else; empty records where it has nothing.
  std::shared_ptr<const Batch> batch;
};

/// These are my keys of a leaf, from `first` to `last`; where do yours differ?
struct CompareLeaf {
  static constexpr std::string_view name = "compare leaf";
  using Reply = LeafCompared;
  static constexpr std::size_t most = 128;  ///< keys in one message, and records in one reply
  struct Line {
    Key key;
    Digest digest;
  };
  CompareLeaf(std::uint32_t of, std::uint32_t at, Key from, Key to, std::vector<Line> content)
      : partition(of),
        leaf(at),
        first(from),
        last(to),
        lines(std::make_shared<const std::vector<Line>>(std::move(content))) {}
  Bytes bytes() const { return 32 + lines->size() * sizeof(Line); }

  std::uint32_t partition;
  std::uint32_t leaf;
  Key first;
  Key last;
  std::shared_ptr<const std::vector<Line>> lines;
};

}  // namespace faultline::quorum
