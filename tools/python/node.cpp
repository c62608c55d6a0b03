#include "tools/python/node.hpp"

#include <cstdio>
#include <list>

#include "sim/components/storage/conditional_write.hpp"
#include "sim/experiment/jobs/model_failure.hpp"
#include "sim/model/invariants.hpp"
#include "sim/model/scripted_model.hpp"

namespace faultline::python {
namespace {

struct Payload : Copier {
  explicit Payload(py::handle original) : content(copy(original)) {}
  Bytes bytes() const { return bytes_beside_data + size; }
  py::object content;
};

struct ScriptReply : Payload {
  static constexpr std::string_view name = "reply";
  explicit ScriptReply(py::handle result) : Payload(result) {}
  bool accepted() const { return content.ptr() != Py_False; }
  std::string traced_fields() const { return py::repr(content); }
};

template <class R>
struct ScriptMessage : Payload {
  using Reply = R;
  ScriptMessage(py::handle its_kind, py::handle arguments) : Payload(arguments), kind(its_kind) {
    const Py_ssize_t place = PyLong_AsSsize_t(PyTuple_GET_ITEM(kind.ptr(), 2));
    if (place < 0 || place >= PyTuple_GET_SIZE(content.ptr())) return;
    PyObject* const field = PyTuple_GET_ITEM(content.ptr(), place);
    if (PyLong_Check(field)) key = PyLong_AsUnsignedLongLongMask(field);
  }
  std::string_view traced_name() const { return PyUnicode_AsUTF8(title().ptr()); }
  std::string traced_fields() const { return py::str(runtime.attr("fields")(kind, content)); }
  py::handle title() const { return PyTuple_GET_ITEM(kind.ptr(), 0); }

  py::handle kind;  ///< an entry of Script.messages, which outlives the run
  Key key = 0;
};

/// The first item of the tuples that the API's coroutines yield. The second is a timeout.
enum class Wait { sleep, sync, until, ask, call, forward };

class ScriptNode;
/// The node whose code runs. Null during a crash, so that a `finally` block has no effect.
ScriptNode* running = nullptr;
/// The running node, or the node whose invariants are checked, which may only read its clock.
const Context* clock_owner = nullptr;
bool has_data = false;  ///< whether any node has stored a client's value
int writes_without_data = 0;

class ScriptNode final : public ModelNode<ScriptNode>, public Invariants {
 public:
  ScriptNode(Context& context, py::handle script, py::dict values, ScriptDisk& disk)
      : ModelNode(context), script_(script), parameters_(std::move(values)), durable_(disk) {}

  void start() override {
    start_watchdog();
    durable_.process = script_.attr("new_process")();
    const py::tuple parts = guarded(script_, [&] {
      const py::object model = script_.attr("fresh_class")();
      for (const py::dict& table : {durable_.disk, durable_.data}) {
        const py::object rows = Copier{true}.copy(table);
        PyDict_Clear(table.ptr());
        PyDict_Update(table.ptr(), rows.ptr());
      }
      for (const auto& [key, row] : durable_.data)
        holds(key.cast<Key>(), has_registers() ? Payload(row).value() : encoded(row));
      return script_.attr("create")(model, context_.number(), nodes().size(), parameters_,
                                    durable_.disk, durable_.data);
    });
    object_ = parts[5];
    std::tie(handlers_, serve_, leads_, term_) = std::tuple(parts[0], parts[1], parts[2], parts[3]);
    spawn(background(parts[4], py::tuple()));
  }

  Gauges gauges() const override { return {is_leader_, {}, {}}; }

  bool has_invariants() const override { return has_invariants_; }
  std::optional<BrokenInvariant> check_invariants(
      std::span<const Node* const> group) const override {
    if (!std::exchange(has_run_, false)) return std::nullopt;
    py::list all;
    for (const Node* each : group) {
      const auto* const node = static_cast<const ScriptNode*>(each);
      if (node != nullptr && node->object_) all.append(node->object_);
    }
    enter(durable_.process);
    const Scope scope(nullptr);
    clock_owner = &context_;
    const py::object broken = script_.attr("check")(object_, all);
    if (broken.is_none()) return std::nullopt;
    const auto [name, text] = broken.cast<std::pair<std::string, std::string>>();
    if (name.empty()) throw std::runtime_error(text);
    return BrokenInvariant{name, text};
  }

