#include "models/serving/inference/roofline.hpp"

#include <algorithm>
#include <array>
#include <string>

#include <fmt/format.h>

namespace faultline::inference {
namespace {

/// The shares of peak FLOP/s and memory bandwidth that a server reaches. Fitted to two of NVIDIA's
/// TensorRT-LLM results for Llama 3.1 8B on one H100: 2048/128 and 2048/2048 tokens in/out.
constexpr double compute_efficiency = 0.60;
constexpr double bandwidth_efficiency = 0.88;
/// vLLM's gpu_memory_utilization. The rest is for activations and the runtime.
constexpr double usable_memory = 0.9;
/// Seconds of an all-reduce of a few bytes; an estimate.
constexpr double all_reduce_latency = 10e-6;

constexpr double gibibyte = 1.073741824;  // in GB

/// Memory as in AWS's instance data; the rest are data-sheet values without sparsity, as quoted by
/// stas00/ml-engineering (h100, h200, a100, l40s), store.sourcecode.com (l4), sysrqmts.com (t4) and
/// Baseten's blog (a10g). Unconfirmed: the a10g's teraflops, link and 8-bit formats, and the last
/// digits of the a100's 2.0 TB/s. 8-bit arithmetic is twice as fast.
struct AcceleratorSpec {
  std::string_view name;
  double teraflops;  ///< at 16 bits
  double gigabytes;
  double memory_bandwidth;  ///< GB/s
  double link_bandwidth;    ///< GB/s in each direction, by NVLink or PCIe
  bool has_fp8;             ///< all have INT8
};
/// In the order of Accelerator.
constexpr std::array<AcceleratorSpec, 7> accelerator_specs{
    {{"h100", 989.5, 80 * gibibyte, 3350, 450, true},
     {"h200", 989.5, 141 * gibibyte, 4800, 450, true},
     {"a100", 312, 80 * gibibyte, 2039, 300, false},
     {"l40s", 362, 48, 864, 32, true},
     {"a10g", 70, 24, 600, 32, false},
     {"l4", 121, 24, 300, 32, true},
     {"t4", 65, 16 * gibibyte, 320, 16, false}}};

/// Shapes as in meta-llama/llama-models (3.1), torchtune (Llama 3.2, Qwen) and the GGUF metadata
/// of Mistral 7B v0.3. The parameter counts agree with those configurations to 0.3 %.
struct LlmSpec {
  std::string_view name;
  double billion_parameters;
  std::int64_t layers;
  std::int64_t hidden_size;
  std::int64_t kv_heads;
  std::int64_t head_size;
};
/// In the order of Llm.
constexpr std::array<LlmSpec, 6> llm_specs{{{"llama-3.2-3b", 3.21, 28, 3072, 8, 128},
                                            {"llama-3.1-8b", 8.03, 32, 4096, 8, 128},
                                            {"llama-3.1-70b", 70.6, 80, 8192, 8, 128},
                                            {"llama-3.1-405b", 405, 126, 16384, 8, 128},
                                            {"mistral-7b", 7.25, 32, 4096, 8, 128},
                                            {"qwen-2.5-32b", 32.8, 64, 5120, 8, 128}}};

const AcceleratorSpec& spec_of(Accelerator accelerator) {
  return accelerator_specs.at(static_cast<std::size_t>(accelerator));
}

}  // namespace

std::vector<ChoiceOf<Accelerator>> accelerator_choices() {
  std::vector<ChoiceOf<Accelerator>> choices;
  choices.reserve(accelerator_specs.size());
  for (const AcceleratorSpec& spec : accelerator_specs) {
    choices.push_back({std::string(spec.name), static_cast<Accelerator>(choices.size()),
                       fmt::format("{:.0f} GB at {:g} GB/s, {:.0f} TFLOP/s at 16 bits",
                                   spec.gigabytes, spec.memory_bandwidth, spec.teraflops)});
  }
  return choices;
}

std::vector<ChoiceOf<Llm>> llm_choices() {
  std::vector<ChoiceOf<Llm>> choices;
  choices.reserve(llm_specs.size());
  for (const LlmSpec& spec : llm_specs) {
    choices.push_back({std::string(spec.name), static_cast<Llm>(choices.size()),
                       fmt::format("{:g} billion parameters in {} layers", spec.billion_parameters,
                                   spec.layers)});
  }
  return choices;
}

std::string_view accelerator_name(Accelerator accelerator) { return spec_of(accelerator).name; }

void fill_in_shape(Parameters& parameters, Llm llm) {
  const LlmSpec& spec = llm_specs.at(static_cast<std::size_t>(llm));
  parameters.billion_parameters = parameters.billion_parameters.value_or(spec.billion_parameters);
  parameters.layers = parameters.layers.value_or(spec.layers);
  parameters.hidden_size = parameters.hidden_size.value_or(spec.hidden_size);
  parameters.kv_heads = parameters.kv_heads.value_or(spec.kv_heads);
  parameters.head_size = parameters.head_size.value_or(spec.head_size);
}

Roofline::Roofline(const Parameters& parameters, std::int64_t group) {
  const auto real = [](const std::optional<std::int64_t>& count) {
    return static_cast<double>(count.value_or(0));
  };
  const AcceleratorSpec& spec = spec_of(parameters.accelerator);
  const auto devices = static_cast<double>(group);
  const double weights = 1e9 * parameters.billion_parameters.value_or(0);
  const double layers = real(parameters.layers);
  const double hidden = real(parameters.hidden_size);
  // int4 shrinks the weights alone: arithmetic and the KV cache stay at 16 bits.
  const bool fp8 = parameters.precision == Precision::fp8;
  const bool int8 = parameters.precision == Precision::int8;
  const double value_bytes = fp8 || int8 ? 1 : 2;
  const double speedup = int8 || (fp8 && spec.has_fp8) ? 2 : 1;
  const double flops = devices * compute_efficiency * spec.teraflops * 1e12 * speedup;
  const double bandwidth = devices * bandwidth_efficiency * spec.memory_bandwidth * 1e9;

  memory = devices * usable_memory * spec.gigabytes * 1e9;
  weight_bytes = weights * (parameters.precision == Precision::int4 ? 0.5 : value_bytes);
  kv_bytes_per_token =
      2 * layers * real(parameters.kv_heads) * real(parameters.head_size) * value_bytes;
  per_step = weight_bytes / bandwidth;
  per_token = 2 * weights / flops;
  per_attended_token = 4 * layers * hidden / flops;
  per_cached_token = kv_bytes_per_token / bandwidth;
  if (group == 1) return;
  // Each layer has two ring all-reduces of the 16-bit activations.
  const double sent = 2 * hidden * 2 * (devices - 1) / devices;
  per_step += 2 * layers * all_reduce_latency;
  per_token += 2 * layers * sent / (spec.link_bandwidth * 1e9);
}

std::int64_t Roofline::kv_capacity() const {
  return static_cast<std::int64_t>(std::max(memory - weight_bytes, 0.0) / kv_bytes_per_token);
}

}  // namespace faultline::inference
