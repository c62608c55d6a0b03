#!/bin/bash
# The commands whose output the fixtures hold. make.sh runs them with the program of a release, and
# release.sh with today's. To be sourced after asking.sh, with this folder in "here".

search=(--vary "/services/store/read_quorum=1,2" --trials 2 --max-trials 2
        --minimise /services/store/read_quorum)

# import_traces FOLDER WORDS...: imports the traces of FOLDER/design into FOLDER/imported.
import_traces() {
  expect 0 import "$1/design/otlp.json" shop.yaml --out "$1/imported/shop.json" "${@:2}"
}

# answer_guess OVERLAY POINTER VALUE: as a user does, in the line that the import left for it.
answer_guess() {
  sed -i -E "s|// *(\"$2\":) [^,]*|\1 $3|" "$1"
  grep -qE "^ *\"$2\": $3," "$1" || complain "$1 has no line for $2"
}

# plot_stored FROM TO: plots the results in FROM, without new runs, into CSV files in TO.
plot_stored() {
  local metric
  mkdir "$2"
  expect 0 plot "$1/what-if" --y availability --out "$2/time.csv"
  expect 0 plot "$1/what-if" --cdf read_latency,write_latency --out "$2/cdf.csv"
  expect 0 plot "$1/versus" --y availability --series region --out "$2/regions.csv"
  expect 0 plot "$1/cluster" --x shard --y load --out "$2/shards.csv"
  expect 0 plot "$1/cluster" --x node --out "$2/nodes.csv"
  expect 0 plot "$1/sweep" --x read_quorum --y p99 --phase during --of clients --out "$2/sweep.csv"
  for metric in capacity cost; do
    expect 0 plot "$1/design" --y "$metric" --out "$2/$metric.csv"
  done
  for metric in imbalance keys_moved moved_bytes; do
    expect 0 plot "$1/cluster" --x scenario --y "$metric" --out "$2/$metric.csv"
  done
  for metric in diverged_keys leaders; do
    expect 0 plot "$1/what-if" --y "$metric" --out "$2/$metric.csv"
  done
  for metric in p50,p90,p99,p999,max,latency,read_p99,write_p50 availability,write_availability \
                outage,recovery_time leader_changes stale_reads lost_writes,lost_updates lag \
                goodput cpu messages_per_operation staleness.time_max; do
    expect 0 plot "$1/versus" --x scenario --y "$metric" --out "$2/${metric%%,*}.csv"
  done
}

# hunt_with KINDS FILE: the store has stale reads anyway, and nothing is shrunk, so FILE keeps the
# whole schedule of the seed.
hunt_with() {
  expect 1 hunt quorum:ap --regions 3 --keys 1 --load 50/s --duration 6s --faults "$1" --seed 3 \
    --max-shrink-runs 0 --out "$2"
}

# study_rows FOLDER TO: other rows of the study in FOLDER, without new runs. It misses an objective.
study_rows() { expect 1 compare "$1/study" --y p50,recovery_time --by region --out "$2"; }

