#include "tools/import/formats/kubernetes.hpp"

#include <algorithm>
#include <set>
#include <tuple>

#include <fmt/core.h>

#include "tools/import/formats/deployment_values.hpp"

namespace faultline::traces {
namespace {

constexpr std::size_t max_kubernetes_name = 253;

bool is_workload_kind(std::string_view kind) {
  return kind == "Deployment" || kind == "StatefulSet" || kind == "DaemonSet" ||
         kind == "ReplicaSet" || kind == "ReplicationController" || kind == "Rollout" ||
         kind == "DeploymentConfig" || kind == "Pod";
}

struct KubernetesObject {
  std::string kind;
  std::string name;
  std::string name_space;
  YamlNode body;

  const YamlNode& pod() const { return kind == "Pod" ? body : body["spec"]["template"]; }
  /// An object without a namespace gets the one that it is applied to.
  bool shares_namespace(const KubernetesObject& other) const {
    return name_space == other.name_space || name_space.empty() || other.name_space.empty();
  }
};

const YamlNode& main_container(const KubernetesObject& workload) {
  static const YamlNode none;
  const YamlNode& pod = workload.pod();
  const auto rank = [&](const YamlNode& container) {
    const std::string& name = container["name"].text();
    const auto has = [&](const char* part) { return name.contains(part); };
    const auto sidecars = {"proxy", "sidecar", "envoy",     "exporter", "agent",
                           "otel",  "daprd",   "collector", "fluent",   "filebeat"};
    const auto names_service = [](const YamlNode& variable) {
      return variable["name"].text() == "OTEL_SERVICE_NAME";
    };
    return std::tuple(
        name == pod["metadata"]["annotations"]["kubectl.kubernetes.io/default-container"].text(),
        name == workload.name, std::ranges::none_of(sidecars, has),
        std::ranges::any_of(container["env"].items(), names_service));
  };
  const auto& containers = pod["spec"]["containers"].items();
  return containers.empty() ? none : *std::ranges::max_element(containers, {}, rank);
}

/// The downward API's metadata.labels['key'] or metadata.annotations['key'].
std::string pod_field(const YamlNode& pod, std::string_view path) {
  for (const char* group : {"labels", "annotations"}) {
    const std::string prefix = fmt::format("metadata.{}['", group);
    if (!path.starts_with(prefix)) continue;
    path.remove_prefix(prefix.size());
    return pod["metadata"][group][path.substr(0, path.find('\''))].text();
  }
  return {};
}

bool selects(const YamlNode& selector, const YamlNode& labels) {
  return !selector.members().empty() && std::ranges::all_of(selector.map, [&](const auto& wanted) {
    return labels[wanted.first] && labels[wanted.first].text() == wanted.second.text();
  });
}

std::optional<double> parse_percent(const YamlNode& value) {
  const auto percent = parse_count(value);
  if (percent == 0) value.fail("the target is 0. Write a percentage, such as 70.");
  return percent ? std::optional(static_cast<double>(*percent) / 100) : std::nullopt;
}

/// Returns the CPU target of a metric of autoscaling/v2 or v2beta1.
std::optional<double> cpu_target_of(const YamlNode& metric, std::optional<double> request) {
  const YamlNode& resource = metric[metric["resource"] ? "resource" : "containerResource"];
  if (resource["name"].text() != "cpu") return std::nullopt;
  const YamlNode& target = resource["target"];
  const auto cores = parse_cores(target ? target["averageValue"] : resource["targetAverageValue"]);
  if (cores && request) return *cores / *request;
  return parse_percent(target ? target["averageUtilization"]
                              : resource["targetAverageUtilization"]);
}

std::optional<double> cpu_request_of(const YamlNode& container) {
  const YamlNode& request = container["resources"]["requests"]["cpu"];
  return parse_cores(request ? request : container["resources"]["limits"]["cpu"]);
}

class Manifests {
 public:
  explicit Manifests(Deployments& result) : result_(result) {}

