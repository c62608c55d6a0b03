// The parameters: their one list, and how they fit to what is behind. Reads, and queries.
#include "models/partitioning/secondary_index/secondary_index.hpp"

#include <algorithm>
#include <utility>

#include <fmt/format.h>

#include "models/partitioning/sharded/gathering.hpp"
#include "sim/components/rpc/together.hpp"
#include "sim/core/period.hpp"

namespace faultline::secondary_index {

using namespace std::chrono_literals;

const ParameterTable<Parameters>& SecondaryIndex::parameters() {
  static const ParameterTable<Parameters> table{
      choice("index", &Parameters::index, "how the index is divided",
             {{"local", IndexScope::local,
               "as the rows are: every shard has one of its own, and queries ask all"},
              {"global", IndexScope::global,
               "by the attribute: queries ask one shard of a second store, writes up to three"}}),
      choice("updates", &Parameters::updates,
             "when a global index hears of a write; synchronous, if this is not given",
             {{"synchronous", Updates::synchronous, "before the client is answered"},
              {"asynchronous", Updates::asynchronous, "afterwards"}}),
      distribution("delay", &Parameters::delay, Unit::duration,
                   "how long a change waits until the index is told of it (asynchronous); not at "
                   "all if this is not given"),
      number("entry_size", &Parameters::entry_size, Unit::size,
             "of an entry of a global index, which is all that a query returns of a row; entries "
             "are whole rows if this is not given"),
      period("check_every", &Parameters::check_every,
             "how often rows and entries of a global index are compared, and entries mended; "
             "never if this is not given"),
      distribution("work", &Parameters::work, Unit::duration,
                   "CPU time of a request on a node of this service"),
      included(&Parameters::call, call_parameters()),
  };
  return table;
}

namespace {

/// What is given and means nothing to a local index.
void refuse_without_entries(const Parameters& parameters, Settlement& out) {
  const auto refuse = [&out](bool given, const char* parameter) {
    if (!given) return;
    out.problems.push_back({parameter,
                            "a local index changes with its rows, and is always right (leave this "
                            "out, or choose index: global)"});
  };
  refuse(parameters.updates.has_value(), "updates");
  refuse(parameters.delay.has_value(), "delay");
  refuse(parameters.entry_size.has_value(), "entry_size");
  refuse(parameters.check_every.has_value(), "check_every");
}

/// A local index is as good as the store that has it. A global one asks the rows by their keys, and
/// for all that have an attribute only to compare them with its entries.
void refuse_who_finds_nothing(const Parameters& parameters, const std::vector<Upstream>& behind,
                              Settlement& out) {
  constexpr const char* finders =
      "chain_replication, leader_follower, multi_paxos, primary_backup or raft, where one node "
      "answers for all rows";
  const bool global = parameters.index == IndexScope::global;
  const Upstream& rows = behind.front();
  if (!rows.finds_rows && !global) {
    out.problems.push_back(
        {"upstream", fmt::format("{} does not find rows by an attribute (take {}; or index: "
                                 "global, which needs that of its second service alone)",
                                 rows.name, finders)});
  }
  if (!rows.finds_rows && global && parameters.check_every) {
    out.problems.push_back(
        {"check_every", fmt::format("{} cannot say which rows it has, to compare them with the "
                                    "entries (leave this out, or take {})",
                                    rows.name, finders)});
  }
  if (global && !behind[1].finds_rows) {
    out.problems.push_back(
        {"upstream", fmt::format("{} does not find entries by an attribute (take {})",
                                 behind[1].name, finders)});
  }
}

}  // namespace

void SecondaryIndex::settle(Parameters& parameters, const ServiceView& service, Settlement& out) {
  settle_calls(parameters.call, out);
  const bool global = parameters.index == IndexScope::global;
  const auto& behind = service.upstreams;
  if (behind.size() != (global ? 2U : 1U)) {
    out.problems.push_back(
        {"upstream", global ? "a global index takes two services (the rows, and a store for its "
                              "entries)"
                            : "a local index lies with the rows (name the one service that has "
                              "them)"});
    return;
  }
  refuse_who_finds_nothing(parameters, behind, out);
  if (behind.front().copies == 1 && behind.front().keeper == behind.front().name) {
    out.notes.push_back(fmt::format("all rows are on one shard (give {} \"copies\" to divide them)",
                                    behind.front().name));
  }
  if (!global) return refuse_without_entries(parameters, out);
  if (!parameters.updates) parameters.updates = Updates::synchronous;
  if (*parameters.updates == Updates::synchronous && parameters.delay) {
    out.problems.push_back({"delay",
                            "a synchronous index is told at once (leave this out, or choose "
                            "updates: asynchronous)"});
  }
}

const Figures& SecondaryIndex::figures() {
  static const Figures all({&entry_made, &entry_mended});
  return all;
}

SecondaryIndex::SecondaryIndex(Context& context, const Parameters& parameters)
    : ModelNode(context),
      parameters_(parameters),
      nodes_(NodeOrder::of(Contact::by_key, context.service().nodes,
                           [](EndpointId) { return Duration::zero(); })),
      rows_(context, context.service().upstreams.front(), parameters.call),
      row_shards_(context.service().upstreams.front().copies) {
  if (!global()) return;
  const Upstream& entries = context.service().upstreams[1];
  entries_.emplace(context, entries, parameters.call);
  entry_shards_ = entries.copies;
}

void SecondaryIndex::start() {
  if (parameters_.check_every) spawn(check_now_and_then());
}

Task<Response> SecondaryIndex::serve(Request request) {
  co_await compute(parameters_.work);
  if (request.kind == OperationKind::query) {
    co_return co_await gather(parameters_.index, request);
  }
  if (request.reads()) co_return co_await read(request);
  if (global()) co_return co_await write(request);
  co_return co_await shard_with(request.key).call(request);
}

/// Scatters a query to all shards that may have such rows, and gathers what they have found.
/// `index`: local asks the rows, global the entries.
Task<Response> SecondaryIndex::gather(IndexScope index, Request query) {
  const bool by_term = index == IndexScope::global;
  const AttributeRange wanted = AttributeRange::of(query.key, query.length);
  const std::uint64_t first = by_term ? part_of(wanted.first, entry_shards_) : 0;
  const std::uint64_t last = by_term ? part_of(wanted.last, entry_shards_) : row_shards_ - 1;
  sharded::Shards& shards = by_term ? *entries_ : rows_;
  std::vector<Task<Response>> calls;
  for (std::uint64_t shard = first; shard <= last; ++shard) {
    calls.push_back(shards[static_cast<std::uint32_t>(shard)].call(query));
  }
  const std::vector<Response> answers = co_await together(context_.endpoint(), std::move(calls));
  // Where a row was found before, its new version does not count.
  co_return sharded::put_together(answers, [&](const FoundRow& row, std::size_t place) {
    return !by_term || entry_shard(row.value) == first + place;
  });
}

/// What is under a key, or from there on. Neighbours lie anywhere: each shard looks for all of
/// them.
Task<Response> SecondaryIndex::ask_rows(Request read) {
  if (read.kind != OperationKind::scan || row_shards_ == 1) {
    co_return co_await shard_with(read.key).call(read);
  }
  const std::uint32_t first = number_of_shard(read.key);
  std::vector<Task<Response>> calls;
  for (std::uint32_t shard = 0; shard < row_shards_; ++shard) {
    Request some = read;
    some.skip = 0;  // what belongs to earlier pages is known when all is here
    if (shard != first) some.token = {};
    calls.push_back(rows_[shard].call(some));
  }
  const std::vector<Response> answers = co_await together(context_.endpoint(), std::move(calls));
  co_return sharded::added_up(answers, first);
}

}  // namespace faultline::secondary_index
