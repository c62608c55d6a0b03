#!/bin/bash
# Tests tools/lessons on a small lesson whose numbers can be worked out by hand.
#
#   tests/tools/course/lessons.sh FAULTLINE       FAULTLINE: the program
set -uo pipefail
program=$(readlink -f "${1:?usage: tests/tools/course/lessons.sh FAULTLINE}")
tests=$(readlink -f "$(dirname "$0")/../..")
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
cd "$work" || exit 2

# shellcheck source=tests/support/asking.sh
source "$tests/support/asking.sh"
faultline=$tests/../tools/lessons  # what `expect` runs

# The wrapper counts simulations.
printf '#!/bin/bash\necho >> "%s/runs"\nexec "%s" "$@"\n' "$work" "$program" > counted
chmod +x counted

mkdir lesson .ci
export FAULTLINE_DRAWN=$work/.ci/drawn.json
echo '{}' > "$FAULTLINE_DRAWN"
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
| 5 ms | 10 ms | 100 % | | not violated |
| 20 ms | 40 ms | 100 % | far | not violated |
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
sed -E -e 's/[14]0 ms \| 100 %/9 % | 9/' -e 's/\| not violated/| 9/' \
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

sed 's/latency=20ms/& --slow/' stale > lesson/slow.md
expect 0 --program counted lesson/slow.md
grep -qF '| 5 ms | 10 ms |' lesson/slow.md || complain "a quick case is not filled"
grep -qF '| 20 ms | 9 % |' lesson/slow.md || complain "a slow case runs without --slow"
expect 1 --check --slow --program counted lesson/slow.md
says '"9 %" is now "40 ms"'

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
refuses 's/duration \*/events.0.at */' 'renumbers "events.0.at"'
refuses '/in theory/d' 'a header and 3 rows'
refuses 's/within.latency/within\/delay/' 'delay'

# Grids, time windows, sums and trials. One request takes a round trip, and the host is down for the
# second of the two seconds.
sed 's/"expect": .*/"faults": [{"at": "1s", "crash": "store\/0"}]/' lesson/small.json > crash.json
cat > page.md <<'END'
<!-- lessons lesson/small.json /topology/within/latency=$1ms
rows: 5 | 20
columns: {p50 of clients plus 1: .2 s} | --trials=3 {latency.p50 of clients: .0 ms}
columns: crash.json {max availability of clients: %}
columns: crash.json {mean availability of clients, 1s to 2s: %}
-->
| | | | | |
| - | - | - | - | - |
| near | | | | |
| far | | | | |

````
<!-- lessons an example, not a comment
````
<!-- lessons output placement modulo jump --nodes 4 | ^modulo -->
```
old
text
```
END
expect 0 --program counted page.md
grep -qE '^\| near \| 1.01 s \| 10( ± 0)? ms \| 100 % \| 0 % \|$' page.md || complain "$(< page.md)"
grep -qE '^\| far \| 1.04 s \| 40( ± 0)? ms ' page.md || complain "$(< page.md)"
# From 4 to 5 nodes, hash mod N moves 4/5 of the keys.
tail -n 3 page.md | tr '\n' ';' | grep -qE '^...;modulo.* (79\.9|80\.[01]) %.*;...;$' ||
  complain "the output is not as wanted: $(tail -n 4 page.md)"

# Files, their differences, and first findings.
printf '%s\n' one two > old.txt
printf '%s\n' one three > new.txt
# shellcheck disable=SC2016  # the fences of Markdown
printf '<!-- lessons %s -->\n```\n```\n' 'file old.txt' 'diff old.txt new.txt' \
  'output run lesson/small.json | first 1' > steps.md
expect 0 --program counted steps.md
grep -v '^[<`]' steps.md | tr '\n' ';' | grep -qE '^one;two;-two;\+three;- [^;]*;(  [^;]*;)*$' ||
  complain "$(< steps.md)"
echo four >> new.txt
expect 1 --check --program counted steps.md
says 'steps.md:6: the output has changed'
rm new.txt
expect 2 --program counted steps.md
warns 'there is no file new.txt'

cp wanted lesson/README.md
cat >> lesson/README.md <<'END'

<!-- lessons small.json
rows: /topology/within/latency=20ms | small.json
columns: {latency.p50 of clients: .0 ms} | {latency.p99 of clients: .0 ms}
-->
| link | median | tail |
| --- | --- | --- |
| `20 ms` | | |
| 5 ms | | |

<!-- lessons plot bar 1 "Distance costs time" -->
![Bars](bars.svg)
<!-- lessons plot line 1+2 "Distance costs time" log -->
![Lines](lines.svg)
<!-- lessons chart latency small.json -->
![Latency](latency.svg)
<!-- lessons diagram small.json -->
![Diagram](diagram.svg)
END
rm runs
expect 0 --program counted lesson
[[ $(wc -l < runs) == 2 ]] || complain "pictures and tables do not share their 2 runs"
shows() { grep -qF -- ">$2<" "lesson/$1" || complain "no \"$2\" in $1"; }
shows bars.svg 'Distance costs time'
shows bars.svg median
shows bars.svg '40 ms'
shows lines.svg tail
shows diagram.svg store
bars=$(grep -oE 'd="M0,[0-9.]+h[0-9.]+v' lesson/bars.svg | sed 's/.*h//; s/v//' | xargs)
awk '{ exit !(NF == 2 && sprintf("%.1f", $1 / $2) == "4.0") }' <<< "$bars" ||
  complain "the bars of 40 ms and 10 ms are $bars pixels long"
