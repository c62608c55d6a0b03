#include "sim/components/transport/sample_record.hpp"

#include <algorithm>
#include <bit>
#include <charconv>
#include <cstdlib>

#include <fmt/format.h>

#include "sim/core/text.hpp"
#include "sim/core/trimmed.hpp"

namespace faultline {

Bytes varint_size(std::uint64_t value) {
  const auto bits = static_cast<Bytes>(std::bit_width(value));
  return std::max<Bytes>((bits + 6) / 7, 1);
}

/// Reads what JSON would be if names had no quotes and texts had single ones.
class SampleRecord::Parser {
 public:
  explicit Parser(std::string_view text) : rest_(text) {}

  std::vector<Field> members(char end) {
    std::vector<Field> all;
    while (!ends_with(end)) {
      const std::size_t colon = rest_.find(':');
      if (colon == std::string_view::npos) fail(rest_, "a field (as in \"id: 150\")");
      std::string name(trimmed(rest_.substr(0, colon)));
      if (name.empty() || name.find_first_of(",'{}[]") != std::string::npos) {
        fail(name, "a field name (as in \"id: 150\")");
      }
      rest_.remove_prefix(colon + 1);
      all.push_back(value());
      all.back().name = std::move(name);
      skip_comma(end);
    }
    return all;
  }

 private:
  [[noreturn]] static void fail(std::string_view found, const char* wanted) {
    throw BadValue(fmt::format("\"{}\" is not {}", found, wanted));
  }

  /// Whether the list of fields or items is over; its end is taken.
  bool ends_with(char end) {
    rest_ = trimmed(rest_);
    if (rest_.empty()) {
      if (end != '\0') throw BadValue(fmt::format("a \"{}\" is missing", end));
      return true;
    }
    if (rest_.front() != end) return false;
    rest_.remove_prefix(1);
    return true;
  }

  void skip_comma(char end) {
    rest_ = trimmed(rest_);
    if (rest_.empty() || rest_.front() == end) return;
    if (rest_.front() != ',') fail(rest_, "valid after a value (add a comma)");
    rest_.remove_prefix(1);
  }

  Field value() {
    rest_ = trimmed(rest_);
    const char first = rest_.empty() ? '\0' : rest_.front();
    if (first == '{' || first == '[' || first == '\'') rest_.remove_prefix(1);
    if (first == '{') return {"", Kind::message, "", members('}')};
    if (first == '[') return list();
    if (first == '\'') {
      const std::size_t end = rest_.find('\'');
      if (end == std::string_view::npos) fail(rest_, "a string (close its quote)");
      return {"", Kind::text, take(end, 1), {}};
    }
    return plain(take(std::min(rest_.find_first_of(",]}"), rest_.size()), 0));
  }

  Field list() {
    Field all{"", Kind::list, "", {}};
    while (!ends_with(']')) {
      all.parts.push_back(value());
      if (all.parts.back().kind != all.parts.front().kind) {
        throw BadValue("the items of a list have different types (use one type)");
      }
      skip_comma(']');
    }
    return all;
  }

  std::string take(std::size_t size, std::size_t behind) {
    std::string taken(rest_.substr(0, size));
    rest_.remove_prefix(size + behind);
    return taken;
  }

  static Field plain(const std::string& text) {
    Field field{"", Kind::boolean, std::string(trimmed(text)), {}};
    const std::string& word = field.written;
    if (word == "true" || word == "false") return field;
    const char* const end = word.data() + word.size();
    const auto whole = std::from_chars(word.data(), end, field.integer);
    field.kind = Kind::integer;
    if (whole.ec == std::errc() && whole.ptr == end) return field;
    char* stop = nullptr;
    std::strtod(word.c_str(), &stop);
    field.kind = Kind::real;
    const bool decimal = word.find_first_not_of("0123456789+-.eE") == std::string::npos;
    if (word.empty() || stop != end || !decimal) {
      fail(word, "a value (150, 1.5, true, 'text', [...] or {...})");
    }
    return field;
  }

