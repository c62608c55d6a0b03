// The bytes of a file that may be gzipped, one at a time, with their line and column.
#pragma once

#include <array>
#include <memory>
#include <string>
#include <string_view>

#include <zlib.h>

namespace faultline::traces {

/// This limits a span, a resource or any other value that is held in memory whole.
inline constexpr std::size_t max_record_bytes = 16'000'000;
/// Applies once more than `max_record_bytes` are unpacked.
inline constexpr int max_compression_ratio = 300;

class ByteSource {
 public:
  struct Place {
    std::size_t line = 1;
    std::size_t column = 1;
  };

  explicit ByteSource(std::string path);

  bool at_end() { return ahead_.empty() && !refill(); }
  /// The next bytes: at least one, once at_end() has returned false.
  std::string_view ahead() const { return ahead_; }
  void advance() {
    last_ = next_;
    last_byte_ = ahead_.front();
    next_ = last_byte_ == '\n' ? Place{last_.line + 1, 1} : Place{last_.line, last_.column + 1};
    ahead_.remove_prefix(1);
  }
  /// Skips white space, byte order marks, and the NUL bytes that are left when a file is truncated
  /// under its writer. Whether anything follows.
  bool skip_space();
  /// Reading fails about `max_record_bytes` after the last call, which bounds a parser's buffer.
  void end_token() { token_bytes_ = 0; }

  Place last_place() const { return last_; }
  Place next_place() const { return next_; }
  bool after_line_break() const { return last_byte_ == '\n' || last_byte_ == '\r'; }
  /// Whether a byte beyond the last was asked for.
  bool exhausted() const { return exhausted_; }
  bool ends_within_gzip() const { return exhausted_ && status_ == Z_BUF_ERROR; }

  /// Both throw BadInput.
  [[noreturn]] void fail(Place place, std::string message) const;
  [[noreturn]] void fail_too_large() const;

 private:
  bool refill();
  std::string_view read_block();

  std::string path_;
  std::unique_ptr<gzFile_s, int (*)(gzFile)> file_;  ///< zlib reads other files as they are
  std::array<char, 16'384> block_{};
  std::string_view ahead_;
  int status_ = Z_OK;  ///< The last read returned this.
  bool exhausted_ = false;
  std::size_t token_bytes_ = 0;
  char last_byte_ = 0;
  Place last_;
  Place next_;
};

}  // namespace faultline::traces
