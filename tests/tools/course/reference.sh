#!/bin/bash
# Checks that docs/reference is current, and that tools/lessons notices and repairs a stale copy.
#
#   tests/tools/course/reference.sh FAULTLINE       FAULTLINE: the program
set -uo pipefail
program=$(readlink -f "${1:?usage: tests/tools/course/reference.sh FAULTLINE}")
tests=$(readlink -f "$(dirname "$0")/../..")
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
cd "$work" || exit 2

# shellcheck source=tests/support/asking.sh
source "$tests/support/asking.sh"
faultline=$tests/../tools/lessons  # what `expect` runs

cp -r "$tests/../docs/reference" .
sed -i /on_partition/d reference/models/quorum.md
mv reference/presets/{etcd,retired}.md
expect 1 --check --program "$program" reference
says 'models/quorum.md: the page is out of date'
says 'presets/etcd.md: the page is out of date'
says 'presets/retired.md: the page is obsolete'
[[ -e reference/presets/retired.md ]] || complain "--check has deleted a page"

expect 0 --program "$program" reference
diff -r "$tests/../docs/reference" reference ||
  complain "the reference is out of date; run tools/lessons docs/reference"
for model in quorum leader_follower; do
  [[ $(grep -cE '^- \W+(on_partition|else)\W.*(CAP|PACELC)' reference/models/$model.md) == 2 ]] ||
    complain "$model.md does not define on_partition and else"
done

exit $((problems > 0))