  void add(YamlNode body, std::string kind) {
    if (body["kind"]) kind = body["kind"].text();
    if (kind.empty() || kind.size() > max_kubernetes_name) {
      body.fail("this object has no valid \"kind\". Add one, such as Deployment.");
    }
    if (kind.ends_with("List") && !body["items"].items().empty()) {
      kind.erase(kind.rfind("List"));  // the items of a DeploymentList have no kind
      for (YamlNode& item : body.map["items"].list) add(std::move(item), kind);
      return;
    }
    if (kind == "Kustomization") {
      body.fail("this is a Kustomization. Import the output of \"kubectl kustomize\".");
    }
    if (body["apiVersion"].text().starts_with("serving.knative.dev")) kind = "Knative " + kind;
    const YamlNode& metadata = body["metadata"];
    const bool is_owned = !metadata["ownerReferences"].items().empty() &&
                          (kind == "Pod" || kind.starts_with("Replica"));
    if (is_owned || !(is_workload_kind(kind) || kind == "Service" || kind == "ConfigMap" ||
                      kind == "HorizontalPodAutoscaler")) {
      ++unused_[kind];
      return;
    }
    const std::string name = metadata["name"].text();
    const std::string name_space = metadata["namespace"].text();
    if (name.empty() || name.size() > max_kubernetes_name) {
      body.fail("this object has no name of 1 to 253 characters. Set metadata.name.");
    }
    if (++added_ > max_kubernetes_objects) {
      body.fail(fmt::format("more than {} objects. Export one namespace.", max_kubernetes_objects));
    }
    // A patch, or the base that it patches, may leave out the namespace.
    std::size_t place = objects_.size();
    if (const auto first = index_.lower_bound({kind, name, ""});
        first != index_.end() && !index_.contains({kind, name, name_space})) {
      KubernetesObject& earlier = objects_[first->second];
      if (earlier.kind == kind && earlier.name == name &&
          (earlier.name_space.empty() || name_space.empty())) {
        place = first->second;
        if (earlier.name_space.empty()) earlier.name_space = name_space;
      }
    }
    const auto position = index_.try_emplace({kind, name, name_space}, place).first;
    if (position->second == objects_.size()) objects_.push_back({kind, name, name_space, {}});
    objects_[position->second].body.overlay(std::move(body));
  }

  void read_workloads() {
    for (const KubernetesObject& object : objects_) {
      if (is_workload_kind(object.kind)) result_.services.push_back(read_workload(object));
      if (object.kind == "Service" && !object.body["spec"]["selector"]) {
        result_.external_hosts.emplace_back(object.name, object.name_space);
      }
    }
    for (const KubernetesObject& object : objects_) {
      if (object.kind == "HorizontalPodAutoscaler" && !used_autoscalers_.contains(&object)) {
        note(object, "is not used: its target is missing or has another autoscaler.");
      }
    }
    std::string kinds;
    for (const auto& [kind, count] : unused_) {
      kinds += fmt::format("{}{} {}", kinds.empty() ? "" : ", ", count, kind);
    }
    if (!kinds.empty()) result_.notes.push_back("Kubernetes objects not used: " + kinds + ".");
  }

 private:
  void note(const KubernetesObject& object, const std::string& text) {
    result_.notes.push_back(fmt::format("{} {} {}", object.kind, object.name, text));
  }

  const YamlNode& config_map(const KubernetesObject& user, const YamlNode& reference) const {
    static const YamlNode missing;
    auto found = index_.find({"ConfigMap", reference["name"].text(), user.name_space});
    if (found == index_.end()) found = index_.find({"ConfigMap", reference["name"].text(), ""});
    return found == index_.end() ? missing : objects_[found->second].body["data"];
  }

  /// Empty unless the files have its value.
  std::string variable(const KubernetesObject& workload, const YamlNode& container,
                       std::string_view name) const {
    std::string value;
    for (const YamlNode& source : container["envFrom"].items()) {
      const YamlNode& entry = config_map(workload, source["configMapRef"])[name];
      if (entry && !source["prefix"]) value = entry.text();
    }
    for (const YamlNode& entry : container["env"].items()) {
      if (entry["name"].text() != name) continue;
      if (const YamlNode& field = entry["valueFrom"]["fieldRef"]) {
        value = pod_field(workload.pod(), field["fieldPath"].text());
      } else if (const YamlNode& reference = entry["valueFrom"]["configMapKeyRef"]) {
        value = config_map(workload, reference)[reference["key"].text()].text();
      } else {
        value = entry["value"].text();
      }
    }
    return value;
  }

  /// The resource attribute `key` that a workload declares, unless `value` already gives it.
  std::string declared(const KubernetesObject& workload, const YamlNode& container,
                       const std::string& key, std::string value) const {
    if (value.empty())
      value = attribute_in(variable(workload, container, "OTEL_RESOURCE_ATTRIBUTES"), key);
    if (value.starts_with("$(") && value.ends_with(')')) {
      value = variable(workload, container, value.substr(2, value.size() - 3));
    }
    if (value.empty())
      value = workload.pod()["metadata"]["annotations"]["resource.opentelemetry.io/" + key].text();
    return value.size() <= max_kubernetes_name && !value.contains('$') ? value : "";
  }

  void add_aliases(const KubernetesObject& workload, const YamlNode& container,
                   DeployedService& service) const {
    service.service_name = declared(workload, container, "service.name",
                                    variable(workload, container, "OTEL_SERVICE_NAME"));
    service.service_namespace = declared(workload, container, "service.namespace", "");
    add_alias(service, service.service_name);
    const YamlNode& metadata = workload.pod()["metadata"];
    add_alias(service, workload.name);
    for (const char* label : {"service.istio.io/canonical-name", "app.kubernetes.io/name", "app",
                              "k8s-app", "app.kubernetes.io/component"}) {
      add_alias(service, metadata["labels"][label].text());
    }
    constexpr std::size_t max_aliases = 100;
    for (const KubernetesObject& object : objects_) {
      if (object.kind == "Service" && service.aliases.size() < max_aliases &&
          object.shares_namespace(workload) &&
          selects(object.body["spec"]["selector"], metadata["labels"])) {
        add_host(service, object.name);
      }
    }
  }

