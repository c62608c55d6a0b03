// The shortest way to a store of one's own (docs/guides/plugins.md): a base class with a default
// for all that catalog.hpp asks of a model, and a table of versioned rows on each node's disk.
#pragma once

#include <algorithm>
#include <string_view>
#include <vector>

#include "sim/model/catalog.hpp"

namespace faultline {

struct VersionedRow {
  std::uint64_t version = 0;  ///< 0: the key was never written
  Value value = nil;
  Bytes size = 0;

  /// Values are unique, and so order the rows of one version.
  auto operator<=>(const VersionedRow&) const = default;
};

/// Every node is a replica of every key, and clients ask the nearest. `Self` has a `name` and
/// serve(), and may declare any other hook anew. Its own Parameters derive from these.
template <class Self>
class StoreNode : public ModelNode<Self> {
 public:
  struct Parameters {};
  struct Durable : DurableState {
    DurableMap<Key, VersionedRow> rows{*this};
  };
  static constexpr std::string_view summary = "A key-value store from a plug-in.";

  static const ParameterTable<Parameters>& parameters() {
    static const ParameterTable<Parameters> none{};
    return none;
  }
  static void settle(Parameters&, const ServiceView&, Settlement&) {}
  static Claims claims(const Parameters&, const ServiceView&) { return {}; }
  static std::vector<EndpointId> replica_nodes(const Parameters&, const ServiceView& service, Key) {
    return service.nodes;
  }

  StoreNode(Context& context, const Parameters&, Durable& durable)
      : ModelNode<Self>(context), durable_(durable) {}

  void start() override {
    for (const Key key : durable_.rows.keys()) this->holds(key, row(key).value);
  }

 protected:
  VersionedRow row(Key key) const {
    const VersionedRow* const held = durable_.rows.find(key);
    return held != nullptr ? *held : VersionedRow{};
  }

  /// Keeps the newer of `offered` and the row that is there.
  void merge(Key key, const VersionedRow& offered) {
    if (offered < row(key)) this->context_.received(key, offered.value);
    if (offered <= row(key)) return;
    durable_.rows.put(key, offered);
    this->holds(key, offered.value);
  }

  Durable& durable_;  ///< for sync(), without which a power loss takes rows back
};

}  // namespace faultline