# write_results FOLDER SWEPT: SWEPT is the path of a copy of store.json, for the sweeps.
write_results() {
  local to=$1 swept=$2 task format
  cp "${here:?}"/{store,web,shop,server,pool,single,cluster,driver}.json "$here/shop.yaml" .
  cp "$here"/{objectives,tenants,regional}.json .
  sed 's/"name": "store"/"name": "strict"/
       s/"read_quorum": 1/"read_quorum": 3, "write_versions": "quorum"/' store.json > strict.json
  expect 0 schema
  mv out "$to/schema.json"
  expect 0 run store.json --out "$to/run" --no-report
  expect 0 run web.json --out "$to/web" --no-report
  expect 0 run store.json --json
  mv out "$to/printed.json"
  expect 1 check "$to/run/history.jsonl" --json
  mv out "$to/verdict.json"
  expect 0 run store.json --trials 2 --out "$to/trials" --no-report
  expect 0 compare store.json strict.json --trials 2 --out "$to/comparison" --no-report

  local sweep=("$swept" --vary "/services/store/read_quorum=1..3" --trials 2 --no-report)
  expect 0 sweep "${sweep[@]}" --out "$to/sweep"
  # Point 1 is done, point 2 has one run in the tables, point 3 one that is not collected.
  expect 0 sweep "${sweep[@]}" --out "$to/interrupted" --no-run
  for task in 1 2 3; do expect 0 sweep-task "$to/interrupted" "$task"; done
  expect 0 sweep-collect "$to/interrupted"
  expect 0 sweep-task "$to/interrupted" 5
  expect 0 frontier "$swept" "${search[@]}" --where "availability > 10%" --out "$to/frontier"

  expect 0 run shop.json --out "$to/design" --trace
  expect 0 capacity server.json --where "latency.p99 < 200ms" --trials 2 --out "$to/capacity"
  expect 0 run store.json --set /exact_operations=50 --out "$to/large" --no-report

  expect 0 explain pool.json --max-runs 8 --out "$to/explanation"
  expect 0 resilience single.json --out "$to/resilience"
  sed 's/"single"/"pair"/; s/"nodes": 1/"nodes": 2/' single.json > pair.json
  expect 0 compare single.json pair.json --resilience --json
  mv out "$to/nines.json"
  expect 0 run web.json --stream --set '/faults=[{"at": "1s", "crash": "app/0"}]'
  mv out "$to/web.stream"
  expect 0 run web.json --trace-window 1.5s..1.6s --out "$to/window"
  expect 0 run pool.json --out "$to/changed" --no-report --no-history --set '/changes=[
    {"at": "1s", "set": {"/services/api/threads": 8}},
    {"at": "2s", "deploy": "api", "startup_time": "200ms", "drain": "200ms"}]'
  FAULTLINE_PROGRESS=json expect 0 run server.json --json
  grep '^{' err > "$to/progress.jsonl"
  node "$here/lab.mjs" "${faultline:?}" single.json > "$to/lab.json" || complain "the lab failed"
  mkdir "$to/imported"
  import_traces "$to" --no-report
  answer_guess "$to/imported/shop.overlay.json" /services/api/threads 37
  import_traces "$to"

  expect 0 cap etcd --seeds 1 --for 5s --out "$to/cap"
  expect 0 run cluster.json --mechanisms --out "$to/cluster" --no-report \
    --set /topology/host/cores=1 --set /workloads/app/arrivals/poisson=200/s  # so that some queue
  # With cheaper writes, the busiest resource is the apply thread, which has the key "pool".
  expect 0 run driver.json --set /services/db/write_work=50us --out "$to/driver" --no-report
  cp -r "$to/run" slides
  for format in png pdf; do expect 0 report slides --format "$format"; done
  find slides -name '*.png' -o -name '*.pdf' | sort > "$to/slides.txt"

  local kind words line=0 light=(--load 10/s --duration 8s --keys 3)
  mkdir "$to"/{questions,charts,hunts}
  while read -ra words; do
    expect 0 init "${words[@]}" --out "$to/questions/$((++line)).json"
  done < "$here/questions.txt"
  rm "$to/questions/.faultline-schema.json"
  expect 0 run leader_follower:ap --crash leader@3s+3s "${light[@]}" --out "$to/what-if"
  expect 0 compare leader_follower:{cp,ap} --regions 3 --partition minority@3s+3s "${light[@]}" \
    --out "$to/versus"
  expect 0 run queue --load 20/s --duration 10s --pause worker@3s+4s --out backlog
  mv backlog/findings.json "$to/backlog.json"  # a finding about lag names its metric
  plot_stored "$to" "$to/plots"
  expect 0 plot quorum:ap --x R=1..3 --series N=2,3 --skip-invalid --y stale_reads --trials 2 \
    "${light[@]}" --out "$to/charts/grid.csv"
  for format in svg json png pdf; do
    expect 0 plot "$to/what-if" --y p99 --log y --title Frozen --size 4:3 --out "chart.$format"
    [[ -s chart.$format ]] || complain "plot writes no .$format"
  done
  for kind in power_loss restart delay duplicate crash,retry; do
    hunt_with "$kind" "$to/hunts/${kind#*,}.json"
  done

  expect 1 hunt quorum:ap --check linearizable --regions 3 --keys 1 --load 50/s --duration 6s \
    --seed 3 --max-shrink-runs 0 --json --out hunted.json
  mv out "$to/hunt.json"
  expect 0 compare quorum:{cp,ap} --regions 3 --pattern read-your-writes "${light[@]}" --json
  mv out "$to/patterns.json"
  expect 0 plot quorum:ap "${light[@]}" --y fresh_reads --out "$to/charts/fresh_reads.csv"
  node "$here/compare.mjs" starters "$faultline" > "$to/starters.txt" || complain "init failed"

  expect 0 run lb+app+redis+postgres --crash redis@3s+3s "${light[@]}" --out "$to/chain" --no-report

  local brief=(--duration 4s --no-report --no-history)
  expect 0 compare postgres:{repeatable_read,serializable} --pattern write-skew "${brief[@]}" \
    --out "$to/isolation"
  expect 0 run postgres:read_from=followers,lag=100ms --pattern monotonic-reads --load 50/s \
    --keys 3 "${brief[@]}" --out "$to/monotonic"
  expect 0 run cassandra --pattern deletes --load 20/s "${brief[@]}" --out "$to/tombstones"
  expect 0 run redis --pattern lock:500ms --keys 3 "${brief[@]}" --out "$to/lock"
  expect 0 run lb+app+postgres --change app.nodes=4@2s --load 20/s "${brief[@]}" --out "$to/resized"
  expect 0 sweep "$swept" --vary R=1,2 --trials 1 --no-report --out "$to/named"
  expect 0 plot cache/write-back --out "$to/charts/lesson.csv"

  expect 1 compare objectives.json --out "$to/study"
  study_rows "$to" "$to/rows.csv"
  expect 0 run cockroachdb --slow follower@2s+2s --load 100/s "${brief[@]}" --out "$to/paths"
  expect 0 run mongodb --shards 2 --change shards=3@1s --set data_size=1GB --load 20/s \
    "${brief[@]}" --out "$to/resharded"
  expect 0 run cockroachdb:partitioner=geographic --regions 3 --set away=10% --load 20/s \
    "${brief[@]}" --out "$to/geographic"
  expect 0 plot postgres --x load=10/s,20/s --y p50+p99 --duration 4s --out "$to/charts/panel.csv"

  expect 0 run tenants.json --set changes.0.at=1s --set data_size=1MB --load 50/s "${brief[@]}" \
    --out "$to/tenants"
  expect 0 run regional.json --load 15/s "${brief[@]}" --out "$to/regional"
  expect 0 run postgres --change nodes=4@1s --change leader=db/1@3s --set data_size=1MB \
    --load 20/s --duration 8s --no-report --no-history --out "$to/operated"

  (cd "$to" && find . -name '*.html' -o -name '*.svg' -o -name '*.vl.json') | sort > drawn.txt
  mv drawn.txt "$to"
}