  Task<Response> serve(Request request) override {
    const ClientWrite written{request.key, request.size, context_.elapsed()};
    if (!request.reads() && has_registers()) client_writes.insert({request.value, written});
    const py::tuple arguments = py::make_tuple(request_of(request));
    const py::object result = co_await run(serve_, arguments, &request);
    co_return guarded(serve_, [&] { return response_of(result, request); });
  }

  template <class Reply>
  Task<Reply> on(EndpointId from, ScriptMessage<Reply> message) {
    const py::object handler = handlers_[message.title()];
    const py::object arguments =
        py::make_tuple(context_.number_of(from)) + received(message, handler);
    const py::object result = co_await run(handler, arguments);
    note_if_passed_over(message.value());
    if constexpr (!std::is_void_v<Reply>) {
      co_return guarded(handler, [&] {
        if (!result.is_none()) return ScriptReply(result);
        throw py::type_error("the handler returned no reply (return True, or send with tell)");
      });
    }
  }

  static void define(py::module_& module) {
    module.def("now", [] { return clock_owner ? seconds(clock_owner->now()) : 0; });
    module.def("elapsed", [] { return clock_owner ? seconds(clock_owner->elapsed()) : 0; });
    module.def("random", [] { return running ? running->random().uniform() : -1; });
    module.def("wants_text",
               [] { return running && running->context_.endpoint().world().wants_text(); });
    module.def("log", [](const std::string& text) {
      if (running) running->context_.log(text);
    });
    module.def("tell", [](py::handle node, py::handle kind, py::handle arguments) {
      if (running) running->tell(running->endpoint_of(node), ScriptMessage<void>(kind, arguments));
    });
    module.def("spawn", [](const py::object& coroutine) {
      if (running) running->spawn(running->background(coroutine));
    });
    module.def("frozen", [](py::handle value) { return Copier{true}.copy(value); });
    module.def("write", [](py::handle table, const py::object& key, py::handle row) {
      if (running) running->write(table, key, row);
    });
    module.def("enter", enter);
    module.def("copy_for", [](py::handle process, py::handle value) {
      const InProcess inside(process);
      return Copier().copy(value);
    });
    module.def("reset_watchdog", [] { ticks_in_instant = 0; });
    module.def("write_stderr", [](const std::string& text) {
      const bool was_in_script = in_script.exchange(false);  // a pager may keep it waiting
      std::fwrite(text.data(), 1, text.size(), stderr);
      in_script = was_in_script;
    });
    module.def("fail", [](const std::string& text) {
      if (running) fail_model(text);
    });
  }

 private:
  /// Marks the time in which the code of a node runs, or that of no node.
  struct Scope {
    explicit Scope(ScriptNode* node) : outer(std::exchange(running, node)) {
      in_script = true;
      clock_owner = node ? &node->context_ : nullptr;
      if (node) enter(node->durable_.process);
      static Time last;
      const Time now = node ? node->context_.elapsed() : last;
      if (std::exchange(last, now) != now) ticks_in_instant = 0;
    }
    ~Scope() {
      in_script = (running = outer) != nullptr;
      clock_owner = outer ? &outer->context_ : nullptr;
    }
    ScriptNode* outer;
  };

  /// Closes a coroutine that a crash interrupts. The garbage collector would do so at any time.
  struct Closer {
    ~Closer() {
      if (!coroutine) return;
      const Scope scope(nullptr);
      Py_XDECREF(PyObject_CallMethod(coroutine.ptr(), "close", nullptr));
      PyErr_Clear();
    }
    py::handle coroutine;
  };

  struct Condition : std::suspend_always {
    Condition(Endpoint& endpoint, py::object test) : waiter(endpoint), holds(std::move(test)) {}
    void await_suspend(std::coroutine_handle<> task) { waiter.suspend(task); }
    Waiter waiter;
    py::object holds;
  };

