// Cache-aside: whoever wants to know looks into a cache first, asks the store for what is not
// there, and leaves the answer in the cache. The cache knows nothing of the store (the model
// `cache` with `reads: cache_aside`).
//
//     read:   cache? -> hit: done      miss, or no answer: store -> the cache gets it, nobody waits
//     write:  store, then the key is dropped from the cache, so that the next reader asks the store
//             (Nishtala et al., "Scaling Memcache at Facebook", NSDI 2013, section 2)
//
// So a dead cache costs time, and the store gets all the load; but everybody is answered. What has
// been read before a write may come to the cache after it, and stays there: only the cache's ttl
// bounds for how long.
//
//   LookAside data(context, store, cache);        // two callers
//   co_return co_await data.call(request);
#pragma once

#include "sim/components/rpc/caller.hpp"

namespace faultline {

class LookAside {
 public:
  /// All must outlive this.
  LookAside(Context& context, Caller& store, Caller& cache)
      : context_(context), store_(store), cache_(cache) {}

  Task<Response> call(Request request) {
    if (request.kind == OperationKind::get) co_return co_await read(request);
    const Response answer = co_await store_.call(request);
    if (request.statements()) {
      for (const Key key : request.statements()->writes()) co_await drop(request, key);
    } else if (!request.reads()) {
      co_await drop(request, request.key);
    }
    co_return answer;
  }

 private:
  Task<> drop(Request request, Key key) {
    Request old = beside(request, key);
    old.kind = OperationKind::remove;
    old.deadline = never;  // the old entry has to go, whoever still waits
    co_await cache_.call(old);
  }

  Task<Response> read(Request request) {
    Response held = co_await cache_.call(beside(request, request.key));
    if (held.accepted() && !held.values.empty()) {
      if (held.values[0] == nil) held.values = {};  // known not to exist
      held.token = context_.service().tokens.handed_on(held.token, request.token);
      co_return held;
    }
    const Response answer = co_await store_.call(request);
    // An entry is one value: siblings stay where they are. Nor is it what somebody made do with.
    if (answer.accepted() && !answer.degraded() && answer.values.size() <= 1)
      context_.spawn(leave(beside(request, request.key), answer));
    co_return answer;
  }

  Task<> leave(Request put, Response answer) {
    put.kind = OperationKind::put;
    put.deadline = never;  // it is for others
    put.value = answer.values.empty() ? nil : answer.values[0];
    put.size = answer.size;
    put.token = answer.token;
    co_await cache_.call(put);
  }

  Context& context_;
  Caller& store_;
  Caller& cache_;
};

}  // namespace faultline
