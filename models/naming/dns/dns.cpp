#include "models/naming/dns/dns.hpp"

#include <algorithm>

#include "models/naming/dead_address.hpp"

namespace faultline::dns {

Dns::Dns(Context& context, const Parameters& parameters)
    : ModelNode(context),
      parameters_(parameters),
      refers_(context.service().upstreams.front().resolver != nullptr) {
  const std::vector<Upstream>& behind = context.service().upstreams;
  if (parameters.recursive) {
    // By its own settings: those of the name are for clients.
    Upstream next = behind.front();
    next.resolver = &parameters.resolver;
    others_.emplace(context.endpoint(), next, context.number());
  } else {
    records_.emplace(behind, Records::Settings{parameters.answers, parameters.weights,
                                               parameters.check, parameters.fails_open});
  }
}

void Dns::start() {
  if (!records_ || !parameters_.check.every) return;
  for (std::size_t server = 0; server < records_->servers().size(); ++server) {
    const auto heard = [this, server](std::optional<bool> wants_requests) {
      checked(server, wants_requests);
    };
    spawn(keep_checking(context_, records_->servers()[server], parameters_.check, heard));
  }
}

void Dns::checked(std::size_t server, std::optional<bool> wants_requests) {
  if (!records_->checked(server, wants_requests == true)) return;
  emit(records_->alive(server) ? address_returned : address_withdrawn, server);
}

Task<Addresses> Dns::look_up(EndpointId from) {
  co_await compute(parameters_.work.sample_duration(random()));
  Addresses answer;
  if (others_) {
    answer = co_await ask_others();
  } else {
    answer = from_records(from);
  }
  if (answer.of == Addresses::Of::servers && answer.count == 0) emit(negative_answer);
  co_return answer;
}

Obstacle Dns::obstacle(const Inquiry& inquiry) const {
  if (!records_) return {};
  const auto server = naming::dead_address_in(records_->servers(), inquiry);
  if (!server) return {};
  Obstacle found{&naming::stale_record, "check_every", R"("1s")", inquiry.asked};
  found.behind = context_.endpoint().id();
  if (records_->alive(*server)) return found;
  // The address has been withdrawn, and the client has it from a cache.
  found.setting = parameters_.client.least_ttl > parameters_.ttl ? "client_min_ttl" : "ttl";
  found.remedy = "x0.1";
  return found;
}

Addresses Dns::from_records(EndpointId from) {
  const World& world = context_.endpoint().world();
  const auto distance = [&](EndpointId server) {
    return world.distance(world.endpoint(from).host(), world.endpoint(server).host());
  };
  Addresses answer = records_->answer(turn_++, distance, random());
  if (naming::has_dead_address(answer, world)) emit(dead_address);
  answer.ttl = answer.count > 0 ? parameters_.ttl : parameters_.negative_ttl;
  if (refers_ && answer.count > 0) answer.of = Addresses::Of::name_servers;
  return answer;
}

Task<Addresses> Dns::ask_others() {
  std::optional<Addresses> found = others_->kept();
  emit(found ? lookup_hit : lookup_miss);
  if (!found) found = co_await others_->ask();
  if (found->stale) emit(stale_answer);
  if (found->of == Addresses::Of::nobody) emit(lookup_failed);
  // What it has heard once it hands on many times: not everybody begins with the same server.
  if (found->count > 0) {
    const auto first = found->all.begin();
    std::rotate(first, first + turn_++ % found->count, first + found->count);
  }
  co_return *found;
}

}  // namespace faultline::dns
