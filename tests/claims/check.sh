#!/usr/bin/env bash
# No life of the real operator breaks a claim of `prove`: for the Canaries of scenarios/, and for some with slow webhooks.
# Every rule is reached, and the rules notice claims that promise too much. `make attack` takes random Canaries.
set -u
attack=${BUILD:-build}/attack
failed=0
step=${SAMPLE_STEP:-1}
[ "$step" = 1 ] || echo "left out: all but one scenario in $step"
mapfile -t scenarios < <(find scenarios -name '*.yaml' | LC_ALL=C sort | awk -v step="$step" 'NR % step == 0')
"$attack" 3 1 0 "${scenarios[@]}" || failed=1

out=$("$attack" --overclaim 40 1 0 tests/claims/slow-hooks.yaml) || failed=1
echo "$out"
! grep 'tested in 0 lives' <<<"$out" || { echo "FAILED: no life reaches these rules"; failed=1; }
for claim in max-weight gone-within promotion done-within ends judged-or-ended unread step-lengths watch group turns \
    checked-steps step-by-step waits-end users-follow-pods pods-first; do
    grep -qE "^$claim .* noticed in [1-9]" <<<"$out" || { echo "FAILED: $claim can promise too much unnoticed"; failed=1; }
done
exit $failed
