#!/usr/bin/env bash
# The rules of the engine hold for 310 random Canaries with a mishap.
# tests/claims/check.sh demands the same of the Canaries of scenarios/, because it has to prove them anyway.
set -eu
build=${BUILD:-build}
# shellcheck source=tests/support/sample.sh
. tests/support/sample.sh
choose_sample Canary
prove() { # FIRST_SEED COUNT
    "$build/proofs" 1 $(($1 + $2 * offset / step)) $(($1 + $2 * (offset + 1) / step - 1))
}
prove 0 300
prove 1000000 10 # in place
