#!/bin/bash
# The exit status of each command that the README, --help and the manual of the frozen release show.
# Prints what is wrong, and fails if anything is.
#
#   tests/release/examples.sh PROGRAM [--quick]
#
# The words after "--" are no part of a command. --quick adds them, to shorten its runs. It also
# draws no reports, and skips the slow commands.
set -uo pipefail
faultline=$(readlink -f "${1:?usage: tests/release/examples.sh PROGRAM [--quick]}")
mode=${2:-}
here=$(readlink -f "$(dirname "$0")")
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
cd "$work" || exit 2
# shellcheck source=tests/support/asking.sh
source "$here/../support/asking.sh"

export BROWSER=true TMPDIR=$work
if [[ $mode == --quick ]]; then
  export FAULTLINE_REPORT=$work/nothing.mjs
  touch "$FAULTLINE_REPORT"
fi
ln -s "$here/../../scenarios" .
cp "$here/../../docs/examples/import/traces.json.gz" traces.jsonl.gz
cp "$here/shop.yaml" deployment.yaml
cp "$here"/{review,study,tenants,regional,operated}.json .
tar -xf "$here"/*/examples.tar.xz || exit 2

# example STATUS WORDS... [-- WORDS...]
example() {
  local word words=()
  for word; do
    if [[ $word != -- ]]; then words+=("$word"); elif [[ $mode != --quick ]]; then break; fi
  done
  expect "${words[@]}"
}
slow() { [[ $mode == --quick ]] || expect "$@"; }

# serves WORDS...: the lab prints its address, and exits with 0 when it is stopped.
serves() {
  : > out
  "$faultline" "$@" > out 2> err &
  until grep -qF http:// out || ! kill -0 $! 2> /dev/null; do sleep 0.05; done
  kill $! 2> /dev/null
  wait $! || complain "faultline $*: exit status $?; $(head -c 300 err)"
  says http://
}

light=(--load 20/s)

# ---- the README, and --help ----------------------------------------------------------------------
example 0 run postgres --load 2000/s --crash leader -- --duration 12s
serves lab
example 0 run quorum --set N=5 --set R=2 --set W=4 --crash 2 -- "${light[@]}"
example 0 compare quorum:cp quorum:ap --regions 3 --partition minority -- "${light[@]}"
example 0 compare etcd:nodes=3 etcd:nodes=5 --load 100/s --under crash=2
example 0 plot quorum:ap --x R=1..3 --series W=1..3 --y stale_reads -- --duration 1s
example 0 run cassandra:QUORUM --clock-skew 100ms --load 200/s
example 0 run mongodb --shards 4 --set partitioner=range --keys sequential -- "${light[@]}"
example 0 run mongodb:w:1 --partition minority@20s+1m -- "${light[@]}"
example 0 run postgres:read_from=followers,lag=1s --pattern read-your-writes -- "${light[@]}"
slow 0 run scenarios/cap/quorum-cp.json --precision 2% -j 2
example 0 run scenarios/cap/quorum-cp.json --set /duration=30s --open
example 0 compare postgres postgres:synchronous --set lag=100ms --crash leader -- "${light[@]}"
example 0 compare raft:nodes=4 raft:nodes=5 --crash 2 --load 200/s
slow 0 compare postgres cassandra --under crash=leader --under regions=3
slow 0 plot cassandra:ONE cassandra:QUORUM --x load=1000/s,5000/s --y p99
slow 0 plot mongodb --shards 4 --skew 1.2 --x shard --y load
slow 0 plot postgres mongodb etcd --crash leader --y availability
slow 0 plot quorum:ap --x R=1..3 --series W=1..3 --y stale_reads --out stale.pdf
slow 0 plot quorum:cp quorum:ap --regions 3 --cdf latency
example 0 cap mongodb -- --seeds 1 --for 5s
slow 0 cap cassandra:QUORUM cassandra:LOCAL_QUORUM --regions 3
example 0 capacity scenarios/scalability/one-server.json --where "latency.p99 < 20ms" \
  -- --duration 10s --trials 2
example 0 explain scenarios/microservice/retry-storm.json -j 2 --open -- --max-runs 2
slow 0 resilience scenarios/designs/url-shortener/pastebin.json -j 2 --open
example 0 hunt scenarios/replication/failover.json --check linearizable -j 2 -- --seeds 2
slow 1 frontier scenarios/cap/quorum-ap.json --vary /services/store/read_quorum=1..3 \
  --where "stale_reads < 0.1%" --minimize latency.mean
example 0 draw scenarios/request_path/all-the-way.json --open
example 0 placement consistent maglev --nodes 5 --virtual-nodes 100
slow 0 validate scenarios/*/*.json
example 0 models etcd
example 0 models quorum
example 0 schema
example 0 completion bash
example 0 man
example 0 init postgres
example 0 init mine.py
example 0 init postgres --load 2000/s --crash leader --out mine.json
rm mine.json
example 0 import traces.jsonl.gz deployment.yaml --out mine.json
serves lab postgres --crash leader
serves lab scenarios/cap/quorum-cp.json --port 0 --no-open  # for 8080, which may be in use

