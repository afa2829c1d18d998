#!/usr/bin/env bash
# The commands, as people type them, agree about a Canary. Each seed draws one with its load test, webhooks, windows, scrape interval and cold pods.
#   - What `simulate` and `test` show is an outcome that `sweep` gives at least 5% at the same request rate.
#   - What `tune` advises passes `test`.
# SEEDS="3 17" runs only those, and KEEP=FOLDER keeps their files. tests/unit/test_same_verdicts.c compares the models with the operator.
# shellcheck source=tests/support/cases.sh
. "$(dirname "$0")/../support/cases.sh"
# shellcheck source=tests/support/sample.sh
. "$root/tests/support/sample.sh"

ALL_SEEDS=98
choose_sample Canary
seeds=${SEEDS:-$(seq $((offset + 1)) "$step" $ALL_SEEDS)}

# ---- drawing ----

pick() { # VARIABLE CHOICE...: $RANDOM differs between versions of bash, so this has a generator of its own
    state=$(((state * 1103515245 + 12345) % 2147483648))
    local index=$((2 + state / 65536 % ($# - 1)))
    printf -v "$1" %s "${!index}"
}

own_query() { # FUNCTION [NAMESPACE]
    local pods="namespace=\\\"${2-prod}\\\", pod=~\\\"{{ pods }}\\\""
    echo "100 * (sum($1(http_requests_total{$pods, code=~\\\"5..\\\"}[{{ interval }}])) or vector(0)) / sum($1(http_requests_total{$pods}[{{ interval }}]))"
}

draw_metrics() {
    local window kind bound other
    pick window 15s 20s 30s 30s 1m 1m 1m 2m
    pick kind builtin builtin builtin series rate irate
    pick bound none 100 300 500 2000
    pick other no no no no edge
    [ "$provider" = istio ] || [ "$kind" != builtin ] || kind=series
    case $kind in
    builtin | series) metrics="{\"name\": \"request-success-rate\", \"interval\": \"$window\", \"thresholdRange\": {\"min\": 99}}" ;;
    *) metrics="{\"name\": \"errors\", \"interval\": \"$window\", \"thresholdRange\": {\"max\": 1}, \"query\": \"$(own_query "$kind")\"}" bound=none ;;
    esac
    [ "$kind" != series ] || annotations+='"coalmine.dev/series": "http_request_duration_seconds_count", '
    [ "$bound" = none ] || metrics+=", {\"name\": \"request-duration\", \"interval\": \"$window\", \"thresholdRange\": {\"max\": $bound}}"
    [ "$other" = no ] || [ "$shape" = in-place ] ||
        metrics+=', {"name": "edge-errors", "interval": "1m", "thresholdRange": {"max": 1}, "query": "100 * sum(rate(edge_requests_total{namespace=\"edge\", backend=\"shop-primary\", code=~\"5..\"}[1m])) / sum(rate(edge_requests_total{namespace=\"edge\", backend=\"shop-primary\"}[1m]))"}'
}

draw_webhooks() {
    local load other canary=http://shop-canary.prod:8080/
    pick load '' "hey -z 2m -q 10 -c 2 $canary" "hey -z 2m -q 10 -c 2 $canary" "hey -z 1m -q 10 -c 2 $canary" "hey -z 20s -q 50 -c 2 $canary" \
        "hey -z 2m $canary" 'hey -z 2m -q 10 -c 2 http://shop.prod:8080/' 'hey -z 2m -q 10 -c 2 https://shop.example.com/'
    pick other '' '' pre-rollout confirm-promotion rollback post-rollout
    webhooks=${load:+"{\"name\": \"load\", \"url\": \"http://tester.prod/\", \"metadata\": {\"cmd\": \"$load\"}}"}
    webhooks+=${other:+"${load:+, }{\"name\": \"gate\", \"type\": \"$other\", \"url\": \"http://gate.prod/check\"}"}
}

draw() { # SEED: writes canary.json and perhaps .coalmine.yaml, and sets the options $service and $cold
    local provider=istio annotations='' shape steps interval threshold metrics webhooks scrape rps place
    state=$(($1 * 2654435761 % 2147483648))
    pick shape weights weights blue-green blue-green blue-green mirror a-b pods in-place
    case $shape in
    weights) steps='"stepWeights": [20, 50]' ;;
    blue-green) steps='"iterations": 4' ;;
    mirror) steps='"iterations": 4, "mirror": true' ;;
    a-b) steps='"iterations": 4, "match": [{"headers": {"x-beta": {"exact": "yes"}}}]' ;;
    pods) steps='"stepWeights": [20, 50]' provider=kubernetes annotations='"coalmine.dev/weight-by": "pods", "coalmine.dev/replicas": "10", ' ;;
    in-place) steps='"stepWeights": [20, 50]' provider=kubernetes annotations='"coalmine.dev/in-place": "true", ' ;;
    esac
    pick interval 10s 30s 1m 1m 2m
    pick threshold 1 1 2 3
    draw_metrics
    draw_webhooks
    cat >canary.json <<END
{"apiVersion": "flagger.app/v1beta1", "kind": "Canary",
 "metadata": {"name": "shop", "namespace": "prod", "annotations": {$annotations "team": "shop"}},
 "spec": {"provider": "$provider", "targetRef": {"apiVersion": "apps/v1", "kind": "Deployment", "name": "shop"},
  "service": {"port": 8080$([ $provider != istio ] || echo ', "hosts": ["shop.example.com"], "gateways": ["edge/public"]')},
  "analysis": {"interval": "$interval", "threshold": $threshold, $steps, "metrics": [$metrics], "webhooks": [$webhooks]}}}