  AutoscalerSpec read_autoscaler(const KubernetesObject& object, std::optional<double> request) {
    const YamlNode& spec = object.body["spec"];
    AutoscalerSpec autoscaler{parse_count(spec["minReplicas"]).value_or(1),
                              parse_count(spec["maxReplicas"]).value_or(0),
                              parse_percent(spec["targetCPUUtilizationPercentage"])};
    if (autoscaler.max_replicas < std::max<std::int64_t>(autoscaler.min_replicas, 1)) {
      (spec["maxReplicas"] ? spec["maxReplicas"] : spec)
          .fail("\"maxReplicas\" is missing or too small. Set it to \"minReplicas\" or more.");
    }
    const auto& metrics = spec["metrics"].items();
    if (metrics.empty() && !autoscaler.cpu_target) autoscaler.cpu_target = 0.8;  // the default
    for (const YamlNode& metric : metrics) {
      if (!autoscaler.cpu_target) autoscaler.cpu_target = cpu_target_of(metric, request);
    }
    if (metrics.size() > 1 || !autoscaler.cpu_target) {
      note(object, "has metrics that are not used: only CPU utilisation is.");
    }
    if (spec["behavior"]) note(object, "has a \"behavior\", which is not used.");
    used_autoscalers_.insert(&object);
    return autoscaler;
  }

  /// An autoscaler's utilisation is that of the whole pod.
  void add_sidecar_requests(const KubernetesObject& workload, const YamlNode& main,
                            DeployedService& service) {
    double cores = 0;
    for (const YamlNode& each : workload.pod()["spec"]["containers"].items()) {
      if (&each != &main) cores += cpu_request_of(each).value_or(0);
    }
    if (cores == 0 || !service.cpu_request) return;
    *service.cpu_request += cores;
    note(workload,
         "is autoscaled by the CPU requests of all its containers; sidecars count as idle.");
  }

  DeployedService read_workload(const KubernetesObject& workload) {
    DeployedService service;
    service.name = workload.name;
    service.in_kubernetes = true;
    service.name_space = workload.name_space;
    const YamlNode& container = main_container(workload);
    if (workload.pod()["spec"]["containers"].items().size() > 1) {
      note(workload, "has several containers: only " + container["name"].text() + " is used.");
    }
    add_aliases(workload, container, service);
    if (workload.body["spec"]["strategy"]["type"].text() == "Recreate") {
      note(workload, R"(has the strategy Recreate: give its deploys "strategy": "recreate".)");
    }
    service.cpu_limit = parse_cores(container["resources"]["limits"]["cpu"]);
    service.cpu_request = cpu_request_of(container);
    for (const char* probe : {"startupProbe", "readinessProbe"}) {
      if (!container[probe]) continue;
      const auto delay = parse_count(container[probe]["initialDelaySeconds"]).value_or(0);
      service.startup_seconds =
          std::max(service.startup_seconds.value_or(0), static_cast<double>(delay));
    }
    for (const KubernetesObject& object : objects_) {
      if (object.kind != "HorizontalPodAutoscaler" || !object.shares_namespace(workload)) continue;
      const YamlNode& target = object.body["spec"]["scaleTargetRef"];
      if (!service.autoscaler && target["name"].text() == workload.name &&
          (!target["kind"] || target["kind"].text() == workload.kind)) {
        const auto is_of_container = [](const YamlNode& each) {
          return each["containerResource"]["name"].text() == "cpu";
        };
        if (std::ranges::none_of(object.body["spec"]["metrics"].items(), is_of_container))
          add_sidecar_requests(workload, container, service);
        service.autoscaler = read_autoscaler(object, service.cpu_request);
      }
    }
    if (workload.kind == "DaemonSet") {
      service.replicas = parse_count(workload.body["status"]["desiredNumberScheduled"]);
    } else {
      service.replicas = parse_count(workload.body["spec"]["replicas"]).value_or(1);
    }
    if (service.autoscaler && service.replicas > 0) {
      service.replicas = std::clamp(*service.replicas, service.autoscaler->min_replicas,
                                    service.autoscaler->max_replicas);
    }
    return service;
  }

  Deployments& result_;
  std::vector<KubernetesObject> objects_;
  std::map<std::tuple<std::string, std::string, std::string>, std::size_t> index_;
  std::size_t added_ = 0;
  std::map<std::string, std::size_t> unused_;  ///< by kind
  std::set<const KubernetesObject*> used_autoscalers_;
};

}  // namespace

void read_kubernetes(std::vector<YamlNode> documents, Deployments& result) {
  Manifests manifests(result);
  for (YamlNode& document : documents) manifests.add(std::move(document), "");
  manifests.read_workloads();
}

}  // namespace faultline::traces
