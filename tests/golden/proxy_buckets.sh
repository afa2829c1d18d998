#!/usr/bin/env bash
# Each proxy has its own latency buckets. `check`, `init` and a latency of --latency know them.
# shellcheck source=tests/support/cases.sh
. "$(dirname "$0")/../support/cases.sh"

traefik=traefik_service_request_duration_seconds_bucket
slowish=120ms,400ms # its p99 reads as 965 ms in Traefik's buckets, and as 476 ms in Istio's

bounded() { echo "{name: request-duration, interval: 1m, thresholdRange: {max: $1}}"; }
quantile() { # SERIES MATCHERS
    echo "{name: p99, interval: 1m, thresholdRange: {max: 500}, query: '1000 * histogram_quantile(0.99, sum by (le) (rate($1{$2}[1m])))'}"
}
canary() { # PROVIDER METRICS [ANNOTATIONS]; NAME and MORE change it
    local name=${NAME:-shop} route=
    [ "$1" != apisix ] || route='routeRef: {apiVersion: apisix.apache.org/v2, kind: ApisixRoute, name: shop},'
    echo "{apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: $name, namespace: prod, annotations: {${3-}}},
      spec: {provider: $1, targetRef: {apiVersion: apps/v1, kind: Deployment, name: $name}, service: {port: 80}, $route
        analysis: {interval: 1m, threshold: 3, ${MORE:-stepWeight: 10, maxWeight: 50}, metrics: [$2]}}}" >"$name.yaml"
}
saved() { # SERIES EDGES
    echo "- {name: $1, labels: {service: [], code: [], le: [$2, '+Inf']}}" | sed 's/^/  /'
}
series() { printf 'apiVersion: coalmine.dev/v1alpha1\nkind: MetricSeries\nmetadata: {name: shop, namespace: prod}\nspec:\n  series:\n%s\n' "$(cat)" >series.yaml; }
ends_as() { # PHASE ARGUMENT...
    equals "$("$coalmine" simulate -o json shop.yaml "${@:2}" | jq -r '.[0].canaries[0].phase')" "$1"
}
sweep_ends_as() { # PHASE ARGUMENT...
    "$coalmine" sweep -o json shop.yaml --errors 0% --rps 200 --runs 100 "${@:2}" >"$out"
    equals "$(jq -r '.cells[0].rollback.p | if . < 0.1 then "Succeeded" elif . > 0.9 then "Failed" else . end' "$out")" "$1"
}
finding() { "$coalmine" check -o json shop.yaml | jq -r --arg id "$1" '.findings[] | select(.id == $id) | "\(.severity): \(.message); \(.hint)"'; }

# READ is histogram_quantile(0.99) of the log-normal latency in the proxy's default buckets.
test_a_stated_latency_is_read_in_the_proxys_buckets() {
    local provider latency read bound phase
    while read -r provider latency read bound; do
        echo "$provider $latency"
        phase=Succeeded && [ "$read" -le "$bound" ] || phase=Failed
        canary "$provider" "$(bounded "$bound")"
        ends_as $phase --latency "$latency"
        sweep_ends_as $phase --latency "$latency"
    done <<'END'
traefik 120ms,400ms 965  500
traefik 50ms,200ms  286  500
traefik 6s,9s       5000 5000
linkerd 90ms,250ms  278  300
apisix  60ms,150ms  191  200
istio   90ms,280ms  363  300
contour 120ms,400ms 476  500
END
}

test_the_healthy_service_names_the_buckets() {
    canary traefik "$(bounded 1200)"
    for command in simulate 'sweep --runs 20'; do
        # shellcheck disable=SC2086 # it has several words
        exits 0 "$coalmine" $command shop.yaml --latency $slowish
        says "read in Traefik's default buckets"
    done
    exits 0 "$coalmine" simulate shop.yaml
    does_not_say 'default buckets'
}

test_own_queries_and_named_series_have_the_same_buckets() {
    canary traefik "$(quantile $traefik 'service=~"prod-shop-canary-.*"')"
    ends_as Failed --latency $slowish
    sweep_ends_as Failed --latency $slowish
    canary traefik "$(bounded 500)" 'coalmine.dev/series: traefik'
    ends_as Failed --latency $slowish
}

accept_missed_errors() { echo 'ignore: [{id: CM317, reason: only the latency matters here}]' >.coalmine.yaml; }

test_an_assumed_latency_passes_any_bound() {
    accept_missed_errors
    for bound in 50 500; do
        canary traefik "$(bounded $bound)"
        exits 0 "$coalmine" test shop.yaml
    done
}

test_other_histograms_keep_istios_buckets() {
    canary traefik "$(bounded 500)" 'coalmine.dev/series: http_request_duration_seconds_count'
    ends_as Succeeded --latency $slowish
    canary traefik "$(bounded 1200), $(quantile http_request_duration_seconds_bucket 'namespace="prod",pod=~"{{ pods }}"')"
    sweep_ends_as Succeeded --latency $slowish
}

