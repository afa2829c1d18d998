#!/usr/bin/env bash
# With ample traffic, every command gives one verdict and one duration. Each seed makes a service and a Canary. The Canary bounds
# a mean or a percentile, once a little above and once a little below the value that a single release reads.
# SEEDS='7 8' picks seeds, and KEEP=FOLDER keeps their files.
# shellcheck source=tests/support/cases.sh
. "$(dirname "$0")/../support/cases.sh"

seed_count=30
rps=20000
errors=0 # of the new version
margin=5 # percent; chance moves a value by less than 2% at this traffic
modes=(router pods in-place)
measures=(mean 50 90 95 99)
declare pods interval threshold weights median_ms spread source states_mean metric edges # see draw

pick() { # VARIABLE VALUE...: draw one of the values
    state=$(((state * 1103515245 + 12345) % 2147483648))
    local values=("${@:2}")
    printf -v "$1" %s "${values[(state >> 12) % ${#values[@]}]}"
}

draw() { # SEED: any 15 seeds in a row have each measure in each mode
    state=$(($1 * 2654435761 % 2147483648))
    mode=${modes[$1 % 3]} measure=${measures[$1 % 5]}
    pick pods 2 4 10
    pick interval 60 60 30
    pick threshold 1 2 3
    pick weights '10, 30, 50' '20, 40' '25, 50, 75'
    pick median_ms 40 80 150 400
    pick spread 2 3 5 10 25 # p99 over the median
    pick source file file option
    pick metric built-in built-in template
    pick states_mean 0 1
    pick edges '' '"+Inf", "0.025", "0.1", "0.3", "1", "3", "30"'
    options=(--rps "$rps")
    [ "$source" = file ] || options+=(--latency "${median_ms}ms,$((median_ms * spread))ms")
}

true_value() { # of the log-normal distribution
    awk -v median="$median_ms" -v spread="$spread" -v measure="$measure" 'BEGIN {
        z[50] = 0; z[90] = 1.281552; z[95] = 1.644854; z[99] = 2.326348; sigma = log(spread) / z[99]
        print median * exp(sigma * (measure == "mean" ? sigma / 2 : z[measure])) }'
}

# ---- the files ----

workload() {
    cat <<END
apiVersion: apps/v1
kind: Deployment
metadata: {name: web, namespace: test}
spec: {replicas: $pods, selector: {matchLabels: {app: web}}, template: {metadata: {labels: {app: web}}, spec: {containers: [
  {name: web, image: "web:v1", ports: [{name: http, containerPort: 8080}], readinessProbe: {httpGet: {path: /ready, port: http}}}]}}}
---
apiVersion: v1
kind: Service
metadata: {name: web, namespace: test}
spec: {selector: {app: web}, ports: [{name: http, port: 80, targetPort: http}]}
END
}
series() {
    local labels='namespace: [], pod: [], status: []' mean=''
    [ "$states_mean" = 0 ] || mean=", mean: $(measure=mean true_value)ms"
    cat <<END
apiVersion: coalmine.dev/v1alpha1
kind: MetricSeries
metadata: {name: web, namespace: test}
spec: {requests: $rps, latency: {p50: ${median_ms}ms, p99: $((median_ms * spread))ms$mean}, series: [{name: http_seconds_count, labels: {$labels}},
  {name: http_seconds_sum, labels: {$labels}}, {name: http_seconds_bucket, labels: {$labels, le: [$edges]}}]}
END
}
template() {
    local of='{namespace="{{ namespace }}",pod=~"{{ pods }}"}[1m]' query
    query="histogram_quantile(0.$measure, sum by (le) (rate(http_seconds_bucket$of)))"
    [ "$measure" != mean ] || query="sum(rate(http_seconds_sum$of)) / sum(rate(http_seconds_count$of))"
    cat <<END
apiVersion: flagger.app/v1beta1
kind: MetricTemplate
metadata: {name: latency, namespace: test}
spec: {provider: {type: prometheus, address: "http://prometheus.monitoring:9090"}, query: '1000 * $query'}
END
}
canary() { # BOUND_MS
    local provider=kubernetes notes="coalmine.dev/series: http_seconds_count percentile=$measure" latency='name: request-duration'
    case $mode in
    router) provider=istio ;;
    pods) notes+=', coalmine.dev/weight-by: pods' ;;
    in-place) notes+=', coalmine.dev/in-place: "true"' ;;
    esac
    [ "$metric" = built-in ] || latency='name: latency, templateRef: {name: latency}'
    cat <<END
