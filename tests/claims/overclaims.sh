#!/usr/bin/env bash
# With slow webhooks too, no life breaks a claim of `prove`. Every rule is reached, and the rules notice claims that promise too much.
set -u
failed=0
out=$("${BUILD:-build}/attack" --overclaim 40 1 0 tests/claims/slow-hooks.yaml) || failed=1
echo "$out"
! grep 'tested in 0 lives' <<<"$out" || { echo "FAILED: no life reaches these rules"; failed=1; }
for claim in max-weight gone-within promotion done-within ends judged-or-ended unread step-lengths watch group turns \
    checked-steps step-by-step waits-end users-follow-pods pods-first; do
    grep -qE "^$claim .* noticed in [1-9]" <<<"$out" || { echo "FAILED: $claim can promise too much unnoticed"; failed=1; }
done
exit $failed