test_exact_latencies_stay_exact() {
    canary traefik "$(bounded 500)"
    ends_as Succeeded --latency 400ms
    sweep_ends_as Succeeded --latency $slowish --latency-metric count
    printf 'le,count\n100,4000\n250,9000\n500,9999\n1000,10000\n+Inf,10000\n' >histogram.csv
    sweep_ends_as Succeeded --latency-histogram histogram.csv
}

test_saved_series_tell_whose_buckets_were_changed() {
    canary traefik "$(bounded 500)"
    saved $traefik "'0.1', '0.25', '0.5', '1'" | series
    ends_as Succeeded --latency $slowish series.yaml
    { saved $traefik "'0.1', '0.3', '1.2', '5.0'" && saved istio_request_duration_milliseconds_bucket "'7', '70'"; } | series
    ends_as Failed --latency $slowish series.yaml
}

test_another_member_of_a_group_keeps_its_buckets() {
    canary traefik "$(bounded 1200)" 'coalmine.dev/group: g'
    NAME=stock canary istio "$(bounded 500)" 'coalmine.dev/group: g'
    sweep_ends_as Succeeded stock.yaml --name shop --latency $slowish
}

test_check_offers_the_edges_that_can_fail() {
    local provider bound expected
    while read -r provider bound expected; do
        canary "$provider" "$(bounded "$bound")"
        equals "$provider $bound $(finding CM314 | sed 's/^info: .*; //')" "$provider $bound $expected"
    done <<'END'
istio            400  ask for 250 or 500
istio            500
appmesh:v1beta2  400  ask for 250 or 500
linkerd          400
linkerd          250  ask for 200 or 300
apisix           250  ask for 200 or 500
skipper          400
kubernetes       400
traefik          50   ask for 100, or give Traefik finer buckets
traefik          500  ask for 300 or 1200, or give Traefik finer buckets
traefik          1200
traefik          2000 ask for 1200, or give Traefik finer buckets
traefik          5000 ask for 1200, or give Traefik finer buckets
END
    [[ $(finding CM314) == *'this bound never fails'* ]]
    canary traefik "$(bounded 500)" 'coalmine.dev/series: traefik percentile=mean'
    equals "$(finding CM314)" ''
}

test_init_bounds_traefik_at_an_edge_and_says_the_cost() {
    exits 0 "$coalmine" init "$root/tests/golden/init/traefik.yaml"
    says 'a p99 of 80ms can grow tenfold and pass'
    says '--save-series FILE'
    cp "$out" shop.yaml
    # The finer buckets keep every default edge.
    equals "$(sed -n 's/.*--metrics.prometheus.buckets=//p' "$err" | tr , '\n' | grep -cxE '0.1|0.3|1.2|5')" 4
    equals "$(finding CM314)" ''
    sweep_ends_as Succeeded --latency 20ms,80ms --slowdown 10
}

test_an_assumed_scrape_interval_is_named_where_it_matters() {
    local assumed='scrape interval 15s (assumed)' with_rate=(--comply counted-requests)
    accept_missed_errors
    canary istio "$(bounded 500)"
    exits 0 "$coalmine" test shop.yaml && does_not_say "$assumed" # counts need only one scrape
    exits 0 "$coalmine" test shop.yaml "${with_rate[@]}" && says "$assumed"
    exits 0 "$coalmine" simulate shop.yaml "${with_rate[@]}" && says "$assumed"
    exits 0 "$coalmine" sweep shop.yaml "${with_rate[@]}" --runs 20 && does_not_say "$assumed"
    exits 0 "$coalmine" test shop.yaml "${with_rate[@]}" --scrape-interval 15s && does_not_say "$assumed"
    canary istio "$(bounded 500 | sed s/1m/2m/)"
    exits 0 "$coalmine" test shop.yaml "${with_rate[@]}" && does_not_say "$assumed"
    canary istio "$(bounded 500)" 'coalmine.dev/series: istio'
    exits 0 "$coalmine" test shop.yaml && does_not_say "$assumed"
}

test_istios_callers_do_not_count_mirrored_requests() {
    local mirror='iterations: 5, mirror: true' caller='coalmine.dev/series: istio-caller'
    local load="{name: load, url: 'http://loadtester.prod/', metadata: {cmd: 'hey -z 1m -q 10 http://shop-canary.prod/'}}"
    MORE=$mirror canary istio "$(bounded 500)" "$caller"
    [[ $(finding CM112) == 'warning: '*'do not count mirrored requests'* ]]
    MORE="$mirror, webhooks: [$load]" canary istio "$(bounded 500)" "$caller"
    equals "$(finding CM112)" ''
    MORE=$mirror canary istio "$(bounded 500)" 'coalmine.dev/series: istio'
    equals "$(finding CM112)" ''
    canary istio "$(bounded 500)" "$caller"
    equals "$(finding CM112)" ''
}

run_cases