  /// Runs Python code. An error without a line gets that of `place`, a function or a coroutine.
  template <class Action>
  std::invoke_result_t<Action> guarded(py::handle place, Action action) {
    const Scope scope(this);
    has_run_ = true;
    try {
      return action();
    } catch (const py::builtin_exception& error) {
      error.set_error();
    } catch (py::error_already_set& error) {
      error.restore();
    }
    const py::error_already_set error;
    const py::object trace = error.trace() ? error.trace() : py::none();
    throw std::runtime_error(py::str(script_.attr("explain")(error.value(), trace, place)));
  }

  /// The receiver's own copy of a message.
  py::object received(const Payload& message, py::handle place) {
    if (!message.has_classes && !message.has_collections) return message.content;
    return guarded(place, [&] { return Copier().copy(message.content); });
  }

  Task<> background(py::object task, py::object arguments = {}) { co_await run(task, arguments); }

  /// Drives a coroutine. With `arguments`, `task` is a function that may return one.
  Task<py::object> run(py::handle task, py::handle arguments, const Request* request = nullptr) {
    auto result = py::reinterpret_borrow<py::object>(task);
    if (arguments)
      result =
          guarded(task, [&] { return owned(PyObject_CallObject(task.ptr(), arguments.ptr())); });
    const py::object coroutine = result;
    Closer closer{PyCoro_CheckExact(coroutine.ptr()) ? coroutine.ptr() : nullptr};
    if (closer.coroutine) result = py::none();
    while (closer.coroutine) {
      result = guarded(coroutine, [&] {
        PyObject* next = nullptr;
        if (PyIter_Send(coroutine.ptr(), result.ptr(), &next) != PYGEN_NEXT) closer.coroutine = {};
        if (closer.coroutine && !PyTuple_CheckExact(next)) throw py::type_error("no event loop");
        return owned(next);
      });
      if (!closer.coroutine) break;
      observe();
      result = co_await wait(result, coroutine, request);
    }
    observe();
    co_return result;
  }

  Task<py::object> wait(py::tuple order, py::handle place, const Request* request) {
    const auto kind = static_cast<Wait>(order[0].cast<int>());
    const Duration span = from_seconds(std::min(order[1].cast<double>(), 1e9));
    if (kind == Wait::sleep) {
      co_await sleep(span);
    } else if (kind == Wait::sync) {
      co_await sync(durable_);
    } else if (kind == Wait::until) {
      Condition condition(context_.endpoint(), order[2]);
      const auto entry = conditions_.insert(conditions_.end(), &condition);
      condition.waiter.arm(span);
      co_await condition;
      conditions_.erase(entry);
    } else if (kind == Wait::ask || kind == Wait::call) {
      auto replies = guarded(place, [&] {
        std::vector<EndpointId> receivers;
        for (const py::handle node : order[2]) receivers.push_back(endpoint_of(node));
        return ask(receivers, ScriptMessage<ScriptReply>(order[3], order[4]));
      });
      const bool needs_all = order[5].is_none();
      const std::size_t need = needs_all ? py::len(order[2]) : order[5].cast<std::size_t>();
      const Time deadline = context_.elapsed() + span;
      co_await replies.until(need, span);
      while (needs_all && replies.size() < need && context_.elapsed() < deadline)  // Some refused.
        co_await replies.until(replies.accepted() + 1, deadline - context_.elapsed());
      py::dict by_node;
      for (const auto& [from, reply] : replies) {
        if (kind == Wait::ask && !reply.accepted()) continue;
        by_node[py::int_(context_.number_of(from))] =
            reply.has_classes ? received(reply, place) : reply.content;
      }
      co_return by_node;
    } else {
      const EndpointId receiver = guarded(place, [&] {
        if (request != nullptr && order[3].cast<OperationId>() == request->operation)
          return endpoint_of(order[2]);
        throw py::value_error("only serve() can forward its request (use call)");
      });
      const auto response = co_await forward(receiver, *request, span);
      if (response) co_return forwarded(*response);
    }
    co_return py::none();
  }

