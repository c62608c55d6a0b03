// What the outside learns from nodes besides their messages: events worth counting, the state of
// replicas, and, when somebody watches, every message.
#pragma once

#include <cstdint>
#include <string_view>

#include "sim/check/history/operation.hpp"
#include "sim/core/time.hpp"
#include "sim/model/event_kind.hpp"
#include "sim/model/resource_kind.hpp"

namespace faultline {

/// Numbers all endpoints of a run, nodes and clients alike, in order of creation.
enum class EndpointId : std::uint32_t {};
constexpr std::size_t index_of(EndpointId id) { return static_cast<std::size_t>(id); }
inline constexpr EndpointId no_endpoint{~std::uint32_t{0}};

/// What moves with a key from one copy of a service to another.
enum class CameAlong : std::uint8_t {
  all,      ///< what was under it
  nothing,  ///< nothing was
  lost      ///< what was under it is lost
};

class Observer {
 public:
  virtual ~Observer() = default;
  virtual void event(Time at, EndpointId node, const EventKind& kind, std::uint64_t number) = 0;
  /// The replica on `node` now holds `value` (for siblings: a digest of them) under `key`.
  virtual void holds(EndpointId node, Key key, Value value) = 0;
  /// The replica on `node` holds nothing any more (its disk is lost).
  virtual void emptied(EndpointId node) = 0;
  /// The state of `node` in the roster of its replica group has changed.
  virtual void members_changed(EndpointId /*node*/) {}

  // Of a service in several copies, among which keys move: `node` stands for its copy.
  /// From now on `key` is kept there, and what others have of it is left over.
  virtual void moved(Key /*key*/, EndpointId /*node*/, CameAlong) {}
  /// Of `value`, which was left over there, there is only the name any more.
  virtual void cleared(Key /*key*/, Value /*value*/, EndpointId /*node*/) {}

  /// `node` starts once more. Only it knows what the crash has left of its replica: what it does
  /// not say that it holds until it has restarted() is gone.
  virtual void restarts(EndpointId node) = 0;
  virtual void restarted(EndpointId /*node*/) {}
  /// `node` has accepted a write that it does not show: it prefers the version that it has, or it
  /// keeps the write for another node.
  virtual void received(EndpointId /*node*/, Key /*key*/, Value /*value*/) {}
};

/// What something was done for: a message whose handler did it, or an operation of a client. It
/// goes with a task through all its waits. Known only while somebody watches the messages.
class Cause {
 public:
  Cause() = default;  ///< nothing: a timer, a node that starts
  static Cause message(std::uint64_t number) { return Cause(number); }
  static Cause operation(std::uint64_t number) { return Cause(number | of_client); }

  bool none() const { return word_ == 0; }
  bool is_operation() const { return (word_ & of_client) != 0; }
  bool is_message() const { return static_cast<std::int64_t>(word_) > 0; }
  std::uint64_t number() const { return word_ & ~of_client; }

 private:
  static constexpr std::uint64_t of_client = std::uint64_t{1} << 63U;
  explicit Cause(std::uint64_t word) : word_(word) {}
  std::uint64_t word_ = 0;
};

/// Whether a message of this name is a call to a service: a Request or an AddressQuery.
[[gnu::always_inline]] constexpr bool is_call_name(std::string_view name) {
  constexpr std::string_view request = "request";
  constexpr std::string_view query = "address query";
  return (name.size() == request.size() &&
          __builtin_memcmp(name.data(), request.data(), request.size()) == 0) ||
         (name.size() == query.size() &&
          __builtin_memcmp(name.data(), query.data(), query.size()) == 0);
}

/// A message that leaves.
struct Departure {
  Time at{};
  EndpointId from{};
  EndpointId to{};
  std::string_view what;
  Key key = 0;
  Cause cause;
  std::uint64_t answers = 0;  ///< the number of the message that it is the answer to; 0: none
};

/// Which resource of which node.
struct ResourceRef {
  const ResourceKind* kind = nullptr;
  EndpointId node = no_endpoint;
  EndpointId peer = no_endpoint;  ///< if it limits calls: a node of the service that is called
};

struct Inquiry;
struct Obstacle;
struct Request;

/// Sees the requests that reach a node.
class RequestObserver {
 public:
  virtual ~RequestObserver() = default;
  virtual void taken(const Request& request) = 0;
};

class MessageObserver {
 public:
  virtual ~MessageObserver() = default;
  /// Returns a number under which the message's arrivals are reported. 0: not of interest.
  virtual std::uint64_t sent(const Departure& message) = 0;
  virtual void received(Time at, std::uint64_t number) = 0;
  /// Work for `cause` has waited for a thread, a core or a disk, and then occupied it for `busy`.
  virtual void worked(Cause /*cause*/, Duration /*waited*/, Duration /*busy*/) {}
  /// Work for `cause` waits from now on. Returns a number for end_wait(); 0: not of interest.
  virtual std::uint32_t begin_wait(Cause /*cause*/, const ResourceRef& /*resource*/) { return 0; }
  /// For the last `busy` of that time, a device was working for it.
  virtual void end_wait(std::uint32_t /*number*/, Duration /*busy*/) {}
  virtual void refused(Cause /*cause*/, const ResourceRef& /*resource*/) {}
  /// The message with this number is answered with an error.
  virtual void failed(std::uint64_t /*number*/, Error /*error*/) {}
  /// Asks the service of the node `peer` for its obstacle to an attempt (obstacle.hpp). Returns a
  /// number for end_attempt(); 0: there is none, or the request is not of interest.
  virtual std::uint32_t inquire(const Inquiry& /*inquiry*/, EndpointId /*peer*/) { return 0; }
  /// `last`: its call makes no other.
  virtual void end_attempt(std::uint32_t /*number*/, bool /*last*/) {}
  /// The message with this number was lost, or waited behind a lost one, until TCP sent that again.
  virtual void retransmitted(Time /*at*/, std::uint64_t /*number*/) {}
  /// A reply has arrived after its asker stopped waiting. received() does not hear of it.
  virtual void received_late(Time /*at*/, std::uint64_t /*number*/) {}
  /// The fields of the message that sent() has just numbered.
  virtual void described(std::uint64_t /*number*/, std::string_view /*fields*/) {}
  virtual void logged(Time /*at*/, EndpointId /*node*/, std::string_view /*text*/) {}

  /// Unless this is set, no text is made for described() and logged().
  bool wants_text = false;
  /// Before this, inquire() hears only of attempts that have failed.
  Time inquires_from = never;
  /// If set, sent() hears only of calls, of messages with a cause, and of replies to numbered ones.
  bool ignores_background = false;
};

}  // namespace faultline
