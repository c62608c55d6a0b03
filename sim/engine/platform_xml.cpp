#include "sim/engine/platform_xml.hpp"

#include <algorithm>
#include <cctype>
#include <exception>
#include <filesystem>
#include <fstream>
#include <iterator>
#include <memory>
#include <set>
#include <string_view>
#include <utility>

#include <expat.h>
#include <fmt/format.h>

#include "sim/core/plain_text.hpp"
#include "sim/core/sandbox.hpp"
#include "sim/core/text.hpp"
#include "sim/os/os.hpp"

namespace faultline {
namespace {

constexpr std::uintmax_t max_platform_bytes = 256'000'000;

std::string contents_of(const std::string& path, const std::string& what, const char* remedy) {
  check_sandbox(path);
  std::error_code error;
  std::ifstream file;
  if (std::filesystem::is_regular_file(path, error)) file.open(path, std::ios::binary);
  if (!file.is_open()) throw BadValue(fmt::format("{} {} ({})", what, path, remedy));
  if (std::filesystem::file_size(path, error) > max_platform_bytes) {
    throw BadValue(fmt::format("{} {} (it is larger than 256 MB)", what, path));
  }
  return {std::istreambuf_iterator<char>(file), {}};
}

/// One pass of expat over the file.
class PlatformSplitter {
 public:
  explicit PlatformSplitter(const std::string& path)
      : parser_(XML_ParserCreate(nullptr), XML_ParserFree) {
    xml_.path = path;
    xml_.for_simgrid =
        R"(<?xml version='1.0'?><!DOCTYPE platform SYSTEM "https://simgrid.org/simgrid.dtd">)";
    XML_SetUserData(parser_.get(), this);
    XML_SetElementHandler(parser_.get(), guarded<&PlatformSplitter::open>,
                          guarded<&PlatformSplitter::close>);
    XML_SetCharacterDataHandler(parser_.get(), guarded<&PlatformSplitter::add_text>);
    // Without this handler expat would skip external entities.
    XML_SetExternalEntityRefHandler(parser_.get(), [](XML_Parser, const char*, const char*,
                                                      const char*, const char*) { return 0; });
  }

  /// Whether the text is well-formed XML; if not, see malformed().
  bool parse(std::string_view text) {
    const std::size_t blanks = std::min(text.find_first_not_of(" \t\r\n"), text.size());
    if (text.substr(blanks).starts_with('<')) {  // XML allows none before its declaration
      skipped_lines_ = static_cast<std::size_t>(std::ranges::count(text.substr(0, blanks), '\n'));
      text.remove_prefix(blanks);
    }
    const auto status = XML_Parse(parser_.get(), text.data(), static_cast<int>(text.size()), 1);
    if (error_) std::rethrow_exception(error_);
    return status == XML_STATUS_OK;
  }

  std::string malformed() const {
    const XML_Error code = XML_GetErrorCode(parser_.get());
    if (code == XML_ERROR_EXTERNAL_ENTITY_HANDLING) {
      return place() + ": external entities are not supported (paste the text in)";
    }
    if (code == XML_ERROR_INVALID_TOKEN) {
      return place() + ": malformed XML: invalid character (remove it, or save the file as UTF-8)";
    }
    const bool unclosed = code == XML_ERROR_TAG_MISMATCH || code == XML_ERROR_NO_ELEMENTS;
    return fmt::format(
        "{}: malformed XML: {}{}", place(), XML_ErrorString(code),
        unclosed && !open_.empty() ? fmt::format(" (close <{}> first)", open_.back()) : "");
  }

  PlatformXml finish() {
    std::set<std::pair<ProfileKind, std::string>> seen;
    for (const Attachment& each : attachments_) {
      const auto trace = traces_.find(each.source);
      if (each.is_trace && trace == traces_.end()) {
        throw BadValue(fmt::format("{}: no <trace> has the id \"{}\"", each.place, each.source));
      }
      if (!seen.emplace(each.kind, each.resource).second) {
        throw BadValue(fmt::format("{}: \"{}\" has two profiles of one kind (remove one)",
                                   each.place, each.resource));
      }
      PlatformProfile& profile = xml_.profiles.emplace_back(parse_profile(
          each.kind, each.is_trace ? trace->second : profile_file(each.source, each.place)));
      profile.resource = each.resource;
      profile.place = each.place;
    }
    if (properties_ > 0) {
      xml_.notes.push_back(
          fmt::format("the platform's <prop> elements ({}) have no effect", properties_));
    }
    return std::move(xml_);
  }