  std::string_view rest_;
};

SampleRecord::SampleRecord(std::string_view text) : SampleRecord() {
  record_.parts = Parser(text).members('\0');
  if (content() == 0)
    throw BadValue("the record is empty (write it as in \"id: 150, name: 'chair'\")");
}

std::vector<std::string> SampleRecord::fields() const {
  std::vector<std::string> names;
  for (const Field& field : record_.parts) names.push_back(field.name);
  return names;
}

SampleRecord SampleRecord::only(std::string_view names) const {
  if (names.empty()) throw BadValue("no fields are listed (write them as in \"id, name\")");
  SampleRecord some;
  while (!names.empty()) {
    const std::size_t comma = std::min(names.find(','), names.size());
    const std::string name(trimmed(names.substr(0, comma)));
    names.remove_prefix(std::min(comma + 1, names.size()));
    const auto found = std::find_if(record_.parts.begin(), record_.parts.end(),
                                    [&](const Field& field) { return field.name == name; });
    if (found == record_.parts.end()) {
      throw BadValue(
          fmt::format("the record has no field \"{}\" ({})", name, suggestion(name, fields())));
    }
    some.record_.parts.push_back(*found);
  }
  return some;
}

// ---- sizes --------------------------------------------------------------------------------------

Bytes SampleRecord::content() const { return content_of(record_); }
Bytes SampleRecord::as_json() const { return json_of(record_); }
Bytes SampleRecord::as_protobuf() const { return protobuf_of(record_.parts); }

Bytes SampleRecord::content_of(const Field& field) {
  switch (field.kind) {
    case Kind::integer:
    case Kind::real:
      return 8;
    case Kind::boolean:
      return 1;
    case Kind::text:
      return field.written.size();
    case Kind::message:
    case Kind::list:
      break;
  }
  Bytes all = 0;
  for (const Field& part : field.parts) all += content_of(part);
  return all;
}

Bytes SampleRecord::json_of(const Field& field) {
  if (field.kind == Kind::text) return 2 + field.written.size();
  if (field.kind != Kind::message && field.kind != Kind::list) return field.written.size();
  Bytes all = 2;
  for (const Field& part : field.parts) {
    if (field.kind == Kind::message) all += part.name.size() + 3;  // "name":
    all += json_of(part);
  }
  return all + (field.parts.empty() ? 0 : field.parts.size() - 1);
}

/// Whether it is what a field is when nothing is said of it.
bool SampleRecord::is_absent(const Field& field) {
  switch (field.kind) {
    case Kind::integer:
      return field.integer == 0;
    case Kind::real:
      return std::strtod(field.written.c_str(), nullptr) == 0;
    case Kind::boolean:
      return field.written == "false";
    case Kind::text:
      return field.written.empty();
    case Kind::list:
      return field.parts.empty();
    case Kind::message:
      break;
  }
  return false;
}

Bytes SampleRecord::protobuf_of(const std::vector<Field>& fields) {
  Bytes all = 0;
  for (std::size_t i = 0; i < fields.size(); ++i) {
    const Field& field = fields[i];
    if (is_absent(field)) continue;
    const Bytes tag = varint_size((i + 1) << 3U);
    const bool apart = field.kind == Kind::list && (field.parts.front().kind == Kind::text ||
                                                    field.parts.front().kind == Kind::message);
    if (apart) {  // each item is a field
      for (const Field& item : field.parts) all += tag + protobuf_of_value(item);
    } else {
      all += tag + protobuf_of_value(field);
    }
  }
  return all;
}

Bytes SampleRecord::protobuf_of_value(const Field& field) {
  Bytes size = 0;
  switch (field.kind) {
    case Kind::integer:
      return varint_size(static_cast<std::uint64_t>(field.integer));
    case Kind::real:
      return 8;
    case Kind::boolean:
      return 1;
    case Kind::text:
      size = field.written.size();
      break;
    case Kind::message:
      size = protobuf_of(field.parts);
      break;
    case Kind::list:  // of numbers, one behind the other
      for (const Field& item : field.parts) size += protobuf_of_value(item);
      break;
  }
  return varint_size(size) + size;
}

}  // namespace faultline
