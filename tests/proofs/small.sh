#!/usr/bin/env bash
# The rules of the engine hold for three small Canaries with two mishaps, and the prover finds the bugs planted for it.
set -eu
build=${BUILD:-build}
"$build/proofs" 2 1 0 tests/proofs/small/{gates,in-place,skip}.yaml
"$build/plants-proved"