! grep -E '[0-9]\.[0-9]{4}' lesson/*.svg > /dev/null || complain "coordinates are not rounded"

# Node.js names the modules that it loads. Nothing is drawn until a result changes.
NODE_DEBUG=esm expect 0 --check --program counted lesson
! grep -q report/picture.mjs err || complain "an unchanged picture is drawn again"
sed -i 's/"5ms"/"4ms"/' lesson/small.json
NODE_DEBUG=esm expect 1 --check --program counted lesson
warns report/picture.mjs
says 'lesson/latency.svg has changed'
says 'lesson/bars.svg has changed'
sed -i 's/"4ms"/"5ms"/' lesson/small.json

sed 's/11ms/9ms/' lesson/small.json > lesson/strict.json
rm runs
expect 1 --check --program counted lesson
says 'lesson/strict.json: unmet: latency.p50'
[[ $(wc -l < runs) == 3 ]] || complain "expectations and tables do not share their runs"
rm runs
expect 1 --expectations --program counted lesson
says 'lesson/strict.json: unmet: latency.p50'
[[ $(wc -l < runs) == 2 ]] || complain "--expectations runs more than each scenario once"
mv lesson/strict.json lesson/earlier.json  # the sample is the first scenario with expectations
expect 1 --sample --program counted lesson
says 'lesson/earlier.json: unmet: latency.p50'
rm lesson/earlier.json
expect 0 --sample --program counted lesson
expect 0 --expectations --program counted lesson

echo >> lesson/bars.svg
rm lesson/latency.svg
touch lesson/stray.svg
expect 1 --check --program counted lesson
says 'lesson/bars.svg has changed'
says 'lesson/latency.svg is new'
says 'lesson/stray.svg: no comment generates'
[[ ! -e lesson/latency.svg ]] || complain "--check has written a picture"

# A picture that cannot be drawn does not stop the others.
cp lesson/README.md stale
title=$(seq -s ' ' 9000)
sed -i "s/chart latency/chart speed/; s/Distance costs time\" log/$title\"/" lesson/README.md
expect 2 --program counted lesson
warns 'the report has no chart "speed"; it has '
warns 'over the limit of 40000'
says 'lesson/bars.svg has changed'

refuses 's/plot bar 1/plot bar 3/' 'has no generated metric 3'
refuses 's/plot bar/plot pie/' 'write: plot bar|line'
refuses 's/lines.svg/bars.svg/' 'also generates lesson/bars.svg'
refuses '/Diagram/d' 'an image must follow'

# Claims. Raft guarantees linearizability; with many keys, a quorum of one is merely lucky.
mkdir claims
sed 's/"here": 1/"here": 3/; s/"replicas": 1/"replicas": 3/; s/"expect": .*/"seed": 1/
     s/"target"/"keys": {"count": 100000, "uniform": true}, &/' lesson/small.json > claims/one.json
sed 's/"quorum".*1}/"raft"}/' claims/one.json > claims/raft.json
cat > claims/README.md <<'END'
## Stores
<!-- lessons
rows: one.json | raft.json
columns: {linearizable of store} | {latency.p50 of clients: .0 ms}
differs: model replicas read_quorum write_quorum
-->
| | | |
| - | - | - |
| quorum | | |
| Raft | | |

- `--set /topology/within/latency=20ms`: a round trip takes 40 ms.

<!-- buttons
Slow down the network
  {latency.p50 of clients: .0 ms} is 39 to 41
  {linearizable of store} is not violated
-->
END
expect 0 --program counted claims/README.md
[[ $(grep -cE '^. (quorum . not violated|Raft . guaranteed) ' claims/README.md) == 2 ]] ||
  complain "$(< claims/README.md)"
expect 0 --expectations --program counted claims

echo 'faultline run claims/one.json' >> claims/README.md
expect 1 --check --program counted claims
says 'README.md:1: no command of this section prints its tables'
sed -i '$s/$/ --lesson=shops/' claims/README.md
expect 2 --check --program counted claims
warns 'unknown section "shops"'
sed -i '$s/shops/stores/' claims/README.md

# fails STATUS FILE EDIT: the claims, with one file changed by sed.
fails() {
  sed -i.old "$3" "claims/$2"
  expect "$1" --expectations --program counted claims
  mv "claims/$2.old" "claims/$2"
}
fails 1 raft.json 's/"here": 3/"here": 5/'
says 'README.md:2: the cases differ in model read_quorum replicas topology write_quorum;'
fails 1 README.md 's/latency=20ms/latency=30ms/'
says '"Slow down the network": unmet: {latency.p50 of clients: .0 ms} is 60 ms, not 39 to 41'
fails 1 README.md 's/is not violated/is guaranteed/'
says 'is not violated, not guaranteed'
fails 1 README.md 's/  {latency.p50/  {latency.p99/'
says "the lab's table does not show {latency.p99"
fails 2 README.md 's/^Slow down/Another | &/'
warns '2 buttons for 1'
fails 2 README.md 's/ is 39/ 39/'
warns 'write {METRIC} is TEXT'

expect 0 --seeds 3,4 --program counted claims
expect 2 --seeds 3,x --program counted claims
warns '--seeds takes whole numbers'
# An exact count of Poisson arrivals holds only for the seed that gave it.
count=$("$program" run lesson/small.json --json | node -p \
  'JSON.parse(fs.readFileSync(0)).workloads.clients.phases.all.operations')
claim="{\"metric\": \"operations\", \"above\": $((count - 1)), \"below\": $((count + 1)),"
mkdir lucky
touch lucky/README.md
sed "s/\"expect\".*/\"expect\": [$claim \"of\": \"clients\"}]/" lesson/small.json > lucky/small.json
expect 0 --expectations --program counted lucky
expect 1 --sample --seeds 1,3 --program counted lucky
says '(--seed 3)'
says '1 scenarios, 1 unmet'

exit $((problems > 0))
