// The numbers and names that Kubernetes and Compose have in common.
#pragma once

#include "tools/import/formats/yaml_tree.hpp"

namespace faultline::traces {

/// These give nothing for an empty value, and throw BadInput for a bad one.
std::optional<std::int64_t> parse_count(const YamlNode& value);
/// "0.5" or "500m". Zero means no limit and gives nothing.
std::optional<double> parse_cores(const YamlNode& value);
/// Parses a duration such as "1m30s".
std::optional<double> parse_seconds(const YamlNode& value);

/// The value of `key` in OTEL_RESOURCE_ATTRIBUTES.
std::string attribute_in(const std::string& resource_attributes, std::string_view key);
/// Skips an empty or repeated one.
void add_alias(DeployedService& service, const std::string& alias);
/// A host name is an alias too.
void add_host(DeployedService& service, const std::string& host);

}  // namespace faultline::traces