example 0 sweep scenarios/cap/quorum-ap.json --vary /services/store/read_quorum=1..3 \
  --trials 10 -j 2 --out sweep \
  -- "${light[@]}" --duration 6s --set '/faults=[]' --set '/expect=[]'
example 0 query sweep "SELECT point, value, low, high FROM estimates \
  WHERE metric = 'latency.p99' AND phase = 'all' ORDER BY value"
example 0 reproduce sweep --run 17
example 0 sweep-task sweep 17
seq 30 > sweep/tasks/pending  # as an executor writes it
example 0 sweep-worker sweep --share 3/16
example 0 sweep-collect sweep

expect 0 run etcd --crash leader "${light[@]}" --out result --no-report
example 0 report result --format pdf --chart availability
example 0 reproduce result
example 0 export result/history.jsonl --format edn --out history.edn
cp "$here/../../docs/examples/stale-read.edn" history.edn
example 1 check history.edn --model cas-register --initial 0

slow 0 run app+kafka+worker+postgres --change load=5x@10s+10s
slow 0 compare app+postgres app+redis+postgres
example 0 compare lb:round_robin+app lb:least_connections+app --slow app/0 -- "${light[@]}"
example 0 init cdn+alb+app+memcached+dynamodb
slow 0 lessons
example 0 lessons thundering herd
slow 0 lessons can a failover lose data
slow 0 "what happens when a popular key expires?"
example 0 run cache/write-back
slow 0 run cache/write-back --load 2x
slow 0 compare cap/quorum-cp cap/quorum-ap --out comparison --open
slow 0 compare cap/quorum-cp cap/quorum-ap --trials 20 -j 2
serves lab cache/write-back

