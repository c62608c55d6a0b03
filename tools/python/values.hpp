// Copies of Python values for messages and disks, so that nodes share nothing that can change.
#pragma once

#include <pybind11/stl.h>

#include "sim/core/flat_map.hpp"
#include "sim/model/request.hpp"

namespace faultline::python {

namespace py = pybind11;

/// The module faultline._runtime, and the classes of the API. None of them is ever released.
inline py::handle runtime, value_class, request_class, response_class;
/// The modules faultline._imports and _values, and the latter's `read_only_classes`.
inline py::handle imports, objects, read_only_classes;

/// An _imports.Process, whose modules and classes are those of one node.
inline py::handle current_process;
inline void enter(py::handle process) {
  if (!process || process.is(current_process)) return;
  static const py::handle modules = py::str("modules").release();
  static const py::handle current = py::str("current").release();
  PyObject* const all = PyImport_GetModuleDict();
  static py::handle loaded;  // the modules of the current process
  const py::object next = process.attr(modules);
  PyObject* name = nullptr;
  PyObject* module = nullptr;
  // Most names are only overwritten. Deleting them all would make the dict grow and be rebuilt.
  for (Py_ssize_t i = 0; loaded && PyDict_Next(loaded.ptr(), &i, &name, &module) != 0;)
    if (PyDict_Contains(next.ptr(), name) == 0 && PyDict_DelItem(all, name) != 0) PyErr_Clear();
  PyDict_Update(all, next.ptr());
  loaded = next;
  imports.attr(current) = current_process = process;
}

/// Enters a process, and then returns to the one before.
struct InProcess {
  explicit InProcess(py::handle process) { enter(process); }
  ~InProcess() { enter(outer); }
  py::object outer = py::reinterpret_borrow<py::object>(current_process);
};

struct ClientWrite {
  Key key = 0;
  Bytes size = 0;
  Time arrived{};
  Time acknowledged = never;
};
/// It is keyed by the written value. A process performs only one run.
inline FlatMap<Value, ClientWrite> client_writes;

struct Copier {
  bool read_only = false;        ///< whether the copies refuse changes
  Bytes size = 0;                ///< the serialised size of all that was copied
  std::vector<Value> values{};   ///< the clients' values in it
  bool has_classes = false;      ///< whether another node needs a copy with its own classes
  bool has_collections = false;  ///< lists, sets or dicts

  Value value() const { return values.empty() ? nil : values.back(); }
  py::object copy(py::handle item, int depth = 0) {
    if (depth > 100) throw py::value_error("the value contains itself, or is nested too deeply");
    PyObject* const raw = item.ptr();
    const py::handle type = py::type::handle_of(item);
    if (type.is(value_class)) {
      size += client_writes[values.emplace_back(item.cast<Value>())].size;
    } else if (PyLong_CheckExact(raw) || PyBool_Check(raw) || item.is_none() ||
               PyFloat_CheckExact(raw)) {
      size += 8;
    } else if (PyUnicode_CheckExact(raw) || PyBytes_CheckExact(raw)) {
      size += py::len(item);
    } else if (PyTuple_CheckExact(raw) || (PyTuple_Check(raw) && Py_TYPE(raw)->tp_dictoffset == 0 &&
                                           py::hasattr(type, "_make"))) {
      const py::tuple items(PyTuple_GET_SIZE(raw));
      for (Py_ssize_t i = 0; i < PyTuple_GET_SIZE(raw); ++i)
        PyTuple_SET_ITEM(items.ptr(), i, copy(PyTuple_GET_ITEM(raw, i), depth + 1).release().ptr());
      if (PyTuple_CheckExact(raw)) return py::reinterpret_borrow<py::object>(items);
      has_classes = true;
      return objects.attr("own_class")(type).attr("_make")(items);
    } else if (const py::handle frozen = PyDict_GetItem(read_only_classes.ptr(), type.ptr())) {
      has_collections = true;
      const py::object all = copy_collection(item, depth + 1);
      return read_only ? frozen(all) : all;
    } else {
      has_classes = true;
      const py::cpp_function copy_part([&](py::handle part) { return copy(part, depth + 1); });
      return objects.attr("rebuild")(item, copy_part, read_only);
    }
    return py::reinterpret_borrow<py::object>(item);
  }

 private:
  py::object copy_collection(py::handle all, int depth) {
    if (PyDict_Check(all.ptr())) {
      py::dict items;
      for (const auto& [key, item] : py::reinterpret_borrow<py::dict>(all)) {
        const py::object own_key = copy(key, depth);
        items[own_key] = copy(item, depth);
      }
      return {std::move(items)};
    }
    py::list items;
    for (const py::handle item : all) items.append(copy(item, depth));
    if (PyFrozenSet_Check(all.ptr())) return py::frozenset(items);
    return PyList_Check(all.ptr()) ? py::object(items) : py::set(items);
  }
};

}  // namespace faultline::python
