// What a large language model costs on a group of accelerators, in seconds and bytes.
//
// One step of a batch reads all weights once, does 2 FLOP per parameter for each token in it, and
// reads the KV cache of each sequence that decodes. These times add up.
#pragma once

#include <cstdint>
#include <string_view>
#include <vector>

#include "models/serving/inference/parameters.hpp"
#include "sim/core/parameters.hpp"

namespace faultline::inference {

std::vector<ChoiceOf<Accelerator>> accelerator_choices();
std::vector<ChoiceOf<Llm>> llm_choices();
std::string_view accelerator_name(Accelerator accelerator);

/// Fills in the numbers of the network that are not given, from those of `llm`.
void fill_in_shape(Parameters& parameters, Llm llm);

struct Roofline {
  /// Models one replica on `group` accelerators. The precision and the network's shape must be set.
  Roofline(const Parameters& parameters, std::int64_t group);

  /// Returns the tokens that the KV cache holds, or 0 if the weights fill the memory.
  std::int64_t kv_capacity() const;
  /// Seconds to prefill the tokens of a prompt from position `from` to position `to`.
  double prefill(double from, double to) const {
    return per_token * (to - from) + per_attended_token * (to * to - from * from) / 2;
  }
  /// Seconds of `steps` decode steps, without `per_step`. The sequences start with `context` tokens
  /// in all, and each grows by one in every step.
  double decode(double sequences, double context, double steps) const {
    return steps *
           (per_token * sequences + per_cached_token * (context + sequences * (steps - 1) / 2));
  }

  double memory = 0;  ///< usable for weights and KV cache
  double weight_bytes = 0;
  double kv_bytes_per_token = 0;
  double per_step = 0;            ///< shared by the batch
  double per_token = 0;           ///< in prefill and decode alike
  double per_attended_token = 0;  ///< in prefill, for each earlier token of the prompt
  double per_cached_token = 0;    ///< in decode, for each earlier token of the sequence
};

}  // namespace faultline::inference
