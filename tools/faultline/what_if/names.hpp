// The names of stores, and the short names of settings: "acks", "db.acks", "R".
#pragma once

#include <string>
#include <vector>

#include "sim/scenario/json/document.hpp"

#include "tools/faultline/chains/parts.hpp"

namespace faultline::what_if {

/// Gives each warning once, although a command may open a scenario for every point.
void warn_once(const std::string& warning);

/// "mysql:semisync" for "Percona:semisync", which it tells the user. An unknown name stays. Throws
/// BadInput for a well-known store that cannot be simulated.
std::string store_meant(const std::string& word);
/// Tells the user what the aliases among the presets of a file stand for.
void announce_aliases(const Json& scenario);

/// The regions that --regions means. Throws BadInput.
std::vector<std::string> regions_named(const std::string& text);

/// The service of this name, or else the only one that the word describes: "postgres" or "store"
/// for db. It is empty if there is none.
std::string service_meant(const Json& scenario, const std::string& word);

/// Returns "lb takes nodes, cores, rule, check_every".
std::string main_settings_text(const std::string& service, const Part& part);

/// "nearest: a, b, c".
std::string nearest_three(const std::string& word, std::vector<std::string> candidates);

/// The JSON pointer of a setting in a scenario with standard spellings, which need not be valid.
/// A pointer stands for itself. A setting that several services have is that of the `subject` (see
/// subject_of()), or else of the only one whose main setting it is. Throws BadValue if the name is
/// unknown or ambiguous.
std::string resolve(const Json& scenario, const std::string& name, const std::string& subject = "");
/// Returns the values by JSON pointer that a value at a result of resolve() stands for. Throws
/// BadValue.
Json assignments_of(const Json& scenario, const std::string& pointer, const Json& value);

/// These parts and configurations cannot be run. A refusal names their lesson.
std::vector<std::string>& unknown_words();

/// Returns "hosts" for the "nodes" of a sharded preset, and any other key unchanged.
std::string counting_key(const Json& service, const std::string& key);

/// The service that an option means if it names none: the only one, or else the only one that keeps
/// data. Throws BadValue, whose remedy is `example` with a service's name for {}.
std::string main_service(const Json& scenario, const std::string& example);

/// Gives each replica of a named store a host, unless its shards share a process or it has "hosts".
void dedicate_hosts(Document& store, bool will_have_shards = false);

/// Completes a generated scenario whose store has the geographic partitioner. Unless the line says
/// otherwise, each region gets a shard with all its replicas, and requests stay at home.
void shard_by_home_region(Document& line, bool has_typed_hosts);

/// Whose nodes an option counts: those of a `subject` that is a cache, or else of main_service().
std::string counted_service(const Json& scenario, const std::string& example,
                            const std::string& subject);

/// Those of all models, for completion.
std::vector<std::string> setting_names();

}  // namespace faultline::what_if
