#!/bin/bash
# The effects of the hooks that have no metric. Sourced by ../../plugin.sh after the run.

has Claims::is_proven 'r.services.ring.guaranteed === "linearizable"'
has AppliesLog 'r.services.follower.apply_backlog.threads === 7'
has copy_to_empty_node_began 'r.services.follower.full_copy.was_empty'
has full_copy_ended 'r.services.follower.full_copy.length === 2'

# traces HOOK FILE TEXT
traces() { grep -qF -- "$3" "traced/$2" || complain "$1 has no effect: no $3 in $2"; }
expect 0 run "${scenario[@]:?}" --trace --out traced --no-report
traces Context::log log.jsonl '"text":"frozen log 3"'
traces traced_name messages.jsonl '"frozen copy"'
traces traced_fields messages.jsonl '"fields":"frozen field 1"'
traces "traced_fields of a reply" messages.jsonl '"fields":"frozen reply 2"'

expect 1 run frozen_failing --plugin frozen/libfrozen.so --out failed --no-report
warns "frozen failure"
expect 1 run failed/failure/scenario.json --plugin frozen/libfrozen.so
