#!/bin/bash
# Bad scenarios, as the command line tells of them: all that is wrong at once, a line for each
# problem that says where it is; exit status 2; nothing printed, nothing written. Prints what is
# wrong, and fails if anything is.
#
#   tests/tools/faultline/bad_input.sh FAULTLINE       FAULTLINE: the program
set -uo pipefail
faultline=$(readlink -f "${1:?usage: tests/tools/faultline/bad_input.sh FAULTLINE}")
tests=$(readlink -f "$(dirname "$0")/../..")
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
cd "$work" || exit 2

# shellcheck source=tests/support/asking.sh
source "$tests/support/asking.sh"

# refused FILE: by each command that reads a scenario, with the same words.
refused() {
  expect 2 validate "$1"
  mv err told
  [[ -s told ]] || complain "$1: refused without a word"
  if grep -vE "^$1(:[0-9]+:[0-9]+)?: " told; then complain "$1: this says not where"; fi
  [[ -z $(sort told | uniq -d) ]] || complain "$1: told twice: $(sort told | uniq -d)"
  for words in "run $1 --out never" "run $1 --trials 2 --out never" "compare $1 $1 --out never"; do
    # shellcheck disable=SC2086
    expect 2 $words
    [[ ! -s out ]] || complain "$words prints: $(head -c 300 out)"
    [[ ! -e never ]] || complain "$words leaves a folder"
  done
}

cp -r "$tests"/sim/scenario/reader/{problems/*.json,platforms,bad_trace.csv} .
for file in *.json; do refused "$file"; done

# Everything that can be wrong, in one file: nothing hides the rest.
refused at_once.json
while read -r place; do
  grep -qF "$place: " told || complain "at_once.json: nothing about $place in: $(< told)"
done <<'END'
/duration
/seed
/topology/regions/b
/topology/links/0/latency
/topology/links/0/loss
/services/store
/services/store/read_quorum
/services/store/timeout
/services/store/write_quorum
/services/store/tiemout
/services/everywhere/read_quorum
/workloads/w/mix
/faults/0/crash
/faults/2/at
/faults/2/partition/1/1
/expect/0/below
/expect/1/check
END

# Ten megabytes of a byte are not JSON, whichever it is.
for byte in '[' '{' '"' 0 ',' '\134' / '#' - ' ' '\377'; do
  head -c 10000000 /dev/zero | tr '\0' "$byte" > much.json
  refused much.json
done
mkdir folder.json
refused folder.json
refused missing.json

if (( problems > 0 )); then
  echo "bad_input: $problems problems"
  exit 1
fi
echo "bad_input: no problems"
