#!/usr/bin/env bash
# The rules of the engine hold for every Canary of scenarios/ and for 300 random ones with a mishap, and for two small ones
# with two. The prover finds the bugs planted for it.
set -eu
build=${BUILD:-build}
mapfile -t scenarios < <(find scenarios -name '*.yaml' | sort)
"$build/proofs" 1 0 299 "${scenarios[@]}"
"$build/proofs" 2 1 0 tests/proofs/small/{gates,skip}.yaml
"$build/plants-proved"
