// etcd's linearizable reads (`reads: follower_read_index`), served in numbered rounds. A member has
// one request for the read index in flight at a time, so a read at a follower takes two round
// trips, and three under load. The leader asks itself.
#pragma once

#include <algorithm>
#include <cassert>

#include "models/replication/raft/log_writer.hpp"

namespace faultline::raft::etcd {

class ReadLoop final : public IndexReads {
 public:
  ReadLoop(const ServerContext& server, LogWriter& writer, Backend* backend)
      : context_(server.context),
        parameters_(server.parameters),
        leadership_(server.leadership),
        actions_(server.actions),
        writer_(writer),
        backend_(backend) {}

  /// The timeout is for each request for the read index, and not for the read.
  Task<Response> read(Request request) override {
    const std::uint64_t next_round = index_round_ + 1;
    if (!reading_by_index_) context_.spawn(serve_reads_by_index());
    if (last_confirmed_round_ < next_round) {
      const Duration left = std::min(request.deadline - context_.elapsed(), longest_stall);
      co_await index_reads_.until(context_.endpoint(), next_round, left);
    }
    if (last_confirmed_round_ < next_round) co_return refused(Error::unavailable);
    co_return co_await actions_.read_locally(request);
  }

  /// The request in flight is repeated to the new leader.
  void on_new_leader() override { index_replies_.wake_first(); }

 private:
  /// One round after the other, for as long as reads wait: etcd's linearizableReadLoop. A round
  /// outlives a change of leader, for which etcd's clients would retry.
  Task<> serve_reads_by_index() {
    constexpr Duration retry_interval = std::chrono::milliseconds(500);  // readIndexRetryTime
    reading_by_index_ = true;
    do {
      const std::uint64_t round = ++index_round_;
      const Time deadline = context_.elapsed() + parameters_.timeout;
      while (last_answered_round_ < round && context_.elapsed() < deadline) {
        if (leadership_.leader()) context_.spawn(request_read_index(round, deadline));
        if (last_answered_round_ >= round) break;
        co_await index_replies_.until(context_.endpoint(), round,
                                      std::min(retry_interval, deadline - context_.elapsed()));
      }
      bool confirmed = last_answered_round_ >= round;
      if (confirmed) confirmed = co_await actions_.await_applied(read_index_);
      if (confirmed && backend_ != nullptr)
        co_await backend_->unlocked(context_.elapsed() + longest_stall);
      if (confirmed) last_confirmed_round_ = round;
      assert(last_confirmed_round_ <= last_answered_round_ && last_answered_round_ <= round);
      index_reads_.reached(round);
      // Lets the log writer start its next sync first, so that the next request waits for it.
      if (writer_.busy() && !index_reads_.empty()) co_await context_.sleep(Duration(1));
    } while (!index_reads_.empty());
    reading_by_index_ = false;
  }

  /// Precondition: a leader is known.
  Task<> request_read_index(std::uint64_t round, Time deadline) {
    const EndpointId leader = *leadership_.leader();
    ReadIndex answer;
    if (leadership_.leading()) {
      answer = co_await actions_.read_index();
    } else if (co_await writer_.may_send(deadline)) {
      const auto reply = co_await actions_.ask_read_index(leader, deadline - context_.elapsed());
      if (reply) answer = *reply;
    }
    if (!answer.confirmed) co_return;
    if (writer_.blocked()) {
      if (!co_await writer_.may_receive(deadline)) co_return;
    }
    if (last_answered_round_ >= round) co_return;
    read_index_ = answer.index;
    last_answered_round_ = round;
    index_replies_.reached(round);
  }

  Context& context_;
  const Parameters& parameters_;
  const Leadership& leadership_;
  ServerActions& actions_;
  LogWriter& writer_;
  Backend* const backend_;  ///< may be null

  bool reading_by_index_ = false;  ///< serve_reads_by_index() runs
  std::uint64_t index_round_ = 0;
  std::uint64_t last_answered_round_ = 0;   ///< the leader has named read_index_
  std::uint64_t last_confirmed_round_ = 0;  ///< This server has applied read_index_.
  Index read_index_ = 0;
  WaitingLine<std::uint64_t> index_replies_;
  WaitingLine<std::uint64_t> index_reads_;
};

}  // namespace faultline::raft::etcd