apiVersion: flagger.app/v1beta1
kind: Canary
metadata: {name: web, namespace: test, annotations: {$notes}}
spec: {provider: $provider, targetRef: {apiVersion: apps/v1, kind: Deployment, name: web}, service: {port: 80, targetPort: http},
  analysis: {interval: ${interval}s, threshold: $threshold, stepWeights: [$weights], metrics: [
    {name: request-success-rate, interval: 1m, thresholdRange: {min: 99}}, {$latency, interval: 1m, thresholdRange: {max: $1}}]}}
END
}
write_files() { # BOUND_MS
    {
        canary "$1" && echo --- && workload
        [ "$metric" = built-in ] || { echo --- && template; }
        [ "$source" = option ] || { echo --- && series; }
    } >app.yaml
    [ -z "${KEEP-}" ] || { mkdir -p "$KEEP" && cp app.yaml "$KEEP/$seed-$1.yaml"; }
}

# ---- the answers for app.yaml: "promoted SECONDS" or "rolled-back"; a command that has no time leaves it out ----

of_release='if .phase == "Succeeded" then "promoted \(.settledMs / 1000 | round)" else .phase | sub("Failed"; "rolled-back") end'
of_chance() { # FILTER_OF_ROLLBACKS FILTER_OF_SECONDS
    jq -r "if $1 <= 0.05 then \"promoted \\($2 | round)\" elif $1 >= 0.95 then \"rolled-back\" else \"undecided\" end" "$out"
}

ask_simulate() {
    exits 0 "$coalmine" simulate app.yaml "${options[@]}" --errors "$errors" -o json
    jq -r ".[0].canaries[0] | $of_release" "$out"
}
ask_sweep() {
    exits 0 "$coalmine" sweep app.yaml "${options[@]}" --errors "$errors" --runs 40 --threads 1 -o json
    of_chance '.cells[0].rollback.p' '.cells[0].durationSeconds.median'
}
ask_test() {
    "$coalmine" test app.yaml >"$out" || true
    sed -nE 's/.*: promotes a healthy release.*/promoted/p; s/.*: rolls back a healthy release.*/rolled-back/p' "$out"
}
ask_dashboard() { # leaves the answer in $out
    jq -Rs '{yaml: ., errors: 0}' app.yaml |
        curl -fsS --noproxy '*' -H "Coalmine-Key: $key" -H 'Content-Type: application/json' --data-binary @- "$url/api/v1/play" >"$out"
    jq -r ".run.canaries[0] | $of_release" "$out"
}
ask_chances() { of_chance '.chances.falseRollback.p' '.chances.falseRollback.medianSeconds'; } # after ask_dashboard
ask_explain() {
    exits 0 "$coalmine" explain app.yaml -o json
    jq -r '"promoted \(.[0].tookMs / 1000 | round)"' "$out"
}
ask_prove() { # without its waits for requests and for a late store
    exits 0 "$coalmine" prove app.yaml --mishaps 0 --no-stories -o json
    jq -e '.[0].claims[] | select(.id == "done-within") | (.ms - (.waitMs // 0)) / 1000' "$out"
}

