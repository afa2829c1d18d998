#!/usr/bin/env bash
# The small set of sequences gives the rows of table.tsv, and none has a fault.
# With --update, print what has changed and rewrite that file. disturbances.sh puts --disturbances first.
set -u
table=tests/sequences/table.tsv
options=()
if [ "${1-}" = --disturbances ]; then
    table=tests/sequences/disturbances.tsv
    options=("$1")
    shift
fi
# shellcheck source=tests/support/sample.sh
. tests/support/sample.sh
[ "${1-}" != --update ] || SAMPLE_STEP=1
choose_sample row
rows=$(mktemp)
trap 'rm -f "$rows"' EXIT

"${BUILD:-build}/sequences" "${options[@]}" --part "$((offset + 1))/$step" >"$rows"
status=$?
[ "$status" -le 1 ] || exit "$status"
if ! tests/sequences/compare "$table" "$rows" || { [ "$step" = 1 ] && ! diff "$table" "$rows"; }; then
    if [ "${1-}" != --update ]; then
        echo "FAILED: the rows differ from $table. If that is intended, run $0 ${options[*]} --update, and explain each worse row in the commit."
        exit 1
    fi
    cat "$rows" >"$table"
fi
exit "$status"
