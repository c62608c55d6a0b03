// The workload "produce": clients that publish records to a topic.
#pragma once

#include <optional>
#include <string>

#include "models/messaging/records/publish.hpp"
#include "sim/scenario/workload/arrivals.hpp"
#include "sim/scenario/workload/clients.hpp"
#include "sim/scenario/workload/key_chooser.hpp"

namespace faultline::messaging {

class Producers final : public Workload, public WithClients {
 public:
  /// See parameters() for meanings, ranges and defaults in words.
  struct Parameters {
    std::optional<std::string> topic;
    Distribution size = Distribution::constant(1000);
    bool keyed = true;
    bool wait = true;
    std::uint32_t batch = 1;
  };
  static constexpr std::string_view name = "produce";
  static constexpr std::string_view summary = "Clients publish records to a topic of a broker.";
  static const ParameterTable<Parameters>& parameters();
  static WorkloadTraits traits() { return {.keys = true, .kinds = {publish_kind()}}; }
  static void settle(const Parameters& parameters, const WorkloadDraft& draft, Settlement& out);

  Producers(const WorkloadContext& context, const Parameters& parameters);

  void start() override { schedule(); }
  bool exhausted() const override { return exhausted_; }
  void add_streams(StreamDigests& digests) const override;
  Clients& clients() override { return clients_; }

 private:
  void schedule();
  static void on_arrival(void* producers, std::uint64_t count);
  Task<> publish(std::size_t session, std::uint64_t count);

  EventQueue& queue_;
  const WorkloadSettings& settings_;
  const Parameters& parameters_;
  RandomStream arrival_stream_;
  RandomStream content_stream_;
  ArrivalProcess arrivals_;
  KeyChooser keys_;
  Clients clients_;
  std::uint64_t records_ = 0;
  bool exhausted_ = false;
};

}  // namespace faultline::messaging
