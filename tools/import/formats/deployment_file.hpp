// Reads replicas, CPU limits, autoscalers and probes from Kubernetes manifests and Compose files.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

namespace faultline::traces {

struct AutoscalerSpec {
  std::int64_t min_replicas = 1;
  std::int64_t max_replicas = 1;
  std::optional<double> cpu_target;  ///< It is a fraction of the CPU request.
};

/// A Deployment, StatefulSet or the like, or a service of Compose.
struct DeployedService {
  std::string name;
  bool in_kubernetes = false;
  std::string name_space;
  std::string service_name;        ///< if it declares one for OpenTelemetry
  std::string service_namespace;   ///< It is declared in the same way.
  std::vector<std::string> hosts;  ///< the Services that select it, or its host names in Compose
  /// What traces may call it, the most reliable first: OTEL_SERVICE_NAME, its name, its labels, and
  /// the Services that select it.
  std::vector<std::string> aliases;
  std::optional<std::int64_t> replicas;  ///< A DaemonSet, for example, states none.
  std::optional<double> cpu_limit;       ///< cores of its main container
  std::optional<double> cpu_request;
  std::optional<double> startup_seconds;  ///< until its probes can first find it ready
  std::optional<AutoscalerSpec> autoscaler;
};

struct DeploymentFile {
  std::string name;
  std::string text;
  std::string dotenv;  ///< the .env beside it, for the variables of Compose
};

struct Deployments {
  std::vector<DeployedService> services;
  /// The name and namespace of each Service without a selector, such as an ExternalName.
  std::vector<std::pair<std::string, std::string>> external_hosts;
  std::vector<std::string> notes;  ///< sentences on what was not used
};

/// Whether a file that starts with `head` is YAML, or the JSON of kubectl or Compose.
bool is_deployment_file(const std::string& name, const std::string& head);

/// Reads the file and the .env beside it. Throws BadInput.
DeploymentFile load_deployment_file(const std::string& path);

/// An autoscaler may be in another file than its target. Throws BadInput with one located problem.
Deployments read_deployments(const std::vector<DeploymentFile>& files);

}  // namespace faultline::traces
