#include "sim/components/transport/connection.hpp"

#include <chrono>
#include <utility>

#include "sim/model/connection_event.hpp"
#include "sim/model/node.hpp"

namespace faultline {

Connection::Connection(const Ends& ends, const ConnectionSettings& settings, bool resumes,
                       Duration patience, Manager& manager)
    : client_(ends.client),
      server_(ends.server),
      servers_machine_(ends.server.machine()),
      settings_(settings),
      patience_(patience),
      manager_(manager),
      number_(++ends.client.world().connections),
      handshake_(handshake(settings, resumes)),
      streams_(settings.stream.value_or(false)),
      requests_(*this, *this, ends.client, ends.server, settings),
      answers_(*this, *this, ends.server, ends.client, settings) {}

// ---- the handshake ------------------------------------------------------------------------------

void Connection::open() {
  opened_at_ = now();
  ConnectionCounts& counts = client_.connections();
  ++counts.opened;
  counts.full_handshakes += handshake_.signs() ? 1 : 0;
  requests_.begin_with_syn();
  send_flight();
  if (handshake_.round_trips == 0) begin_requests();
}

void Connection::send_flight() {
  Flow& flow = flights_ % 2 == 0 ? requests_ : answers_;
  const Bytes size = handshake_.flights[flights_++].size;
  flow.write({nullptr, now()}, size);
}

/// The last flight has arrived: it is the other one's turn.
void Connection::on_flight() {
  const bool at_client = flights_ % 2 == 0;
  const std::size_t round_trips = flights_ / 2;
  Observer* const observer = server_.world().observer;
  if (flights_ == 1 && observer != nullptr) {
    observer->event(now(), server_.id(), connection_taken, index_of(client_.id()));
  }
  if (flights_ < handshake_.flights.size()) {
    if (handshake_.flights[flights_].signs) {
      signature_ = servers_machine_.compute(settings_.signature_work(), on_signed, this);
    } else {
      send_flight();
    }
  }
  if (at_client && round_trips == handshake_.round_trips) begin_requests();
}

void Connection::on_signed(void* connection, std::uint64_t) {
  auto& self = *static_cast<Connection*>(connection);
  self.signature_ = {};
  self.send_flight();
}

void Connection::begin_requests() {
  ready_ = true;
  for (const Written& request : std::exchange(early_, {})) {
    code(client_, request, &Connection::write_request);
  }
}

// ---- requests and answers -----------------------------------------------------------------------

Bytes Connection::encoded(Bytes size) const {
  const Encoding* const encoding = closed_ ? nullptr : manager_.encoding();
  return encoding == nullptr ? size : encoding->answer(size - bytes_beside_data);
}

void Connection::ask(Written request) {
  ++client_.connections().requests;
  request.packet->by = TransportRef(this);
  if (unanswered_++ == 0) watch();
  if (ready_) {
    code(client_, request, &Connection::write_request);
  } else {
    early_.push_back(request);
  }
}

void Connection::write_request(const Written& request) {
  const Encoding* const encoding = manager_.encoding();
  const bool first = !std::exchange(asked_, true);
  const Bytes more = first && encoding != nullptr ? encoding->first_request() : 0;
  requests_.write(request, request.packet->size + more);
}

void Connection::write_answer(const Written& answer) {
  const Encoding* const encoding = manager_.encoding();
  const bool first = !std::exchange(answered_, true);
  const Bytes more = first && encoding != nullptr ? encoding->first_answer() : 0;
  answers_.write(answer, answer.packet->size + more);
}

void Connection::send(MessagePacket& answer) {
  if (closed_) {
    let_go(answer);
    return;
  }
  code(server_, {&answer, now()}, &Connection::write_answer);
  serving_ = false;
  serve_next();
}

void Connection::read(Flow& flow, MessagePacket* packet) {
  if (packet == nullptr) {
    if (!closed_) on_flight();
    return;
  }
  const Written message{packet, now()};
  if (&flow == &requests_) {
    const bool in_turn = streams_ && !closed_;
    code(server_, message, in_turn ? &Connection::take_turn : &Connection::hand_over);
    return;
  }
  code(client_, message, &Connection::take_answer);
}

/// Only now nothing is left to do for a request: a connection may be closed once that is so for
/// all.
void Connection::take_answer(const Written& answer) {
  if (!closed_ && --unanswered_ == 0) {
    idle_since_ = now();
    client_.queue().cancel(silence_);
    manager_.answered(*this);
  }
  hand_over(answer);
}

void Connection::hand_over(const Written& message) {
  message.packet->arrive(*message.packet);
  let_go(*message.packet);
}

// ---- what messages cost the processors of both ends ---------------------------------------------

/// A message is written or read there, and then goes on. What that takes a workload's clients is
/// left out.
void Connection::code(const Endpoint& at, const Written& message, Step then) {
  const bool takes_time = !closed_ && settings_.coding && at.node() != nullptr;
  const double size = static_cast<double>(message.packet->size);
  const Duration work = takes_time ? from_seconds(size / *settings_.coding) : Duration::zero();
  if (work == Duration::zero()) {
    (this->*then)(message);
    return;
  }
  codings_.push_back({*this, at.machine(), message, then});
  Coding& coding = codings_.back();
  coding.job = coding.machine.compute(work, on_coded, &coding);
}

void Connection::on_coded(void* target, std::uint64_t) {
  const Coding coding = *static_cast<Coding*>(target);
  Connection& self = coding.connection;
  const TransportRef alive(&self);
  self.codings_.remove_if([target](const Coding& each) { return &each == target; });
  (self.*coding.then)(coding.message);
}

// ---- streams: one handler for all requests ------------------------------------------------------

void Connection::take_turn(const Written& request) {
  in_turn_.push(request);
  serve_next();
}

/// Whoever is served may be answered at once and come here again; then this loop goes on, not
/// another.
void Connection::serve_next() {
  if (std::exchange(handing_over_, true)) return;
  while (!serving_ && !in_turn_.empty()) {
    serving_ = true;
    hand_over(in_turn_.pop());
  }
  handing_over_ = false;
}

// ---- its end ------------------------------------------------------------------------------------

void Connection::watch() {
  watched_since_ = now();
  silence_ = client_.queue().timeout(patience_, on_silence, this);
}

/// An answer is overdue. With HTTP/1.1 it could come later, and be taken for that to the next
/// request: such a connection is closed. One for all requests is closed only if the server has not
/// let hear anything: whoever is only slow would get all of them again.
void Connection::on_silence(void* connection, std::uint64_t) {
  auto& self = *static_cast<Connection*>(connection);
  const bool shared = self.settings_.protocol != Protocol::http_1_1;
  if (shared && self.requests_.heard() > self.watched_since_) {
    self.watch();
  } else {
    self.manager_.broken(self);
  }
}

std::vector<Written> Connection::close() {
  closed_ = true;
  ++client_.connections().closed;
  if (Node* const node = server_.node()) node->hung_up(number_);
  client_.queue().cancel(silence_);
  servers_machine_.cancel(signature_);
  for (const Written& answer : answers_.close()) {
    if (answer.packet != nullptr) let_go(*answer.packet);
  }
  std::vector<Written> requests = requests_.close();
  std::erase_if(requests, [](const Written& written) { return written.packet == nullptr; });
  for (const Coding& coding : codings_) {
    coding.machine.cancel(coding.job);
    if (coding.then == &Connection::write_request) {
      requests.push_back(coding.message);
    } else {
      let_go(*coding.message.packet);
    }
  }
  codings_.clear();
  while (!in_turn_.empty()) let_go(*in_turn_.pop().packet);
  requests.insert(requests.end(), early_.begin(), early_.end());
  early_.clear();
  return requests;
}

}  // namespace faultline
