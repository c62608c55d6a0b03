// Many rows at once, when keys move from one store to another (sim/model/bundle.hpp). What is true
// of one row is so of many: R replicas of each are read, and W have to have it.
#include <algorithm>
#include <limits>

#include "models/replication/quorum/quorum.hpp"

namespace faultline::quorum {

namespace {

/// Null for a key that was never written.
const Rows::Row* as_row(Key key, const Record& record, Rows::Row& row) {
  row = {key, record.value(), record.size()};
  return record.empty() ? nullptr : &row;
}

}  // namespace

Task<Bundle> Quorum::hand_out(FetchRows wanted) {
  co_await compute(parameters_.work);
  const std::optional<Newest> newest = co_await read_many(wanted, true);
  if (!newest) co_return Bundle();
  wanted.before = newest->end;
  Rows::Row row;
  co_return bundle_of(wanted, [&](Key key) {
    const auto found = newest->records.find(key);
    return found == newest->records.end() ? nullptr : as_row(key, found->second, row);
  });
}

/// What is newest of these rows. Asks all nodes and waits for so many that R replicas of every key
/// are among them; nothing if they do not answer.
Task<std::optional<Quorum::Newest>> Quorum::read_many(FetchRows wanted, bool with_values) {
  const FetchMany question(wanted, with_values);
  Replies<FetchedMany> replies = ask(nodes(), question);
  const std::size_t enough = nodes().size() - (replicas_ - read_level_.replicas);
  const Duration patience =
      parameters_.timeout + (with_values ? time_to_send(wanted.most) : Duration::zero());
  if (!co_await replies.until(enough, patience)) co_return std::nullopt;
  if (with_values && read_level_.replicas + write_level_.replicas <= replicas_) {
    // What a client may miss for a while would be left behind for good: so one of any W is waited
    // for, if it comes.
    co_await replies.until(nodes().size() - write_level_.replicas + 1,
                           std::min(patience, wanted.patience / 4));
  }
  Newest newest;
  for (const auto& [from, fetched] : replies) {
    newest.end = std::min(newest.end, fetched.end);
    for (const KeyedRecord& item : *fetched.batch) {
      newest.records[item.key].merge(item.record);
      newest.stamp = std::max(newest.stamp, item.record.stamp());
    }
  }
  co_return newest;
}

Task<FetchedMany> Quorum::on(EndpointId from, FetchMany fetch) {
  trust(from);
  co_await compute(parameters_.work);
  const FetchRows& wanted = fetch.wanted;
  Rows::Row row;
  const Bundle found = bundle_of(wanted, [&](Key key) { return as_row(key, here(key), row); });
  Batch batch;
  for (const auto& each : found.rows->written) batch.push_back({each.key, here(each.key)});
  const Key end = found.rows->all ? std::numeric_limits<Key>::max() : found.rows->end;
  if (storage_ && !batch.empty()) co_await storage_->read(batch.front().key, batch.size());
  co_return FetchedMany(std::move(batch), end, fetch.with_values);
}

/// One version for all: newer than whatever is under these keys, and older than what clients write
/// when they may again.
Task<Outcome> Quorum::take_in(Bundle bundle, Duration patience) {
  const Time over = context_.elapsed() + patience;
  const Rows& rows = *bundle.rows;
  co_await compute(parameters_.work);
  Timestamp known;
  if (*parameters_.write_versions == WriteVersions::quorum && !rows.written.empty()) {
    KeySet keys;
    for (const Rows::Row& row : rows.written) keys.add(row.key);
    const FetchRows same(Shared<KeySet>::make(std::move(keys)));
    const std::optional<Newest> newest = co_await read_many(same, false);
    if (!newest) co_return Outcome::failed;
    known = newest->stamp;
  }
  if (context_.elapsed() >= over) co_return Outcome::failed;
  std::vector<Sent> all = send_rows(rows, next_stamp(known));
  for (Sent& sent : all) {
    const Duration left = std::max(over - context_.elapsed(), Duration::zero());
    const bool enough = co_await reach(write_level_, sent.targets, sent.replies, left, Targets());
    if (!enough) co_return Outcome::unknown;
  }
  co_return Outcome::ok;
}

/// To the replicas of each partition what belongs there. Hashes deal out evenly what nobody has
/// written.
std::vector<Quorum::Sent> Quorum::send_rows(const Rows& rows, Timestamp stamp) {
  const std::uint32_t partitions = placement().partitions();
  std::vector<Batch> batches(partitions);
  Bytes unwritten = rows.size;
  for (const Rows::Row& row : rows.written) {
    const Record record(stamp, Record::unknown_basis, row.value, row.size);
    batches[placement().partition_of(row.key)].push_back({row.key, record});
    unwritten -= std::min(unwritten, Rows::weight(row.size));
  }
  std::vector<Sent> all;
  for (std::uint32_t partition = 0; partition < partitions; ++partition) {
    if (batches[partition].empty() && rows.unwritten == 0) continue;
    Deliver deliver(std::move(batches[partition]), Why::put);
    deliver.unwritten = (rows.unwritten + partition) / partitions;
    deliver.unwritten_size = (unwritten + partition) / partitions;
    deliver.partition = partition;
    Targets replicas;
    for (std::uint32_t place = 0; place < replicas_; ++place) {
      replicas.add(nodes()[placement().node_at(partition, place)]);
    }
    all.push_back({replicas, ask(replicas.nodes(), deliver)});
  }
  return all;
}

}  // namespace faultline::quorum
