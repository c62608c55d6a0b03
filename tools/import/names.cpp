#include "tools/import/names.hpp"

#include <algorithm>
#include <charconv>

#include "sim/core/escape.hpp"
#include "sim/core/plain_text.hpp"

namespace faultline::traces {
namespace {

constexpr std::size_t max_name_bytes = 90;
constexpr std::string_view id_placeholder = "{id}";

bool is_numeral(char c) { return c >= '0' && c <= '9'; }
bool is_capital(char c) { return c >= 'A' && c <= 'Z'; }
bool is_beyond_ascii(char c) { return static_cast<unsigned char>(c) >= 0x80; }
bool continues_character(char c) { return (static_cast<unsigned char>(c) & 0xC0U) == 0x80U; }
bool is_name_character(char c) {
  return is_numeral(c) || is_capital(c) || (c >= 'a' && c <= 'z') || c == '_' || c == '-' ||
         is_beyond_ascii(c);
}

/// "v2" and "oauth2" are names; "42", "u17" and "a@b.org" are not.
bool looks_like_id(std::string_view word) {
  const auto digits = std::ranges::count_if(word, is_numeral);
  const auto capitals = std::ranges::count_if(word, is_capital);
  const bool is_token =
      word.size() >= (digits > 0 && capitals + digits == std::ssize(word) ? 8U : 16U) &&
      3 * capitals > std::ssize(word);
  return digits > 1 || (digits == 1 && is_numeral(word.front())) || is_token ||
         word.find_first_of("@%=~'") != std::string_view::npos;
}

/// The name of an algorithm, an encoding or a version, which is no id even in a URL.
bool is_numbered_term(std::string_view word) {
  const std::string stem = in_lower_case(word.substr(0, word.find_first_of("-0123456789")));
  return word.size() <= 9 && std::ranges::count_if(word, is_numeral) <= 4 &&
         (is_one_of(stem, {"sha", "base", "crc", "utf", "aes", "rsa", "iso", "pkcs", "ripemd",
                           "blake", "v"}) ||
          is_one_of(word, {"2fa", "3ds", "i18n", "l10n", "h264", "h265", "x509"}));
}

/// Decodes the percent-encoded characters beyond ASCII, if they are UTF-8.
std::string with_letters_decoded(std::string_view segment) {
  std::string result;
  for (std::size_t i = 0; i < segment.size(); ++i) {
    unsigned byte = 0;
    const std::string_view digits = segment.substr(i + 1, 2);
    if (segment[i] == '%') std::from_chars(digits.begin(), digits.end(), byte, 16);
    result += byte >= 0x80 ? static_cast<char>(byte) : segment[i];
    if (byte >= 0x80) i += 2;
  }
  return result == segment || shown_text(result) == result ? result : std::string(segment);
}

bool names_collection(std::string_view segment) {
  const std::string word = in_lower_case(segment);
  return (word.ends_with('s') && !word.ends_with("ss") && !word.ends_with("us")) ||
         is_one_of(word, {"u", "user", "account", "customer", "profile", "tenant", "org", "member",
                          "people", "token", "session", "client", "code", "key"});
}

bool names_action(std::string_view segment) {
  return is_one_of(
      in_lower_case(segment),
      {"search", "new",    "me",       "all",    "list",   "count",  "create", "add",   "update",
       "delete", "login",  "logout",   "signup", "batch",  "export", "import", "query", "status",
       "latest", "recent", "checkout", "top",    "health", "api",    "v1",     "v2",    "v3"});
}

/// Django's "(?P<pk>[0-9]+)" becomes "{pk}".
std::string without_named_groups(std::string_view route) {
  std::string result;
  for (std::size_t at = route.find("(?P<"); at != std::string::npos; at = route.find("(?P<")) {
    result.append(route.substr(0, at)).append("{");
    route.remove_prefix(at + 4);
    result.append(route.substr(0, route.find('>'))).append("}");
    for (int depth = 1; depth > 0 && !route.empty(); route.remove_prefix(1)) {
      depth += (route[0] == '(') - (route[0] == ')');
    }
  }
  return result.append(route);
}

/// Where segment `depth` of a path begins and ends.
std::pair<std::size_t, std::size_t> segment_at(const std::string& path, std::size_t depth) {
  std::size_t begin = 0;
  for (std::size_t i = 0; i <= depth; ++i) {
    begin = path.find('/', begin);
    if (begin++ == std::string::npos) return {0, 0};
  }
  return {begin, std::min(path.find('/', begin), path.size())};
}

}  // namespace

std::vector<std::string_view> words_in(std::string_view text, std::string_view separators) {
  std::vector<std::string_view> words;
  for (std::size_t at = text.find_first_not_of(separators); at != std::string_view::npos;) {
    const std::size_t end = text.find_first_of(separators, at);
    words.push_back(text.substr(at, end - at));
    at = text.find_first_not_of(separators, end);
  }
  return words;
}

std::string shortened_name(std::string_view text) {
  std::string name = escape_controls(text);
  if (name.size() <= max_name_bytes) return name;
  std::size_t end = max_name_bytes;
  while (end > 0 && continues_character(name[end])) --end;
  name.resize(end);
  return name;
}

std::string identifier_from(std::string_view name) {
  std::string result;
  for (std::size_t at = 0, end = 1; at < name.size() && at < 60; at = end++) {
    while (end < name.size() && continues_character(name[end])) ++end;
    const std::string_view character = name.substr(at, end - at);
    // U+0080 to U+00BF and U+2000 to U+2FFF are mostly controls, spaces and symbols.
    if (is_name_character(name[at]) && name[at] != '\xC2' && name[at] != '\xE2') {
      result += character;
    } else if (!result.empty() && !result.ends_with('-')) {
      result += '-';
    }
  }
  if (result.ends_with('-')) result.pop_back();
  return result.empty() ? "unnamed" : result;
}

std::string_view authority_of(std::string_view url) {
  const std::size_t scheme = url.find("://");
  if (scheme == std::string_view::npos) return {};
  url.remove_prefix(scheme + 3);
  url = url.substr(0, url.find_first_of("/?#"));
  return url.substr(url.rfind('@') + 1);
}

void note_names(std::string_view what, const std::set<std::string>& names,
                std::vector<std::string>& notes) {
  constexpr std::size_t max_listed = 12;
  std::string text(what);
  std::size_t count = 0;
  for (const std::string& name : names) {
    if (++count <= max_listed) text.append(count == 1 ? ": " : ", ").append(shortened_name(name));
  }
  if (count > max_listed) text += " and " + std::to_string(count - max_listed) + " more";
  if (count > 0) notes.push_back(text + ".");
}

std::string route_template(std::string_view route, NumberedWords words) {
  const std::string plain = without_named_groups(route);
  std::string result;
  for (const std::string_view segment : words_in(plain, "/^$")) {
    result += '/';
    if (segment.find_first_of(":<[{") == 0) {
      const auto parts = words_in(segment, ":<>[]{}(?");
      result += '{';
      result += parts.empty() ? "id" : segment[0] == '<' ? parts.back() : parts.front();
      result += '}';
    } else {
      const std::string_view word = segment.substr(0, segment.find('?'));
      const bool is_kept = words == NumberedWords::kept && is_numbered_term(word);
      result += looks_like_id(word) && !is_kept ? id_placeholder : word;
      if (word != segment) break;
    }
  }
  return result.empty() ? "/" : shortened_name(result);
}

std::string path_template(std::string_view url, NumberedWords words) {
  url = url.substr(0, url.find_first_of("?#;"));
  if (const std::size_t scheme = url.find("://"); scheme != std::string_view::npos) {
    url.remove_prefix(std::min(url.find('/', scheme + 3), url.size()));
  }
  std::string result;
  std::string previous;
  for (const std::string_view encoded : words_in(url, "/")) {
    const std::string segment = with_letters_decoded(encoded);
    const bool is_kept = words == NumberedWords::kept && is_numbered_term(segment);
    const bool is_word = std::ranges::all_of(segment, is_name_character) && !looks_like_id(segment);
    const bool is_id = !is_word || (names_collection(previous) && !names_action(segment));
    result += '/';
    result += is_id && !is_kept ? id_placeholder : segment;
    previous = is_word ? segment : std::string_view();
  }
  return result.empty() ? "/" : shortened_name(result);
}

std::string_view rpc_in_path(std::string_view path, bool is_grpc) {
  if (const std::size_t scheme = path.find("://"); scheme != std::string_view::npos) {
    path.remove_prefix(std::min(path.find('/', scheme + 3), path.size()));
  }
  const std::size_t slash = path.rfind('/');
  if (slash == 0 || slash == std::string_view::npos || path.contains(' ')) return {};
  const std::size_t start = path.rfind('/', slash - 1) + 1;
  const auto service = words_in(path.substr(start, slash - start), ".");
  const auto is_identifier = [](std::string_view word) {
    return !word.empty() && !is_numeral(word[0]) && !word.contains('-') &&
           std::ranges::all_of(word, is_name_character);
  };
  if (service.empty() || !std::ranges::all_of(service, is_identifier) ||
      !is_identifier(path.substr(slash + 1)))
    return {};
  const bool is_conventional = service.size() > 1 && is_capital(service.back()[0]) &&
                               (is_capital(path[slash + 1]) || service.back().ends_with("Service"));
  const bool has_package =
      std::all_of(service.begin(), service.end() - 1,
                  [](std::string_view word) { return word == in_lower_case(word); });
  const bool is_at_root = start <= 1 || path.substr(0, start) == "/twirp/";
  const bool is_rpc =
      is_grpc ? is_conventional || is_at_root : is_conventional && has_package && is_at_root;
  return is_rpc ? path.substr(start) : std::string_view();
}

std::string name_template(std::string_view name, NumberedWords words) {
  std::string result;
  for (const std::string_view word :
       words_in(name.substr(0, name.find_first_of("'=")), " \t\r\n")) {
    if (is_one_of(in_lower_case(word), {"from", "where", "into", "values"})) break;  // SQL follows.
    if (!result.empty()) result += ' ';
    if (word.starts_with('/') || word.contains("://")) {
      result += path_template(word, words);
    } else {
      const bool is_kept = words == NumberedWords::kept && is_numbered_term(word);
      result += looks_like_id(word) && !is_kept ? id_placeholder : word;
    }
  }
  return shortened_name(result);
}

std::string topic_template(std::string_view topic) {
  topic.remove_prefix(topic.find_last_of("/:") + 1);  // a URL or an ARN names the account
  if (topic.contains('@')) return "addressed";
  std::string result;
  for (const std::string_view word : words_in(topic, ".-")) {
    const bool is_hex =
        word.size() >= 4 && word.find_first_not_of("0123456789abcdef") == std::string::npos;
    if (!looks_like_id(word) && !(is_hex && result.ends_with("id-"))) {
      result.append(word).append("-");
    } else if (!result.ends_with("id-")) {
      result += "id-";
    }
  }
  return result.empty() ? "messages" : identifier_from(result);
}

std::map<std::string, std::string> merge_paths(const std::map<std::string, std::size_t>& counts) {
  constexpr std::size_t max_depth = 12;
  constexpr std::size_t max_rare_siblings = 8;
  std::map<std::string, std::string> templates;
  for (const auto& [name, count] : counts) templates[name] = name;
  for (std::size_t depth = 0; depth < max_depth; ++depth) {
    std::map<std::string, std::map<std::string, std::size_t>> siblings;  // by what precedes them
    for (const auto& [name, path] : templates) {
      const auto [begin, end] = segment_at(path, depth);
      if (end > 0) siblings[path.substr(0, begin)][path.substr(0, end)] += counts.at(name);
    }
    // An API has many routes near its root, but few that are hardly ever called.
    const std::size_t max_siblings = depth == 0 ? 60 : 30;
    std::erase_if(siblings, [&](const auto& place) {
      std::size_t rare = 0;
      for (const auto& [path, count] : place.second) rare += count <= 2;
      return rare <= max_rare_siblings && place.second.size() <= max_siblings;
    });
    for (auto& [name, path] : templates) {
      const auto [begin, end] = segment_at(path, depth);
      if (end > 0 && siblings.contains(path.substr(0, begin))) {
        path = shortened_name(path.replace(begin, end - begin, id_placeholder));
      }
    }
  }
  return templates;
}

}  // namespace faultline::traces
