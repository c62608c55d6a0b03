#!/bin/bash
# Tests tools/lessons on a small lesson whose numbers can be worked out by hand.
#
#   tests/lessons.sh FAULTLINE       FAULTLINE: the program
set -uo pipefail
program=$(readlink -f "${1:?usage: tests/lessons.sh FAULTLINE}")
tests=$(readlink -f "$(dirname "$0")")
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
cd "$work" || exit 2

# shellcheck source=tests/asking.sh
source "$tests/asking.sh"
faultline=$tests/../tools/lessons  # what `expect` runs

# The wrapper counts simulations.
printf '#!/bin/bash\necho >> "%s/runs"\nexec "%s" "$@"\n' "$work" "$program" > counted
chmod +x counted

mkdir lesson
cat > lesson/small.json <<'END'
{
  "duration": "2s",
  "topology": {"regions": {"here": 1}, "within": {"latency": "5ms"}},
  "services": {"store": {"model": "quorum", "replicas": 1, "read_quorum": 1, "write_quorum": 1}},
  "workloads": {"clients": {"target": "store", "arrivals": {"poisson": "100/s"}}},
  "expect": [{"metric": "latency.p50", "of": "clients", "below": "11ms"}]
}
END
cat > wanted <<'END'
Prose stays.

<!-- lessons small.json
rows: clients | clients /topology/within/latency=20ms | -
columns: {latency.p50 of $1: .0 ms} | {availability of $1, all: %} | - | {linearizable of store}
-->

| link | p50 | availability | note | linearizable |
| --- | ---: | --- | --- | --- |
| 5 ms | 10 ms | 100 % | | holds |
| 20 ms | 40 ms | 100 % | far | holds |
| in theory | 2 x link | | | |

<!-- lessons
columns: small.json
rows: {duration * 10000}/s | {1 / 3: .2 s} | {1 / 4000: %} | {3999 / 4000: .3 %} | {9999 / 10000: %}
rows: {leader_changes of store: or none} | {1 / 30: ms}
-->
| | |
| --- | --- |
| a | 20,000/s |
| b | 0.33 s |
| c | 0.03 % |
| d | 99.975 % |
| e | 99.99 % |
| f | none |
| g | 33.3 ms |
END
sed -E -e 's/[14]0 ms \| 100 %/9 % | 9/' -e 's/\| holds/| 9/' \
  -e 's/^(\| [a-g] \|).*/\1 9 |/' wanted > stale

cp stale lesson/README.md
expect 1 --check --program counted lesson
says 'lesson/README.md:3: "9 %" is now "10 ms", and 5 more'
says '2 of 2 generated parts out of date'
cmp -s stale lesson/README.md || complain "--check has changed the lesson"
[[ $(wc -l < runs) == 2 ]] || complain "$(wc -l < runs) simulations for 2 distinct runs"

expect 0 --program counted lesson
diff wanted lesson/README.md || complain "the tables are not as wanted"
expect 0 --check --program counted lesson/README.md
expect 1 --check --program counted lesson
says 'lesson/README.md: the lesson has no diagram'
says 'lesson/README.md: the lesson has no chart'

# refuses EDIT MESSAGE: the stale lesson, changed by sed, is an error and stays as it is.
refuses() {
  sed "$1" stale | tee broken > lesson/README.md
  expect 2 --program counted lesson
  warns "$2"
  cmp -s broken lesson/README.md || complain "$1: the lesson was changed"
}
refuses 's/latency.p50/latency.p51/' 'README.md:3: lesson/small.json: the result has no'
refuses 's/, all/, later/' 'has no "availability of clients, later"'
refuses 's/: or none//' 'has no value in this run'
refuses 's/0 ms}/0 miles}/' 'has no "latency.p50 of clients: .0 miles"'
refuses '/in theory/d' 'a header and 3 rows'
refuses 's/within.latency/within\/delay/' 'delay'

exit $((problems > 0))
