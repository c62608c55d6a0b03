// Interfaces: messages that the nodes of several models answer, beyond what every Node does. A
// family declares one, and its callers need not know the receiver's model.
//
//   struct Broker {
//     static constexpr std::string_view interface_name = "broker";
//     virtual ~Broker() = default;
//     virtual Task<Records> on(EndpointId from, Fetch fetch) = 0;
//   };
//   class Log : public ModelNode<Log>, public Broker {
//    public:
//     using Implements = Interfaces<Broker>;
//   };
//   class Worker : public ModelNode<Worker> {      // or a workload
//    public:
//     using Needs = Interfaces<Broker>;            // of its first upstream, or of its target
//     ... co_await call<Broker>(node, Fetch{offset}, timeout);
//   };
//
// A scenario in which a service lacks what its caller needs is refused.
#pragma once

#include <array>
#include <span>
#include <string_view>
#include <type_traits>

namespace faultline {

template <class I>
concept Interface = requires {
  I::interface_name;
};

template <Interface... All>
struct Interfaces {
  static constexpr std::array<std::string_view, sizeof...(All)> names{All::interface_name...};
  template <class T>
  static constexpr bool are_bases_of = (std::is_base_of_v<All, T> && ...);
};

using InterfaceNames = std::span<const std::string_view>;

template <class T>
InterfaceNames implemented_by() {
  if constexpr (requires { typename T::Implements; }) {
    static_assert(T::Implements::template are_bases_of<T>, "derive from what Implements lists");
    return T::Implements::names;
  }
  return {};
}

template <class T>
InterfaceNames needed_by() {
  if constexpr (requires { typename T::Needs; }) return T::Needs::names;
  return {};
}

}  // namespace faultline