# ---- docs/start ----------------------------------------------------------------------------------
slow 0 cap etcd cassandra:ONE --seeds 1
example 0 lessons week 1
slow 0 lessons --cards cards.txt
slow 0 plot cache/write-back
example 0 run raft --crash leader -- "${light[@]}"
example 0 models
slow 0 compare quorum:cp quorum:ap --regions 3 --partition no-majority
example 0 validate docs/tutorial/*.json
for step in 01-server 02-load 03-balancer 04-pool 05-cache 06-replica 08-deploy; do
  slow 0 run "docs/tutorial/$step.json"
done
slow 0 compare docs/tutorial/07-{cp,ap}.json
slow 0 resilience docs/tutorial/09-nines.json
slow 0 run docs/tutorial/10-bill.json --verbose
timeouts=(--set api.pool_timeout=250ms --set api.timeout=500ms --set api.cache_timeout=100ms)
slow 0 resilience docs/tutorial/10-bill.json "${timeouts[@]}"
slow 0 explain docs/tutorial/04-pool.json -j 2
slow 0 capacity docs/tutorial/10-bill.json -j 2
slow 0 run docs/tutorial/06-replica.json --trials 20 -j 2
example 0 models application

# ---- docs/guides ---------------------------------------------------------------------------------
# runs WORDS...: a command that succeeds. --quick only validates its scenarios and options.
runs() { if [[ $mode == --quick ]]; then expect 0 validate "${@:2}"; else expect 0 "$@"; fi; }

runs run docs/examples/catalog.json
runs run docs/examples/catalog.json --crash cache@10s+10s --set api.pool_size=15
runs run docs/examples/catalog.json --crash cache@10s+10s "${timeouts[@]}"
slow 0 capacity docs/first-bill.json --where "latency.p99 < 10ms"
slow 0 resilience docs/first-bill.json
slow 0 run docs/first-bill.json --verbose
runs run cassandra:QUORUM --crash 2@10s+10s --duration 25s --load 500/s
slow 0 explain cassandra:QUORUM --crash 2@10s+10s --duration 25s --load 500/s
slow 0 plot quorum:cp quorum:ap --regions 3 --partition minority --y availability,stale_reads \
  --series side
slow 0 plot postgres mongodb cassandra --pattern ycsb-a --x throughput --y p99
slow 0 plot mongodb:w:1 --load 60/s --partition minority@10s+30s --duration 60s --show operations
slow 0 plot quorum:ap,N=5 --regions 5 --keys 100 --y fresh_reads --series R=1..3
slow 0 plot raft --nodes 5 --partition minority@3s+4s --crash leader@10s+3s --duration 16s \
  --show roles
slow 0 plot raft:election_timeout_min=150ms,heartbeat=75ms --nodes 5 --crash leader \
  --cdf election_time --series election_timeout_max=151ms,175ms,300ms
slow 0 plot quorum:ap --regions 3 --show stale_read
slow 0 plot cassandra:{ONE,QUORUM,ALL} --regions 3 --cdf read_latency,write_latency
slow 0 plot mysql --writes 100% --change load=10x@10s+5s --y goodput,lag
slow 0 plot mongodb --shards 8 --x shard --series keys=uniform,zipf
slow 0 plot mongodb --shards 4 --change shards=5 --keys uniform --x partitioner=modulo,consistent \
  --y keys_moved
slow 0 plot mongodb --x shards=1,2,4,8 --series keys=uniform,hot --y capacity --load 5000/s \
  --duration 5s
slow 0 plot cache --x entries=100,300,1000 --series eviction=lru,lfu,fifo --y hit_ratio
slow 0 plot app+kafka+worker+postgres --change load=5x@10s+10s --x time --y backlog
slow 0 plot lb+app --series lb.retries=0,3 --change load=4x@10s+5s --y goodput
slow 0 plot lb+app+redis+postgres --x app.nodes=2..6 --y capacity
slow 0 plot app:nodes=1,cores=1,work=2ms --x load=50/s,250/s,350/s,425/s,475/s --y p99 --against cpu
slow 0 plot app:nodes=1,threads=16 --x load=500/s,900/s,1200/s,2000/s --series queue=10,5000 \
  --duration 10s --y goodput
slow 0 plot quorum:ap --regions 3 --keys 100 --x R=1..3 --series W=1..3 --y stale_reads
slow 0 plot postgres:async postgres:sync --load 400/s --crash leader --x lag=100ms,500ms,1s \
  --y lost_writes
slow 0 compare cassandra:ONE cassandra:QUORUM --keys 10 --duration 5s --trials 10 --verbose
slow 0 sweep cassandra:W=1 --vary R=1..3 --keys 10 --duration 5s --trials 5 --out quorums
slow 0 frontier cassandra:W=1 --vary R=1..3 --keys 10 --duration 5s \
  --where "stale_reads < 0.02%" --minimize latency.mean
slow 0 cap etcd cassandra:ONE redis --seeds 1
slow 0 cap mongodb --variants
runs run mongodb --crash leader
runs run mongodb --pause leader@10s+3s
slow 1 hunt redis --out redis-broken.json
slow 1 run redis-broken.json
slow 0 hunt etcd --load 200/s --seeds 10 --faults crash,clock,lost_disk --check monotonic_reads
example 1 check docs/examples/stale-read.edn --initial 0
slow 0 import traces.jsonl.gz --out imported/mine.json
slow 0 capacity imported/mine.json --trials 1
runs run kafka --load 3000/s --set billing.concurrency=2
runs run kafka --load 1000/s --crash billing/0 --set billing.idempotent=true
runs run docs/examples/balancer.json
runs run scenarios/microservice/fan-out.json
slow 1 run scenarios/microservice/retry-storm.json --set gateway.retry_budget=0.1
runs compare quorum:ap quorum:ap,R=2 quorum:ap,R=2,W=2 --regions 3
runs run postgres:synchronous --set read_from=followers --set lag=100ms \
  --pattern read-your-writes:50ms
runs run cockroachdb --slow follower --load 300/s
example 0 validate review.json
slow 1 compare review.json --out review
slow 1 compare review --y p99,recovery_time --by region
slow 0 "will more shards fix a hot key?"
example 0 models cassandra
rm mine.json
example 0 init cdn+alb+app+memcached+dynamodb --out mine.json
runs run mine.json
example 0 init postgres:default --out default.json
runs compare postgres mysql
runs compare nginx haproxy
runs compare postgres postgres:ttl=20 --crash leader
runs run docs/examples/leader-crash.json
example 0 init url-shortener --out shortener.json
runs run mongodb --shards 4 --keys hot
runs run mongodb --shards 4 --crash db.1/primary
runs run mongodb --shards 4 --change shards=6
runs run cassandra --nodes 6 --regions 3 --load 2000/s --writes 10%
runs run docs/first-bill.json --load 100/s --crash zone
runs compare postgres postgres:synchronous --regions 3 --load 200/s --set lag=100ms \
  --set clients.client=failover --crash region
runs compare raft:regions=2 raft:regions=3 --load 200/s --crash region

# ---- docs/reference ------------------------------------------------------------------------------
runs run kafka:acks=1 --load 100/s --pause leader@10s+20s
runs compare postgres cockroachdb --pattern lost-update
runs compare postgres:repeatable_read mysql:repeatable_read --pattern write-skew
runs compare mongodb:w=1 mongodb:w=majority --partition minority
slow 0 run etcd --trace-window 1.5s..2s --out window
slow 0 plot mongodb etcd --partition minority --y read_availability,write_availability --series side
slow 0 plot postgres mongodb --crash leader --load 50/s --cdf outage
example 0 plot result --y availability,p99 --out stored.csv
slow 0 cap kafka kafka:acks=1
slow 0 sweep quorum --vary crash=0..2 --vary load=500,2k --out crashes
slow 0 compare postgres:nodes=2 postgres:nodes=3 --resilience
example 0 check result/history.jsonl --level all
slow 0 hunt postgres --check convergence
slow 0 compare postgres cockroachdb cassandra:LOCAL_QUORUM --regions 3 --load 100/s \
  --under partition=minority --under crash=region
slow 1 compare review.json --out review.md
slow 1 compare review.json --y p99,recovery_time --by region,endpoint  # it sells nothing
slow 1 compare review --y p50,lag --out latency.md
example 0 validate study.json
slow 0 run study.json --design sync --condition "leader crashes" --open
runs compare etcd:nodes=3 etcd:nodes=5
runs run postgres:read_from=followers --pattern monotonic-reads
runs run cockroachdb --change shards=48 --set data_size=1TB
runs compare cockroachdb cockroachdb:partitioner=geographic --regions 3 --set away=10% --load 200/s
runs compare mongodb:shards=1 mongodb:shards=4 --pattern transfer
slow 0 plot app+redis+postgres --x ttl=1s,10s,100s --y stale_reads,hit_ratio
slow 0 plot postgres --x load=1000/s,10000/s,20000/s --y p50+p99 --legend typical,slow
slow 0 plot postgres etcd --x load=1000/s,10000/s,20000/s --y p99 --against cpu
slow 0 plot postgres:async postgres:sync --y lost_writes
slow 0 "Kafka or RabbitMQ?"
slow 1 run scenarios/cap/quorum-ap.json --set R=3 --set duration=30s
runs run cockroachdb --change nodes=5
runs run etcd --nodes 5 --change nodes=4
runs run postgres --change leader=db/1
runs run postgres:failover=none --regions 2 --crash region@10s+60s --change leader=us-west-2@30s
runs run etcd --crash db/1@5s+60s --change nodes=3@20s
runs run operated.json
runs run tenants.json
runs run regional.json
slow 0 compare regional.json --y "p99 of pay in eu-west-1" --y "cpu of db"

(( problems == 0 )) || exit 1
echo "release examples: no problems"
