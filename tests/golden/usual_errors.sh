#!/usr/bin/env bash
# shellcheck disable=SC2016 # the backticks are Markdown
# `test` and `diff` are green only if the Canary works for the service of the saved series.
# stored/series-0.13.1.yaml is as that version wrote it, without errors: 8 requests a second, p95 47ms, p99 84ms, a mean of 19ms.
# shellcheck source=tests/support/cases.sh
. "$(dirname "$0")/../support/cases.sh"

old_series=$root/tests/golden/stored/series-0.13.1.yaml
doubt='? It is not known whether healthy releases still pass, because'

service() { # REQUESTS ERRORS
    sed "s/  requests: .*/  requests: $1\n  errors: $2/" "$old_series" >series.yaml
}
edit() { # SED-SCRIPT: writes old.yaml and new.yaml
    cat >old.yaml <<'END'
apiVersion: flagger.app/v1beta1
kind: Canary
metadata:
  name: cart
  namespace: shop
  annotations:
    coalmine.dev/series: http_requests_total status=code duration=http_request_duration_seconds percentile=95 missing-status=failed
spec:
  provider: istio
  targetRef: {apiVersion: apps/v1, kind: Deployment, name: cart}
  service: {port: 80}
  analysis:
    interval: 1m
    threshold: 3
    stepWeights: [20, 50]
    metrics:
      - {name: request-success-rate, thresholdRange: {min: 98}}
      - {name: request-duration, thresholdRange: {max: 100}}
      - {name: request-mean-duration, thresholdRange: {max: 40}}
      - {name: request-4xx-rate, thresholdRange: {max: 25}}
END
    sed "$1" old.yaml >new.yaml
}
compare() { # EXIT-CODE [ARGUMENT]...
    exits "$1" "$coalmine" diff --exit-code --runs 1000 old.yaml new.yaml "${@:2}"
}
verdict_is() { # PATTERN
    local line
    line=$(grep -m 1 '^✗\|^✓\|^?' "$out")
    # shellcheck disable=SC2053 # it is a pattern
    [[ $line == ${1/#\?/[?]} ]] || fail "expected the verdict '$1' in:"$'\n'"$(cat "$out")"
}

test_the_same_edit_harms_one_service_and_suits_another() {
    local requests errors change mark test_code
    while read -r requests errors mark test_code change; do
        service "$requests" "$errors"
        edit "$change"
        compare "$([ "$mark" = ✓ ] && echo 0 || echo 1)" series.yaml
        verdict_is "$mark *"
        does_not_say assumed
        exits "$test_code" "$coalmine" test new.yaml series.yaml
    done <<'END'
200 0.8% ✗ 1 s/min: 98/min: 99.5/
200 0.1% ✓ 0 s/min: 98/min: 99.5/
8 0.4% ✗ 0 s/min: 98/min: 99.5/
2 1% ✗ 0 s/threshold: 3/threshold: 1/
200 1% ✓ 0 s/threshold: 3/threshold: 1/
200 0% ✗ 1 s/max: 40/max: 15/
200 0% ✓ 0 s/max: 40/max: 25/
END
}

test_the_odds_are_those_of_the_binomial_distribution() {
    # With plain bounds, one check of 240 requests fails at the first error. With 0.1% errors, 1 - exp(-0.24) = 21% do.
    service 8 0.1%
    edit 's/min: 98/min: 99.99/; s/threshold: 3/threshold: 1/; s/20, 50/50/'
    exits 0 "$coalmine" test --comply counted-requests new.yaml series.yaml -o json
    jq -e '.cases[0] | (.odds.healthy | .runs == 1000 and .rolledBack > 170 and .rolledBack < 260)
        and (.notes[0] | startswith("healthy service: "))
        and .notes[-1] == "chance decides: \(.odds.healthy.rolledBack) of 1000 healthy releases are rolled back"' "$out"
}

test_a_small_loss_is_no_cross_and_exits_0() {
    service 8 0.1%
    edit 's/min: 98/min: 99.9/'
    compare 0 series.yaml --runs 4000 --comply counted-requests
    verdict_is '✓ *'
    compare 0 "$old_series" --runs 4000 --comply counted-requests
    verdict_is "$doubt the error rate is assumed. *"
    says 'instead of 0% (the error rate is assumed).'
    says '| 8 | 0.1% (assumed) | healthy |'
}

test_an_assumed_service_gets_a_question_mark_with_the_proof() {
    edit 's/max: 40/max: 15/'
    compare 0
    verdict_is "$doubt no traffic data was given. *request-mean-duration*below 15. In the new policy, no check is weaker."
    compare 0 -o json
    jq -e '.proof.verdict == "holds" and .losses == [] and .goodReleases.assumesErrors and .goodReleases.doubt' "$out"
}

test_a_loss_at_an_assumed_error_rate_is_only_a_doubt() {
    edit 's/min: 98/min: 99.95/'
    compare 0
    verdict_is '? *healthy release with 0.1% errors*error rate*assumed*'
    does_not_say ✗
    edit 's/min: 98/min: 99.95/; s/max: 100/max: 900/'
    compare 1
    verdict_is '✗ *'
}

# A p99 of 140ms sometimes breaks the bound of 100ms in a check, whatever the error rate is.
test_a_loss_that_needs_no_errors_keeps_its_cross() {
    edit 's/threshold: 3/threshold: 1/'
    compare 1 --rps 8 --latency 20ms,140ms
    verdict_is '✗ *at 8 req/s, a healthy release*'
}

test_an_edit_of_the_alerts_needs_no_measurement() {
    edit 's/^    threshold: 3/&\n    alerts: [{name: team, severity: error, providerRef: {name: slack}}]/'
    compare 0
    verdict_is '✓ *'
}

test_a_stricter_metric_without_saved_values_stays_in_doubt() {
    local change
    service 200 0.1%
    sed -i '/latency:/d' series.yaml
    for change in 's/max: 25/max: 5/' 's/max: 100/max: 90/' '$s/$/\n      - {name: queue, query: sum(queue), thresholdRange: {max: 9}}/'; do
        edit "$change"
        compare 0 series.yaml
        verdict_is "$doubt the saved series lack the values of *"
        does_not_say --save-series
    done
}

test_five_percent_errors_are_never_called_healthy() {
    edit 's/min: 98/min: 94/; s/threshold: 3/threshold: 1/'
    sed -i 's/min: 98/min: 94/' old.yaml
    compare 0 --rps 20
    says '| 5% | tolerated |'
    does_not_say 'healthy release with 5%'
    service 20 0.1%
    compare 0 series.yaml
    service 20 5%
    compare 1 series.yaml
    says '| 5% | usual |'
}

test_the_errors_option_keeps_the_usual_row() {
    service 200 0.8%
    edit 's/min: 98/min: 99.5/'
    compare 1 series.yaml --errors 0,10%
    verdict_is '✗ * the usual 0.8% errors, because metric request-success-rate is usually 99.2, and its min is 99.5.'
}

test_both_sides_use_the_newer_series() {
    mkdir old new
    edit 's/min: 98/min: 99.5/'
    service 200 0.8% && mv series.yaml old.yaml old
    service 200 0.1% && mv series.yaml new.yaml new
    exits 0 "$coalmine" diff --exit-code --runs 200 old new -o json
    jq -e '.a.sweep.cells[0].promote.p == 1 and .b.sweep.cells[0].promote.p == 1' "$out"
}

test_the_latency_is_fitted_through_the_bounded_percentile() {
    service 500 0%
    edit 's/max: 100/max: 50/' # a fit through p99 puts p95 at 53ms
    compare 0 series.yaml
    edit 's/max: 100/max: 45/'
    compare 1 series.yaml
    says 'because metric request-duration is usually 47, and its max is 45.'
}

test_a_failure_names_the_file_and_its_refresh() {
    local change
    service 200 0.8%
    for change in 's/min: 98/min: 99.5/' 's/max: 40/max: 15/'; do
        edit "$change"
        exits 1 "$coalmine" test new.yaml series.yaml
        says 'refresh series.yaml: coalmine init MANIFESTS --prometheus URL --save-series series.yaml'
    done
}

test_chance_fails_no_test_without_saved_errors() {
    edit 's/threshold: 3/threshold: 1/; s/max: 100/max: 50/; s/20, 50/2, 4, 6, 8/'
    exits 0 "$coalmine" test --comply counted-requests new.yaml "$old_series" -o json
    jq -e '.cases[0].odds.healthy.rolledBack > 500' "$out"
    says 'healthy releases are rolled back (the error rate is assumed)'
    service 8 0%
    exits 1 "$coalmine" test --comply counted-requests new.yaml series.yaml
}

test_tune_advises_nothing_that_the_odds_would_fail() {
    local goal=(--max-false-rollbacks 60% --catch 50%@90% --runs 200 --set 'analysis.threshold=1,8')
    edit '/name: request-.*duration/d; s/min: 98/min: 99.7/; s/threshold: 3/threshold: 10/'
    exits 0 "$coalmine" tune new.yaml "$old_series" "${goal[@]}"
    equals "$(tail -n 1 "$out")" '    threshold: 1'
    service 8 0.4%
    exits 0 "$coalmine" tune new.yaml series.yaml "${goal[@]}"
    equals "$(tail -n 1 "$out")" '    threshold: 8'
}

test_only_a_known_rate_gets_odds() {
    edit ''
    exits 0 "$coalmine" test old.yaml --rps 0.5 --comply counted-requests
    grep -E '^ +note: chance decides: [5-9].. of 1000 releases with 5% errors are promoted$' "$out"
    exits 0 "$coalmine" test old.yaml --rps 1000000000
    does_not_say chance
    exits 0 "$coalmine" test old.yaml -o json
    does_not_say odds
}

test_a_new_canary_says_what_it_stops() {
    local stops='promotes a healthy release; stops 50% errors, 5% errors and 10x'
    edit ''
    : >old.yaml
    compare 0
    verdict_is "? *$stops*are assumed)."
    says --save-series
    service 200 0.1%
    compare 0 series.yaml
    verdict_is "✓ *$stops latency. This verdict knows only one moment*"
    echo '      - {name: queue, query: sum(queue), thresholdRange: {max: 9}}' >>new.yaml
    compare 0 series.yaml
    verdict_is '? *the saved series lack the values of queue.'
    sed -i '$d' new.yaml
    service 200 3%
    compare 1 series.yaml
    verdict_is '✗ *rolls back * healthy releases, because metric request-success-rate is usually 97*'
}

test_a_removed_metric_is_named() {
    edit '/request-mean-duration/d'
    service 200 0.1%
    compare 1 series.yaml
    verdict_is '✗ * a release that fails only request-mean-duration is no longer stopped.'
}

test_a_misspelt_series_is_named() {
    edit s/http_requests_total/http_request_total/
    compare 0
    says '`shop/cart`: `http_requests_total → http_request_total` in `coalmine.dev/series`'
    verdict_is "$doubt the new query of *"
    service 200 0.1%
    compare 1 series.yaml
    verdict_is '✗ *100% of healthy releases*asks for a name that its series lack.'
}

test_a_canary_that_already_loses_good_releases_gets_no_check_mark() {
    service 200 3%
    edit 's/min: 98/min: 99.5/'
    compare 0 series.yaml
    verdict_is '? Many healthy releases are lost, with or without this edit. *'
    says '100% of healthy releases are rolled back (before: 100%)'
}

test_a_neighbour_in_the_group_is_not_judged_by_these_errors() {
    service 200 0.8%
    edit 's/min: 98/min: 99.5/'
    sed -i 's|^  annotations:|&\n    coalmine.dev/group: shop|' old.yaml new.yaml
    sed '1s/^/---\n/; s/cart/pay/; s/min: 98/min: 99.9/; s/max: 40/max: 9/' old.yaml >pay.txt
    tee -a old.yaml <pay.txt >>new.yaml
    compare 1 series.yaml
    verdict_is '✗ * healthy releases are rolled back (before: 0%) *'
}

pods='namespace="shop",pod=~"cart-[0-9a-z]+-[0-9a-z]+"'
rate_of() { echo "sum(rate(http_requests_total{$pods$1}[1m]))"; }
add_query() { # QUERY OLD-BOUND NEW-BOUND
    echo "      - {name: own, query: '$1', thresholdRange: {$2}}" >>old.yaml
    echo "      - {name: own, query: '$1', thresholdRange: {$3}}" >>new.yaml
}

test_the_saved_errors_are_the_5xx_of_all_routes() {
    local errors code mark bound status route
    while read -r errors code mark bound status route; do
        service 200 "$errors"
        edit '' && sed -i '/name: request-/d' old.yaml new.yaml
        add_query "($(rate_of ",$status$route") or vector(0)) / $(rate_of "$route")" "${bound%=*}: 0.5" "${bound/=/: }"
        compare "$code" series.yaml
        verdict_is "$mark *"
    done <<'END'
0.1% 0 ✓ min=0.995 code!~"5.."
0.1% 0 ✓ max=0.005 code=~"5.." ,path!="/healthz"
0.1% 0 ? min=0.995 code=~"2.."
0.8% 1 ✗ min=0.995 code=~"2.."
0.1% 0 ? max=0.005 code=~"[45].."
0.1% 0 ? max=0.005 code=~"5.." ,path="/"
0.8% 1 ? max=0.005 code="503"
END
}

test_a_figure_names_a_metric_whose_values_are_assumed() {
    service 200 0.1%
    edit 's/threshold: 3/threshold: 2/'
    add_query 'sum(queue)' 'max: 9' 'max: 9'
    compare 0 series.yaml
    says 'the usual 0.1% errors; the values of metric own are assumed.'
    sed -i 's/latency: .*/latency: {mean: 19ms}/' series.yaml
    edit 's/max: 100/max: 25/'
    compare 1 series.yaml
    verdict_is '? *May be worse*; the values of metric request-duration are assumed.'
}

test_the_odds_name_a_metric_that_they_leave_out() {
    service 200 0.8%
    edit 's/min: 98/min: 90/'
    add_query "sum(increase(http_requests_total{$pods,code=~\"5..\"}[1m])) or vector(0)" 'max: 1' 'max: 1'
    exits 0 "$coalmine" test new.yaml series.yaml
    does_not_say 'chance decides'
    says 'with 5% errors are promoted unless metric own stops them'
    says 'metric own was not tested with the usual errors'
}

test_the_verdict_names_a_file_of_series_with_an_error() {
    service 8 4
    edit 's/min: 98/min: 99/'
    compare 0 series.yaml
    verdict_is "$doubt the MetricSeries in ?series.yaml? has an error. *"
}

test_an_edit_that_harms_only_at_night_gets_a_cross() {
    service 200 1%
    edit 's/threshold: 3/threshold: 1/'
    compare 0 series.yaml
    service '200\n  requestsAtNight: 2' 1%
    compare 1 series.yaml
    verdict_is '✗ * at 2 req/s (at night) and the usual 1% errors*'
    says '| 2 (at night) | 1% | healthy |'
    compare 0 series.yaml --rps 200
    # The series also count if only the old side has them.
    { echo ---; cat series.yaml; } >>old.yaml
    compare 1 -o text
    says '2 req/s (at night), 1% errors, healthy'
    # They come before the rate in the settings there, too.
    echo 'rps: 500' >.coalmine.yaml
    compare 1 -o text
    says '2 req/s (at night), 1% errors, healthy'
}

test_a_file_of_0_14_0_keeps_its_night() {
    sed 's/name: quiet/name: cart/' "$root/tests/golden/stored/series-0.14.0.yaml" >series.yaml
    edit 's/min: 98/min: 99.5/'
    sed -i '/name: request.*duration/d' old.yaml new.yaml
    compare 1 series.yaml
    says '| 3.94 (at night) | 0.39% | healthy |'
}

test_a_small_loss_at_night_is_no_cross() {
    # With plain bounds, checks of 24 and 60 requests fail at the first error: 1 - exp(-0.084) = 8% of the releases.
    edit 's/min: 98/min: 99/; s/threshold: 3/threshold: 1/'
    sed -i '/name: request.*duration/d' old.yaml new.yaml
    service 2 0.1%
    compare 1 series.yaml --comply counted-requests
    service '200\n  requestsAtNight: 2' 0.1%
    compare 0 series.yaml --comply counted-requests
    verdict_is '✓ *(at night)*'
}

test_sweep_and_tune_call_their_error_rate_assumed() {
    local verb options=(old.yaml --rps 200 --runs 1000 --set analysis.threshold=3)
    service 200 0.4%
    edit ''
    for verb in sweep tune; do
        exits 0 "$coalmine" $verb "${options[@]}"
        says 'exceed the bound); 0.1% errors (assumed)'
        exits 0 "$coalmine" $verb "${options[@]}" series.yaml -o json
        says '0.1% errors (assumed; for those of series.yaml, add --errors 0.4%)'
        exits 0 "$coalmine" $verb "${options[@]}" series.yaml --errors 0.4%
        does_not_say assumed
    done
}

test_a_mean_alone_fails_no_bound_on_a_percentile() {
    service 200 0.1%
    sed -i 's/latency: .*/latency: {mean: 19ms}/' series.yaml
    edit 's/max: 100/max: 25/'
    exits 0 "$coalmine" test new.yaml series.yaml
    says 'metric request-duration was left out'
    says 'latency percentiles assumed from a mean of 19ms'
    does_not_say chance
    edit 's/max: 40/max: 15/'
    exits 1 "$coalmine" test new.yaml series.yaml
    says 'metric request-mean-duration fails with the value 19'
}

test_percentiles_alone_fail_no_bound_on_the_mean() {
    service 200 0.1%
    sed -i 's/, mean: 19ms//' series.yaml
    edit 's/max: 40/max: 15/'
    exits 0 "$coalmine" test new.yaml series.yaml
    says 'metric request-mean-duration was left out'
    says 'assumed mean latency'
    does_not_say chance
    edit 's/max: 100/max: 25/'
    exits 1 "$coalmine" test new.yaml series.yaml
    says 'metric request-duration fails'
}

# Half of the requests take at least 18ms, and 1% at least 84ms, so the mean is at least 9.66ms.
test_percentiles_fail_a_bound_that_no_mean_can_meet() {
    service 200 0.1%
    sed -i 's/latency: .*/latency: {p50: 18ms, p99: 84ms}/' series.yaml
    edit 's/max: 40/max: 10/'
    exits 0 "$coalmine" test new.yaml series.yaml
    edit 's/max: 40/max: 9/'
    exits 1 "$coalmine" test new.yaml series.yaml
    says 'metric request-mean-duration fails'
    says 'is an estimate, but the percentiles in series.yaml allow no mean up to 9'
}

# A log-normal through p50 and p99 puts 93.86% of the requests under 50ms, and 99.52% under the next bucket's 100ms.
# So the histogram's p95 is 50 + 50 * (95 - 93.86) / (99.52 - 93.86), and its p99 likewise.
test_a_failure_says_that_its_percentile_is_interpolated() {
    service 200 0.1%
    sed -i 's/p90: 41ms, p95: 47ms, //' series.yaml
    edit 's/max: 100/max: 55/'
    exits 1 "$coalmine" test new.yaml series.yaml
    says '60.09 is interpolated, not measured; add your p95 to the latency in series.yaml'
    edit 's/max: 100/max: 88/; s/percentile=95/percentile=99/'
    exits 1 "$coalmine" test new.yaml series.yaml
    says '95.41 is interpolated within a histogram bucket; series.yaml states p99 84ms'
    sed -i 's/p99:/p95: 47ms, &/' series.yaml
    edit 's/max: 100/max: 88/'
    exits 0 "$coalmine" test new.yaml series.yaml
    edit 's/max: 100/max: 45/'
    exits 1 "$coalmine" test new.yaml series.yaml
    does_not_say interpolated
}

test_percentiles_alone_give_no_mark_to_a_bound_on_the_mean() {
    service 200 0.1%
    sed -i 's/, mean: 19ms//' series.yaml
    for bound in 15 30; do
        edit "s/max: 40/max: $bound/"
        exits 0 "$coalmine" diff --runs 1000 old.yaml new.yaml series.yaml
        verdict_is '? *request-mean-duration*'
    done
}

test_a_mean_that_init_saved_as_percentiles_is_a_mean() {
    service 200 0.1%
    sed -i 's/latency: .*/latency: {p50: 19ms, p100: 39ms}/' series.yaml
    edit 's/max: 100/max: 25/'
    exits 0 "$coalmine" test new.yaml series.yaml
    says 'latency percentiles assumed from a mean of 19ms'
    edit 's/max: 40/max: 15/'
    exits 1 "$coalmine" test new.yaml series.yaml
    says 'metric request-mean-duration fails with the value 19'
}

test_a_precaution_against_probes_gets_no_note() {
    service 200 0.1%
    edit 's|status=code|& ignore.path=/up,/metrics|'
    exits 0 "$coalmine" test new.yaml series.yaml
    does_not_say 'leaves nothing out'
    sed -i 's|path: \[|&"/healthz", |' series.yaml
    exits 0 "$coalmine" test new.yaml series.yaml
    equals "$(grep -c 'leaves nothing out' "$out")" 2 # the counter and the duration
}

test_errors_must_be_a_share() {
    edit ''
    service 8 4
    exits 3 "$coalmine" test old.yaml series.yaml
    says '4 is not between 0% and 100%'
}

run_cases
