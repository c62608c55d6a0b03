// What the clients of a workload ask: the kind, keys and sizes of each operation, drawn by its mix.
// Each comes from a stream of its own, so the k-th operation is the same whatever the service does.
#pragma once

#include <array>
#include <cstdint>
#include <vector>

#include "sim/core/random.hpp"
#include "sim/scenario/workload/key_chooser.hpp"
#include "sim/scenario/workload/settings.hpp"

namespace faultline {

class OperationGenerator {
 public:
  /// What is to be asked, fixed on arrival.
  struct Plan {
    Time intended;
    Key key;
    Bytes size;
    std::uint64_t draw;
    std::uint32_t length;  ///< as Request::length
    OperationKind kind;
    Value operand;                 ///< An add or a remove uses it.
    std::vector<Key> more_keys{};  ///< These are a transaction's other keys.
    std::uint32_t writes = 0;      ///< A transaction writes this many of its keys.
    std::uint16_t skip = 0;        ///< See Request::skip.
    bool safe = false;             ///< see Request
  };

  /// `settings` must outlive it.
  OperationGenerator(const WorkloadSettings& settings, std::uint64_t seed);

  /// Draws by `settings` from now on, from the same streams. They must outlive it.
  void follow(const WorkloadSettings& settings);
  /// `entry`: what a trace says of the operation; may be null. `region` is the client's.
  Plan draw(Time intended, const TraceArrivals::Entry* entry, std::uint32_t region);
  /// How many records an operation adds to the history on average, its parts included.
  double records_per_operation() const;
  void add_streams(StreamDigests& digests) const;

 private:
  struct Streams {
    RandomStream keys, mix, sizes, contact, operands;
  };

  void sum_mix();
  std::vector<Key> draw_more_keys(Key first);
  void draw_operands(Plan& plan, const TraceArrivals::Entry* entry);
  void turn_to_page(Plan& plan);
  void draw_kind(Plan& plan);

  const WorkloadSettings* settings_;
  Streams streams_;
  KeyChooser keys_;
  std::array<double, operation_kinds> cumulative_mix_{};
  double total_weight_ = 0;  ///< endpoints included
};

}  // namespace faultline
