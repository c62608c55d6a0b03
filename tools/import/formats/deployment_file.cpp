#include "tools/import/formats/deployment_file.hpp"

#include <algorithm>
#include <array>
#include <filesystem>
#include <fstream>
#include <tuple>

#include <fmt/core.h>

#include "sim/core/encoding.hpp"
#include "sim/scenario/json/document.hpp"

#include "tools/import/formats/compose.hpp"
#include "tools/import/formats/kubernetes.hpp"

namespace faultline::traces {
namespace {

constexpr std::size_t max_dotenv_bytes = 250'000;

std::string read_up_to(const std::string& path, std::size_t max_bytes) {
  std::ifstream in(path, std::ios::binary);
  std::string text;
  for (std::array<char, 4096> block{}; in && text.size() <= max_bytes;) {
    in.read(block.data(), block.size());
    text.append(block.data(), static_cast<std::size_t>(in.gcount()));
  }
  if (in.eof() && text.size() <= max_bytes) return text;
  throw BadInput(
      {Problem{path, 0, 0, "",
               text.size() > max_bytes
                   ? fmt::format("has more than {} kB. Remove what the services do not need.",
                                 max_bytes / 1000)
                   : "cannot be read. Name a readable file."}});
}

}  // namespace

bool is_deployment_file(const std::string& name, const std::string& head) {
  if (name.ends_with(".yaml") || name.ends_with(".yml")) return true;
  std::string text = head;
  std::ignore = decode_text(text);  // The head may end within a character.
  text.insert(0, "\n");
  const auto has = [&](std::initializer_list<std::string_view> parts) {
    return std::ranges::any_of(parts, [&](auto part) { return text.contains(part); });
  };
  if (has({"\napiVersion:", "\nkind:", "\nservices:", "\nversion:", "\n---\n", "\n---\r"})) {
    return true;
  }
  if (has({"Spans\"", "spans\"", "\"batches\"", "\"traceI", "\"localEndpoint\"", "\"resourceLogs\"",
           "\"resourceMetrics\""})) {
    return false;
  }
  return has({"\"apiVersion\""}) ||
         (has({"\"services\""}) && has({"\"image\"", "\"build\"", "\"deploy\"", "\"entrypoint\""}));
}

DeploymentFile load_deployment_file(const std::string& path) {
  DeploymentFile file{path, read_up_to(path, max_yaml_bytes), ""};
  const auto dotenv = std::filesystem::path(path).replace_filename(".env");
  if (std::error_code error; std::filesystem::is_regular_file(dotenv, error)) {
    file.dotenv = read_up_to(dotenv.string(), max_dotenv_bytes);
    if (const auto problem = decode_text(file.dotenv))
      throw BadInput({Problem{dotenv, 0, 0, "", *problem}});
  }
  return file;
}

Deployments read_deployments(const std::vector<DeploymentFile>& files) {
  Deployments result;
  std::vector<YamlNode> kubernetes;
  std::vector<YamlNode> compose;
  for (const DeploymentFile& file : files) {
    std::vector<YamlNode> documents = parse_yaml(file);
    if (documents.empty()) result.notes.push_back(file.name + " is empty.");
    for (YamlNode& document : documents) {
      const auto has = [&](std::string_view key) { return document.map.contains(key); };
      if (has("kind")) {
        kubernetes.push_back(std::move(document));
      } else if (has("services") && has("workloads")) {
        document.fail("this is a scenario, not a Compose file. Run it with \"faultline run\".");
      } else if (has("services") || has("include")) {
        compose.push_back(std::move(document));
      } else {
        document.fail(
            "expected \"kind\" (Kubernetes) or \"services\" (Compose). Import the output of \"helm "
            "template\", \"kubectl kustomize\" or \"docker compose config\".");
      }
    }
  }
  read_kubernetes(std::move(kubernetes), result);
  read_compose(compose, result);
  return result;
}

}  // namespace faultline::traces
