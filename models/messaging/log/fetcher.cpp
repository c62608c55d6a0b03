#include "models/messaging/log/fetcher.hpp"

namespace faultline::commit_log {

Fetcher::Fetcher(Endpoint& endpoint, std::vector<EndpointId> brokers, const Parameters& parameters,
                 Fetch identity, Sink& sink)
    : endpoint_(endpoint),
      brokers_(std::move(brokers)),
      timers_(parameters.producer),
      identity_(std::move(identity)),
      sink_(sink) {
  identity_.session = ++endpoint.world().connections;
}

void Fetcher::follow(PartitionId partition, BrokerId leader, FetchPosition position) {
  drop(partition);
  tracks_[partition] = {leader, position};
  if (leader == no_broker) return;
  const auto [place, is_new] = sources_.try_emplace(leader, endpoint_, brokers_[leader]);
  Source& source = place->second;
  if (is_new) endpoint_.tasks().spawn(poll(leader, source));
  source.changed.push_back(partition);
  ++source.partitions;
  source.wanted.notify();
}

void Fetcher::drop(PartitionId partition) {
  const auto track = tracks_.extract(partition);
  if (track.empty() || track.mapped().leader == no_broker) return;
  Source& source = sources_.at(track.mapped().leader);
  source.changed.push_back(partition);
  if (--source.partitions == 0) source.connection.close();
}

Task<> Fetcher::poll(BrokerId leader, Source& source) {
  Fetch request = identity_;
  request.full = true;
  for (;;) {
    while (source.partitions == 0) co_await source.wanted.wait();
    fill(request, leader, source);
    const Fetched reply =
        co_await source.connection.call(request, timers_.request_timeout + Fetch::max_wait);
    request.full = !reply.accepted();
    if (reply.accepted()) {
      receive(leader, source, *reply.data);
      co_await sink_.digest(reply.data->size);
    } else if (reply.status == Status::disconnected && source.partitions > 0) {
      sink_.disconnected(leader);
      co_await Sleep(endpoint_, timers_.retry_backoff);
    }
  }
}

void Fetcher::fill(Fetch& request, BrokerId leader, Source& source) const {
  ++request.sequence;
  request.changes.clear();
  if (request.full) {
    for (const auto& [partition, track] : tracks_) {
      if (track.leader == leader) request.changes.emplace_back(partition, track.position);
    }
  } else {
    for (const PartitionId partition : source.changed) {
      const auto track = tracks_.find(partition);
      const bool wanted = track != tracks_.end() && track->second.leader == leader;
      request.changes.emplace_back(partition, wanted ? track->second.position : FetchPosition{});
    }
  }
  source.changed.clear();
}

void Fetcher::receive(BrokerId leader, Source& source, const FetchedData& data) {
  std::span<const Entry> rest = data.entries;
  for (const FetchedPartition& part : data.partitions) {
    const std::span<const Entry> entries = rest.first(part.entries);
    rest = rest.subspan(part.entries);
    const auto found = tracks_.find(part.partition);
    if (found == tracks_.end()) continue;
    Track& track = found->second;
    if (track.leader != leader || track.position.offset != part.from.offset ||
        track.position.leader_epoch != part.from.leader_epoch) {
      continue;
    }
    if (part.status == Status::not_leader) {
      sink_.leader_is_stale();
      endpoint_.tasks().spawn(ask_again(source, part.partition));
      continue;
    }
    track.position = sink_.receive(part, entries);
    if (part.status != Status::ok || part.next != part.from.offset) {
      source.changed.push_back(part.partition);
    }
  }
}

Task<> Fetcher::ask_again(Source& source, PartitionId partition) {
  co_await Sleep(endpoint_, timers_.retry_backoff);
  source.changed.push_back(partition);
}

}  // namespace faultline::commit_log
