#!/usr/bin/env bash
# `init --prometheus` writes `gather` only where the default verdict would miss its objective, and a refit keeps the Canary's choice.
# shellcheck source=tests/support/cases.sh
. "$(dirname "$0")/../support/cases.sh"
# shellcheck source=tests/support/serve_past.sh
. "$root/tests/support/serve_past.sh"
now=$(($(date +%s) / 60 * 60))

# service NAME RPS [SCRAPE]: two days of an Istio sidecar, with 0.1% errors. RPS is an expression of awk, in `hour`.
service() {
    awk -v name="$1" -v now="$now" -v scrape="${3:-15}" 'BEGIN {
        split("200 404 503", code); split("0.979 0.02 0.001", share)
        for (i = 1; i <= 3; i++) {
            n = 0
            for (t = now - 2 * 86400; t < now + 1800; t += step) {
                step = t >= now - 1200 ? scrape : 120; hour = t % 86400 / 3600
                printf "istio_requests_total{reporter=\"destination\",destination_workload_namespace=\"shop\",destination_workload=\"%s\",", name
                printf "namespace=\"shop\",pod=\"%s-5d4f8b7c9-x2k4p\",response_code=\"%d\"} %d %d\n", name, code[i], n, t
                n += step * ('"$2"') * share[i]
            }
        }
    }'
}
{
    service busy 100 && service modest 10 && service slow 2.5 && service small 0.5 && service quiet 0.1
    service office 'hour >= 6 && hour < 20 ? 100 : 0.05'
    service seldom 100 30
    echo '# EOF'
} >"$work/history"
serve_past "$work/history"

init() { # NAME [ARGUMENT]...
    echo "{apiVersion: apps/v1, kind: Deployment, metadata: {name: $1, namespace: shop}, spec: {replicas: 10, selector: {matchLabels: {app: $1}},
      template: {metadata: {labels: {app: $1, sidecar.istio.io/inject: 'true'}}, spec: {containers: [{name: app, image: app,
        lifecycle: {preStop: {sleep: {seconds: 5}}}, ports: [{name: http, containerPort: 8080}]}]}}}}" >app.yaml
    exits 0 "$coalmine" init app.yaml --prometheus "http://$address" "${@:2}"
    cp "$out" canary.yaml
}
gathers() { grep -q 'gather=' canary.yaml; }
sweeps() { # CONDITION OPTION...
    "$coalmine" sweep canary.yaml app.yaml --runs 4000 -o json "${@:2}" | jq -e ".cells[0] | debug | $1"
}
without_gather() { sed -i -E 's/ gather=[0-9]+ max-wait=[0-9a-z]+//; /: threshold$/d; /check waits/d' canary.yaml; }
with_gather() { sed 's/threshold disaster/threshold gather=100 max-wait=10m disaster/' "$1"; }

test_a_service_that_is_not_quiet_keeps_the_default_and_sweep_confirms_the_summary() {
    local name rps percent minutes
    for pair in busy:100 modest:10 slow:2.5 small:0.5; do
        name=${pair%:*} rps=${pair#*:}
        init "$name"
        ! gathers || fail "$name gathers"
        says 'threshold disaster=50'
        says request-4xx-rate
        percent=$(sed -n 's/.*95% of the versions with \([0-9]*\)% errors.*/\1/p' "$err")
        minutes=$(sed -n 's/.*usually takes \([0-9]*\)m.*/\1/p' "$err")
        sweeps '.rollback.p >= 0.95' --rps "$rps" --errors "$percent.1%"
        sweeps '.rollback.p < 0.95' --rps "$rps" --errors "$((percent - 1)).1%"
        sweeps ".rollback.p <= 0.02 and .durationSeconds.median == 60 * $minutes" --rps "$rps" --errors 0.1%
        exits 0 "$coalmine" check --fail-on warning canary.yaml --rps "$rps"
    done
}

test_the_last_step_is_longer_only_where_that_brings_requests() {
    init slow
    says 'step-lengths: 50=4m'
    sweeps '.rollback.p >= 0.9' --rps 2.5 --errors 2.5%
    cp canary.yaml first.yaml
    init slow first.yaml
    cmp first.yaml canary.yaml
    sed -i /step-lengths/d canary.yaml
    sweeps '.rollback.p < 0.8' --rps 2.5 --errors 2.5%
    for name in busy small; do
        init $name
        does_not_say step-lengths
    done
}

test_few_requests_by_day_or_by_night_need_gather() {
    for name in quiet office; do
        init $name
        gathers || fail "$name does not gather"
    done
}

test_the_summary_of_a_canary_with_gather_is_true() {
    local percent minutes
    init quiet
    percent=$(sed -n 's/.*95% of the versions with \([0-9]*\)% errors.*/\1/p' "$err")
    minutes=$(sed -n 's/.*usually takes \([0-9]*\)m.*/\1/p' "$err")
    sweeps '.rollback.p >= 0.95' --rps 0.1 --errors "$percent.1%" --seed 2
    sweeps ".rollback.p <= 0.02 and (.durationSeconds.median / 60 - $minutes | fabs) <= 1" --rps 0.1 --errors 0.1% --seed 2
}

test_written_out_queries_have_the_default_verdict_too() {
    init small --queries
    ! gathers || fail 'the queries gather'
    sweeps '.rollback.p <= 0.02' --rps 0.5 --errors 0.1%
    sweeps '.rollback.p >= 0.95' --rps 0.5 --errors 5.1%
}

test_a_count_needs_no_longer_window_for_rare_scrapes() {
    init seldom
    does_not_say 'interval: 2m'
    sweeps '.rollback.p <= 0.02' --rps 100 --errors 0.1% --scrape-interval 30s
}

test_a_refit_adds_no_needless_gather_and_diff_accepts_its_removal() {
    init small
    cp canary.yaml plain.yaml && with_gather plain.yaml >gathering.yaml
    init small plain.yaml
    ! gathers || fail 'the refit has added gather'
    does_not_say 'may get through; `coalmine audit`'
    exits 0 "$coalmine" diff gathering.yaml plain.yaml --rps 100 --exit-code
}

test_a_refit_says_if_the_default_is_too_weak() {
    init quiet
    without_gather && cp canary.yaml plain.yaml
    init quiet plain.yaml
    ! gathers || fail 'the refit has added gather'
    says 'a version with 5% errors may get through'
}

test_a_refit_adds_a_share_of_4xx_at_any_traffic() {
    for name in busy quiet; do
        init $name
        without_gather && sed '/name: request-4xx-rate/,+1d' canary.yaml >plain.yaml
        init $name plain.yaml
        equals "$name $(grep -c 'name: request-4xx-rate' canary.yaml)" "$name 1"
    done
}

test_a_refit_keeps_gather_on_a_busy_service() {
    init busy
    with_gather canary.yaml >gathering.yaml
    init busy gathering.yaml
    says 'request-success-rate: threshold gather=100'
    says 'request-4xx-rate: threshold gather=100'
}

run_cases
