#include "sim/components/rpc/composition.hpp"

#include <utility>

#include "sim/components/rpc/together.hpp"

namespace faultline {

Task<Response> Composition::call(Request request, Task<Response> data) {
  if (!settings_.at_once) {
    const Response others = co_await ask_the_others(request);
    if (!others.accepted()) co_return others;
    const Response answer = co_await std::move(data);
    co_return put_together(request, answer, others);
  }
  std::vector<Task<Response>> both;
  both.push_back(ask_the_others(request));
  both.push_back(std::move(data));
  const std::vector<Response> answers = co_await together(context_.endpoint(), std::move(both));
  if (answers[0].accepted() || !answers[1].accepted()) {
    co_return put_together(request, answers[1], answers[0]);
  }
  // Nothing takes back a write that is done.
  co_return request.reads() ? answers[0] : undecided(Error::unavailable);
}

Response Composition::put_together(const Request& request, Response data, const Response& others) {
  data.size += others.size;
  if (!data.accepted() || !others.degraded()) return data;
  context_.emit(EventKind::answer_degraded, request.key);
  data.lessen();
  return data;
}

Task<Response> Composition::ask_the_others(Request request) {
  const Request other = beside(request, request.key);
  std::vector<Response> answers;
  if (settings_.at_once) {
    std::vector<Task<Response>> calls;
    for (Caller* each : others_) calls.push_back(each->call(other));
    answers = co_await together(context_.endpoint(), std::move(calls));
  } else {
    for (Caller* each : others_) {
      answers.push_back(co_await each->call(other));
      if (!answers.back().accepted() && !settings_.degrades) break;
    }
  }
  Response all = succeeded();
  for (const Response& answer : answers) {
    all.size += answer.size;
    // They only read: whatever the others said, a write has not happened yet.
    if (!answer.accepted() && !settings_.degrades) co_return refused(Error::unavailable);
    if (!answer.accepted() || answer.degraded()) all.lessen();
  }
  co_return all;
}

}  // namespace faultline
