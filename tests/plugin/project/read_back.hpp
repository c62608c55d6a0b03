// A workload and its check. Each arrival writes a key of its own and then reads it back; the check
// holds if every such read returns what was written.
#pragma once

#include <cstdint>
#include <string_view>

#include <faultline/model/registry.hpp>
#include <faultline/scenario/workload/arrivals.hpp>
#include <faultline/scenario/workload/clients.hpp>

namespace read_one_write_all {

class ReadBack final : public faultline::Workload {
 public:
  struct Parameters {
    faultline::Duration pause{0};
  };
  static constexpr std::string_view name = "read_back";
  static constexpr std::string_view summary = "each arrival writes a new key, and reads it back";
  static const faultline::ParameterTable<Parameters>& parameters();
  static faultline::WorkloadTraits traits();

  ReadBack(const faultline::WorkloadContext& context, const Parameters& parameters);

  void start() override { schedule_arrival(); }
  bool exhausted() const override { return exhausted_; }
  void add_streams(faultline::StreamDigests& digests) const override;

 private:
  void schedule_arrival();
  static void on_arrival(void* workload, std::uint64_t);
  faultline::Task<> write_and_read(std::size_t session, faultline::Key key);
  faultline::Task<bool> send(std::size_t session, faultline::OperationKind kind,
                             faultline::Key key);

  faultline::EventQueue& queue_;
  const faultline::WorkloadSettings& settings_;
  const Parameters& parameters_;
  faultline::RandomStream random_;
  faultline::ArrivalProcess arrivals_;
  faultline::Clients clients_;
  faultline::Key next_key_;  ///< far from those of other workloads
  std::uint64_t arrived_ = 0;
  bool exhausted_ = false;
};

struct ReadBackCheck {
  static constexpr std::string_view name = "reads_back";
  static bool applies_to(const faultline::Model& model) { return model.keeps_data(); }
  static faultline::CheckResult check(const faultline::History& history,
                                      const faultline::CheckOptions& options);
};

}  // namespace read_one_write_all
