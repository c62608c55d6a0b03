// The coordinating node: routes gets and puts, and scatters and gathers searches.
#include <algorithm>

#include "models/stores/search_index/costs.hpp"
#include "models/stores/search_index/search_index.hpp"
#include "sim/components/rpc/together.hpp"
#include "sim/core/to_size.hpp"

namespace faultline::search_index {
namespace {

constexpr std::uint32_t default_page_size = 10;
constexpr Duration request_timeout = std::chrono::seconds(60);

std::uint32_t shard_of(const Parameters& parameters, Key key) {
  return static_cast<std::uint32_t>(scatter(key) % parameters.shards.value_or(1));
}

/// Documents have no identity, so every one has the same value.
Response documents_of(Bytes size) { return found(size > 0 ? 1 : nil, size); }

Response failed_read(Error error) {
  return refused(error == Error::overloaded ? error : Error::unavailable);
}

}  // namespace

std::vector<EndpointId> SearchIndex::replica_nodes(const Parameters& parameters,
                                                   const ServiceView& service, Key key) {
  const ClusterState state(parameters, static_cast<std::uint32_t>(service.nodes.size()));
  std::vector<EndpointId> nodes;
  for (const std::uint32_t node : state.shards[shard_of(parameters, key)].nodes) {
    nodes.push_back(service.nodes[node]);
  }
  return nodes;
}

/// Waits until `node` answers or fails; Error::timeout says that it has not answered.
template <class Message>
Task<SearchIndex::Answered> SearchIndex::call_node(std::uint32_t node, Message message,
                                                   Time deadline) {
  Answered answered{{.error = Error::timeout}, node};
  ++in_flight_[node];
  auto replies = ask(nodes().subspan(node, 1), message);
  while (replies.size() == 0 && membership_.hears(node) && context_.elapsed() < deadline) {
    co_await replies.all(failure_poll);
  }
  --in_flight_[node];
  if (replies.size() > 0) {
    answered.reply = replies.begin()->reply;
  } else if (node != context_.number()) {
    ++overdue_[node];
  }
  co_return answered;
}

/// Tries a shard's replicas, the one with the fewest unanswered calls first. This is a simple form
/// of adaptive replica selection.
template <class Message>
Task<SearchIndex::Answered> SearchIndex::call_any_copy(Message message, Time deadline) {
  std::vector<std::uint32_t> copies = in_sync(message.shard);
  random().shuffle(copies);
  Answered answered{{.error = Error::unavailable}, 0};
  while (answered.reply.error != Error::none && context_.elapsed() < deadline) {
    std::erase_if(copies, [&](std::uint32_t node) { return !membership_.hears(node); });
    if (copies.empty()) break;
    const auto best = std::ranges::min_element(
        copies, {}, [&](std::uint32_t node) { return in_flight_[node] + overdue_[node]; });
    const std::uint32_t node = *best;
    copies.erase(best);
    answered = co_await call_node(node, message, deadline);
  }
  co_return answered;
}

Task<Response> SearchIndex::serve(Request request) {
  request.deadline = std::min(request.deadline, context_.elapsed() + request_timeout);
  if (request.kind == OperationKind::get) return get(std::move(request));
  return request.reads() ? search(std::move(request)) : put(std::move(request));
}

Task<Response> SearchIndex::put(Request request) {
  const IndexDocument document{shard_of(parameters_, request.key), request.size, request.deadline,
                               request.particulars().query_work};
  if (const Duration delay = request.particulars().query_delay; delay > Duration::zero())
    co_await context_.sleep(delay);
  const std::vector<std::uint32_t>& copies = in_sync(document.shard);
  while (!membership_.has_master() || copies.empty() || !membership_.hears(copies.front())) {
    co_await Sleep(context_.endpoint(), failure_poll, resources::coordination);
    if (context_.elapsed() >= request.deadline) co_return refused(Error::unavailable);
  }
  const Answered answered = co_await call_node(copies.front(), document, request.deadline);
  const Error error = answered.reply.error;
  if (error == Error::none) co_return succeeded();
  co_return error == Error::timeout ? undecided(Error::indeterminate) : refused(error);
}

Task<Response> SearchIndex::get(Request request) {
  const FetchDocuments fetch{shard_of(parameters_, request.key), 1, true,
                             request.particulars().query_work};
  if (const Duration delay = request.particulars().query_delay; delay > Duration::zero())
    co_await context_.sleep(delay);
  const Answered answered = co_await call_any_copy(fetch, request.deadline);
  if (answered.reply.error != Error::none) co_return failed_read(answered.reply.error);
  co_return documents_of(answered.reply.size);
}

Task<Response> SearchIndex::search(Request request) {
  const bool scans = request.kind == OperationKind::scan;
  const std::uint32_t depth = scans ? request.keys_to_scan() : default_page_size;
  const Bytes vector =
      parameters_.search == SearchType::text ? 0 : 4 * Bytes{parameters_.dimensions};
  const auto shards = static_cast<std::uint32_t>(membership_.state().shards.size());

  std::vector<Task<Answered>> queries;
  queries.reserve(shards);
  for (std::uint32_t shard = 0; shard < shards; ++shard) {
    const QueryShard query{shard, depth, vector, request.deadline};
    queries.push_back(call_any_copy(query, request.deadline));
  }
  const std::vector<Answered> answers = co_await together(context_.endpoint(), std::move(queries));
  std::vector<std::uint32_t> with_hits;
  std::uint32_t hits = 0;
  std::uint32_t failures = 0;
  for (std::uint32_t shard = 0; shard < shards; ++shard) {
    const ShardReply& reply = answers[shard].reply;
    if (reply.error != Error::none) ++failures;
    if (reply.hits > 0) with_hits.push_back(shard);
    hits += reply.hits;
  }
  if (failures == shards) co_return failed_read(answers.front().reply.error);
  emit(searches);
  emit(merged_hits, hits);
  co_await compute(work_per_hit * hits);

  // Each hit of the page is equally likely to be in any shard.
  std::vector<std::uint32_t> wanted(shards);
  for (std::uint32_t rank = request.skip; rank < std::min(depth, hits); ++rank) {
    ++wanted[with_hits[to_size(random().below(with_hits.size()))]];
  }
  std::vector<Task<Answered>> fetches;
  for (const std::uint32_t shard : with_hits) {
    if (wanted[shard] == 0) continue;
    const FetchDocuments fetch{shard, wanted[shard], false};
    fetches.push_back(call_node(answers[shard].node, fetch, request.deadline));
  }
  const std::vector<Answered> fetched = co_await together(context_.endpoint(), std::move(fetches));
  Bytes size = 0;
  for (const Answered& part : fetched) {
    if (part.reply.error != Error::none) ++failures;
    size += part.reply.size;
  }
  if (failures > 0 && size == 0) co_return refused(Error::unavailable);

  Response response = documents_of(size);
  response.page_only = true;
  if (failures > 0) {
    response.lessen();
    emit(EventKind::answer_degraded, request.key);
  }
  co_return response;
}

}  // namespace faultline::search_index
