// Transfers: data that moves as SimGrid communications and shares bandwidth. Private to
// sim/engine/simgrid.
//
// While its latency passes a transfer is an event, as a message is; then its data moves in SimGrid.
// There it costs more with every other one: SimGrid 3.32 keeps a list of all communications, and
// reads through it whenever one ends.
//
// Invariants: a transfer is ours from begin() until its `done` runs. in_flight() counts those that
// SimGrid carries at this instant; while it is not zero, the event queue must not run ahead of
// SimGrid's clock.
//
// The data of at most Ports::most hosts moves at one time. A transfer that finds no port left waits
// until another is through, first come first served.
#pragma once

#include <cstdint>
#include <deque>
#include <functional>
#include <memory>
#include <vector>

#include "sim/core/event_queue.hpp"
#include "sim/core/pool.hpp"
#include "sim/engine/carrier.hpp"
#include "sim/engine/simgrid/platform.hpp"

namespace faultline {

class Transfers {
 public:
  Transfers(EventQueue& queue, Platform& platform);
  ~Transfers() { close(); }
  Transfers(const Transfers&) = delete;
  Transfers& operator=(const Transfers&) = delete;

  /// Moves it from this instant on.
  void begin(const Cargo& cargo, TransferPath path);
  /// The end of the run: gives up those under way; nothing starts from now on.
  void close();

  /// Of the transfer that starts: SimGrid asks for it while it does.
  double bandwidth_factor() const { return bandwidth_factor_; }

  std::uint64_t begun() const { return begun_; }
  std::size_t in_flight() const { return in_flight_; }

  /// Calls `visit(argument)` for every transfer of `done` that is not through.
  void for_each_pending(EventHandler done, const std::function<void(std::uint64_t)>& visit) const {
    for (const auto& transfer : pending_) {
      if (transfer->cargo.done == done) visit(transfer->cargo.argument);
    }
  }

 private:
  struct Transfer : Pooled {
    Transfers* owner;
    std::size_t place;  ///< in pending_
    Cargo cargo;
    double bandwidth_factor;
    simgrid::s4u::CommPtr communication;  ///< once its data moves
  };

  static void on_latency_over(void* transfer, std::uint64_t);
  static void on_start(void* transfer, std::uint64_t);
  static void on_ports_free(void* transfers, std::uint64_t);
  static void on_done(void* transfer, std::uint64_t);
  void start_waiting();
  void start(Transfer& transfer, Platform::Ends ends);
  void carried(Transfer& transfer);
  void finish(Transfer& transfer);

  EventQueue& queue_;
  Platform& platform_;
  double bandwidth_factor_ = 1;
  std::vector<std::unique_ptr<Transfer>> pending_;
  std::deque<Transfer*> waiting_;  ///< for ports
  std::uint64_t begun_ = 0;
  std::size_t in_flight_ = 0;
  bool closed_ = false;
};

/// The one place where SimGrid's clock becomes ours. A double holds whole nanoseconds for 100 days.
inline Time to_time(double clock) { return Time{from_seconds(clock)}; }

}  // namespace faultline
