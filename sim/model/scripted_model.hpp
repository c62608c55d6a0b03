// What the program and the Python bridge (tools/python) know of each other.
#pragma once

#include <string>

#include "sim/model/catalog.hpp"

namespace faultline {

/// A model that a script defines. Results carry a digest of its source.
class ScriptedModel : public Model {
 public:
  /// With that of its own modules, as far as this process has imported them.
  virtual std::string source() const = 0;
};

/// Whether the model is a script whose data type has this operation.
inline bool script_serves(const Model& model, OperationKind kind) {
  return dynamic_cast<const ScriptedModel*>(&model) != nullptr && model.serves(nullptr, kind);
}

/// The body of the put of a read_modify_write: what its get has returned. A script that serves
/// compare_and_set answers not_written() if the key holds another value.
struct ExpectedValue {
  Value value = nil;
};

struct ScriptFile {
  std::string path;
  std::string source;
  std::string api_folder;  ///< holds the Python package `faultline`
};

struct ScriptError {
  std::size_t line = 0;  ///< 0: the file as a whole
  std::string message;
};

/// The bridge's entry point. The model lives as long as the program. Throws ScriptError.
extern "C" const ScriptedModel* faultline_load_script(const ScriptFile& file);

}  // namespace faultline
