#include "models/serving/rate_limiter/rate_limiter.hpp"

#include <algorithm>

#include "sim/core/period.hpp"

namespace faultline::rate_limiter {

using namespace std::chrono_literals;

const ParameterTable<Parameters>& RateLimiter::parameters() {
  static const ParameterTable<Parameters> table{
      choice("algorithm", &Parameters::algorithm, "how it counts", rate_limiting_choices()),
      integer("limit", &Parameters::limit, "requests that are let in ...").between(1, 1e9),
      duration("window", &Parameters::window, "... in so much time").between(1us, longest_window),
      integer("burst", &Parameters::burst,
              "what a bucket holds, and so how many may come at once; the limit, if not given")
          .between(1, 1e9),
      choice("each", &Parameters::each, "who has a limit of his own",
             {{"client", Whose::client, "every session"},
              {"key", Whose::key, "every key that is asked for"},
              {"all", Whose::all, "nobody: it is for all together"}}),
      choice("counters", &Parameters::counters, "how several nodes keep to one limit",
             {{"apart", Counters::apart, "each lets in its part of it"},
              {"told", Counters::told, "each counts what the others say they have let in"},
              {"asked", Counters::asked, "one node counts for each client, and is asked"}}),
      period("tell_every", &Parameters::tell_every, "how often nodes tell each other (told)"),
      period("ask_timeout", &Parameters::ask_timeout, "how long to wait for who counts (asked)"),
      boolean("open", &Parameters::open,
              "whether to let everybody in when who counts does not answer (asked)"),
      integer("most_counted", &Parameters::most_counted,
              "limits that a node keeps; who comes when there are so many shares one with the rest")
          .between(1, 100'000'000),
      included(&Parameters::call, call_parameters()),
  };
  return table;
}

void RateLimiter::settle(Parameters& parameters, const ServiceView& service, Settlement& out) {
  settle_calls(parameters.call, out);
  if (!parameters.burst) parameters.burst = parameters.limit;
  if (service.upstreams.size() > 1) {
    out.problems.push_back({"upstream", "it stands in front of one service (name one)"});
  }
  const auto nodes = static_cast<std::int64_t>(service.nodes.size());
  if (parameters.counters == Counters::apart && parameters.limit < nodes) {
    out.problems.push_back({"limit", "there is nothing left of " +
                                         std::to_string(parameters.limit) + " for each of " +
                                         std::to_string(nodes) +
                                         " nodes (a larger limit over a longer window, or counters "
                                         "that are told or asked)"});
  }
}

RateLimiter::RateLimiter(Context& context, const Parameters& parameters)
    : ModelNode(context),
      parameters_(parameters),
      limiters_(part_of_limit(), static_cast<std::size_t>(parameters.most_counted)) {
  const auto& upstreams = context.service().upstreams;
  if (!upstreams.empty()) behind_.emplace(context, upstreams.front(), parameters.call);
}

void RateLimiter::start() {
  if (parameters_.counters == Counters::told && nodes().size() > 1) spawn(tell_now_and_then());
}

Task<Response> RateLimiter::serve(Request request) {
  const Verdict verdict = co_await judge(subject_of(request));
  if (!verdict.admitted) {
    emit(EventKind::request_shed, request.key);
    co_return refused(Error::overloaded);
  }
  if (verdict.wait > 0ns) co_await sleep(verdict.wait);
  if (!behind_) co_return succeeded();
  co_return co_await behind_->call(request);
}

Subject RateLimiter::subject_of(const Request& request) const {
  switch (parameters_.each) {
    case Whose::client:
      return request.session;
    case Whose::key:
      return request.key;
    case Whose::all:
      break;
  }
  return 0;
}

Task<Verdict> RateLimiter::judge(Subject subject) {
  if (parameters_.counters != Counters::asked || counting(subject) == self()) {
    co_return judge_here(subject);
  }
  const auto verdict = co_await call(counting(subject), Ask{subject}, parameters_.ask_timeout);
  co_return verdict.value_or(Verdict{parameters_.open, 0ns});
}

Verdict RateLimiter::judge_here(Subject subject) {
  const Admission admission = limiters_.of(subject).admit(context_.elapsed());
  if (!admission.admitted) return {};
  if (parameters_.counters == Counters::told) let_in_.emplace_back(subject, 1);
  return {true, std::max(admission.at - context_.elapsed(), Duration::zero())};
}

/// The node that counts for `subject`.
EndpointId RateLimiter::counting(Subject subject) const {
  return nodes()[scatter(subject) % nodes().size()];
}

Verdict RateLimiter::on(EndpointId, Ask ask) { return judge_here(ask.subject); }

/// What others have let in counts here as if it had come here, as far as there is room for it.
void RateLimiter::on(EndpointId, const Told& told) {
  for (const auto& [subject, times] : told.counts) {
    faultline::RateLimiter& limiter = limiters_.of(subject);
    bool room = true;
    for (std::int64_t i = 0; i < times && room; ++i)
      room = limiter.admit(context_.elapsed()).admitted;
  }
}

Task<> RateLimiter::tell_now_and_then() {
  const std::vector<EndpointId> others = context_.peers();
  for (;;) {
    co_await sleep(parameters_.tell_every);
    if (let_in_.empty()) continue;
    std::sort(let_in_.begin(), let_in_.end());
    Told::Counts counts;
    for (const auto& [subject, times] : let_in_) {
      if (counts.empty() || counts.back().first != subject) counts.emplace_back(subject, 0);
      counts.back().second += times;
    }
    let_in_.clear();
    const Told told(std::move(counts));
    for (const EndpointId other : others) tell(other, told);
  }
}

/// What of a limit is this node's: of those that count apart, parts that add up to the whole.
std::int64_t RateLimiter::part_of(std::int64_t whole) const {
  if (parameters_.counters != Counters::apart) return whole;
  const auto nodes = static_cast<std::int64_t>(context_.nodes().size());
  const std::int64_t more = context_.number() < whole % nodes ? 1 : 0;
  return std::max<std::int64_t>(whole / nodes + more, 1);
}

RateLimitSettings RateLimiter::part_of_limit() const {
  return {parameters_.algorithm, part_of(parameters_.limit), parameters_.window,
          part_of(*parameters_.burst)};
}

}  // namespace faultline::rate_limiter
