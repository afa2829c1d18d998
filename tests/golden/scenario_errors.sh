#!/bin/sh
# Every mistake of a scenario is reported in one run, those of its Canary and those of the rest.
failed=0
for name in wrong misspelt deep; do
    out=$("${BUILD:-build}/coalmine" simulate "tests/golden/scenario/$name.yaml" 2>&1)
    rc=$?
    [ "$rc" -eq 3 ] || { echo "$name: exit $rc, wanted 3"; failed=1; }
    out=$(printf '%s\n' "$out" | sed '/^A scenario looks like this/,$d') # first_scenario.sh tests the example
    printf '%s\n' "$out" | diff "tests/golden/scenario/$name.txt" - || failed=1
done
exit $failed
