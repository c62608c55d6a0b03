// What a record of data weighs on the wire, by an example of one:
//
//   const SampleRecord order("id: 150, name: 'garden chair', tags: [3, 270], buyer: {id: 7}");
//
//   as JSON        all of it is text, and each record says the names of its fields again (RFC 8259)
//   as protobuf    a message of Protocol Buffers (protobuf.dev/programming-guides/encoding). Both
//                  sides know the fields; here a field's number is its place, from 1. A field is
//                  its number and kind, in a byte for the first 15, and then its value:
//                    whole numbers             7 bits a byte (*varint*); 10 bytes if negative
//                    other numbers             8 bytes
//                    texts, messages, lists    their length, and they themselves
//                  What is 0, false or empty is left out.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "sim/engine/topology.hpp"

namespace faultline {

/// Of a whole number in bytes of 7 bits.
Bytes varint_size(std::uint64_t value);

class SampleRecord {
 public:
  /// Throws BadValue.
  explicit SampleRecord(std::string_view text);

  /// Of the values alone: 8 bytes for a number, 1 for true or false.
  Bytes content() const;
  Bytes as_json() const;
  Bytes as_protobuf() const;
  std::vector<std::string> fields() const;
  /// The same with some of its fields, by name: "id, name". Throws BadValue.
  SampleRecord only(std::string_view names) const;

 private:
  enum class Kind : std::uint8_t { integer, real, boolean, text, message, list };
  struct Field {
    std::string name;  ///< none in a list
    Kind kind = Kind::text;
    std::string written;       ///< a value as JSON has it, texts without their quotes
    std::vector<Field> parts;  ///< of a message or a list
    std::int64_t integer = 0;
  };
  class Parser;

  SampleRecord() { record_.kind = Kind::message; }
  static Bytes content_of(const Field& field);
  static Bytes json_of(const Field& field);
  static Bytes protobuf_of(const std::vector<Field>& fields);
  static Bytes protobuf_of_value(const Field& field);
  static bool is_absent(const Field& field);

  Field record_;
};

}  // namespace faultline
