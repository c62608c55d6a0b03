#include "models/serving/inference/continuous_batcher.hpp"

#include <cmath>

namespace faultline::inference {
namespace {

/// Seconds that one event may cover. It bounds how late tokens are counted and a pause is felt.
constexpr double longest_run = 0.1;

std::int64_t replicas_of(const Parameters& parameters) {
  return parameters.accelerators / parameters.tensor_parallel.value_or(1);
}

double share(std::int64_t part, std::int64_t whole) {
  return static_cast<double>(part) / static_cast<double>(whole);
}

}  // namespace

ContinuousBatcher::ContinuousBatcher(Context& context, const Parameters& parameters)
    : Scheduler(context, parameters, replicas_of(parameters)),
      roofline_(parameters, parameters.tensor_parallel.value_or(1)),
      kv_capacity_(roofline_.kv_capacity()),
      max_batch_size_(parameters.max_batch_size.value_or(1)),
      max_batch_tokens_(parameters.max_batch_tokens.value_or(1)),
      engines_(static_cast<std::size_t>(replicas_of(parameters)), Engine(context.endpoint())) {}

void ContinuousBatcher::start() {
  for (std::size_t number = 0; number < engines_.size(); ++number) context_.spawn(run(number));
}

std::int64_t ContinuousBatcher::draw_tokens(const Distribution& tokens) {
  return std::llround(std::clamp(tokens.sample(context_.random()), 1.0, 1e15));
}

void ContinuousBatcher::submit(Job& job) {
  Sequence sequence{.job = &job};
  sequence.input = draw_tokens(parameters_.input_tokens);
  sequence.output = draw_tokens(parameters_.output_tokens);
  if (sequence.tokens() > kv_capacity_) return job.end(Job::Result::too_long);
  Engine& engine = *std::ranges::min_element(engines_, {}, &Engine::outstanding);
  engine.queue.push_back(sequence);
  ++waiting_;
  if (engine.queue.size() > 1) return;
  if (engine.steps == 0) return engine.alarm.ring_at(now());
  if (engine.steps == 1 || limit_for(engine, sequence) != Limit::none) return;
  engine.steps = steps_to_cover(engine, seconds(now() - engine.began), engine.steps);
  engine.alarm.ring_at(engine.began + from_seconds(decode_seconds(engine, engine.steps)));
}

Task<> ContinuousBatcher::run(std::size_t number) {
  Engine& engine = engines_[number];
  for (;;) {
    const Prefill prefill = plan_prefill(engine);
    if (engine.batch_size() == 0) {
      meter_.set(number, {});
      engine.steps = 0;
      co_await engine.alarm.until(never);
      continue;
    }
    engine.began = now();
    engine.steps =
        prefill.tokens > 0
            ? 1
            : steps_to_cover(engine, longest_run, engine.decoding.begin()->first - engine.step);
    const double span = decode_seconds(engine, engine.steps) + prefill.seconds;
    meter_.set(number, load_of(engine, prefill, span));
    co_await engine.alarm.until(after(span));
    finish_steps(engine, prefill);
  }
}

/// Spends the tokens that decoding leaves of a step on prompts, oldest first.
ContinuousBatcher::Prefill ContinuousBatcher::plan_prefill(Engine& engine) {
  const std::int64_t budget = max_batch_tokens_ - std::ssize(engine.decoding);
  Prefill prefill;
  for (std::size_t i = 0; prefill.tokens < budget; ++i) {
    if (i == engine.prefilling.size() && !admit(engine)) break;
    Sequence& sequence = engine.prefilling[i];
    const auto from = static_cast<double>(sequence.prefilled);
    const std::int64_t chunk =
        std::min(sequence.input - sequence.prefilled, budget - prefill.tokens);
    sequence.prefilled += chunk;
    prefill.tokens += chunk;
    prefill.seconds += roofline_.prefill(from, static_cast<double>(sequence.prefilled));
  }
  return prefill;
}

ContinuousBatcher::Limit ContinuousBatcher::limit_for(const Engine& engine,
                                                      const Sequence& sequence) const {
  if (engine.batch_size() >= max_batch_size_) return Limit::batch_size;
  return engine.reserved + sequence.tokens() > kv_capacity_ ? Limit::kv_cache : Limit::none;
}

/// Moves the oldest request whose caller still waits into the batch, if it fits.
bool ContinuousBatcher::admit(Engine& engine) {
  while (!engine.queue.empty()) {
    const Sequence sequence = engine.queue.front();
    const bool expired = sequence.job->deadline <= now();
    if (const Limit limit = limit_for(engine, sequence); !expired && limit != Limit::none) {
      engine.limit = limit;
      return false;
    }
    engine.queue.pop_front();
    --waiting_;
    if (expired) {
      sequence.job->end(Job::Result::expired);
      continue;
    }
    if (engine.limit == Limit::kv_cache) ++counts_.waited_for_kv_cache;
    if (engine.limit == Limit::batch_size) ++counts_.waited_for_batch;
    sequence.job->start(now());
    engine.reserved += sequence.tokens();
    engine.prefilling.push_back(sequence);
    return true;
  }
  engine.limit = Limit::none;
  return false;
}

double ContinuousBatcher::decode_seconds(const Engine& engine, std::int64_t steps) const {
  const auto count = static_cast<double>(steps);
  return count * roofline_.per_step + roofline_.decode(static_cast<double>(engine.decoding.size()),
                                                       static_cast<double>(engine.context), count);
}

/// The fewest decode steps, from 1 to `max_steps`, that take at least `span` seconds.
std::int64_t ContinuousBatcher::steps_to_cover(const Engine& engine, double span,
                                               std::int64_t max_steps) const {
  std::int64_t low = 1;
  while (low < max_steps) {
    const std::int64_t middle = low + (max_steps - low) / 2;
    if (decode_seconds(engine, middle) < span) {
      low = middle + 1;
    } else {
      max_steps = middle;
    }
  }
  return low;
}

EngineLoad ContinuousBatcher::load_of(const Engine& engine, const Prefill& prefill,
                                      double span) const {
  const double kv_cache = share(engine.reserved, kv_capacity_);
  // The cache holds whole sequences, so a cache that fits 2.9 of them is full with 2.
  const double sequences_in_cache = std::floor(static_cast<double>(engine.batch_size()) / kv_cache);
  const std::int64_t places =
      std::min(max_batch_size_, static_cast<std::int64_t>(sequences_in_cache));
  const double fill =
      engine.queue.empty()
          ? std::max(share(engine.batch_size(), places),
                     share(prefill.tokens + std::ssize(engine.decoding), max_batch_tokens_))
          : 1;
  const double shared = static_cast<double>(engine.steps) * roofline_.per_step;
  return {.busy = 1, .used = 1 - (1 - fill) * shared / span, .kv_cache = kv_cache};
}

void ContinuousBatcher::finish_steps(Engine& engine, const Prefill& prefill) {
  emit(batches_run, engine.steps);
  emit(requests_batched, engine.steps * engine.batch_size());
  if (prefill.tokens > 0) emit(tokens_prefilled, prefill.tokens);
  std::int64_t generated = engine.steps * std::ssize(engine.decoding);
  engine.context += generated;
  engine.step += engine.steps;
  // The step that ends a prompt also yields the first token.
  while (!engine.prefilling.empty() &&
         engine.prefilling.front().prefilled == engine.prefilling.front().input) {
    Sequence sequence = engine.prefilling.front();
    engine.prefilling.pop_front();
    sequence.first_token = now();
    emit(first_token, (now() - sequence.job->arrived).count());
    ++generated;
    engine.context += sequence.input + 1;
    engine.decoding.emplace(engine.step + sequence.output - 1, sequence);
  }
  emit(tokens_generated, generated);
  while (!engine.decoding.empty() && engine.decoding.begin()->first == engine.step) {
    const Sequence sequence = engine.decoding.begin()->second;
    engine.decoding.erase(engine.decoding.begin());
    engine.context -= sequence.tokens();
    engine.reserved -= sequence.tokens();
    if (sequence.output > 1) {
      emit(output_token, (now() - sequence.first_token).count() / (sequence.output - 1));
    }
    sequence.job->end(Job::Result::done);
  }
}

}  // namespace faultline::inference
