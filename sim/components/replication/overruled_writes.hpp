// The writes that last writer wins has discarded in favour of a concurrent write. Several replicas
// may settle the same conflict, so the `conflict` events do not count these writes.
#pragma once

#include "sim/core/flat_map.hpp"
#include "sim/model/endpoint.hpp"
#include "sim/model/request.hpp"

namespace faultline {

class OverruledWrites {
 public:
  static OverruledWrites& of(World& world) {
    return world.shared_state<OverruledWrites>("overruled writes");
  }

  void add(Value write) { words_[write / 64] |= bit_of(write); }
  bool contains(Value write) const {
    const auto word = words_.find(write / 64);
    return word != words_.end() && (word->second & bit_of(write)) != 0;
  }

 private:
  static std::uint64_t bit_of(Value write) { return std::uint64_t{1} << (write % 64); }

  FlatMap<Value, std::uint64_t> words_;
};

}  // namespace faultline