 private:
  using Attributes = std::map<std::string, std::string>;
  struct Attachment {
    ProfileKind kind;
    std::string resource;
    std::string source;  ///< a file, or the id of a <trace>
    bool is_trace;
    std::string place;
  };

  /// Exceptions must not pass through expat, which is C.
  template <auto handler, class... Arguments>
  static void guarded(void* splitter, Arguments... arguments) {
    auto& self = *static_cast<PlatformSplitter*>(splitter);
    if (self.error_) return;
    try {
      (self.*handler)(arguments...);
    } catch (...) {
      self.error_ = std::current_exception();
      XML_StopParser(self.parser_.get(), XML_FALSE);
    }
  }

  std::size_t line() const { return skipped_lines_ + XML_GetCurrentLineNumber(parser_.get()); }
  std::string place() const { return fmt::format("{}:{}", xml_.path, line()); }
  [[noreturn]] void fail(const std::string& message) const {
    throw BadValue(place() + ": " + message);
  }

  void open(const char* name, const char** pairs) {
    const std::string tag = name;
    Attributes attributes;
    for (; *pairs != nullptr; pairs += 2) attributes[pairs[0]] = pairs[1];
    if (open_.empty() && tag != "platform") {
      fail(fmt::format("a platform file begins with <platform>, not <{}>", tag));
    }
    refuse_unsupported(tag, attributes);
    open_.push_back(tag);
    if (withheld_ > 0 || withhold(tag, attributes)) {
      ++withheld_;
      return;
    }
    if (tag == "prop") ++properties_;
    if (tag == "host" || tag == "peer" || tag == "link") take_profiles(tag == "link", attributes);
    write_start(tag, attributes);
  }

  void close(const char* name) {
    if (vivaldi_depth_ == open_.size()) vivaldi_depth_ = 0;
    open_.pop_back();
    trace_ = nullptr;
    if (withheld_ > 0) {
      --withheld_;
    } else {
      xml_.for_simgrid += std::exchange(in_tag_, false) ? "/>" : fmt::format("</{}>", name);
    }
  }

  void add_text(const char* characters, int length) {
    const std::string_view text(characters, static_cast<std::size_t>(length));
    if (trace_ != nullptr) {
      if (trace_->text.empty()) trace_->first_line = line();
      trace_->text += text;
    } else if (text.find_first_not_of(" \t\r\n") != std::string_view::npos) {
      fail(fmt::format("unexpected text inside <{}> (remove it)", open_.back()));
    }
  }

  static std::string value_of(const Attributes& attributes, const std::string& key) {
    const auto found = attributes.find(key);
    return found == attributes.end() ? "" : found->second;
  }

  void refuse_unsupported(const std::string& tag, const Attributes& attributes) {
    const std::string id = value_of(attributes, "id");
    for (const auto& [key, value] : attributes) {
      if (std::ranges::any_of(value, [](unsigned char c) { return std::iscntrl(c) != 0; })) {
        fail(fmt::format("the attribute {} has a control character (remove it)", key));
      }
    }
    for (const char* key : {"routing", "sharing_policy"}) {
      const std::string value = in_lower_case(value_of(attributes, key));
      if (value == "wifi") {
        fail(fmt::format("wifi is not supported, in <{}> \"{}\" (use a shared link instead)", tag,
                         id));
      }
      if (value == "none" && xml_.unrouted_zone.empty()) {
        xml_.unrouted_zone = fmt::format("zone \"{}\" at {} has routing=\"None\"", id, place());
      }
      if (value == "vivaldi") vivaldi_depth_ = open_.size() + 1;
    }
    if (vivaldi_depth_ == open_.size() && (tag == "zone" || tag == "AS" || tag == "cluster")) {
      xml_.unrouted_zone = fmt::format(
          "Vivaldi routing between zones, such as \"{}\" at {}, is not supported", id, place());
    }
    if (tag == "include") fail("<include> is not supported (paste the file in)");
    if (tag == "actor" || tag == "process") {
      fail(fmt::format("<{}> is not supported (place the scenario's services with \"on\")", tag));
    }
    if (tag == "storage" || tag == "storage_type" || tag == "mount") {
      fail(fmt::format("<{}> is not supported (use <disk>)", tag));
    }
    if (tag == "random") fail("<random> is not supported (write the values out)");
  }

  /// Reads an element that SimGrid does not get, and returns whether it is one.
  bool withhold(const std::string& tag, const Attributes& attributes) {
    if (tag == "config") {
      xml_.notes.push_back(fmt::format(
          "the platform's <config> (line {}) has no effect: faultline sets up SimGrid", line()));
    } else if (tag == "trace") {
      read_trace(attributes);
    } else if (tag == "trace_connect") {
      connect_trace(attributes);
    } else {
      return false;
    }
    return true;
  }

