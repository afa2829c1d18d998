#!/usr/bin/env bash
# Public Rollouts, which are not part of this repository: each converts to a Canary that `explain` reads, and `check` finds an error in the
# result only where it found one in the Rollout. Prints how many lose nothing of their steps, gates and bounds.
set -u
program=$(realpath "${BUILD:-build}")/coalmine
corpus=${ARGO_CORPUS:-../shared/data/argo}
[ -d "$corpus" ] || { echo "no Rollouts in $corpus"; exit 77; }
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
failed=0 count=0 whole=0 with_gateway=0
keeps() { ! grep -qE ': lost: .*(no weights|rolling update|only grows|no time before|every step$|left out|only observed|after the promotion|experiment)' "$1"; }
for file in "$corpus"/*.yaml; do
    sed 's/[$]{[A-Z_]*}/filled/g' "$file" >"$work/in.yaml"
    "$program" convert "$work/in.yaml" >"$work/out.yaml" 2>"$work/said"
    [ $? -le 1 ] || { echo "FAILED: convert $file"; failed=1; }
    if "$program" check --argo "$work/in.yaml" >/dev/null; then
        "$program" check "$work/out.yaml" >"$work/log" && "$program" explain "$work/out.yaml" >"$work/log" 2>&1 ||
            { echo "FAILED: $file: $(cat "$work/log")"; failed=1; }
    fi
    count=$((count + 1))
    ! keeps "$work/said" || whole=$((whole + 1))
    "$program" convert --provider gatewayapi:v1 "$work/in.yaml" >/dev/null 2>"$work/said"
    ! keeps "$work/said" || with_gateway=$((with_gateway + 1))
done
echo "$count Rollouts; $whole keep their steps, gates and bounds, and $with_gateway with --provider gatewayapi:v1"
exit $failed
