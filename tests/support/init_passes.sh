# shellcheck shell=bash
# init_passes CANARY SAID: check warns of nothing in what init wrote, but of CM317 exactly if init has said the same.
init_passes() {
    local found expected='[]'
    ! grep -q '^warning: this Canary has no metric or test for errors' "$2" || ! grep -q '^  service:' "$1" || expected='["CM317"]'
    found=$("${coalmine:?}" check -q -o json "$1" | jq -c '[.findings[] | select(.severity != "info") | .id]')
    [ "$found" = "$expected" ] || { echo "check finds $found, not $expected"; return 1; }
}