  /// After the script has run: wakes a task whose condition holds, and reports a change of role.
  void observe() {
    if (running != nullptr) return;  // the task that spawned this one has not finished its step
    const auto test = [&](py::handle function) {
      return guarded(function, [&] { return static_cast<bool>(py::bool_(function())); });
    };
    const auto is_due = [&](const Condition* each) { return !each->holds || test(each->holds); };
    if (const auto first = std::ranges::find_if(conditions_, is_due); first != conditions_.end()) {
      (*first)->holds = {};  // one at a time: its step may make the other conditions false
      (*first)->waiter.disarm();
      (*first)->waiter.arm(Duration::zero());
    }
    if (leads_.is_none()) return;
    const bool led = std::exchange(is_leader_, test(leads_));
    if (!led && !is_leader_) return;
    const auto term = term_().cast<std::uint64_t>();
    // A leader that adopts another term without stepping down now leads that term.
    if (std::exchange(led_term_, term) == term && led == is_leader_) return;
    const auto& rise =
        context_.elapsed() == Time{} ? EventKind::leader_appointed : EventKind::leader_elected;
    emit(is_leader_ ? rise : EventKind::leader_stepped_down, term);
  }

  /// A `row` that is the ellipsis deletes the key.
  void write(py::handle table, const py::object& key, py::handle row) {
    const auto set = [table](py::handle at, py::handle to) {
      if (to.ptr() == Py_Ellipsis) return void(table.attr("pop")(at));
      table[at] = to;
    };
    Copier copier{true};
    const py::object stored = row.ptr() == Py_Ellipsis ? py::ellipsis() : copier.copy(row);
    Copier().copy(key);
    const auto old = py::reinterpret_borrow<py::object>(PyDict_GetItem(table.ptr(), key.ptr()));
    set(key, stored);
    if (durable_.journaled()) {
      durable_.changed([set, key, old, &disk = durable_] {
        const InProcess inside(disk.process);  // the node may have restarted since
        set(Copier().copy(key), old ? old.ptr() : Py_Ellipsis);
      });
    }
    if (!table.is(durable_.data)) return;
    if (!PyLong_Check(key.ptr()) || key < py::int_(0))
      throw py::type_error("self.data takes only request.key as key (use self.disk for the rest)");
    holds(key.cast<Key>(), has_registers() ? copier.value() : encoded(row));
    has_data |= copier.value() != nil || !has_registers();
  }

  bool has_registers() const { return kind_ == DataKind::registers; }
  /// A counter or a set, as check_strong_eventual() takes it.
  Value encoded(py::handle row) const { return script_.attr("encode")(row).cast<Value>(); }
  static py::object value_or_none(Value value) {
    return value == nil ? py::none() : value_class(value);
  }

  py::object request_of(const Request& request) const {
    const bool reads = request.reads();
    const bool updates = !reads && !has_registers();
    py::object plain = request_class(
        request.key, updates ? py::cast(request.value) : value_or_none(reads ? nil : request.value),
        reads, request.operation, request.session);
    if (updates) return runtime.attr("update")(plain, name_of(request.kind));
    if (const ExpectedValue* expected = expected_by(request))
      return runtime.attr("update")(plain, "cas", value_or_none(expected->value));
    return plain;
  }

  const ExpectedValue* expected_by(const Request& request) const {
    return compares_ ? request.body().as<ExpectedValue>() : nullptr;
  }

  py::object forwarded(const Response& response) const {
    if (response.body.as<NotWritten>() != nullptr) return response_class("mismatch");
    if (!response.accepted())
      return response_class(response.outcome == Outcome::failed ? "refused" : "unknown");
    if (const auto* whole = response.body.as<Value>())
      return response_class("ok", script_.attr("decode")(*whole));
    return response_class(
        "ok", value_or_none(response.values.empty() ? nil : response.observed().front()));
  }

  /// The answer to a read of a counter or a set.
  Response found_object(Value whole) const {
    Response response = found(kind_ == DataKind::counter ? whole : nil, 8);
    for (Value element = 1; kind_ == DataKind::set && element <= Response::most_values; ++element) {
      if ((whole >> element & 1U) == 0) continue;
      response.values.add(element);
      response.size += 8;
    }
    response.body = Body::of(whole);
    return response;
  }

