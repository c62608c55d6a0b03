// `regional`: the nodes of a region act as one replica of a global table, as in DynamoDB.
//
// They send writes to each other at once, and share the region's write limits. With read_from:
// leader, every read meets every acknowledged write of its region on at least one node. Nothing
// ever waits for another region.
#include <algorithm>
#include <chrono>
#include <unordered_set>
#include <utility>

#include "models/replication/multi_leader/multi_leader.hpp"

namespace faultline::multi_leader {
namespace {

constexpr Duration region_timeout = std::chrono::seconds(1);

}  // namespace

bool MultiLeader::is_in_region(NodeNumber node) const {
  const auto& regions = context_.service().regions;
  return parameters_.regional == true && regions[node] == regions[context_.number()];
}

std::vector<EndpointId> MultiLeader::region_peers() const {
  std::vector<EndpointId> peers = context_.peers();
  std::erase_if(peers, [this](EndpointId each) { return !is_in_region(context_.number_of(each)); });
  return peers;
}

/// Exchanges the key's record with so many peers. A write needs half of them, rounded down, and a
/// read the rest.
Task<bool> MultiLeader::exchange_in_region(Key key, bool writes) {
  const std::vector<EndpointId> peers = region_peers();
  const std::size_t needed = (peers.size() + (writes ? 0 : 1)) / 2;
  if (needed == 0) co_return true;
  const ExchangeRecord own(key, shown_record(key));
  auto answers = ask(peers, own);
  const bool has_quorum = co_await answers.until(needed, region_timeout);
  std::vector<Record> records;
  for (const auto& each : answers) records.push_back(each.reply.record);
  for (const Record& record : records) co_await adopt(key, record);
  co_return has_quorum;
}

Task<HeldRecord> MultiLeader::on(EndpointId /*from*/, ExchangeRecord message) {
  co_await adopt(message.key, message.record);
  co_return HeldRecord(shown_record(message.key));
}

Record MultiLeader::shown_record(Key key) const {
  const auto row = shown_.find(key);
  return row != shown_.end() ? row->second : Record();
}

/// The row on which this region orders writes and tests conditions. It stands for the region's
/// leader, which is no node here, so the nodes share it. What this node writes next is later.
Record& MultiLeader::regional_row(Key key) {
  using RegionalRows = std::map<std::pair<std::uint32_t, Key>, Record>;
  const ServiceView& service = context_.service();
  if (!service.external_state) service.external_state = std::make_shared<RegionalRows>();
  auto& rows = *static_cast<RegionalRows*>(service.external_state.get());
  Record& row = rows[{service.regions[context_.number()], key}];
  if (const Record* held = durable_.table.find(key)) row.merge(*held);
  if (!row.empty()) durable_.clock.hear_of(static_cast<std::uint64_t>(row.write()->stamp.time));
  return row;
}

Task<> MultiLeader::adopt(Key key, Record record) {
  const bool is_new = shown_record(key).merge(record, rules()).changed;
  if (!is_new) co_return;
  hear_of(record);
  enter(key, record);
  co_await write_back_.keep(record.bytes());
  show(key, record);
}

/// A backlog is not charged, since it would keep the region's own clients out until it is paid for.
void MultiLeader::charge_replicated(const Update& update) {
  const bool is_backlog =
      context_.elapsed() > update.written + parameters_.ship_every + region_timeout;
  if (is_in_region(update.origin) || is_backlog) return;
  executor_.charge_write(endpoint_of(update.origin), update.written, update.key,
                         update.record.response().size);
}

/// Keeps only the last update of each key beyond the send window, so that the outbox for an absent
/// region grows with the data and not with time.
void MultiLeader::compact(Link& link) {
  DurableLog<Update>& log = durable_.outbox.at(link.target);
  const Position unsent = log.first() + send_window;
  std::vector<Update> kept;
  std::unordered_set<Key> keys;
  for (Position at = log.last(); at >= unsent; --at) {
    if (log.at(at).refill || keys.insert(log.at(at).key).second) kept.push_back(log.at(at));
  }
  log.truncate(unsent - 1);
  for (; !kept.empty(); kept.pop_back()) log.append(std::move(kept.back()));
  link.safe = std::min(link.safe, log.last());
  link.due = std::min(link.due, log.last());
  link.compact_at = 2 * link.outbox.size();
}

}  // namespace faultline::multi_leader