END
    service=()
    pick scrape '' '' '' 5s 30s 1m
    pick place file file option
    [ -z "$scrape" ] || if [ "$place" = file ]; then echo "scrapeInterval: $scrape" >.coalmine.yaml; else service+=(--scrape-interval "$scrape"); fi
    pick rps '' '' 20 200
    pick place file option
    [ -z "$rps" ] || if [ "$place" = file ]; then echo "rps: $rps" >>.coalmine.yaml; else service+=(--rps "$rps"); fi
    pick cold 20s,10 1m,10 3m,10 1m,1.2 2m,1,20%
}

# ---- comparing ----

differs() { # WHAT
    echo "seed $seed (${service[*]}): $1"
    echo "$seed" >>"$work/wrong"
}
answer() { # COMMAND OPTION...: its JSON is then in $out
    "$coalmine" "$1" -o json "${service[@]}" "${@:2}" >"$out" 2>"$err" || [ $? = 1 ] || { differs "$*: $(head -n 1 "$err")" && false; }
}

# A command that assumes a load says so, and `sweep` is told to do the same.
sweep_gives() { # WHO LINE-ABOUT-THE-SERVICE OUTCOMES OPTION...: the outcomes are one for each error rate, and "null" is no verdict
    local rps=${2#healthy service: } load=() verdict
    [[ $2 != *'a load test adds'* && $2 != *'load on the canary was assumed'* ]] || load=(--load-rps 100)
    answer sweep canary.json --runs 60 --threads 1 --rps "${rps%% *}" "${load[@]}" "${@:4}" || return 0
    verdict=$(jq -r --arg shown "$3" '[.cells, ($shown | split(" "))] | transpose[] | .[0] as $c | .[1]
        | select((. == "promoted" and $c.promote.p < 0.05) or (. == "rolled-back" and $c.rollback.p < 0.05))
        | "\(.), but sweep promotes \($c.promote.p) and rolls back \($c.rollback.p) with errors of \($c.errorRate)"' "$out")
    [ -z "$verdict" ] || differs "$1 ${*:4}: $verdict"
    tr ' ' '\n' <<<"$3" >>"$work/outcomes"
}

compare_simulate() { # OPTION...
    local line outcome
    "$coalmine" simulate canary.json "${service[@]}" "$@" >"$out" 2>"$err" || { differs "simulate $*: $(head -n 1 "$err")" && return; }
    line=$(head -n 1 "$out")
    case $(<"$out") in
    *'prod/shop: Succeeded'*) outcome=promoted ;;
    *'prod/shop: Failed'*) outcome=rolled-back ;;
    *) differs "simulate $*: no verdict" && return ;;
    esac
    sweep_gives simulate "$line" "$outcome" "$@"
}

compare_test() {
    local line errors slow
    answer test canary.json || return 0
    { read -r line && read -r errors && read -r slow; } < <(jq -r '.cases[0] | (.notes // [] | join("; ")),
        (.releases | "\(.healthy) \(.["five-percent-errors"]) \(.["half-errors"])", .["slow-10x"])' "$out")
    if grep -q 'sends its load elsewhere' "$out"; then
        sweep_gives test 'healthy service: 1000 ' rolled-back --errors 0%
        return
    fi
    sweep_gives test "$line" "$errors" --errors 0%,5%,50%
    [ "$slow" = null ] || sweep_gives test "$line" "$slow" --errors 0% --slowdown 10
}

compare_tune() {
    "$coalmine" tune canary.json -o json "${service[@]}" --runs 40 --threads 1 --max-false-rollbacks 10% --catch 20%@90% \
        --set analysis.threshold=1,2 --set analysis.interval=30s,2m --set 'analysis.metrics[0].interval=15s,1m' >"$out" 2>"$err" || return 0
    jq -s '.[0] * .[1].patch' canary.json "$out" >tuned.json
    echo advice >>"$work/outcomes"
    "$coalmine" test tuned.json "${service[@]}" >"$out" 2>&1 || differs "tune advises $(jq -c .spec.analysis tuned.json), but: $(head -n 1 "$out")"
}

test_every_command_shows_an_outcome_of_the_sweep() {
    local seed state service cold outcome
    for seed in $seeds; do
        mkdir -p "${KEEP:-.}/$seed"
        pushd "${KEEP:-.}/$seed" >/dev/null
        draw "$seed"
        compare_simulate --errors 0%
        compare_simulate --errors 0% --cold-pods "$cold"
        compare_simulate --errors 5%
        compare_test
        compare_tune
        popd >/dev/null
    done
    [ ! -e "$work/wrong" ] || fail "the commands disagree about $(sort -u "$work/wrong" | wc -l) of $(wc -w <<<"$seeds") Canaries"
    for outcome in promoted rolled-back advice; do
        [ -n "${SEEDS-}" ] || [ "$(grep -cx $outcome "$work/outcomes")" -ge $(($(wc -w <<<"$seeds") / 4)) ] || fail "too few Canaries have the outcome '$outcome'"
    done
}

run_cases
