#include "sim/components/transport/header_table.hpp"

#include <algorithm>
#include <array>
#include <cstdint>
#include <utility>

namespace faultline {
namespace {

/// RFC 7541, appendix A.
constexpr std::array<std::pair<std::string_view, std::string_view>, 61> usual_headers{
    {{":authority", ""},
     {":method", "GET"},
     {":method", "POST"},
     {":path", "/"},
     {":path", "/index.html"},
     {":scheme", "http"},
     {":scheme", "https"},
     {":status", "200"},
     {":status", "204"},
     {":status", "206"},
     {":status", "304"},
     {":status", "400"},
     {":status", "404"},
     {":status", "500"},
     {"accept-charset", ""},
     {"accept-encoding", "gzip, deflate"},
     {"accept-language", ""},
     {"accept-ranges", ""},
     {"accept", ""},
     {"access-control-allow-origin", ""},
     {"age", ""},
     {"allow", ""},
     {"authorization", ""},
     {"cache-control", ""},
     {"content-disposition", ""},
     {"content-encoding", ""},
     {"content-language", ""},
     {"content-length", ""},
     {"content-location", ""},
     {"content-range", ""},
     {"content-type", ""},
     {"cookie", ""},
     {"date", ""},
     {"etag", ""},
     {"expect", ""},
     {"expires", ""},
     {"from", ""},
     {"host", ""},
     {"if-match", ""},
     {"if-modified-since", ""},
     {"if-none-match", ""},
     {"if-range", ""},
     {"if-unmodified-since", ""},
     {"last-modified", ""},
     {"link", ""},
     {"location", ""},
     {"max-forwards", ""},
     {"proxy-authenticate", ""},
     {"proxy-authorization", ""},
     {"range", ""},
     {"referer", ""},
     {"refresh", ""},
     {"retry-after", ""},
     {"server", ""},
     {"set-cookie", ""},
     {"strict-transport-security", ""},
     {"transfer-encoding", ""},
     {"user-agent", ""},
     {"vary", ""},
     {"via", ""},
     {"www-authenticate", ""}}};

/// Bits of each character from the blank to the tilde: RFC 7541, appendix B.
constexpr std::array<std::uint8_t, 95> bits_of_characters{
    6,  10, 10, 12, 13, 6, 8, 11, 10, 10, 8, 11, 8,  6,  6,  6,   //  !"#$%&'()*+,-./
    5,  5,  5,  6,  6,  6, 6, 6,  6,  6,  7, 8,  15, 6,  12, 10,  // 0123456789:;<=>?
    13, 6,  7,  7,  7,  7, 7, 7,  7,  7,  7, 7,  7,  7,  7,  7,   // @ABCDEFGHIJKLMNO
    7,  7,  7,  7,  7,  7, 7, 7,  8,  7,  8, 13, 19, 13, 14, 6,   // PQRSTUVWXYZ[\]^_
    15, 5,  6,  5,  6,  5, 6, 6,  6,  5,  7, 7,  6,  6,  6,  5,   // `abcdefghijklmno
    6,  7,  6,  5,  5,  6, 7, 7,  7,  7,  7, 15, 11, 14, 13};     // pqrstuvwxyz{|}~

/// A number behind a few bits that say what it is of (section 5.1).
std::size_t size_of_number(std::size_t number, unsigned bits) {
  const std::size_t most = (std::size_t{1} << bits) - 1;
  if (number < most) return 1;
  std::size_t size = 2;
  for (number -= most; number >= 128; number /= 128) ++size;
  return size;
}

std::size_t size_of_text(std::string_view text) {
  std::size_t bits = 0;
  for (const char c : text) {
    const auto place = static_cast<std::size_t>(static_cast<unsigned char>(c)) - ' ';
    bits += place < bits_of_characters.size() ? bits_of_characters[place] : 30U;
  }
  const std::size_t size = std::min((bits + 7) / 8, text.size());
  return size_of_number(size, 7) + size;
}

}  // namespace

std::size_t HeaderTable::write(std::string_view name, std::string_view value, Use use) {
  std::size_t same_name = 0;
  std::size_t number = 0;
  const auto is_it = [&](std::string_view known_name, std::string_view known_value) {
    ++number;
    if (known_name != name) return false;
    if (same_name == 0) same_name = number;
    return known_value == value;
  };
  for (const auto& [known_name, known_value] : usual_headers) {
    if (is_it(known_name, known_value)) return size_of_number(number, 7);
  }
  for (const Entry& entry : entries_) {
    if (is_it(entry.name, entry.value)) return size_of_number(number, 7);
  }
  const std::size_t of_name = same_name == 0 ? size_of_text(name) : 0;
  if (use == Use::again) keep(name, value);
  return size_of_number(same_name, use == Use::again ? 6 : 4) + of_name + size_of_text(value);
}

/// One that is larger than the table empties it (section 4.4).
void HeaderTable::keep(std::string_view name, std::string_view value) {
  Entry entry{std::string(name), std::string(value)};
  while (!entries_.empty() && used_ + entry.size() > capacity_) {
    used_ -= entries_.back().size();
    entries_.pop_back();
  }
  if (entry.size() > capacity_) return;
  used_ += entry.size();
  entries_.push_front(std::move(entry));
}

}  // namespace faultline
