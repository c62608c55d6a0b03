#include "tools/import/formats/yaml_tree.hpp"

#include <algorithm>
#include <charconv>
#include <sstream>

#include <fmt/core.h>
#include <yaml-cpp/eventhandler.h>
#include <yaml-cpp/exceptions.h>
#include <yaml-cpp/parser.h>

#include "sim/core/encoding.hpp"
#include "sim/scenario/json/document.hpp"

namespace faultline::traces {
namespace {

constexpr const char* helm_advice =
    "this is a template. Render it with \"helm template\" and import the output.";

/// Rewrites what yaml-cpp cannot read: a lone CR, and JSON's escaped surrogate pairs.
std::string for_yaml_cpp(std::string_view text) {
  const auto surrogate = [&](std::size_t at, unsigned first) -> std::optional<unsigned> {
    if (text.size() < at + 6 || text[at] != '\\' || text[at + 1] != 'u') return std::nullopt;
    unsigned unit = 0;
    std::from_chars(text.data() + at + 2, text.data() + at + 6, unit, 16);
    return unit >= first && unit < first + 0x400 ? std::optional(unit - first) : std::nullopt;
  };
  std::string result;
  while (!text.empty()) {
    if (const auto high = surrogate(0, 0xD800), low = surrogate(6, 0xDC00); high && low) {
      result += fmt::format("\\U{:08X}", 0x10000 + (*high << 10) + *low);
      text.remove_prefix(12);
    } else {
      result += text.front() == '\r' && !text.starts_with("\r\n") ? '\n' : text.front();
      text.remove_prefix(1);
    }
  }
  return result;
}

/// Takes yaml-cpp's events, because its own tree has no merge keys and no limit on aliases.
class YamlBuilder : public YAML::EventHandler {
 public:
  using Type = YamlNode::Type;

  explicit YamlBuilder(const DeploymentFile& file) : file_(file) {}

  std::vector<YamlNode> take_documents() { return std::move(documents_); }
  YamlNode node_at(const YAML::Mark& mark, Type type = Type::null,
                   std::string_view tag = {}) const {
    YamlNode node;
    node.type = tag == "!reset" && type == Type::scalar ? Type::null : type;
    node.replaces = tag == "!reset" || tag == "!override";
    node.file = &file_;
    node.line = static_cast<std::size_t>(std::max(mark.line, 0)) + 1;
    node.column = static_cast<std::size_t>(std::max(mark.column, 0)) + 1;
    return node;
  }

  void OnDocumentStart(const YAML::Mark& mark) override {
    // At a stray comma, yaml-cpp reports empty documents without end.
    if (mark.pos == document_start_) throw YAML::ParserException(mark, "unexpected character");
    document_start_ = mark.pos;
  }
  void OnDocumentEnd() override { anchors_.clear(); }
  void OnNull(const YAML::Mark& mark, YAML::anchor_t anchor) override {
    add(counted(node_at(mark)), anchor);
  }
  void OnAlias(const YAML::Mark& mark, YAML::anchor_t anchor) override {
    const auto found = anchors_.find(anchor);
    if (found == anchors_.end()) node_at(mark).fail("this alias contains itself. Remove it.");
    count(found->second, open_.size(), node_at(mark));
    add(found->second, YAML::NullAnchor);
  }
  void OnScalar(const YAML::Mark& mark, const std::string& tag, YAML::anchor_t anchor,
                const std::string& value) override {
    YamlNode node = node_at(mark, Type::scalar, tag);
    if (node) node.scalar = value;
    add(counted(std::move(node)), anchor);
  }
  void OnSequenceStart(const YAML::Mark& mark, const std::string& tag, YAML::anchor_t anchor,
                       YAML::EmitterStyle::value) override {
    open_.emplace_back(counted(node_at(mark, Type::list, tag)), anchor);
  }
  void OnSequenceEnd() override {
    auto [node, anchor] = std::move(open_.back());
    open_.pop_back();
    add(std::move(node), anchor);
  }
  void OnMapStart(const YAML::Mark& mark, const std::string& tag, YAML::anchor_t anchor,
                  YAML::EmitterStyle::value) override {
    open_.emplace_back(counted(node_at(mark, Type::map, tag)), anchor);
  }
  void OnMapEnd() override {
    YamlNode& node = open_.back().first;
    std::vector<YamlNode> keys_and_values = std::exchange(node.list, {});
    YamlNode inherited;
    for (std::size_t i = 0; i + 1 < keys_and_values.size(); i += 2) {
      const YamlNode& key = keys_and_values[i];
      YamlNode& value = keys_and_values[i + 1];
      if (key.type == Type::map) node.fail(helm_advice);  // {{ x }} is a map as a key
      if (key.text() == "<<") {
        inherit(value, inherited);
      } else if (!node.map.insert_or_assign(key.text(), std::move(value)).second &&
                 open_.size() == 1) {
        key.fail("this key is repeated. Remove it, or separate the documents with \"---\".");
      }
    }
    node.map.merge(inherited.map);
    OnSequenceEnd();
  }