  Response response_of(const py::object& result, const Request& request) {
    if (!py::type::handle_of(result).is(response_class))
      throw py::type_error(
          py::str("serve() returned {!r} (return ok(), refused() or unknown())").format(result));
    const py::tuple parts = result;
    const auto outcome = parts[0].cast<std::string_view>();
    if (outcome == "refused") return refused(Error::unavailable);
    if (outcome == "mismatch") {
      if (expected_by(request) != nullptr) return not_written(nil);
      throw py::value_error("mismatch() answers only a request of the kind 'cas' (use refused())");
    }
    if (outcome != "ok") return undecided(Error::unavailable);
    if (has_registers() && !parts[1].is_none() && !py::type::handle_of(parts[1]).is(value_class))
      throw py::type_error(py::str("ok() got {!r} (give it the request.value of a write, or None)")
                               .format(parts[1]));
    if (request.reads() && !py::bool_(parts[1]))
      return has_registers() ? succeeded() : found_object(nil);
    if (!has_data && (request.reads() || ++writes_without_data > 1000))
      throw py::value_error("no node has a value in self.data (store the clients' values there)");
    if (!has_registers()) return request.reads() ? found_object(encoded(parts[1])) : succeeded();
    const Value value = request.reads() ? parts[1].cast<Value>() : request.value;
    ClientWrite& written = client_writes[value];
    if (request.reads()) return found(value, written.size);
    written.acknowledged = std::min(written.acknowledged, context_.elapsed());
    note_if_passed_over(value);
    return succeeded();
  }

  /// Without a leader, a node may see a write and keep a concurrent or later one. The write is then
  /// overwritten and not lost. A C++ model reports this itself, as StoreNode::merge() does.
  void note_if_passed_over(Value value) {
    if (value == nil || !leads_.is_none()) return;
    const ClientWrite offered = client_writes[value];
    const Value kept = durable_.held(offered.key);
    if (kept != nil && kept != value && client_writes[kept].acknowledged >= offered.arrived)
      context_.received(offered.key, value);
  }

  EndpointId endpoint_of(py::handle node) const {
    const auto number = PyLong_CheckExact(node.ptr()) ? PyLong_AsSize_t(node.ptr()) : SIZE_MAX;
    if (number < nodes().size()) return nodes()[number];
    PyErr_Clear();
    throw py::value_error(std::string(py::repr(node)) + " is not a node (use one of self.nodes)");
  }

  static py::object owned(PyObject* result) {
    if (result == nullptr) throw py::error_already_set();
    return py::reinterpret_steal<py::object>(result);
  }

  py::handle script_;
  py::dict parameters_;
  ScriptDisk& durable_;
  DataKind kind_{script_.attr("data_kind").cast<std::uint8_t>()};
  bool compares_ = script_.attr("operations").contains("compare_and_set");
  bool has_invariants_ = py::len(script_.attr("invariants")) > 0;
  mutable bool has_run_ = false;  ///< Whether it ran since the invariants were checked.
  py::object object_, handlers_, serve_, leads_, term_;
  std::list<Condition*> conditions_;  ///< dangle after a crash, which destroys the node too
  bool is_leader_ = false;
  std::uint64_t led_term_ = 0;
};

}  // namespace

Value ScriptDisk::held(Key key) const {
  PyObject* const row = PyDict_GetItem(data.ptr(), py::int_(key).ptr());
  const InProcess inside(process);
  return row != nullptr ? Payload(row).value() : nil;
}

std::vector<Value> ScriptDisk::unapplied_writes() const {
  const InProcess inside(process);
  std::vector<Value> logged = Payload(disk).values;
  std::erase_if(logged, [&](Value value) { return value <= held(client_writes[value].key); });
  return logged;
}

std::unique_ptr<Node> make_script_node(Context& context, py::handle script, py::dict parameters,
                                       ScriptDisk& durable) {
  return std::make_unique<ScriptNode>(context, script, std::move(parameters), durable);
}

void define_node_functions(py::module_ module) { ScriptNode::define(module); }

}  // namespace faultline::python
