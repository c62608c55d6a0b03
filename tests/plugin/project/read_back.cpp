#include "read_back.hpp"

#include <algorithm>
#include <map>
#include <string>

namespace read_one_write_all {

using namespace faultline;

const ParameterTable<ReadBack::Parameters>& ReadBack::parameters() {
  static const ParameterTable<Parameters> table{
      duration("pause", &Parameters::pause, "between the answer to the write and the read"),
  };
  return table;
}

WorkloadTraits ReadBack::traits() { return {.kinds = {OperationKind::put, OperationKind::get}}; }

ReadBack::ReadBack(const WorkloadContext& context, const Parameters& parameters)
    : queue_(context.world.queue),
      settings_(context.settings),
      parameters_(parameters),
      random_(context.world.seed, settings_.name + "/arrivals"),
      arrivals_(settings_.arrivals, settings_.start, settings_.stop),
      clients_(context),
      next_key_((Key{context.index} + 1) << 32U) {}

void ReadBack::add_streams(StreamDigests& digests) const {
  digests[settings_.name + "/arrivals"] = random_.digest();
  clients_.add_streams(digests);
}

void ReadBack::schedule_arrival() {
  const Time next = arrivals_.next(random_);
  if (next != never) queue_.at(next, on_arrival, this);
}

void ReadBack::on_arrival(void* workload, std::uint64_t) {
  auto& self = *static_cast<ReadBack*>(workload);
  SessionPool& sessions = self.clients_.sessions();
  const auto session = sessions.occupy(sessions.next_turn());
  self.exhausted_ = !session || 2 * self.arrived_ >= self.settings_.most_operations;
  if (self.exhausted_) return;
  ++self.arrived_;
  const Key key = self.next_key_++;
  self.clients_.endpoint_of(*session).tasks().spawn(self.write_and_read(*session, key));
  self.schedule_arrival();
}

Task<> ReadBack::write_and_read(std::size_t session, Key key) {
  const bool written = co_await send(session, OperationKind::put, key);
  if (written) {
    co_await Sleep(clients_.endpoint_of(session), parameters_.pause);
    co_await send(session, OperationKind::get, key);
  }
  clients_.sessions().release(session);
}

Task<bool> ReadBack::send(std::size_t session, OperationKind kind, Key key) {
  Request request = clients_.request(session, kind, key);
  clients_.log().begin(request, clients_.region_of(session), queue_.now());
  const Response response = co_await clients_.call(session, request, scatter(request.operation));
  co_return clients_.log().end(request.operation, response);
}

/// Only keys with one write and then one read of the same session count.
CheckResult ReadBackCheck::check(const History& history, const CheckOptions& options) {
  std::map<Key, std::vector<OperationId>> by_key;
  for (OperationId id = 0; id < history.operations.size(); ++id) {
    const Operation& operation = history.operations[id];
    if (std::ranges::count(options.workloads, operation.workload) > 0)
      by_key[operation.key].push_back(id);
  }
  CheckResult result;
  for (const auto& [key, ids] : by_key) {
    if (ids.size() != 2) continue;
    const Operation& write = history.operations[ids[0]];
    const Operation& read = history.operations[ids[1]];
    if (!write.writes() || !read.reads() || read.session != write.session) continue;
    if (write.outcome != Outcome::ok || read.outcome != Outcome::ok) continue;
    ++result.checked;
    if (read.observed == write.written) continue;
    result.verdict = Verdict::invalid;
    if (++result.violations > options.witnesses) continue;
    result.witnesses.push_back(
        {"The read of key " + std::to_string(key) + " missed the write before it.", key, ids});
  }
  return result;
}

}  // namespace read_one_write_all
