#!/usr/bin/env bash
# No life of the real operator breaks a claim of `prove` for the Canaries of scenarios/. `make attack` takes random Canaries.
set -u
step=${SAMPLE_STEP:-1}
[ "$step" = 1 ] || echo "left out: all but one scenario in $step"
mapfile -t scenarios < <(find scenarios -name '*.yaml' | LC_ALL=C sort | awk -v step="$step" 'NR % step == 0')
"${BUILD:-build}/attack" 3 1 0 "${scenarios[@]}"
