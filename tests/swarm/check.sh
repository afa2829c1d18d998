#!/usr/bin/env bash
# Plays the lives of this folder and of drawn/, and prints those that go wrong.
set -uo pipefail
cd "$(dirname "$0")/../.." || exit 2
"${BUILD:-build}/coalmine" swarm tests/swarm/*.yaml tests/swarm/{drawn,gates}/*.yaml | sed '/^right\|: no rule was broken: /d'
