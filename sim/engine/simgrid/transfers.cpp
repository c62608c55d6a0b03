#include "sim/engine/simgrid/transfers.hpp"

#include "sim/engine/simgrid/versions.hpp"

namespace faultline {
namespace sg = simgrid::s4u;

Transfers::Transfers(EventQueue& queue, Platform& platform) : queue_(queue), platform_(platform) {
  portable::on_completion(
      [this](const sg::Activity& communication) { carried(*communication.get_data<Transfer>()); });
}

void Transfers::begin(const Cargo& cargo, TransferPath path) {
  pending_.push_back(std::unique_ptr<Transfer>(
      new Transfer{{}, this, pending_.size(), cargo, path.bandwidth_factor, nullptr}));
  Transfer* const transfer = pending_.back().get();
  ++begun_;
  if (!platform_.apart(cargo.from, cargo.to)) {
    // The platform file has no link for them to share.
    const Bandwidth rate =
        platform_.file_route(cargo.from, cargo.to).path.bandwidth * path.bandwidth_factor;
    queue_.after(path.latency + from_seconds(static_cast<double>(cargo.size) / rate), on_done,
                 transfer);
  } else {
    queue_.after(path.latency, on_latency_over, transfer);
  }
}

void Transfers::on_latency_over(void* transfer, std::uint64_t) {
  static_cast<Transfer*>(transfer)->owner->queue_.synchronised(on_start, transfer);
}

/// With SimGrid's clock at ours.
void Transfers::on_start(void* transfer, std::uint64_t) {
  auto& due = *static_cast<Transfer*>(transfer);
  due.owner->waiting_.push_back(&due);
  due.owner->start_waiting();
}

void Transfers::on_ports_free(void* transfers, std::uint64_t) {
  static_cast<Transfers*>(transfers)->start_waiting();
}

void Transfers::start_waiting() {
  while (!closed_ && !waiting_.empty()) {
    const auto ends = platform_.connect(waiting_.front()->cargo.from, waiting_.front()->cargo.to);
    if (!ends) return;
    start(*waiting_.front(), *ends);
    waiting_.pop_front();
  }
}

/// The event queue runs in SimGrid's main loop, not in an actor. SimGrid says of a communication
/// that began there when it is through, so none has to wait for it.
void Transfers::start(Transfer& transfer, Platform::Ends ends) {
  ++in_flight_;
  bandwidth_factor_ = transfer.bandwidth_factor;
  transfer.communication = sg::Comm::sendto_init(ends.from, ends.to);
  transfer.communication->set_payload_size(transfer.cargo.size);
  transfer.communication->set_data(&transfer);
  transfer.communication->start();
}

void Transfers::carried(Transfer& transfer) {
  if (closed_) return;
  --in_flight_;
  queue_.at(to_time(sg::Engine::get_clock()), on_done, &transfer);
}

void Transfers::close() {
  closed_ = true;
  for (const auto& transfer : pending_) {
    if (transfer->communication) transfer->communication->cancel();
  }
}

void Transfers::on_done(void* transfer, std::uint64_t) {
  auto& through = *static_cast<Transfer*>(transfer);
  through.owner->finish(through);
}

void Transfers::finish(Transfer& transfer) {
  const std::size_t place = transfer.place;
  const std::unique_ptr<Transfer> finished = std::move(pending_[place]);
  if (place + 1 != pending_.size()) {
    pending_[place] = std::move(pending_.back());
    pending_[place]->place = place;
  }
  pending_.pop_back();
  const Cargo& cargo = finished->cargo;
  if (platform_.apart(cargo.from, cargo.to)) {
    platform_.disconnect(cargo.from, cargo.to);
    if (!waiting_.empty()) queue_.synchronised(on_ports_free, this);
  }
  cargo.done(cargo.target, cargo.argument);
}

}  // namespace faultline
