#!/usr/bin/env bash
# In no spelling of a metric does the operator wait longer than `prove` says, and in each it comes close.
set -u
failed=0
out=$("${BUILD:-build}/attack" 60 1 0 tests/claims/spellings.yaml) || failed=1
echo "$out"
for spelling in built-in counted-template min-samples gather; do
    grep -qE "^$spelling +took up to (9[0-9]|100)% " <<<"$out" || { echo "FAILED: no life with $spelling comes close to its time"; failed=1; }
done
exit $failed