start_dashboard() {
    : >url
    "$coalmine" ui --port 0 app.yaml >url 2>ui.log &
    server=$!
    trap 'kill "$server"' EXIT
    while [ ! -s url ] && kill -0 "$server"; do sleep 0.05; done
    url=$(sed 's|/#key=.*||' url) key=$(sed 's|.*#key=||' url)
}

# ---- the comparison ----

differ() { echo "seed $seed ($mode, $measure, $source, $metric): $*"; }

compare() { # WHAT VERDICT COMMAND...: print a line for each command that differs from the verdict, or in its time from the first
    local command answer verdict seconds first='' slack=$interval
    # In place, no tick hides the pods' start, and the commands add that time only from a minute on.
    [ "$mode" != in-place ] || slack=60
    for command in "${@:3}"; do
        answer=$("ask_$command")
        read -r verdict seconds <<<"$answer"
        first=${first:-$seconds}
        if [ "$verdict" != "$2" ]; then
            differ "$1: $command says '$answer', not $2"
        elif [ -n "$seconds" ] && ((seconds - first > slack || first - seconds > slack)); then
            differ "$1: $command takes ${seconds}s, but $3 ${first}s"
        fi
    done
}

read_value() { # the latency that the last check of a single release reads
    write_files 1000000
    ask_simulate >/dev/null
    jq -e '[.. | objects | select(.kind == "check" and .metric != "request-success-rate") | .value] | last' "$out"
}
percent_of() { awk -v percent="$1" -v value="$2" 'BEGIN { printf "%d\n", percent * value / 100 + 0.5 }'; }

