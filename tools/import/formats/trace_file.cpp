#include "tools/import/formats/trace_file.hpp"

#include <nlohmann/json.hpp>

#include "tools/import/formats/other_formats.hpp"
#include "tools/import/formats/span_finder.hpp"

namespace faultline::traces {
namespace {

/// Equal to any other at the end of the source, which is all that the parser asks.
struct ByteIterator {
  using iterator_category = std::input_iterator_tag;
  using value_type = char;
  using difference_type = std::ptrdiff_t;
  using pointer = const char*;
  using reference = char;

  char operator*() const { return source->ahead().front(); }
  ByteIterator& operator++() {
    source->advance();
    return *this;
  }
  bool operator==(const ByteIterator&) const { return source->at_end(); }

  ByteSource* source;
};

/// nlohmann's SAX interface. Scalars become text, and null counts as absent.
class SaxEvents {
 public:
  SaxEvents(ByteSource& source, SpanFinder& finder) : source_(source), finder_(finder) {}

  bool null() { return end_value(); }
  bool boolean(bool value) {
    finder_.scalar(key_, value ? "true" : "false");
    return end_value();
  }
  bool number_integer(std::int64_t value) { return string(std::to_string(value)); }
  bool number_unsigned(std::uint64_t value) { return string(std::to_string(value)); }
  bool number_float(double, const std::string& text) {
    return string(text.ends_with(".0") ? text.substr(0, text.size() - 2) : text);
  }
  bool string(const std::string& text) {
    source_.end_token();
    finder_.scalar(key_, text);
    return end_value();
  }
  bool binary(const nlohmann::json::binary_t&) { return false; }
  bool key(const std::string& text) {
    source_.end_token();
    key_ = text;
    return true;
  }
  bool start_object(std::size_t) { return open(JsonTape::Type::object); }
  bool start_array(std::size_t) { return open(JsonTape::Type::list); }
  bool end_object() { return end_array(); }
  bool end_array() {
    finder_.close();
    return true;
  }
  bool parse_error(std::size_t, const std::string&, const std::exception& error) {
    bad_encoding_ = std::string_view(error.what()).contains("ill-formed UTF-8");
    return false;
  }

  bool bad_encoding() const { return bad_encoding_; }

 private:
  bool open(JsonTape::Type type) {
    finder_.open(type, key_);
    return end_value();
  }
  bool end_value() {
    key_.clear();
    return true;
  }

  ByteSource& source_;
  SpanFinder& finder_;
  std::string key_;
  bool bad_encoding_ = false;
};

}  // namespace

TraceFileSummary read_trace_file(const std::string& path, const SpanSink& sink) {
  ByteSource source(path);
  SpanFinder finder(source, sink);
  SaxEvents events(source, finder);
  std::string_view advice = source.at_end() ? "" : advice_on_bytes(source.ahead().substr(0, 1024));
  const auto fail = [&](ByteSource::Place place, std::string_view message) {
    source.fail(place, std::string(advice.empty() ? message : advice));
  };
  for (bool first = true; source.skip_space(); first = false, advice = {}) {
    if (!source.ahead().starts_with('{') && !source.ahead().starts_with('[')) {
      fail(source.next_place(),
           first ? "this is not a trace file. Export traces as JSON from the OpenTelemetry "
                   "Collector, Tempo, Jaeger or Zipkin."
                 : "expected another JSON object or list. Remove this text.");
    }
    const ByteIterator bytes{&source};
    const std::size_t first_line = source.next_place().line;
    if (nlohmann::json::sax_parse(bytes, bytes, &events, nlohmann::json::input_format_t::json,
                                  /*strict=*/false)) {
      continue;
    }
    const ByteSource::Place place = source.last_place();
    // An editor or a shell may have added a line break to a truncated file.
    if (source.exhausted() || (source.after_line_break() && !source.skip_space())) {
      return finder.finish(true);
    }
    fail(place, events.bad_encoding()
                    ? "this is not UTF-8. Save the file as UTF-8."
                    : "invalid JSON. Correct or remove the record that starts in line " +
                          std::to_string(first_line) + ", or export the file again.");
  }
  return finder.finish(source.ends_within_gzip());
}

}  // namespace faultline::traces
