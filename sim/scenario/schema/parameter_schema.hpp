// JSON Schemas of quantities, distributions and tables of parameters.
#pragma once

#include <string>

#include "sim/core/parameters.hpp"
#include "sim/scenario/json/json.hpp"

namespace faultline::json_schema {

Json reference(const char* definition);

Json described(Json schema, const std::string& sentence);

/// Requires a property that the enclosing schema describes. Strict validators want it listed here.
Json requiring(const std::string& key);

/// A text that is a quantity of this unit.
Json quantity(Unit unit);

Json number_of(const ParameterInfo& info);

Json properties_of(const ParameterList& list);

/// An object with the parameters of `list` and further properties, and no others.
Json object_of(const ParameterList& list, const Json& more = Json::object(),
               const Json& required = Json::array());

/// Adds a definition for each kind of object that these parameters are lists of.
void define_objects(const ParameterList& list, Json& definitions);

/// An object of named things.
Json by_name(Json thing, const std::string& sentence);

Json definitions();

}  // namespace faultline::json_schema
