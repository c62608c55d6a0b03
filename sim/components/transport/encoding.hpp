// What requests and answers weigh on the wire that are written for an API, headers and frames
// included.
//
//            asks by                      writes data as      says how it went
//   REST     method and path              JSON                status
//   GraphQL  a query, posted to one path  JSON, but the       status
//                                         fields asked for
//   gRPC     path, and a message          protobuf            status, and behind the answer again
//                                                             (*trailers*)
//
// HTTP/1.1 has its headers as text, all of them with every request. HTTP/2 and 3 have them as
// numbers once they have been said (header_table.hpp), so that the first request on a connection,
// and the first answer, weigh more.
//
// gRPC can also *stream*: one call, headers once, and then as many messages each way as there are.
// What that costs: a call has one handler, which takes its messages one after the other; and
// nobody can balance a call that has begun.
//
// Data of so many bytes is written as a list of records, as many as have so much in them; without
// an example of a record, as one text.
#pragma once

#include <string>
#include <vector>

#include "sim/components/transport/header_table.hpp"
#include "sim/components/transport/settings.hpp"

namespace faultline {

class Encoding {
 public:
  /// Precondition: settings.api, and problems_of(settings) is empty.
  explicit Encoding(const ConnectionSettings& settings);

  /// Of one that carries so much content: what is to be written, or what was found. None: it only
  /// asks, or says that it is done.
  Bytes request(Bytes content) const;
  Bytes answer(Bytes content) const;
  /// What the first on a connection weighs more.
  Bytes first_request() const { return read_headers_.first - read_headers_.later; }
  Bytes first_answer() const { return answer_headers_.first - answer_headers_.later; }

 private:
  struct Header {
    std::string name;
    std::string value;
    HeaderTable::Use use = HeaderTable::Use::again;
  };
  using Headers = std::vector<Header>;
  /// Of the headers of a request, or of an answer.
  struct HeaderSizes {
    Bytes first = 0;
    Bytes later = 0;
  };

  void read_record(const ConnectionSettings& settings);
  HeaderSizes sizes_of(const Headers& headers, const Headers& trailers = {}) const;
  Headers request_headers(bool writes, Bytes more) const;
  Bytes data(Bytes content, Bytes of_record) const;
  Bytes framed(Bytes body) const;

  const Api api_;
  const bool text_headers_;
  const bool streams_;
  Bytes record_content_ = 0;   ///< 0: data is one text
  Bytes written_record_ = 0;   ///< as an item of a list
  Bytes answered_record_ = 0;  ///< with the fields that were asked for
  Bytes query_ = 0;            ///< of GraphQL
  HeaderSizes read_headers_;
  HeaderSizes write_headers_;
  HeaderSizes answer_headers_;
};

}  // namespace faultline
