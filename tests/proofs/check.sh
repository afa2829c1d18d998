#!/usr/bin/env bash
# The rules of the engine hold for 310 random Canaries with a mishap.
# tests/claims/check.sh demands the same of the Canaries of scenarios/, because it has to prove them anyway.
set -eu
build=${BUILD:-build}
step=${SAMPLE_STEP:-1}
[ "$step" = 1 ] || echo "left out: all but one Canary in $step"
"$build/proofs" 1 0 $((299 / step))
"$build/proofs" 1 1000000 $((1000000 + 9 / step)) # in place