  void read_trace(const Attributes& attributes) {
    const auto [trace, is_new] = traces_.try_emplace(value_of(attributes, "id"));
    if (!is_new) fail(fmt::format("two traces have the id \"{}\"", trace->first));
    if (const std::string file = value_of(attributes, "file"); !file.empty()) {
      trace->second = profile_file(file, place());  // as in SimGrid, only its own period counts
      return;
    }
    const auto periodicity = finite_number(value_of(attributes, "periodicity"));
    if (!periodicity) fail("<trace> needs a periodicity in seconds (-1 if it does not repeat)");
    trace->second = {"", xml_.path, line(), *periodicity};
    trace_ = &trace->second;
  }

  void connect_trace(const Attributes& attributes) {
    const std::map<std::string, ProfileKind> kinds = {
        {"", ProfileKind::host_state},         {"HOST_AVAIL", ProfileKind::host_state},
        {"SPEED", ProfileKind::speed},         {"LINK_AVAIL", ProfileKind::link_state},
        {"BANDWIDTH", ProfileKind::bandwidth}, {"LATENCY", ProfileKind::latency}};
    const auto kind = kinds.find(value_of(attributes, "kind"));
    if (kind == kinds.end()) {
      fail("unknown kind of trace (known: HOST_AVAIL, SPEED, LINK_AVAIL, BANDWIDTH, LATENCY)");
    }
    attachments_.push_back({kind->second, value_of(attributes, "element"),
                            value_of(attributes, "trace"), true, place()});
  }

  void take_profiles(bool of_link, Attributes& attributes) {
    const std::pair<const char*, ProfileKind> keys[] = {
        {"state_file", ProfileKind::host_state},    {"speed_file", ProfileKind::speed},
        {"availability_file", ProfileKind::speed},  {"state_file", ProfileKind::link_state},
        {"bandwidth_file", ProfileKind::bandwidth}, {"latency_file", ProfileKind::latency}};
    for (const auto& [key, kind] : keys) {
      if (is_of_link(kind) != of_link) continue;
      const std::string file = value_of(attributes, key);
      attributes.erase(key);
      if (file.empty()) continue;
      attachments_.push_back({kind, value_of(attributes, "id"), file, false, place()});
    }
  }

  ProfileSource profile_file(const std::string& name, const std::string& named_at) {
    const std::string path = (std::filesystem::path(xml_.path).parent_path() / name).string();
    xml_.files[name] = path;
    return {contents_of(path, named_at + ": cannot read the profile",
                        "paths are relative to the platform file"),
            path};
  }

  void write_start(const std::string& tag, const Attributes& attributes) {
    std::string& out = xml_.for_simgrid;
    if (std::exchange(in_tag_, true)) out += '>';
    for (; written_lines_ < line(); ++written_lines_) out += '\n';
    out += "<" + tag;
    for (const auto& [key, value] : attributes) {
      out += " " + key + "=\"";
      for (const char c : value) {
        if (c == '"' || c == '&' || c == '<') {
          out += fmt::format("&#{};", static_cast<int>(c));
        } else {
          out += c;
        }
      }
      out += '"';
    }
  }

  std::unique_ptr<XML_ParserStruct, decltype(&XML_ParserFree)> parser_;
  std::exception_ptr error_;
  PlatformXml xml_;
  std::vector<std::string> open_;  ///< elements, the outermost first
  std::size_t withheld_ = 0;       ///< SimGrid does not get this many of them.
  bool in_tag_ = false;            ///< the last start tag written still lacks its ">"
  std::size_t vivaldi_depth_ = 0;  ///< the size of `open_` directly inside a Vivaldi zone
  std::size_t skipped_lines_ = 0;
  std::size_t written_lines_ = 1;
  std::size_t properties_ = 0;
  std::map<std::string, ProfileSource> traces_;
  ProfileSource* trace_ = nullptr;  ///< The parser is reading the text of this trace.
  std::vector<Attachment> attachments_;
};

}  // namespace

PlatformXml read_platform_xml(const std::string& path) {
  os::require_native("the platform file " + path);
  const std::string text =
      contents_of(path, "cannot read the platform file", "paths are relative to the scenario");
  if (!path.ends_with(".xml")) {  // SimGrid's other platforms are shared libraries
    throw BadValue("the platform file " + path + " is not an XML file (its name must end in .xml)");
  }
  PlatformSplitter splitter(path);
  if (!splitter.parse(text)) throw BadValue(splitter.malformed());
  return splitter.finish();
}

}  // namespace faultline
