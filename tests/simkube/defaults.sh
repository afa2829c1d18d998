#!/usr/bin/env bash
# The charts' defaults let no other tenant in. Helm installs the charts into simulated clusters, the real processes run with the rendered
# arguments, and each case reaches a guard's refusal, or shows a setup that the guard must spare (defaults/cases.py).
# To see the cases fail without the guards, set BUILD and CHARTS to the folders of 0.19.0.
set -u
cd "$(dirname "$0")/../.." || exit 1
tools=$(tests/cluster/tools) || { echo "$tools"; exit 77; }
PATH=$tools:$PATH
command -v helm >/dev/null || { echo "no helm: neither micromamba nor npm brought one"; exit 77; }
command -v python3 >/dev/null || { echo "no python3"; exit 77; }
exec python3 -B tests/simkube/defaults/cases.py
