#!/bin/bash
# CSV files on the command line: every command tells what was skipped or shifted, and nothing is met
# by a trace that sends no request. Prints what is wrong, and fails if anything is.
#
#   tests/tools/faultline/csv.sh FAULTLINE       FAULTLINE: the program
set -uo pipefail
faultline=$(readlink -f "${1:?usage: tests/tools/faultline/csv.sh FAULTLINE}")
tests=$(readlink -f "$(dirname "$0")/../..")
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
cd "$work" || exit 2

# shellcheck source=tests/support/asking.sh
source "$tests/support/asking.sh"

# noted FILE WORDS: wherever lines were wrapped.
noted() { tr -s ' \n' ' ' < "$1" | grep -qF -- "$2" || complain "no \"$2\" in: $(< "$1")"; }

printf 'Time;Client\n1772359200,5;a\n1772359201;b\n1772359209;c\n' > asked.csv
printf 'site,n,wait_ms\n"Paris, FR",4,80\n"Lyon, FR",4,\n' > waits.csv
cat > web.json <<'END'
{
  "duration": "2s", "settle": "1s", "topology": {"regions": {"lab": 1}},
  "services": {
    "web": {"model": "microservice", "work": "0s", "wait": "empirical(waits.csv, wait_ms)"}
  },
  "workloads": {"users": {"arrivals": {"trace": "asked.csv"}}},
  "expect": [{"metric": "operations", "above": 1, "below": 3},
             {"metric": "latency.p50", "above": "80ms", "below": "82ms"}]
}
END
iconv -t UTF-16 web.json > utf16.json
trace=/workloads/users/arrivals/trace

while read -r stream words; do
  # shellcheck disable=SC2086
  expect 0 $words
  noted "$stream" "waits.csv: skipped 1 row without a value"
  noted "$stream" "asked.csv: ignored 1 column (Client); read commas as decimal marks; shifted all"
  noted "$stream" "1 of 3 rows not replayed (the trace spans 0s to 8.5s"
done <<'END'
out validate web.json
err run utf16.json
out run utf16.json --verbose
err run web.json --trials 2
err compare web.json utf16.json
err sweep web.json --vary /duration=2s,3s --trials 1 --no-report --out swept
END
noted err "until 3s) [1 of 2 points]"

expect 2 validate web.json --set /workloads/users/start=1s
warns "no row of asked.csv falls inside the run"
expect 2 validate web.json --set "$trace={\"file\": \"asked.csv\", \"shift\": false}"
warns "no row of asked.csv falls inside the run"
expect 2 validate web.json --set "$trace={\"file\": \"asked.csv\", \"key\": \"user\"}"
warns 'asked.csv:1:1: missing column "user" (the file has Time, Client)'
expect 2 validate web.json --set "$trace={\"time\": false, \"time_unit\": \"ticks\"}"
for words in 'needs "file"' 'is not a column' 'is not a unit of time'; do warns "$words"; done

# Both requests fall into the warm-up.
expect 1 run web.json --set /warmup=1s --set '/expect=[{"metric": "failed", "below": 1}]'
noted out "there were no operations"

printf 'a,9100\nb,9600\n' > bare.csv
expect 0 run web.json --out stored --no-report \
  --set "$trace={\"file\": \"bare.csv\", \"time\": 2, \"time_unit\": \"ms\", \"shift\": true}"
expect 0 reproduce stored
expect 0 validate web.json \
  --set "$trace={\"file\": \"bare.csv\", \"time\": 2, \"time_unit\": \"µs\"}"

# ---- notes beside a table change nothing, even if they mention a heading or run on below it
while read -r setting heading rows; do
  tr ' ' '\n' <<< "$rows" | tee table.csv > sheet.csv
  sheet=(run web.json --set "$setting" --set '/expect=[]' --verbose --no-report)
  expect 0 "${sheet[@]}" --out plain
  for notes in "3!s/\$/,,,,/; 3s/\$/,,mean,$heading,of all/; \$a,,,checked,7," \
               "3!s/^/,,,,/; 3s/^/mean,$heading,of all,,/; \$achecked,7,,,,"; do
    sed "$notes" table.csv > sheet.csv
    expect 0 "${sheet[@]}" --out annotated
    noted out "3 columns without a heading"
    cmp -s {plain,annotated}/history.jsonl || complain "notes change the run: $(< sheet.csv)"
  done
done <<END
/services/web/wait=empirical(sheet.csv,ms) ms call,ms read,30 read,31 write,32
/services/web/wait=empirical(sheet.csv,unit:ms) le le,count 10,1 20,5 40,9
/services/web/wait=empirical(sheet.csv) percentile percentile,ms 50,10 90,20 99,40
$trace=sheet.csv time time,key 0.1,a 0.5,b 1.2,c
$trace=sheet.csv time time,http_requests_total 0,100 1,110 2,140
END
# The comma in "Paris, FR" pushes a value under the empty heading.
for row in 'Paris, FR,4,80,' 'Paris,4,80,note,more'; do
  printf 'site,n,ms,\n%s\n' "$row" > sheet.csv
  expect 2 validate web.json --set '/services/web/wait=empirical(sheet.csv, ms)'
  warns "but the header names 3 columns"
done
# The index of a pandas table is no note.
printf ',key\n0.5,a\n1.5,b\n' > sheet.csv
expect 0 run web.json --set "$trace={\"file\": \"sheet.csv\", \"time\": 1, \"key\": \"key\"}"
# Nor is a column that is chosen by its number.
printf ',,key\n0.5,,a\n1.5,,b\n' > sheet.csv
expect 0 run web.json --set "$trace={\"file\": \"sheet.csv\", \"time\": 1, \"key\": \"key\"}"
# Columns are numbered as in the file.
printf ',,at,key\nnote,,0.5,a\n,,1.5,b\n' > sheet.csv
expect 0 run web.json --set "$trace={\"file\": \"sheet.csv\", \"time\": 3, \"key\": \"key\"}"

# ---- JMeter: 20 requests in 1.9 s, each with a row of its transaction controller
{
  echo timeStamp,elapsed,label,responseMessage,URL
  for i in {10..29}; do
    echo "177235920${i}00,5,query,OK,$( ((i < 13)) && echo null || echo http://shop/a)"
    echo "177235920${i}00,5,all,\"Number of samples in transaction : 1, number of failing\",null"
  done
} > results.jtl
jmeter=(web.json --set "$trace=results.jtl"
        --set '/expect=[{"metric": "operations", "above": 19, "below": 21}]')
expect 0 run "${jmeter[@]}" --no-report --verbose
noted out "skipped 20 rows of JMeter's transaction controllers"
noted out 'chooses the key of 3 rows with "null"'
noted out "numbered 1 text key"
! grep -q "the trace ends" out || complain "a trace that fills the run is said to end early"
# Without their requests, the controllers are all that there is to replay.
sed -i /,OK,/d results.jtl
expect 0 run "${jmeter[@]}" --no-report

# ---- a trace that leaves much of the run idle
expect 0 validate "${jmeter[@]}" --set /duration=4s
noted out 'the trace ends at 1.9s of 4s, so rates include the idle time after it'
noted out '(set "duration": "2s")'
{ echo time; seq 20 39; } > late.csv
expect 0 validate web.json --set "$trace=late.csv" --set /duration=40s
noted out 'the trace starts at 20s, so rates include the idle time before it'

(( problems == 0 ))
