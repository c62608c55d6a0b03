// Request coalescing: of many who read the same key at the same time, one asks for all. However hot
// a key is, its shard then sees one read at a time from each router.
//
// Whoever comes while a read is under way cannot have its answer: the shard may have given it
// before a write that the newcomer knows of. Those who come meanwhile wait, and when that read is
// over one of them has the next one begin, for all of them.
#pragma once

#include <cstdint>
#include <map>

#include "sim/components/replication/waiting.hpp"
#include "sim/model/context.hpp"

namespace faultline::sharded {

class SharedReads {
 public:
  /// `stale`: newcomers take the answer to the read that is under way, which is wrong
  /// (Flaw::shares_old_reads).
  SharedReads(Context& context, bool stale) : context_(context), stale_(stale) {}

  /// The answer to `request`, for which `ask(request)` may ask; refused after `patience`.
  template <class Ask>
  Task<Response> read(Request request, Duration patience, Ask ask) {
    const Time over = context_.elapsed() + patience;
    Reads& reads = reads_[request.key];
    ++reads.users;
    const std::uint64_t wanted = reads.begun + (reads.under_way && stale_ ? 0 : 1);
    while (reads.ended < wanted) {
      if (!reads.under_way) {
        begin(request, reads, ask);
        continue;  // it may be over already
      }
      const Duration left = over - context_.elapsed();
      if (left <= Duration::zero() ||
          !co_await reads.line.until(context_.endpoint(), reads.begun, left)) {
        break;
      }
    }
    const Response answer = reads.ended < wanted ? refused(Error::unavailable) : reads.answer;
    if (--reads.users == 0) reads_.erase(request.key);
    co_return answer;
  }

 private:
  struct Reads {
    std::uint64_t begun = 0;
    std::uint64_t ended = 0;
    bool under_way = false;
    std::uint32_t users = 0;
    Response answer;
    WaitingLine<std::uint64_t> line;
  };

  template <class Ask>
  void begin(const Request& request, Reads& reads, Ask ask) {
    ++reads.users;
    ++reads.begun;
    reads.under_way = true;
    context_.spawn(ask_for_all(request, ask));
  }
  /// Others wait longer than whoever has come first: his patience is not the read's.
  template <class Ask>
  Task<> ask_for_all(Request request, Ask ask) {
    request.deadline = never;
    const Response answer = co_await ask(request);
    Reads& reads = reads_[request.key];
    reads.answer = answer;
    reads.under_way = false;
    reads.ended = reads.begun;
    reads.line.reached(reads.ended);
    if (--reads.users == 0) reads_.erase(request.key);
  }

  Context& context_;
  bool stale_;
  std::map<Key, Reads> reads_;
};

}  // namespace faultline::sharded
