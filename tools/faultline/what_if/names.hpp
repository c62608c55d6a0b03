// The names of stores, and the short names of settings: "acks", "db.acks", "R".
#pragma once

#include <string>
#include <vector>

#include "sim/scenario/json/document.hpp"

namespace faultline::what_if {

/// "mysql:semisync" for "MariaDB:semisync", which it tells the user. An unknown name stays. Throws
/// BadInput for a well-known store that cannot be simulated.
std::string store_meant(const std::string& word);
/// Tells the user what the aliases among the presets of a file stand for.
void announce_aliases(const Json& scenario);

/// "nearest: a, b, c".
std::string nearest_three(const std::string& word, std::vector<std::string> candidates);

/// The JSON pointer of a setting in a scenario with standard spellings, which need not be valid.
/// A pointer stands for itself. Throws BadValue if the name is unknown or ambiguous.
std::string pointer_of(const Json& scenario, const std::string& name);

/// The service that an option means if it names none: the only one, or else the only one that keeps
/// data. Throws BadValue, whose remedy is `example` with a service's name for {}.
std::string main_service(const Json& scenario, const std::string& example);

/// Gives each replica of a named store a host, unless its shards share a process or it has "hosts".
void dedicate_hosts(Document& store, bool will_have_shards = false);

/// Whose nodes an option counts: in the example of a cache that is the cache, else main_service().
std::string counted_service(const Json& scenario, const std::string& example);

/// Those of all models, for completion.
std::vector<std::string> setting_names();

}  // namespace faultline::what_if
