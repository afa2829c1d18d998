#!/usr/bin/env bash
# Istio takes all that Coalmine would write for a Canary that `check` passes, by the verdicts that istiod gave (README.md).
#   verdicts.sh [VERDICTS.jsonl.gz]
set -uo pipefail
here=$(dirname "$0")
dir=$(mktemp -d)
trap 'rm -rf "$dir"' EXIT
"$here/objects" >"$dir/objects" || { echo "FAILED istio: check passes a Canary that is not rendered"; exit 1; }
gzip -dc "${1:-$here/verdicts.jsonl.gz}" >"$dir/verdicts" || exit 1
# a line for each object: taken, refused or unknown; its Canary; the reason
jq -rn --slurpfile verdicts "$dir/verdicts" '($verdicts | map({key: (.object | tojson), value: .}) | from_entries) as $known
    | inputs | $known[tojson] as $verdict
    | "\(if $verdict == null then "unknown" elif $verdict.refused then "refused" else "taken" end) \(.metadata.name | sub("-(primary|canary)$"; "")) \($verdict.refused // "")"' \
    "$dir/objects" >"$dir/judged" || exit 1
count() { awk -v word="^($1)\$" -v name="^${2:-}" '$1 ~ word && $2 ~ name && !seen[$2]++ { n++ } END { print n + 0 }' "$dir/judged"; }
failed=0
fail() { echo "FAILED istio: $*"; failed=1; }

while read -r _ name reason; do fail "check passes $name, and Istio refuses it: $reason"; done < <(awk '$1 == "refused" && !seen[$2]++' "$dir/judged")
while read -r name; do
    grep -q "^[a-z]* $name " "$dir/judged" || fail "check finds an error in $name"
done < <(grep -o '^fine-[a-z-]*' "$here/doubtful.txt")
passed=$(count '.*' random-)
[ "$passed" -ge 350 ] || fail "check passes only $passed of the 500 random Canaries"
[ $failed = 0 ] || exit 1

# A verdict is about one object, byte for byte. When a router writes other objects, only istiod can judge them.
unknown=$(count unknown) all=$(count '.*')
[ "$unknown" -le $((all / 10)) ] || { echo "Istio's verdicts are out of date for $unknown of $all Canaries; tests/mesh/README.md says how to record them"; exit 77; }
echo "ok istio: it takes the objects of $((all - unknown)) Canaries that check passes; $unknown more have no verdict"
