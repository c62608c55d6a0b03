// What carries messages between two endpoints in place of the bare network: a connection, which
// sends again what is lost, or whoever has several of them (sim/components/transport).
//
// The network itself knows datagrams: each message takes its own way, and may get lost. A message
// that is handed to a transport is somebody's question, and its answer comes back the same way.
#pragma once

#include <cstdint>
#include <utility>

#include "sim/core/pool.hpp"
#include "sim/engine/topology.hpp"

namespace faultline {

struct MessagePacket;

/// What the connections of one client have come to.
struct ConnectionCounts {
  std::uint64_t opened = 0;
  std::uint64_t closed = 0;
  std::uint64_t full_handshakes = 0;  ///< in which the server had to prove who it is
  std::uint64_t requests = 0;
  std::uint64_t retransmissions = 0;  ///< packets that were sent again, by either end
};

class Transport : public Pooled {
 public:
  Transport() = default;
  Transport(const Transport&) = delete;
  Transport& operator=(const Transport&) = delete;
  virtual ~Transport() = default;
  /// As Network::send(): takes the packet over, and lets go of it when it is there, or lost.
  virtual void send(MessagePacket& packet) = 0;
  /// Of a connection: no other in the run has it. 0: it is none.
  virtual std::uint32_t number() const { return 0; }
  /// Whether all that goes by it belongs to one call.
  virtual bool streams() const { return false; }
  /// What a message of so many bytes weighs as it is written here.
  virtual Bytes encoded(Bytes size) const { return size; }

 private:
  friend class TransportRef;
  std::uint32_t references_ = 0;
};

/// Counted reference: messages that have yet to be answered keep the connection that they came by.
class TransportRef {
 public:
  TransportRef() = default;
  explicit TransportRef(Transport* transport) : transport_(transport) {
    if (transport_ != nullptr) ++transport_->references_;
  }
  TransportRef(const TransportRef& other) : TransportRef(other.transport_) {}
  TransportRef(TransportRef&& other) noexcept
      : transport_(std::exchange(other.transport_, nullptr)) {}
  TransportRef& operator=(TransportRef other) noexcept {
    std::swap(transport_, other.transport_);
    return *this;
  }
  ~TransportRef() {
    if (transport_ != nullptr && --transport_->references_ == 0) delete transport_;
  }
  Transport* get() const { return transport_; }

 private:
  Transport* transport_ = nullptr;
};

}  // namespace faultline
