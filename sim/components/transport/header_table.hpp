// Headers as HTTP/2 writes them (HPACK, RFC 7541): how many bytes they take, one connection and one
// direction.
//
// Both sides keep a table of the headers that there have been. What stands there, or among 61 usual
// ones, is said by its number: mostly one byte. What does not is written out, characters that come
// often in fewer bits (a Huffman code), and enters the table; the oldest leave when there is no
// room. What will not come again is written out and kept out.
//
// HTTP/3's QPACK (RFC 9204) differs in how the sides agree on their tables, hardly in sizes.
#pragma once

#include <cstddef>
#include <deque>
#include <string>
#include <string_view>

namespace faultline {

class HeaderTable {
 public:
  /// `capacity`: of the table, in bytes as the RFC counts them; 4,096 unless the sides agree on
  /// another.
  explicit HeaderTable(std::size_t capacity = 4096) : capacity_(capacity) {}

  enum class Use { again, once };
  /// Writes the next header. The bytes that it takes.
  std::size_t write(std::string_view name, std::string_view value, Use use = Use::again);

 private:
  struct Entry {
    std::string name;
    std::string value;
    /// RFC 7541, section 4.1
    std::size_t size() const { return name.size() + value.size() + 32; }
  };
  void keep(std::string_view name, std::string_view value);

  std::size_t capacity_;
  std::size_t used_ = 0;
  std::deque<Entry> entries_;  ///< the latest first
};

}  // namespace faultline
