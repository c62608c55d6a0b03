// The relay of a transactional outbox: publishes a record for every write of a store.
//
//     application -> store (row and outbox entry, at once) <- relay -> broker
//
// A service that writes to a store and then publishes can crash in between, or find the broker
// down. With an outbox the entry is stored with the row, so it is published if and only if the row
// was written. The relay polls, publishes, and then marks the entries as sent; a crash before that
// publishes them again, so consumers see each at least once (Richardson, "Microservices Patterns",
// 2018, 3.3.7).
#pragma once

#include <deque>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "models/messaging/records/producer.hpp"
#include "sim/components/rpc/caller.hpp"
#include "sim/model/resource.hpp"

namespace faultline::outbox {

/// See parameters() for meanings, ranges and defaults in words.
struct Parameters {
  std::optional<std::string> output_topic;
  Duration poll_interval = std::chrono::milliseconds(100);
  std::uint32_t batch = 1000;
  std::uint32_t record_size = 1000;
};

/// The outbox table. An entry appears when the first replica of the store has the write.
class Table final : public Monitor {
 public:
  Table(const Service& service, const Parameters& parameters)
      : Monitor(service), parameters_(parameters) {}

  void connect() override;
  Gauges gauges() const override;

  std::deque<messaging::RecordId> unsent;

 private:
  const Parameters& parameters_;
  std::vector<bool> seen_;  ///< by the value written
};

class Outbox final : public ModelNode<Outbox> {
 public:
  using Parameters = outbox::Parameters;
  static constexpr std::string_view name = "outbox";
  static constexpr std::string_view summary =
      "Transactional outbox relay: publishes every write of a store to a topic (Debezium).";
  static constexpr bool consumes = true;

  static const ParameterTable<Parameters>& parameters();
  static void settle(Parameters& parameters, const ServiceView& service, Settlement& out);
  static const Figures& figures();
  static bool serves(const Parameters&, OperationKind) { return false; }
  static bool passes_on(const Parameters&, std::size_t, OperationKind) { return false; }
  static std::unique_ptr<Monitor> monitor(const Parameters& parameters, const Service& service) {
    return std::make_unique<Table>(service, parameters);
  }

  Outbox(Context& context, const Parameters& parameters);

  void start() override { spawn(relay()); }
  Task<Response> serve(Request request) override;

 private:
  Task<> relay();
  Task<bool> ask_store(OperationKind kind);

  const Parameters& parameters_;
  Table& table_;
  const CallSettings calls_;
  Caller store_;
  OperationId requests_ = 0;
  std::unique_ptr<messaging::Producer> producer_;
  Resource batch_;
};

}  // namespace faultline::outbox
