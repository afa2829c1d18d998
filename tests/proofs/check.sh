#!/usr/bin/env bash
# The rules of the engine hold for 300 random Canaries with a mishap, and for two small ones with two. The prover finds the bugs
# planted for it. tests/claims/check.sh demands the same of the Canaries of scenarios/, because it has to prove them anyway.
set -eu
build=${BUILD:-build}
"$build/proofs" 1 0 299
"$build/proofs" 2 1 0 tests/proofs/small/{gates,skip}.yaml
"$build/plants-proved"
