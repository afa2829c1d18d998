#!/usr/bin/env bash
# Plays the lives of this folder and of all below it, and prints those that go wrong. LIFE_STEP=7 plays one in seven, from SAMPLE_OFFSET on.
set -uo pipefail
cd "$(dirname "$0")/../.." || exit 2
# shellcheck source=tests/support/sample.sh
. tests/support/sample.sh
SAMPLE_STEP=${LIFE_STEP:-1} choose_sample life
mapfile -t lives < <(find tests/swarm -name '*.yaml' | LC_ALL=C sort | awk "NR % $step == $offset")
"${BUILD:-build}/coalmine" swarm "${lives[@]}" | sed '/^right\|: no rule was broken: /d'
