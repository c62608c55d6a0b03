// One key after the other to the next: key k lives in bucket k mod n (the first of three ways in
// DeWitt and Gray, "Parallel database systems", CACM 35(6), 1992; disks have their stripes like
// this). Keys that follow each other in time load all alike; but of keys that all have one
// remainder, one bucket has all, and a scan asks everybody. When n becomes n + 1, nearly all move.
#pragma once

#include "sim/components/placement/partitioner.hpp"

namespace faultline {

class RoundRobin final : public Partitioner {
 public:
  explicit RoundRobin(std::vector<Bucket> buckets) : Partitioner(std::move(buckets)) {}
  std::unique_ptr<Partitioner> clone() const override {
    return std::make_unique<RoundRobin>(*this);
  }

  Lookup find(std::uint64_t key) const override { return {buckets()[key % buckets().size()], 1}; }
  std::size_t bytes() const override { return buckets().size_bytes(); }

 private:
  void joined(Bucket /*bucket*/) override {}
  void left(Bucket /*bucket*/) override {}
};

}  // namespace faultline
