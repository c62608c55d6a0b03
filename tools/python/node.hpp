// A node whose behaviour is a Python object. A Task drives each of its coroutines.
#pragma once

#include "sim/components/replication/store_interfaces.hpp"
#include "sim/model/node.hpp"

#include "tools/python/values.hpp"
#include "tools/python/watchdog.hpp"

namespace faultline::python {

struct ScriptDisk : DurableState, LogsWrites {
  Value held(Key key) const;
  std::vector<Value> unapplied_writes() const override;
  py::dict disk, data;
  py::object process;  ///< the last that ran on this disk, whose classes the rows have
};

std::unique_ptr<Node> make_script_node(Context& context, py::handle script, py::dict parameters,
                                       ScriptDisk& durable);

/// Defines the functions through which the running node's Python code acts.
void define_node_functions(py::module_ module);

}  // namespace faultline::python
