#include "models/streaming/stream_processor/job_manager.hpp"

#include <algorithm>

#include "models/streaming/stream_processor/stream_processor.hpp"

namespace faultline::stream_processor {

JobManager::JobManager(streaming::JobNode& node, const Parameters& parameters)
    : node_(node),
      context_(node.context()),
      parameters_(parameters),
      store_(static_cast<StreamMonitor&>(node.job_monitor()).store()),
      status_{.attempt = {node.term(), 0}},
      changed_(context_.endpoint()) {
  restart();
}

void JobManager::members_changed() {
  const auto is_lost = [this](const Deployed& each) { return !node_.is_live(each.member); };
  if (status_.plan && std::ranges::any_of(*status_.plan, is_lost)) return restart();
  changed_.notify();
}

void JobManager::restart() {
  tasks_.destroy_all();
  begin_attempt(nullptr);
  tasks_.spawn(repeat_status());
  tasks_.spawn(run());
}

void JobManager::begin_attempt(std::shared_ptr<const Plan> plan) {
  status_ = {.attempt = {status_.attempt.term, status_.attempt.number + 1}};
  status_.plan = std::move(plan);
  acks_.clear();
  broadcast();
}

void JobManager::broadcast() {
  for (const EndpointId node : context_.nodes()) {
    tell<StreamProcessor>(context_.endpoint(), node, status_);
  }
}

Task<> JobManager::repeat_status() {
  for (;;) {
    co_await context_.sleep(node_.tick());
    broadcast();
  }
}

Task<> JobManager::run() {
  if (store_.deployed) {
    co_await context_.sleep(parameters_.restart_delay);
  } else {
    co_await node_.await_members();
  }
  for (;;) {
    co_await deploy();
    while (!status_.stops) {
      const Time due = context_.elapsed() + parameters_.checkpoint_interval;
      const auto can_grow = [this] { return usable_slots().size() > status_.plan->size(); };
      while (context_.elapsed() < due && !can_grow()) {
        co_await changed_.wait(due - context_.elapsed());
      }
      status_.stops = can_grow();
      co_await take_checkpoint();
    }
  }
}

std::vector<streaming::Member> JobManager::usable_slots() const {
  std::vector<streaming::Member> members = node_.members();
  std::vector<streaming::Member> slots;
  const std::size_t partitions = node_.job_monitor().partitions().size();
  for (std::uint32_t round = 1; !members.empty() && slots.size() < partitions; ++round) {
    slots.insert(slots.end(), members.begin(), members.end());
    std::erase_if(members, [round](const auto& member) { return member.slots == round; });
  }
  slots.resize(std::min(slots.size(), partitions));
  return slots;
}

Task<> JobManager::deploy() {
  co_await node_.reach_store();
  while (node_.members().empty()) co_await changed_.wait();
  const auto plan = std::make_shared<Plan>();
  for (const streaming::Member& member : usable_slots()) plan->push_back({member});
  std::size_t turn = 0;
  for (const std::uint32_t partition : node_.job_monitor().partitions()) {
    (*plan)[turn++ % plan->size()].state.partitions[partition] = store_.partitions[partition];
  }
  for (const auto& transaction : store_.transactions) {
    (*plan)[turn++ % plan->size()].state.transactions.push_back(transaction);
  }
  if (std::exchange(store_.deployed, true)) context_.emit(restarts);
  begin_attempt(plan);
}

Task<> JobManager::take_checkpoint() {
  const Time began = context_.elapsed();
  for (const Deployed& each : *status_.plan) acks_[each.member.node] = nullptr;
  missing_acks_ = acks_.size();
  ++status_.triggered;
  broadcast();
  while (missing_acks_ > 0) co_await changed_.wait();
  co_await node_.reach_store();
  Snapshot all;
  for (const auto& [node, snapshot] : acks_) all.add(*snapshot);
  for (const auto& [partition, state] : all.partitions) {
    node_.job_monitor().offsets().set_committed(partition, state.offset);
  }
  store_.partitions = std::move(all.partitions);
  store_.transactions = std::move(all.transactions);
  context_.emit(checkpoints);
  context_.emit(checkpointing, static_cast<std::uint64_t>((context_.elapsed() - began).count()));
  if (status_.stops) co_return;  // the next attempt commits, which a cancellation cannot interrupt
  status_.completed = status_.triggered;
  broadcast();
}

void JobManager::acknowledged(EndpointId from, const CheckpointAck& ack) {
  if (ack.attempt != status_.attempt || ack.checkpoint != status_.triggered) return;
  if (std::exchange(acks_.at(from), ack.snapshot) != nullptr) return;
  if (--missing_acks_ == 0) changed_.notify();
}

}  // namespace faultline::stream_processor
