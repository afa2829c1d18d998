#!/usr/bin/env bash
# What scripts, dashboards and files were written against is still there. tests/golden/stored/ holds it as 0.1.0 (commit e71c967) had it:
#   surface-1.txt         options with their choices and defaults, keys of JSON, rules, deviations, metric series; what is new may be added
#   scenarios-1.tar.gz    its library of scenarios
# With --print it writes the present program's list, for a file of its own that holds what has come since.
set -u
cd "$(dirname "$0")/../.." || exit 1
coalmine=$(realpath "${BUILD:-build}")/coalmine
stored=tests/golden/stored
work=$(mktemp -d)
pids=()
trap '[ ${#pids[@]} = 0 ] || kill "${pids[@]}" 2>/dev/null; rm -rf "$work"' EXIT
failures=0
fail() { echo "FAILED: $*"; failures=$((failures + 1)); }

# Each function prints lines "TOPIC: WORD...". An option is a word such as -o,--output=text|json:text, the last being its default.
options() {
    "$coalmine" help --man | sed 's/\\-/-/g; s/\\&//g' | awk '
        /^\.SS coalmine / { verb = $3 }
        /^\.B -/ {
            name = substr($0, 4)
            gsub(/, /, ",", name)
            if (name !~ /=.*\|/) sub(/=.*/, "=", name)
            getline
            standard = match($0, /\(default: .*\)$/) ? ":" substr($0, RSTART + 10, RLENGTH - 11) : ""
            gsub(/ /, "_", standard)
            print verb ": " name standard
        }'
}
keys() { # VERB ARGUMENT...: where its JSON has values
    "$coalmine" "$@" --output json 2>>"$work/err" | jq -rs --arg verb "$1" '
        [.[] | paths(type != "object" and type != "array") | map(strings) | join(".")] | unique[] | "json-of-\($verb): \(.)"'
}
json() {
    gzip -dc $stored/flight-1.db.gz >"$work/flight.db"
    keys check --quiet tests/golden/check/features.yaml
    keys explain docs/whatif/istio.yaml
    keys simulate scenarios/demo/bad.yaml
    keys test scenarios/demo
    keys sweep docs/whatif/istio.yaml --runs 10 --rps 5
    keys mutate docs/whatif/istio.yaml --runs 10 --rps 5
    keys diff docs/whatif/istio.yaml docs/whatif/gloo.yaml --scenarios scenarios/demo --runs 10 --rps 5 | grep -v ' [ab]\.sweep\.'
    keys replay "$work/flight.db"
    keys replay "$work/flight.db" default/web --set analysis.threshold=3
}
names() {
    "$coalmine" check --list | awk '{ print "rules: " $1 }'
    sed -n 's/^[|-] \[\{0,1\}`\([a-z-]*\)`.*/\1/p' docs/reference/deviations.md | while read -r name; do
        "$coalmine" render --deviate "$name" tests/golden/render/kubernetes.yaml >/dev/null 2>&1 </dev/null && echo "deviations: $name"
    done
}
series() { # of an operator that has just started
    "$coalmine" cluster --port 0 --write-kubeconfig "$work/kubeconfig" --apply crds/canary.yaml --apply crds/metrictemplate.yaml \
        --apply crds/alertprovider.yaml >"$work/url" 2>>"$work/err" &
    pids+=($!)
    for _ in $(seq 200); do [ -s "$work/url" ] && [ -s "$work/kubeconfig" ] && break; sleep 0.05; done
    "$coalmine" operator --kubeconfig "$work/kubeconfig" --metrics-server "$(cat "$work/url")" --port 0 --record "$work/new.db" >"$work/log" 2>&1 &
    pids+=($!)
    for _ in $(seq 200); do grep -q '^listening on port' "$work/log" && break; sleep 0.05; done
    curl -s --noproxy '*' "http://127.0.0.1:$(sed -n 's/^listening on port //p' "$work/log")/metrics" | awk '$2 == "TYPE" { print "series: " $3 "=" $4 }'
}
# One line for each thing that somebody may rely on: an option by each of its names, each choice, the default.
single() {
    awk '/^#/ { next } /^[^ ]/ { topic = $1; $1 = "" } {
        for (i = 1; i <= NF; i++) {
            standard = match($i, /:/) ? substr($i, RSTART) : ""
            name = standard == "" ? $i : substr($i, 1, RSTART - 1)
            choices = match(name, /=/) ? substr(name, RSTART + 1) : ""
            if (RSTART) name = substr(name, 1, RSTART)
            n = split(name, names, ",")
            for (k = 1; k <= n; k++) print topic, names[k]
            last = names[n]
            if (standard != "") print topic, last standard
            n = split(choices, choice, "|")
            for (k = 1; k <= n; k++) print topic, last choice[k]
        }
    }' | LC_ALL=C sort -u
}
{ options; json; names; series; } >"$work/now"
if [ "${1:-}" = --print ]; then
    awk '{ if (!($1 in length_of) || length_of[$1] + length($2) > 140) { lines[$1] = lines[$1] "\n "; length_of[$1] = 1 }
           lines[$1] = lines[$1] " " $2; length_of[$1] += length($2) + 1 }
         END { for (topic in lines) print topic lines[topic] > (dir "/" topic) }' dir="$work" "$work/now"
    cat "$work"/*:
    exit
fi
LC_ALL=C comm -23 <(single <$stored/surface-1.txt) <(single <"$work/now") >"$work/gone"
[ ! -s "$work/gone" ] || fail "no longer there: $(cat "$work/gone" "$work/err")"

# A release waits while its metrics cannot be read, which three of them did not expect, and four had users wait for pods that were
# gone: docs/reference/deviations.md, hold-unreadable and users-follow-pods. One counted a request in several checks: counted-requests.
# Twelve expect the rollback one interval after the last failed check: rollback-at-once.
tar -C "$work" -xzf $stored/scenarios-1.tar.gz
# One expected the alert of a closed gate at every tick: alert-once.
sed -i 's/\(is waiting for approval., count:\) 3/\1 1/' "$work/scenarios/strategies/gate-traffic.yaml"
(cd "$work" && "$coalmine" test scenarios --comply hold-unreadable --comply users-follow-pods --comply counted-requests --comply rollback-at-once) >"$work/test" 2>&1 || fail "scenarios: $(head -n 30 "$work/test")"
grep -q '^185 scenarios, 3 Canaries, .* 188 passed' "$work/test" || fail "scenarios: $(tail -n 1 "$work/test")"

# Two versions of one Canary, side by side.
mkdir "$work/two"
cp docs/whatif/istio.yaml "$work/two/a.yaml"
sed 's/stepWeight: .*/stepWeight: 25/' docs/whatif/istio.yaml >"$work/two/b.yaml"
[ "$("$coalmine" explain --output json "$work/two/a.yaml" "$work/two/b.yaml" 2>"$work/err" | jq -c '[.[] | select(.profile == "default") | .ticks[1].canaryWeight]')" = '[10,25]' ] ||
    fail "explain of two versions: $(cat "$work/err")"
[ $failures = 0 ] && echo "$(single <$stored/surface-1.txt | wc -l) options, keys, names and series are where they were"
exit $failures
