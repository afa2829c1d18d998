#!/usr/bin/env bash
# `report` of a flight record shows what `why` tells: the images, the times and the shares.
set -u
cd "$(dirname "$0")/../.." || exit 1
coalmine=${BUILD:-build}/coalmine
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
failures=0
fail() { echo "FAILED: $*"; failures=$((failures + 1)); }
command -v gnuplot >/dev/null || { echo 'gnuplot is missing'; exit 77; }
for name in shares 0.4.1 0.5.1; do
    gzip -dc "tests/golden/stored/flight-$name.db.gz" >"$work/$name.db" || exit 1
done

page() { # page RECORD CANARY [OPTION]...
    "$coalmine" report "$work/$1.db" --canary "${@:2}" -o "$work/page.html" 2>"$work/err" || fail "$*: exit $?"
    [ ! -s "$work/err" ] || fail "$*: $(cat "$work/err")"
    sed 's/<[^>]*>/ /g' "$work/page.html" | tr -s ' \n' ' ' >"$work/words"
    shown=$*
}
says() { grep -qF -- "$1" "$work/words" || fail "$shown does not say: $1"; }

# Each Canary has six pods, and the steps 10 and 50. Four of them get a version that fails 5 % of its requests.
image=registry.example.com/billing/ledger
page shares inplace
says "$image:1.2.0 was caught and rolled back after 33s, at one of six pods (17%)"
says "$image:1.1.0 → $image:1.2.0"
says 'The release of 2026-12-28 at 01:31:30 UTC'
says '13s (01:31:43) request-success-rate 17% 95 99 fail 23s (01:31:53) request-success-rate 17% 95 99 fail 33s'
says 'default/inplace --at 2026-12-28T01:31:30Z'
page shares pods
says 'after 50s, at one of seven pods (14%)'
page shares router
says 'after 50s, at 10% of the traffic'
page shares bg # without routes, no user meets the new version
says 'rolled back after 50s, at 0% of the traffic'
page shares good
says "$image:1.2.0 was promoted after 25s"
says 'max share three of six pods (50%)'

for picture in timeline:traffic fleet:weights fan:fan1; do
    "$coalmine" report "$work/shares.db" --canary inplace --picture "${picture%:*}" --keep "$work/kept" -o "$work/picture.svg" ||
        fail "$picture: exit $?"
    shares=$(awk '/^[0-9]/ && $2 > 0 { print $2 }' "$work/kept/${picture#*:}.dat" | sort -u)
    [ "$shares" = 17 ] || fail "$picture draws the shares $shares"
done

# Older records have groups and aborts, and the oldest has no images.
for name in 0.4.1 0.5.1; do
    count=0
    while read -r canary began seconds ending; do
        page $name "$canary" --at "$began"
        says "$ending after $seconds"
        count=$((count + 1))
    done < <("$coalmine" why "$work/$name.db" -o json |
        jq -r '"\(.namespace)/\(.name) \(.began) \((.at | fromdate) - (.began | fromdate)) \(.ending)"' |
        awk '{ if ($3 >= 60) $3 = int($3 / 60) "m" $3 % 60; print }' | sed 's/m0 /m /')
    [ $count = 6 ] || fail "$name has $count releases"
done
exit $failures
