// Who moves the keys: one of the nodes, and another one if that dies.
//
// That is an office, which a node holds for a term. The first term is node 0's. In the map each
// term has a key of its own, and what stands there says who holds it:
//
//   1. He writes there again and again. Each time he may stay for a while more, counted from when
//      he began to write: a lease (Gray and Cheriton, SOSP 1989). Once that is over he is out,
//      whatever he hears later.
//   2. All others look there now and then. Who has seen the same for as long as a lease knows that
//      the office is free, and that its holder knows it, too. He claims the next term.
//   3. Several may do so at once, and the map has no compare-and-set, only get and put. So each
//      writes his name if he finds none, waits until everybody else who found none has written or
//      is too late, and looks whose name has stayed: Fischer's algorithm (in Lamport, "A fast
//      mutual exclusion algorithm", ACM TOCS 5(1), 1987).
//
// So no two hold it at once. That rests on clocks that run equally fast, whatever they show, but
// not on messages that come in time: a claim counts only if it was quick, and what is written late
// for an old term stands where nobody looks any more.
//
// Who is out stands still wherever he is (Mover::in_office). To all others that is as if he had
// crashed, even if he was cut off, or slept and thinks that no time has passed. But what he had
// sent before may come late, and shards, which are stores of any kind, do not ask in whose term it
// was sent. So his successor waits before he begins (Mover::aftermath). Chubby does so for servers
// that cannot check its sequencers, and calls it lock-delay (Burrows, "The Chubby lock service for
// loosely-coupled distributed systems", OSDI 2006).
//
// If all that moves is planned, the office opens with the first change and closes after the last.
#pragma once

#include <coroutine>
#include <cstdint>
#include <optional>

#include "models/partitioning/sharded/parameters.hpp"
#include "sim/components/rpc/caller.hpp"

namespace faultline::sharded {

/// In a co_await: goes on if it may. Else it never does, and is destroyed with its node.
class GoOnIf {
 public:
  explicit GoOnIf(bool may) : may_(may) {}
  bool await_ready() const { return may_; }
  void await_suspend(std::coroutine_handle<>) const {}
  void await_resume() const {}

 private:
  bool may_;
};

class Office {
 public:
  using Term = std::uint64_t;

  /// All must outlive the office.
  Office(Context& context, const Parameters& parameters);

  /// Waits until this node holds it. Since when nobody else does; nothing if nobody ever did.
  Task<std::optional<Time>> take();
  /// Stays for as long as possible. Precondition: this node holds it.
  Task<> keep();
  /// Nothing will ever move again, and nobody is needed. Precondition: this node holds it.
  void close() { closed_ = true; }

  /// The latest that this node knows of.
  Term term() const { return term_; }
  /// Whether this node has held it from `term` until now.
  bool held(Term term) const { return term == term_ && context_.elapsed() < until_; }

  /// The node that holds it, or did last, as far as is known here.
  EndpointId holder() const { return holder_; }
  /// `node` does what only the holder does, or did so when it sent the news.
  void acts(EndpointId node) {
    if (!held(term_)) holder_ = node;
  }

  /// The service that keeps the map: one attempt a call.
  Caller& map() { return map_; }

 private:
  Task<bool> claim();
  Task<Value> read(Term term);
  Task<bool> write(Value sign);

  bool alone() const { return context_.nodes().size() == 1; }
  /// By a clock that nobody sets.
  Sleep wait(Duration span) const { return {context_.endpoint(), span}; }

  Context& context_;
  const Parameters& parameters_;
  const CallSettings plain_;
  const Upstream map_behind_;
  Caller map_;
  const Duration lease_;  ///< long enough for the map to elect a leader meanwhile
  const Time opens_;      ///< nothing moves before
  bool closed_ = false;
  Term term_ = 1;
  Time until_ = Time::min();
  EndpointId holder_;
};

}  // namespace faultline::sharded