compare_proof() { # Its worst case has up to two intervals for the pods, and five seconds for the proxies.
    local worst seconds
    worst=$(ask_prove) seconds=$(ask_simulate) && seconds=${seconds#* }
    ((seconds <= worst && worst <= seconds + 2 * interval + 5)) || differ "prove allows ${worst}s, but simulate takes ${seconds}s"
}

compare_seed() {
    local value commands=(simulate sweep) errors=0
    draw "$seed"
    [ "$source" = option ] || commands+=(dashboard chances)
    # `test` fails no Canary for a mean that nobody has stated.
    [[ $source == option || $measure$states_mean == mean0 ]] || commands+=(test)
    value=$(read_value)
    # A percentile is read in buckets if the file lists them, and with --latency.
    if [ "$source$edges" = file ] || [ "$measure" = mean ]; then
        awk -v a="$value" -v b="$(true_value)" 'BEGIN { exit !(a > 0.999 * b && a < 1.001 * b) }' || differ "it reads $value, not $(true_value)"
    fi
    write_files "$(percent_of $((100 - margin)) "$value")"
    compare 'a bound below the value' rolled-back "${commands[@]}"
    write_files "$(percent_of $((100 + margin)) "$value")"
    compare 'a bound above the value' promoted "${commands[@]}" explain
    compare_proof
    errors=0.8%
    compare 'errors within the bound' promoted simulate sweep
    errors=1.2%
    compare 'errors beyond the bound' rolled-back simulate sweep
}

test_every_command_gives_one_verdict_and_one_duration() {
    shopt -s inherit_errexit
    seed=1 && draw "$seed" && write_files 1000
    start_dashboard
    for seed in ${SEEDS-$(seq "$seed_count")}; do compare_seed; done >differences
    [ ! -s differences ] || fail "$(cat differences)"
}

# ---- unusual percentiles ----

with_latency() { # LATENCY BOUND_MS: on p99
    seed=3 && draw "$seed"
    source=file measure=99 edges='' states_mean=0 options=(--rps 200)
    write_files "$2"
    sed -i "s/latency: {p50[^}]*}/latency: {$1}/" app.yaml
}
test_the_slowest_request_changes_no_verdict() {
    with_latency 'p50: 40ms, p99: 400ms, p100: 3s' 600
    equals "$(compare 'p100' promoted simulate sweep test)" ''
}
test_the_edge_of_the_last_bucket_is_kept() { # All requests take 100 to 250ms, so p75 is 212.5ms.
    with_latency 'p50: 175ms, p90: 235ms, p95: 242.5ms, p99: 248.5ms, p100: 250ms' 1000
    sed -i 's/percentile=99/percentile=75/; s/quantile(0.99/quantile(0.75/' app.yaml
    ask_simulate >/dev/null
    is_within "$(jq -c '[.. | objects | select(.kind == "check") | .value] | [last + 0]' "$out")" 212.4 212.6
}
test_a_median_of_zero_keeps_the_latency() {
    with_latency 'p50: 0ms, p99: 100ms' 80
    equals "$(compare 'p50 0ms' rolled-back simulate sweep test)" ''
}

# ---- the Canary of init ----

ask_init() { # OPTION...: writes app.yaml
    exits 0 "$coalmine" init workload.yaml "$@"
    { cat "$out" && echo --- && cat workload.yaml; } >app.yaml
    sed -nE 's/^ *A release +(usually )?takes ([0-9]+)m[ ;].*/\2/p' "$err" | awk '{ print "promoted", 60 * $1 }'
}

test_init_says_how_long_its_canary_takes() {
    local how said options=(--rps "$rps") interval=60
    shopt -s inherit_errexit
    for pods in 1 2 4 10; do
        workload >workload.yaml
        for how in '' --in-place '--provider istio' '--provider linkerd'; do
            # shellcheck disable=SC2086 # an option and its value
            said=$(ask_init $how)
            equals "$pods pods, init $how: $said" "$pods pods, init $how: $(ask_sweep)"
            seed=- mode="$pods pods" measure="init $how" source=- metric=- compare 'its Canary' promoted sweep simulate
        done
    done >differences
    [ ! -s differences ] || fail "$(cat differences)"
}

# ---- scrapes ----

quick_canary() { # METRIC THRESHOLD STEPS: checks every 10s. The metric is `counts`, which is built in, or `rate`.
    local of='reporter="destination",destination_workload_namespace="{{ namespace }}",destination_workload="{{ target }}"'
    local metric='name: request-success-rate'
    [ "$1" = counts ] || metric='name: successes, templateRef: {name: successes}'
    cat <<END
apiVersion: flagger.app/v1beta1
kind: Canary
metadata: {name: web, namespace: test}
spec: {provider: istio, targetRef: {apiVersion: apps/v1, kind: Deployment, name: web}, service: {port: 80, targetPort: http},
  analysis: {interval: 10s, threshold: $2, stepWeights: [$3], metrics: [{$metric, interval: 1m, thresholdRange: {min: 99}}]}}
---
apiVersion: flagger.app/v1beta1
kind: MetricTemplate
metadata: {name: successes, namespace: test}
spec: {provider: {type: prometheus, address: "http://prometheus.monitoring:9090"},
  query: '100 * sum(rate(istio_requests_total{$of,response_code!~"5.*"}[1m])) / sum(rate(istio_requests_total{$of}[1m]))'}
---
END
    workload
}
rolled_back() { # OPTION...: the percentages of a sweep's rows
    exits 0 "$coalmine" sweep app.yaml --runs 2000 "$@" -o json
    jq -c '[.cells[].rollback.p * 100 | round]' "$out"
}
has_sums() { jq -c '[.cells[].rollback.exact != null]' "$out"; } # only rows with exact windows have one
is_within() { jq -e "all($2 <= . and . <= $3)" <<<"$1" >/dev/null || fail "$1 is not within $2 and $3"; } # LIST LOW HIGH
are_close() { jq -en "[$1, $2] | transpose | all((.[0] - .[1]) | fabs <= 4)" >/dev/null || fail "$1 differs from $2"; } # LIST LIST

# The ranges are the 95% intervals of 60 releases each, with the operator and Prometheus. Its checks did not wait then, like Flagger's.
test_a_rate_has_no_value_before_the_second_scrape() {
    local options=(--rps 400 --profile flagger-1.44)
    pods=1 quick_canary rate 2 '10, 20, 30, 40, 50' >app.yaml
    is_within "$(rolled_back "${options[@]}" --errors 0)" 52 76
    equals "$(ask_simulate)" rolled-back
    pods=4 quick_canary rate 2 '10, 20, 30, 40, 50' >app.yaml
    is_within "$(rolled_back "${options[@]}" --errors 0)" 12 32
    equals "$(ask_simulate)" 'promoted 100'
    pods=1 quick_canary rate 3 '10, 20, 30, 40, 50' >app.yaml
    is_within "$(rolled_back "${options[@]}" --errors 0)" 0 0
}
test_a_rate_waits_for_its_first_value() {
    local options=(--rps 400)
    pods=1 quick_canary rate 1 '10, 20, 30, 40, 50' >app.yaml
    is_within "$(rolled_back --rps 400 --errors 0)" 0 0
    equals "$(ask_simulate | cut -d ' ' -f 1)" promoted
    equals "$(ask_test)" promoted
}
test_a_version_that_breaks_at_its_last_step_is_seen_despite_rare_scrapes() {
    local late=(--rps 400 --errors 100% --base-error-rate 0 --onset-weight 50 --scrape-interval 60s)
    pods=1 quick_canary counts 2 '10, 20, 30, 40, 50' >app.yaml
    is_within "$(rolled_back "${late[@]}")" 100 100
}
test_counts_need_only_one_scrape() {
    local options=(--rps 400)
    pods=1 quick_canary counts 1 '10, 20, 30, 40, 50' >app.yaml
    is_within "$(rolled_back --rps 400 --errors 0)" 0 0
    [[ $(ask_simulate) == promoted* ]] || fail "$(cat "$out")"
    equals "$(ask_test)" promoted
}
test_all_rows_of_a_sweep_have_the_same_scrapes() {
    local metric grid
    for metric in counts rate; do
        pods=1 quick_canary "$metric" 2 '20, 50' >app.yaml
        for grid in analysis.threshold=1,2,3,5 analysis.interval=10s,15s,20s,1m; do
            are_close "$(rolled_back --set "$grid" --rps 50 --errors 1.5%)" \
                "$(rolled_back --set "$grid" --rps 50 --errors 1.5% --scrape-interval 15s)"
        done
    done
    sed -i 's/interval: 10s/interval: 1m/' app.yaml
    exits 0 "$coalmine" sweep app.yaml --set analysis.interval=1m,2m --rps 1000 --errors 2% --runs 50 -o json
    does_not_say 'a scrape every 15s'
    equals "$(has_sums)" '[true,true]'
    exits 0 "$coalmine" sweep app.yaml --set analysis.interval=1m,10s --rps 1000 --errors 2% --runs 50 -o json
    says 'a scrape every 15s'
    equals "$(has_sums)" '[false,false]'
}

# ---- a recorded latency ----

test_a_scenario_takes_a_histogram_with_many_buckets() { # exponential, with a mean of 100ms and so a p99 of 460.5ms
    awk 'BEGIN { print "le_ms,count"; for (ms = 2; ms <= 1024; ms += 2) printf "%d,%d\n", ms, 1e9 * (1 - exp(-ms / 100)) }' >times.csv
    cat >s.yaml <<END
canary: {provider: istio, analysis: {stepWeights: [50], metrics: [{name: request-duration, thresholdRange: {max: 500}}]}}
model: {requests: 100, versions: {default: {latency: {histogram: times.csv}}}}
timeline: [{at: 0s, deploy: v2}]
END
    exits 0 "$coalmine" simulate s.yaml -o json
    is_within "$(jq -c '[.. | objects | select(.kind == "check") | .value] | [first + 0]' "$out")" 459 462
}

run_cases
