#!/bin/bash
# Small platform files whose results are worked out by hand, and files that must be refused.
#
#   tests/sim/engine/platforms.sh PROGRAM
set -euo pipefail
program=$(readlink -f "$1")
scratch=$(mktemp -d)
trap 'rm -rf "$scratch"' EXIT
cd "$scratch"
failures=0

# platform XML: writes p.xml, with XML from line 2 on.
platform() { printf '<platform version="4.1">\n%s\n</platform>\n' "$1" > p.xml; }

# scenario EXPECTATIONS: clients beside the first host ask a service on "b", 20 times a second for
# 4 s. The variables service, workload and topology replace or add settings.
scenario() {
  cat > s.json <<END
{"duration": "4s", "settle": "2s", "network": {"fidelity": "${fidelity:-message}"},
 "topology": {"platform": "p.xml"${topology:+, $topology}},
 "services": {"s": {"model": "microservice", ${service:-\"on\": \"b\", \"work\": \"0s\"}}},
 "workloads": {"w": {${workload:-\"arrivals\": {\"constant\": \"20/s\"\}}}},
 "expect": [$1]}
END
}

# between METRIC LOW HIGH [PHASE]: an expectation.
between() {
  printf '{"metric": "%s", "above": "%s", "below": "%s", "phase": "%s"}' "$1" "$2" "$3" "${4:-all}"
}

all_fail() { printf '{"metric": "availability", "below": "1%%", "phase": "%s"}' "$1"; }

fail() {
  echo "FAILED: $1"
  cat output
  failures=$((failures + 1))
}

# holds TITLE EXPECTATIONS: under both fidelities.
holds() {
  local fidelity
  for fidelity in message flow; do
    scenario "$2"
    "$program" run s.json --no-report --out results > output 2>&1 || fail "$1 ($fidelity)"
  done
}

# answers STATUS TEXT [COMMAND...]: validate, or the command, says this.
answers() {
  local status=0 expected=$1 text=$2
  shift 2
  scenario "$(between availability 0% 100%)"
  "$program" "${@:-validate}" s.json > output 2>&1 || status=$?
  if [[ $status != "$expected" || $(tr -s ' \n' ' ' < output) != *"$text"* ]]; then
    fail "$text (exit status $status)"
  fi
}

# round_trip TITLE MILLISECONDS: to within 0.1 ms, which covers the messages' few bytes.
round_trip() { holds "$1" "$(between latency.p50 "$(($2 * 1000 - 100))us" "$2.1ms")"; }

host() { echo "<host id=\"$1\" speed=\"${2:-1Gf}\" ${3:-}/>"; }
link() { echo "<link id=\"$1\" bandwidth=\"${3:-1GBps}\" latency=\"$2\" ${4:-}/>"; }
route() { echo "<route src=\"$1\" dst=\"$2\"><link_ctn id=\"$3\"/></route>"; }
zone() { echo "<zone id=\"${3:-lab}\" routing=\"$1\">$2</zone>"; }
# pair HOST LINK: host "a" and that host "b", joined by that link "l". All is on line 2.
pair() { zone Full "$(host a)${1:-$(host b)}${2:-$(link l 1ms)}$(route a b l)"; }
cluster() { echo "<cluster id=\"$1\" prefix=\"$1\" suffix=\"\" speed=\"1Gf\" bw=\"1GBps\" $2/>"; }

# ---- routing modes
platform "$(pair)"
round_trip Full 2
for mode in Floyd Dijkstra DijkstraCache; do
  platform "$(zone $mode "$(host a)$(host b)$(host spare)<router id=\"r\"/>
    $(link l 1ms)$(link m 2ms)$(route a r l)$(route r b m)")"
  round_trip $mode 6
done
# The distance is 5 ms, and each height 1 ms.
platform "$(zone Vivaldi "$(host a 1Gf 'coordinates="0 0 1"')$(host b 1Gf 'coordinates="3 4 1"')")"
round_trip Vivaldi 14
shape_has() {
  platform "$(zone Full "$(cluster n "radical=\"0-3\" lat=\"1ms\" $1")")"
  service='"on": "n3", "work": "0s"' round_trip "$1" "$2"
}
shape_has 'bb_bw="1GBps" bb_lat="3ms"' 10                         # up, backbone, down
shape_has 'topology="TORUS" topo_parameters="2,2"' 4              # one hop in each dimension
shape_has 'topology="FAT_TREE" topo_parameters="2;2,2;1,1;1,1"' 8 # two levels up, two down

# ---- shared links: 400 answers of 10 kB a second are 4 MB/s, whichever hosts they come from
far_zone() {
  platform "$(zone Full "$(cluster home 'radical="0" lat="0s" router_id="h"')
    $(cluster far 'radical="0-7" lat="0s" router_id="f"')$(link l 1ms 2MBps "$1")
    <zoneRoute src=\"home\" dst=\"far\" gw_src=\"h\" gw_dst=\"f\">
    <link_ctn id=\"l\"/></zoneRoute>")"
  service='"on": "far", "work": "0s", "answer_size": "10kB"' \
    workload='"from": "home", "contact": "round_robin", "mix": {"get": 1},
              "arrivals": {"constant": "400/s"}' holds "link between zones $1" "$2"
}
far_zone '' "$(between availability 0% 50%)"
grep -q "The bottleneck is the link l: bandwidth 100 %" output || fail "the saturated link is named"
far_zone 'sharing_policy="FATPIPE"' "$(between latency.p99 7ms 7.2ms)"  # 2 ms, and 10 kB at 2 MB/s

# Answers of 100 kB, 20 a second, are 2 MB/s, or half of 4 MB/s; headers add less than 1 %.
for sharing in SHARED:l SPLITDUPLEX:l_DOWN; do
  direction=$([[ $sharing == SHARED:* ]] || echo 'direction="UP"')
  platform "$(zone Full "$(host a)$(host b)$(link l 1ms 4MBps "sharing_policy=\"${sharing%:*}\"")
    <route src=\"a\" dst=\"b\"><link_ctn id=\"l\" $direction/></route>")"
  for each in message flow; do
    fidelity=$each service='"on": "b", "work": "0s", "answer_size": "100kB"' \
      workload='"mix": {"get": 1}, "arrivals": {"constant": "20/s"}' scenario ""
    "$program" run s.json --no-report --out results > output 2>&1 || fail "$sharing ($each)"
    tr -s ' \n' ' ' < output | grep -qF "the link ${sharing#*:} (bandwidth 50 %) would" ||
      fail "utilisation of $sharing ($each)"
  done
done

# ---- hosts
platform "$(pair "$(host b 100Mf)")"
service='"on": "b", "work": "2ms"' round_trip "a tenth of the speed" 22
topology='"host": {"speed": 2}' service='"on": "b", "work": "2ms"' round_trip "doubled again" 12
answers 0 "the slowest host, b, has 0.1 Gflop/s"
# A request of 120 ms every 50 ms needs three cores.
service='"on": "b", "work": "120ms"'
platform "$(pair "$(host b 1Gf 'core="3"')")"
holds "the file's cores" "$(between latency.p99 121ms 123ms)"
topology='"host": {"cores": 2}' answers 0 "b has the platform file's 3 cores"
platform "$(pair)"
topology='"host": {"cores": 3}' holds "the scenario's cores" "$(between latency.p99 121ms 123ms)"
holds "one core" "$(between availability 0% 50%)"
unset service

# ---- profiles
printf '# down for a second in every two\r\n0.5 0\r\n1.5\t1\r\nLOOPAFTER 0.5\r\n' > state.txt
workload='"arrivals": {"constant": "20/s"}, "timeout": "20ms"'
platform "$(pair "$(host b 1Gf 'state_file="state.txt"')")"
holds "state of a host" "$(between availability 47% 53%),
  $(all_fail 'during crash b 2')"
platform "$(pair '' "$(link l 1ms 1GBps 'state_file="state.txt"')")"
holds "state of a link" "$(between availability 47% 53%),
  $(all_fail 'during link_outage l')"
unset workload
traced() {
  platform "<trace id=\"t\" periodicity=\"$3\">$4</trace>$(pair)
    <trace_connect trace=\"t\" kind=\"$1\" element=\"$2\"/>"
}
traced SPEED b 2 $'0 1\n1 0.25'
service='"on": "b", "work": "2ms"' holds speed "$(between latency.p50 3.9ms 4.1ms before),
  $(between latency.p50 9.9ms 10.1ms 'during slow b 2')"
traced LATENCY l -1 '2 0.005'
holds latency "$(between latency.p50 1.9ms 2.1ms before),
  $(between latency.p50 9.9ms 10.1ms 'during link_latency l')"
traced BANDWIDTH l -1 '2 1e6'
service='"on": "b", "work": "0s", "answer_size": "10kB"' \
  workload='"arrivals": {"constant": "20/s"}, "mix": {"get": 1}' \
  holds bandwidth "$(between latency.p50 1.9ms 2.1ms before),
    $(between latency.p50 12ms 12.3ms 'during link_bandwidth l')"
traced SPEED a -1 '1 0.5'
answers 0 "profiles of unused hosts and links (1) have no effect"
traced SPEED c -1 '1 0.5'
answers 2 'p.xml:3: the platform has no host "c"'
traced LINK_AVAIL l 1e-6 '0 1'
answers 2 "profiles change more than 10000 times"
platform "$(pair "$(host b 1Gf 'speed_file="bad.txt"')")"
answers 2 "p.xml:2: cannot read the profile"
bad_profile() {
  printf '0 1\n%s\n' "$1" > bad.txt
  answers 2 "bad.txt:$2"
}
bad_profile '1 0,5' '2: "0,5" is not a number'
bad_profile '1 50%' '2: a percentage is not a value'
bad_profile '1 -1' '2: the value -1 is out of range'
bad_profile $'2 1\n1 1' '3: the time 1 is earlier'
bad_profile 'LOOPAFTER 0' '2: the period must be above 0'
printf '0 1\n1 x\n' | iconv -t UTF-16 > bad.txt
answers 2 'bad.txt:2: "x" is not a number'
bad_profile 'STOCHASTIC' '2: stochastic profiles are not supported'

# ---- only routes that are used need exist
platform "$(zone Full "$(host 0spare)$(host b)$(host c)$(link l 1ms)$(route b c l)")"
answers 0 "the clients of lab are beside b"
platform "$(zone Full "$(host a)$(host b)$(host c)$(link l 1ms)$(route a b l)$(route a c l)")"
service='"on": ["b", "c"], "work": "0s"' round_trip "servers that never talk to each other" 2
for mode in Full Floyd Dijkstra None; do
  platform "$(zone $mode "$(host a)$(host b)")"
  service='"on": "lab"' answers 2 "p.xml: no route from a to b"
done

apart=$(host a)$(host b)$(host c)$(host d)$(link l 1ms)$(route a c l)$(route b d l)
platform "$(zone Dijkstra "$apart")"
service='"on": "lab"' answers 2 "p.xml: no route from a to b"

# ---- what is not supported, or has no effect
platform "$(zone Wifi "$(host b)")"
answers 2 "p.xml:2: wifi is not supported"
platform "$(pair)"$'\n<actor host="a" function="main"/>'
answers 2 "p.xml:3: <actor> is not supported"
platform "$(pair '' "$(link l 1ms 0Bps)")"
answers 2 'link "l" needs a bandwidth'
platform "$(pair '' $'\n\n'"$(link l 1ms 1parsec)")"
answers 2 "p.xml:4: "
platform "<config><prop id=\"network/model\" value=\"Constant\"/></config>$(pair)"
answers 0 "<config> (line 2) has no effect"
answers 0 "p.xml: the platform's <config> (line 2) has no effect" \
  run --trials 2 --set '/expect=[]'
round_trip "with <config>" 2
iconv -t UTF-16 p.xml > wide.xml && mv wide.xml p.xml
round_trip UTF-16 2

echo "$failures failures"
(( failures == 0 ))
