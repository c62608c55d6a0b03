// EDN, the notation in which Jepsen, Knossos, Elle and Porcupine's key-value logs write histories:
// {:process 0, :type :invoke, :f :write, :value 3} (https://github.com/edn-format/edn). The reader
// also takes the literals that only Clojure prints, and JSON, into the same terms.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace faultline::edn {

struct Term {
  enum class Kind : std::uint8_t {
    nil,
    boolean,
    number,
    string,
    keyword,
    symbol,  ///< also characters, ratios, regular expressions and ##NaN, as written
    list,
    vector,
    map,
    set
  };
  Kind kind = Kind::nil;
  /// Atoms: as written, without the quotes of a string or the colon of a keyword.
  std::string text;
  /// Elements; of a map keys and values in turn.
  std::vector<Term> children{};
  std::size_t line = 0;  ///< where it begins, counted from 1

  bool collection() const { return kind >= Kind::list; }
  bool nothing() const { return kind == Kind::nil; }
  bool sequence() const { return kind == Kind::list || kind == Kind::vector; }
  bool pair() const { return sequence() && children.size() == 2; }
  /// What a map holds under a keyword or a string; null if it does not, or if this is no map.
  const Term* get(std::string_view keyword) const;
};

/// `term` in the notation, in one way: sets and maps are sorted, lists and vectors are the same.
std::string to_text(const Term& term);
/// The start of to_text(), for messages.
std::string excerpt(const Term& term);

enum class Syntax : std::uint8_t { edn, json };

/// Reads terms one after the other, so that a long file need not be held twice. The text must
/// outlive the reader. Tags (`#inst`, `#jepsen.history.Op`) and metadata are skipped, what they
/// stand before is read. Throws HistoryFormatError (see jsonl.hpp) with the line at the first thing
/// that is wrong.
class Reader {
 public:
  explicit Reader(std::string_view text, std::size_t first_line = 1, Syntax syntax = Syntax::edn)
      : text_(text), line_(first_line), syntax_(syntax) {}

  /// Nothing at the end of the text.
  std::optional<Term> next();
  /// If the text goes on with a vector or a list of maps, steps inside: next() then gives its
  /// elements, and nothing after the last.
  void enter_sequence();

 private:
  /// Deeper nesting is no history.
  static constexpr std::size_t deepest = 128;

  [[noreturn]] void complain(std::string_view what) const;
  bool looking_at(std::string_view start) const { return text_.substr(place_).starts_with(start); }
  void skip_blanks(std::size_t depth = 0);
  bool skip_one_blank();
  Term read_term(std::size_t depth);
  Term read_dispatch(std::size_t depth);
  Term read_collection(std::size_t depth);
  void refuse_repeated_keys(const Term& map) const;
  Term read_string();
  void read_escape(std::string& text);
  std::optional<char32_t> read_code_unit();
  Term read_unreadable();
  std::string_view take_token();
  Term read_token();
  std::vector<Term> read_until(char end, std::size_t depth);

  std::string_view text_;
  std::size_t place_ = 0;
  std::size_t line_;
  Syntax syntax_;
  char closing_ = '\0';  ///< of the sequence that was entered
};

}  // namespace faultline::edn
