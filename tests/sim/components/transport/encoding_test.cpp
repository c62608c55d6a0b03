// What messages weigh, against the specifications: their own examples, or texts written out here.
#include "sim/components/transport/encoding.hpp"

#include <string>
#include <string_view>
#include <vector>

#include <doctest/doctest.h>

#include "sim/components/transport/sample_record.hpp"
#include "sim/core/text.hpp"

#include "tests/sim/components/transport/one_server.hpp"

namespace faultline::testing {
namespace {

// protobuf.dev/programming-guides/encoding; fields of 0 are there to move the others to the numbers
// that they have there.
TEST_CASE("messages of Protocol Buffers are as long as in the specification") {
  const auto size = [](const char* text) { return SampleRecord(text).as_protobuf(); };
  CHECK(size("a: 150") == 3);                                            // 08 96 01
  CHECK(size("a: 0, b: 'testing'") == 9);                                // 12 07 ...
  CHECK(size("a: 0, b: 0, c: {a: 150}") == 5);                           // 1a 03 08 96 01
  CHECK(size("a: 0, b: 0, c: 0, d: 0, e: 0, f: [3, 270, 86942]") == 8);  // 32 06 03 8e 02 ...
  CHECK(size("a: -2") == 1 + 10);                                        // as 2^64 - 2
  CHECK(size("a: 1.5, b: true, c: false") == 1 + 8 + 1 + 1);             // fixed, varint, none
  CHECK(size("a: ['x', 'yz']") == 3 + 4);                                // 0a 01 78 0a 02 79 7a
  CHECK(varint_size(127) == 1);
  CHECK(varint_size(128) == 2);
}

TEST_CASE("JSON is as long as it is written") {
  const auto check = [](const char* sample, std::string_view json, Bytes content) {
    const SampleRecord record(sample);
    CHECK(record.as_json() == json.size());
    CHECK(record.content() == content);
  };
  check("id: 150, name: 'garden chair'", R"({"id":150,"name":"garden chair"})", 8 + 12);
  check("a: -1.5, b: true, c: [1, 2], d: {e: 'x', f: []}",
        R"({"a":-1.5,"b":true,"c":[1,2],"d":{"e":"x","f":[]}})", 8 + 1 + 16 + 1);
  const SampleRecord some = SampleRecord("id: 150, name: 'chair', stock: 3").only("stock, id");
  CHECK(some.as_json() == std::string_view(R"({"stock":3,"id":150})").size());
}

TEST_CASE("what is no record is refused") {
  for (const char* text : {"", "150", "id 150", "id: ", "id: 12x", "id: 'x", "id: [1, 'x']",
                           "id: {a: 1", "id: 1 name: 2", "a: ''", ": 5"}) {
    CAPTURE(text);
    CHECK_THROWS_AS(SampleRecord{text}, BadValue);
  }
  CHECK_THROWS_AS(SampleRecord("id: 5").only("name"), BadValue);
  CHECK_THROWS_AS(SampleRecord("id: 5").only(""), BadValue);
}

using Headers = std::vector<std::pair<std::string_view, std::string_view>>;

std::size_t written(HeaderTable& table, const Headers& headers) {
  std::size_t size = 0;
  for (const auto& [name, value] : headers) size += table.write(name, value);
  return size;
}

TEST_CASE("headers are as long as in the examples of RFC 7541 (C.4)") {
  HeaderTable table;
  const Headers common{
      {":method", "GET"}, {":scheme", "http"}, {":path", "/"}, {":authority", "www.example.com"}};
  CHECK(written(table, common) == 17);
  Headers second = common;
  second.emplace_back("cache-control", "no-cache");
  CHECK(written(table, second) == 12);
  CHECK(written(table, {{":method", "GET"},
                        {":scheme", "https"},
                        {":path", "/index.html"},
                        {":authority", "www.example.com"},
                        {"custom-key", "custom-value"}}) == 24);
}

TEST_CASE("a small table forgets the oldest headers (C.6)") {
  HeaderTable table(256);
  const auto answer = [](std::string_view status, std::string_view date) {
    return Headers{{":status", status},
                   {"cache-control", "private"},
                   {"date", date},
                   {"location", "https://www.example.com"}};
  };
  CHECK(written(table, answer("302", "Mon, 21 Oct 2013 20:13:21 GMT")) == 54);
  CHECK(written(table, answer("307", "Mon, 21 Oct 2013 20:13:21 GMT")) == 8);
  Headers third = answer("200", "Mon, 21 Oct 2013 20:13:22 GMT");
  third.emplace_back("content-encoding", "gzip");
  third.emplace_back("set-cookie", "foo=ASDJKHQKBZXOQWEOPIUAXQWEOIU; max-age=3600; version=1");
  CHECK(written(table, third) == 79);
}

constexpr const char* chair = "id: 1000000, name: 'garden chair', price: 4999, stock: 12";
constexpr Bytes ten_chairs = 10 * (8 + 12 + 8 + 8);

TEST_CASE("REST over HTTP/1.1 is text") {
  const Encoding rest({.protocol = Protocol::http_1_1, .api = Api::rest, .record = chair});
  constexpr std::string_view question =
      "GET /things/1000000 HTTP/1.1\r\nhost: api.example.com\r\naccept: application/json\r\n\r\n";
  constexpr std::string_view head =
      "HTTP/1.1 200 OK\r\ncontent-type: application/json\r\ncontent-length: 1000\r\n"
      "date: Mon, 21 Oct 2013 20:13:21 GMT\r\n\r\n";
  constexpr std::string_view one =
      R"({"id":1000000,"name":"garden chair","price":4999,"stock":12})";
  CHECK(rest.request(0) == question.size());
  CHECK(rest.first_request() == 0);
  CHECK(rest.answer(ten_chairs) == head.size() + 2 + 10 * one.size() + 9);
}

// What stands in the table takes a byte. Frames begin with 9 bytes (RFC 9113), messages of gRPC
// with 5.
TEST_CASE("gRPC's headers are long once, its messages never") {
  const Encoding grpc({.protocol = Protocol::http_2, .api = Api::grpc, .record = chair});
  constexpr Bytes headers = 9 + 6;
  constexpr Bytes one = 4 + 14 + 3 + 2;  // each with its tag
  CHECK(grpc.request(0) == headers + 9 + 5 + 4);
  CHECK(grpc.answer(ten_chairs) == (9 + 2) + (9 + 5 + 10 * (2 + one)) + (9 + 1));
  // :authority in 13 bytes, :path in 16, te in 11, content-type in 18.
  CHECK(grpc.first_request() == 13 + 16 + 11 + 18 - 4);
  const Encoding stream(
      {.protocol = Protocol::http_2, .api = Api::grpc, .record = chair, .stream = true});
  CHECK(stream.request(0) == 9 + 5 + 4);
  CHECK(stream.first_request() == grpc.first_request() + headers);
}

TEST_CASE("GraphQL asks at length, and is told no more than that") {
  const Encoding graphql({.protocol = Protocol::http_2,
                          .api = Api::graphql,
                          .record = chair,
                          .fields = "name, stock"});
  const Encoding rest({.protocol = Protocol::http_2, .api = Api::rest, .record = chair});
  constexpr std::string_view more = R"("id":1000000,"price":4999,)";
  constexpr std::string_view around = R"({"data":{"things":}})";
  CHECK(rest.answer(ten_chairs) - graphql.answer(ten_chairs) == 10 * more.size() - around.size());
  CHECK(graphql.request(0) > rest.request(0) + 40);
}

TEST_CASE("writing and reading messages takes the server's processor") {
  OneServer server({.protocol = Protocol::http_2, .api = Api::grpc, .coding = 1e6});
  server.ask_each(1s, 1);
  const Encoding grpc({.protocol = Protocol::http_2, .api = Api::grpc});
  const auto bytes = static_cast<std::int64_t>(grpc.request(0) + grpc.answer(0));
  CHECK(server.took == std::vector<Duration>{40ms + bytes * 1us});
  CHECK(server.machines[0]->core_busy() == bytes * 1us);
  CHECK(server.clients[0]->bytes_sent() == grpc.request(0));
}

TEST_CASE("a stream has one handler, calls have as many as there are") {
  const auto latencies = [](bool stream) {
    OneServer server({.protocol = Protocol::http_2, .api = Api::grpc, .stream = stream});
    server.director.script = [](const Call&) { return after(5ms); };
    server.ask_each(100ms, 1);
    for (int i = 0; i < 3; ++i) server.ask();
    server.run_for(1s);
    return std::vector<Duration>(server.took.begin() + 1, server.took.end());
  };
  CHECK(latencies(false) == std::vector<Duration>{25ms, 25ms, 25ms});
  CHECK(latencies(true) == std::vector<Duration>{25ms, 30ms, 35ms});
}

TEST_CASE("what goes with no API, or with another, is refused") {
  const auto refused_for = [](const ConnectionSettings& settings) {
    std::string all;
    for (const ConnectionProblem& problem : problems_of(settings)) all += problem.parameter + " ";
    return all;
  };
  const auto http_2 = Protocol::http_2;
  CHECK(refused_for({.protocol = http_2, .api = Api::grpc, .stream = true}).empty());
  CHECK(refused_for({.protocol = http_2, .record = "id: 5", .coding = 1e6}) == "record coding ");
  CHECK(refused_for({.protocol = Protocol::http_3, .api = Api::grpc}) == "api ");
  CHECK(refused_for({.protocol = Protocol::udp, .api = Api::rest}) == "api ");
  CHECK(refused_for({.protocol = http_2, .api = Api::rest, .record = "5", .stream = true}) ==
        "stream record ");
  CHECK(
      refused_for({.protocol = http_2, .api = Api::graphql, .record = "id: 5", .fields = "name"}) ==
      "fields ");
}

}  // namespace
}  // namespace faultline::testing
