#!/usr/bin/env bash
# No life of the real operator breaks a claim of `prove` for the Canaries of scenarios/. `make attack` takes random Canaries.
set -u
# shellcheck source=tests/support/sample.sh
. tests/support/sample.sh
choose_sample scenario
mapfile -t scenarios < <(find scenarios -name '*.yaml' | LC_ALL=C sort | awk "NR % $step == $offset")
"${BUILD:-build}/attack" 3 1 0 "${scenarios[@]}"
