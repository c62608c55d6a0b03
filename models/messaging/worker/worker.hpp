// A service that consumes records from a broker, its first upstream. All its nodes are one consumer
// group; another worker service on the same topic gets every record, too.
//
//     broker -> consumer -> work -> the other upstreams, in order -> output -> acknowledgement
//
// 1. When it acknowledges decides what a crash does. Early, before the work, loses what the node
//    had: at most once. Late, after it, repeats that: at least once.
// 2. An idempotent consumer stores the record's id with its effect, and skips ids that it has. A
//    record may then be processed twice, and takes effect once (Helland, "Idempotence Is Not a
//    Medical Condition", 2012). It publishes its output again, which may have been lost.
// 3. A poison record fails every time. The consumer or the broker decides when it is given up.
//
// How records are fetched, shared among the nodes and acknowledged is the broker's consumer's job.
#pragma once

#include <memory>
#include <optional>
#include <set>
#include <string>

#include "models/messaging/log/settings.hpp"
#include "models/messaging/queue/consumer_settings.hpp"
#include "models/messaging/records/consumer.hpp"
#include "models/messaging/records/outputs.hpp"
#include "models/messaging/records/publish.hpp"
#include "sim/model/stateless.hpp"

namespace faultline::worker {

enum class Calls : std::uint8_t { write, read };

/// See parameters() for meanings, ranges and defaults in words.
struct Parameters {
  std::optional<std::string> topic;
  std::uint32_t concurrency = 1;
  Distribution work = Distribution::constant(1e-3);
  std::optional<Duration> work_per_kb;
  Distribution wait = Distribution::constant(0);
  messaging::Ack ack = messaging::Ack::late;
  bool idempotent = false;
  double poison_fraction = 0;
  double failure_fraction = 0;
  Calls calls = Calls::write;
  std::optional<std::string> endpoint;
  std::optional<OperationKind> endpoint_kind;  ///< set by settle()
  std::optional<std::string> output_topic;
  double output_fraction = 1;
  commit_log::ConsumerSettings log;
  queue::ConsumerSettings on_queue;
  CallSettings call;
};

class Worker final : public ModelNode<Worker>, public Stateless, private messaging::Handler {
 public:
  using Implements = Interfaces<Stateless>;
  using Parameters = worker::Parameters;
  static constexpr std::string_view name = "worker";
  static constexpr std::string_view summary =
      "Consumer group or task worker: consumes from a broker, calls services, publishes (Celery).";
  static constexpr bool consumes = true;
  using Needs = Interfaces<messaging::Broker>;

  static const ParameterTable<Parameters>& parameters();
  static void settle(Parameters& parameters, const ServiceView& service, Settlement& out);
  static Figures figures(const Parameters& parameters);
  static bool serves(const Parameters&, OperationKind) { return false; }
  static bool passes_on(const Parameters&, std::size_t, OperationKind) { return false; }
  static std::unique_ptr<Monitor> monitor(const Parameters& parameters, const Service& service);

  Worker(Context& context, const Parameters& parameters);

  void start() override;
  Task<Response> serve(Request request) override;
  void begin_shutdown() override { consumer_->close(); }
  void hang_up() override { consumer_->disconnect(); }

 private:
  Task<bool> handle(messaging::Delivery delivery, messaging::Producer* transaction) override;
  Task<> flush() override;
  std::unique_ptr<messaging::Consumer> make_consumer();
  Task<bool> process(messaging::Delivery delivery, messaging::Producer* transaction);
  Task<bool> process_in_span(messaging::Delivery delivery, messaging::Producer* transaction);
  Task<bool> call_upstreams(messaging::RecordId id);
  void publish_outputs(messaging::RecordId id, messaging::Producer* transaction);
  Task<> publish(messaging::RecordId input, const messaging::Outputs::Topic& output);
  void occupy(std::int64_t change);

  const Parameters& parameters_;
  messaging::GroupMonitor& group_;
  messaging::Outputs outputs_;
  std::uint64_t outputs_begun_ = 0;
  std::set<std::uint64_t> unacknowledged_;  ///< outputs, by their number
  messaging::Signal acknowledged_;
  std::int64_t busy_ = 0;
  std::unique_ptr<messaging::Consumer> consumer_;
};

}  // namespace faultline::worker
