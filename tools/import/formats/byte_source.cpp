#include "tools/import/formats/byte_source.hpp"

#include <utility>

#include <fmt/core.h>

#include "sim/scenario/json/document.hpp"

namespace faultline::traces {

constexpr const char* unreadable = "cannot be read. Name a readable file.";

ByteSource::ByteSource(std::string path)
    : path_(std::move(path)), file_(gzopen(path_.c_str(), "rbe"), gzclose) {
  if (!file_) fail(next_, unreadable);
}

bool ByteSource::skip_space() {
  constexpr std::string_view skipped = " \t\r\n\xEF\xBB\xBF";
  for (; !at_end(); advance()) {
    if (ahead_.front() == '\0') {
      end_token();  // the hole is as large as the file was
    } else if (!skipped.contains(ahead_.front())) {
      break;
    }
  }
  return !at_end();
}

void ByteSource::fail(Place place, std::string message) const {
  throw BadInput({Problem{path_, place.line, place.column, "", std::move(message)}});
}

void ByteSource::fail_too_large() const {
  fail(last_, fmt::format("a span or another value takes more than {} MB. If this is a trace file, "
                          "remove the value.",
                          max_record_bytes / 1'000'000));
}

bool ByteSource::refill() {
  if (token_bytes_ > max_record_bytes) fail_too_large();
  ahead_ = read_block();
  token_bytes_ += ahead_.size();
  exhausted_ = ahead_.empty();
  return !exhausted_;
}

std::string_view ByteSource::read_block() {
  const std::size_t size = gzfread(block_.data(), 1, block_.size(), file_.get());
  gzerror(file_.get(), &status_);
  if (status_ == Z_DATA_ERROR) {
    fail(next_, "the gzip data is damaged. Copy the file again, or unpack its start with zcat.");
  }
  if (status_ != Z_OK && status_ != Z_BUF_ERROR) fail(next_, unreadable);
  const z_off_t unpacked = gztell(file_.get());
  const z_off_t packed = gzoffset(file_.get());  // negative in a pipe
  if (std::cmp_greater(unpacked, max_record_bytes) && packed > 0 &&
      unpacked > max_compression_ratio * packed) {
    fail(next_, fmt::format("unpacks to more than {} times its size. If you trust the file, unpack "
                            "it with gunzip first.",
                            max_compression_ratio));
  }
  return {block_.data(), size};
}

}  // namespace faultline::traces