 private:
  static void inherit(YamlNode& source, YamlNode& heir) {
    if (source.type == Type::scalar) source.fail("\"<<\" needs a map. Write an alias: *name.");
    heir.map.merge(source.map);
    for (YamlNode& item : source.list) inherit(item, heir);
  }

  void count(const YamlNode& node, std::size_t depth, const YamlNode& place) {
    bytes_ += sizeof(YamlNode) + node.scalar.size();
    if (depth > max_yaml_depth) {
      place.fail(fmt::format("nested more than {} levels deep. Remove the value.", max_yaml_depth));
    }
    if (bytes_ > max_expanded_yaml_bytes) {
      place.fail(fmt::format("expands to more than {} MB. Use fewer aliases, or split the file.",
                             max_expanded_yaml_bytes / 1'000'000));
    }
    for (const YamlNode& item : node.list) count(item, depth + 1, place);
    for (const auto& [key, value] : node.map) {
      bytes_ += sizeof(YamlNode) + key.size();
      count(value, depth + 1, place);
    }
  }
  YamlNode counted(YamlNode node) {
    count(node, open_.size(), node);
    return node;
  }
  void add(YamlNode node, YAML::anchor_t anchor) {
    if (anchor != YAML::NullAnchor) anchors_[anchor] = counted(node);
    if (!open_.empty()) {
      open_.back().first.list.push_back(std::move(node));
    } else if (node) {
      documents_.push_back(std::move(node));
    }
  }

  const DeploymentFile& file_;
  std::vector<YamlNode> documents_;
  std::vector<std::pair<YamlNode, YAML::anchor_t>> open_;
  std::map<YAML::anchor_t, YamlNode> anchors_;
  std::size_t bytes_ = 0;
  int document_start_ = -1;
};

}  // namespace

const std::string& YamlNode::text() const {
  if (*this && type != Type::scalar) fail("expected a single value. Check the indentation.");
  return scalar;
}

const std::vector<YamlNode>& YamlNode::items() const {
  if (*this && type != Type::list) fail("expected a list. Start each item with \"- \".");
  return list;
}

const std::map<std::string, YamlNode, std::less<>>& YamlNode::members() const {
  if (*this && type != Type::map) fail("expected a map. Write \"key: value\".");
  return map;
}

const YamlNode& YamlNode::operator[](std::string_view key) const {
  static const YamlNode missing;
  const auto found = members().find(key);
  return found == map.end() ? missing : found->second;
}

void YamlNode::overlay(YamlNode later) {
  const auto is_named = [](const YamlNode& item) { return item.map.contains("name"); };
  const bool merges = type == later.type && !later.replaces;
  if (merges && type == Type::map) {
    for (auto& [key, value] : later.map) map[key].overlay(std::move(value));
  } else if (merges && type == Type::list && std::ranges::all_of(list, is_named) &&
             std::ranges::all_of(later.list, is_named)) {
    std::map<std::string, std::size_t> positions;
    for (std::size_t i = 0; i < list.size(); ++i) positions[list[i]["name"].scalar] = i;
    for (YamlNode& item : later.list) {
      const auto found = positions.find(item["name"].scalar);
      (found == positions.end() ? list.emplace_back() : list[found->second])
          .overlay(std::move(item));
    }
  } else if (later || later.replaces || !*this) {
    *this = std::move(later);
  }
}

void YamlNode::fail(std::string message) const {
  throw BadInput({Problem{file->name, line, column, "", std::move(message)}});
}

std::vector<YamlNode> parse_yaml(const DeploymentFile& file) {
  YamlBuilder builder(file);
  std::string text = file.text;
  if (const auto problem = decode_text(text)) builder.node_at({}).fail(*problem);
  text = for_yaml_cpp(text);
  // yaml-cpp scans all that is in brackets before its first event.
  constexpr std::ptrdiff_t max_punctuation = 1'000'000;
  const auto is_punctuation = [](char c) { return c == '[' || c == '{' || c == ',' || c == ':'; };
  if (std::ranges::count_if(text, is_punctuation) > max_punctuation) {
    builder.node_at({}).fail("has more than a million keys and values. Split the file.");
  }
  std::istringstream in(text);
  try {
    YAML::Parser parser(in);
    while (parser.HandleNextDocument(builder)) continue;
  } catch (const YAML::Exception& error) {
    const auto has = [&](const char* part) { return text.contains(part); };
    const bool is_template = has("{{") && (has(".Values") || has(".Release") || has("{{-"));
    builder.node_at(error.mark)
        .fail(is_template ? helm_advice
                          : "invalid YAML: " + error.msg + ". Check the indentation and quotes.");
  }
  return builder.take_documents();
}

}  // namespace faultline::traces
