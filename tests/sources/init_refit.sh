#!/usr/bin/env bash
# `init` on files that have a Canary: it refits what it measures, keeps the rest, and loses nothing in silence.
# shellcheck source=tests/support/cases.sh
. "$(dirname "$0")/../support/cases.sh"
# shellcheck source=tests/support/serve_past.sh
. "$root/tests/support/serve_past.sh"
# shellcheck source=tests/support/page.sh
. "$root/tests/support/page.sh"
tools=$("$root/tests/cluster/tools") || skip "$tools"
export PATH=${coalmine%/*}:$tools:$PATH KUBECONFIG=$work/none
command -v helm >/dev/null || skip 'no helm'
now=$(date +%s)

series() { # NAME LABELS GROWTH: for two hours, and some time to come. GROWTH is for 20 s. Any 59 s have three samples.
    awk -v series="$1{$2}" -v now="$now" -v by="$3" 'BEGIN { for (n = 0; n < 720; n++) printf "%s %.2f %d\n", series, by * n * 0.75, now - 7200 + 15 * n }'
}
service() { # NAMESPACE DEPLOYMENT COUNTER ERRORS_OF_1000 [SLOWDOWN]
    local labels="namespace=\"$1\",pod=\"$2-5d4f8b7c9-x2k4p\",path=\"/cart\"" name=http_request_duration_seconds le
    series "$3" "$labels,code=\"200\"" $((1000 - $4)) && series "$3" "$labels,code=\"500\"" "$4"
    series "$3" "${labels/cart/healthz},code=\"200\"" 4
    [ $# = 5 ] || return 0
    series ${name}_count "$labels" 1000 && series ${name}_sum "$labels" $((40 * $5))
    for le in 50:700 100:970 250:1000 500:1000 1000:1000; do series ${name}_bucket "$labels,le=\"$((${le%:*} * $5))e-3\"" "${le#*:}"; done
    series ${name}_bucket "$labels,le=\"+Inf\"" 1000
}
{ # Each namespace is the same service at another time.
    service first web http_requests_total 1 1
    service same web-primary http_requests_total 1 1
    service worse web-primary http_requests_total 35 3
    service renamed web-primary http_responses_total 1 1
    service untimed web-primary http_requests_total 35
    service own web-primary http_requests_total 1
    own='namespace="own",pod="web-primary-5d4f8b7c9-x2k4p",path="/cart"'
    series orders_total "$own,result=\"paid\"" 1000
    series jobs_total "$own,status=\"ok\"" 800 && series jobs_total "$own,status=\"skipped\"" 200
    series calls_total "$own,code=\"200\",rc=\"200\",answer=\"OK\"" 1000
    series invoices_total "$own,status=\"ok\"" 1000 | awk 'NR > 120 { $2 = last } { last = $2; print }' # idle for 90 minutes
    series envoy_cluster_upstream_rq 'envoy_cluster_name="routed_web-primary_80",envoy_response_code="200"' 1000
    echo '# EOF'
} >"$work/history"
serve_past "$work/history"

first() { # [OPTION]...: the first Canary is then in deploy/
    rm -rf deploy && mkdir deploy
    cat >deploy/app.yaml <<END
{apiVersion: apps/v1, kind: Deployment, metadata: {name: web, namespace: first}, spec: {replicas: 10, selector: {matchLabels: {app: web}},
  template: {metadata: {labels: {app: web}}, spec: {containers: [{name: app, image: 'app:1', ports: [{name: http, containerPort: 8080}]}]}}}}
END
    exits 0 coalmine init deploy --prometheus "http://$address" "$@"
    cp "$out" deploy/canary.yaml
}
move_to() { sed -i "s/namespace: [a-z]*/namespace: $1/; s/-canary[.][a-z]*/-canary.$1/" deploy/*; }
refit() { # CODE NAMESPACE [OPTION]...
    move_to "$2"
    exits "$1" coalmine init deploy --prometheus "http://$address" "${@:3}"
}
edit_by_hand() {
    sed -i -e '1i # Owned by the checkout team.' -e 's/threshold: 3 .*/threshold: 4  # see the runbook/; s/\[10, 25, 50\]/[20, 40]/; /quick-revert/d' \
        -e '/^  annotations:/a\    coalmine.dev/window: Mon-Thu 9-16\n    coalmine.dev/group: checkout\n    coalmine.dev/judge.queue: consecutive k=2' \
        -e '/^  targetRef:/i\  progressDeadlineSeconds: 900' deploy/canary.yaml
    sed -i '/^    metrics:/a\      # Orders must not pile up.\n      - {name: queue, templateRef: {name: queue}, thresholdRange: {max: 9}}' deploy/canary.yaml
    cat >>deploy/canary.yaml <<'END'
---
apiVersion: flagger.app/v1beta1
kind: MetricTemplate
metadata: {name: queue}
spec:
  provider: {type: prometheus, address: 'http://prometheus:9090'}
  query: max(queue_length{namespace="{{ namespace }}", pod=~"{{ pods }}"})
END
}
as_json() { kubectl patch --local -f "$1" --type merge -p '{}' -o json; }
changed_keys() { diff deploy/canary.yaml "$out" | sed -n 's/^[<>] *\([^:]*\).*/\1/p' | sort -u | paste -sd' '; }

test_an_unchanged_service_keeps_its_file_byte_for_byte() {
    for options in '' --queries '--queries --metrics-server=http://prometheus:9090' --load-tester=http://tester.ci/; do
        # shellcheck disable=SC2086 # they are several words
        first $options
        edit_by_hand
        refit 0 same
        diff deploy/canary.yaml "$out"
        says 'Your Canary is unchanged'
    done
    first --in-place
    refit 0 first
    diff deploy/canary.yaml "$out"
}
test_only_measured_values_change_and_each_is_named() {
    first
    edit_by_hand
    sed -i 's/disaster=50/if-primary-fails=pass/; s/{min: 99} .*/{min: 99}  # our SLO/' deploy/canary.yaml
    refit 0 worse
    says 'request-success-rate min: 99 → 93 (looser)'
    says 'request-mean-duration max: 80 → 250 (looser)'
    says 'The output replaces deploy/canary.yaml'
    grep -F '{min: 93}  # our SLO' "$out"
    grep 'judge.request-success-rate: threshold if-primary-fails=pass' "$out"
    grep 'kept .*queue.*coalmine.dev/window' "$err"
    equals "$(changed_keys)" thresholdRange
    cp "$out" deploy/canary.yaml
    refit 0 same
    says 'min: 93 → 99'
    does_not_say looser
}
test_a_bound_in_the_short_form_stays_in_it() {
    first
    sed -i 's/thresholdRange: {min: 99}/threshold: 99/' deploy/canary.yaml
    refit 0 worse
    says 'request-success-rate min: 99 → 93 (looser)'
    grep -F 'threshold: 93  # percent' "$out"
}
test_old_figures_of_init_leave_its_comments_when_they_become_false() {
    first
    # shellcheck disable=SC2016 # the backticks are Markdown
    sed -i 's/{max: 80}.*/&; usually 40; ask payments/; s/# .disaster. rolls back at once at that many.*/# A check waits for 100 requests. `disaster` rolls back at once if 50% of them fail./' deploy/canary.yaml
    refit 0 renamed
    says '; usually 40;'
    says 'if 50% of them fail'
    refit 0 worse
    says '{max: 250}  # milliseconds; ask payments'
    does_not_say 'if 50% of them fail'
    first --queries
    sed -i 's/# A percentile/# The 50th percentile/' deploy/canary.yaml
    refit 0 worse
    says '# The percentile of'
}
test_fewer_steps_are_looser() {
    first
    sed -i -E 's/replicas: "?10"?/replicas: 1/; s|(coalmine.dev/replicas:) 1|\1 "1"|' deploy/*.yaml # one pod has only one step
    refit 0 first
    says 'stepWeights: [10,25,50] → [50] (looser)'
}
test_a_comment_that_goes_with_its_field_is_named() {
    first
    sed -i 's/weight-by: pods.*/weight-by: pods # see the runbook/' deploy/canary.yaml
    refit 0 first --in-place
    equals "$(grep 'the comment' "$err")" '  removed     the comment # see the runbook'
}
test_a_refit_neither_adds_nor_removes_the_finalizer() {
    for field in '' '  revertOnDeletion: true'; do
        first
        [ -z "$field" ] || sed -i "s/^  targetRef:/$field\n&/" deploy/canary.yaml
        for option in '' --in-place; do
            refit 0 first $option
            equals "$(grep revertOnDeletion "$out")" "$field"
        done
    done
}
test_a_file_with_the_deployment_is_printed_whole_with_a_warning() {
    first
    { echo --- && cat deploy/canary.yaml; } >>deploy/app.yaml
    mv deploy/canary.yaml wanted.yaml
    for option in '' --save-series=series.yaml; do
        refit 1 first $option
        diff deploy/app.yaml "$out"
        says 'deploy/app.yaml: warning: this file also holds the Deployment'
    done
    exits 0 coalmine init - <deploy/app.yaml
    diff wanted.yaml "$out"
    exits 0 coalmine init <(cat deploy/app.yaml)
    diff wanted.yaml "$out"
}
test_a_document_that_cannot_be_edited_is_written_anew_beside_its_neighbours() {
    local before=$'{apiVersion: v1, kind: ConfigMap, metadata: {name: a}} # first\r---'
    local after=$'---\r{apiVersion: v1, kind: ConfigMap, metadata: {name: b}} # last'
    first
    printf '%s\n' "$before" '# Ask payments.' "$(cat deploy/canary.yaml)" "$after" | tr '\r' '\n' >all && mv all deploy/canary.yaml
    refit 0 worse
    cp "$out" wanted.yaml
    tr '\n' '\r' <deploy/canary.yaml >all && mv all deploy/canary.yaml
    refit 1 worse
    says 'deploy/canary.yaml:4: warning: init cannot edit this document'
    says 'removed     the comment # Ask payments.'
    says "$before"
    says "$after"
    tr '\r' '\n' <"$out" >got.yaml
    sed -i '1i # YAML, not JSON' wanted.yaml got.yaml
    as_json wanted.yaml >wanted.json
    as_json got.yaml | diff wanted.json -
}
test_new_templates_get_a_window_and_the_line_ends_of_the_file() {
    first
    refit 0 worse --queries --metrics-server http://prometheus:9090
    says 'added       success-rate interval: 1m'
    cp "$out" wanted.yaml
    sed -i 's/$/\r/' deploy/canary.yaml wanted.yaml
    refit 0 worse --queries --metrics-server http://prometheus:9090
    diff wanted.yaml "$out"
}
test_the_findings_of_another_canary_in_the_file_do_not_count() {
    first
    sed '1s/^/---\n/; s/name: web/name: cart/; s/threshold: 3/threshold: 500/; /^    metrics:/,$d' deploy/canary.yaml >cart.yaml
    cat cart.yaml >>deploy/canary.yaml
    refit 0 same
    does_not_say '(the new Canary)'
    does_not_say 'has no metric'
    sed -i 's/port: 8080/port: 80800/' deploy/canary.yaml
    refit 1 same
    equals "$(grep -c 'error: .spec.service.port' "$err")" 1
}
test_a_pipe_and_a_list_keep_the_comments_of_the_canary() {
    first
    sed -i '1i # Owned by the checkout team.' deploy/canary.yaml
    refit 0 worse
    cp "$out" wanted.yaml
    { printf 'apiVersion: v1\nkind: List\nitems:\n' && sed '1b; 2s/^/- /; t; s/^/  /' deploy/canary.yaml && sed '1s/^/- /' deploy/app.yaml; } >list.yaml
    exits 0 coalmine init list.yaml --prometheus "http://$address"
    diff wanted.yaml "$out"
    sed -i '1i # A licence.\n---' deploy/canary.yaml wanted.yaml
    exits 0 coalmine init deploy/app.yaml - --prometheus "http://$address" <deploy/canary.yaml
    diff wanted.yaml "$out"
}
test_what_would_make_the_canary_invalid_is_left_out() {
    first
    sed -i '/judge[.]/d; /warm-up/d; /series:/,/^spec/{/^spec/!d}; /name: request-success-rate/,$d' deploy/canary.yaml
    add_metrics() { printf '      - {name: %s, query: max(queue_length), thresholdRange: {max: 9}}\n' "$@" >>deploy/canary.yaml; }
    add_metrics a b c d e f
    refit 0 same --queries # each of these metrics needs a statistical test
    says 'left out    the new request-mean-duration, because only the first 8 metrics'
    says 'added       success-rate min: 99'
    add_metrics g h
    refit 0 same
    says 'left out    the new request-success-rate'
    sed -i '/name: [b-h],/d; s/threshold: 3/threshold: 2/; /^  targetRef:/i\  progressDeadlineSeconds: 60' deploy/canary.yaml
    refit 0 same
    says 'left out    the new warm-up, because'
    cp "$out" deploy/canary.yaml
    exits 0 coalmine check deploy
}
test_generated_files_change_only_as_listed() {
    first
    move_to worse
    python3 "$root/tests/sources/refit_property.py" "http://$address" "${FIRST_SEED-1}" "${SEEDS-25}"
}
test_an_own_query_stays_even_with_a_name_of_init() {
    local orders='sum(increase(orders_total{pod=~"{{ pods }}"}[{{ interval }}]))'
    first
    sed -i -e "/^  annotations:/a\    coalmine.dev/judge-requests.success-rate: $orders" -e '/judge.request-success-rate/d' \
        -e "s/name: request-success-rate/name: success-rate\n        query: $orders/" deploy/canary.yaml
    refit 0 same
    equals "$(grep -cF "$orders" "$out")" 2
    says 'added       request-success-rate'
}
test_steps_of_the_default_provider_are_not_fitted_to_the_pods() {
    first
    sed -i '/provider:/d; /weight-by/d; /coalmine.dev.replicas/d' deploy/canary.yaml
    sed -i 's/replicas: 10/replicas: 1/' deploy/app.yaml
    refit 0 worse
    says 'min: 99 → 93'
    grep -F 'stepWeights: [10, 25, 50]' "$out"
}
test_a_bake_time_stays() {
    first
    sed -i '/^  annotations:/a\    coalmine.dev/watch: 2m' deploy/canary.yaml
    refit 0 renamed
    grep -x '    coalmine.dev/watch: 2m' "$out"
}
test_a_canary_without_metrics_gets_those_of_a_first_one() {
    first
    mv deploy/canary.yaml wanted.yaml
    exits 0 coalmine init deploy
    cp "$out" deploy/canary.yaml
    refit 0 first
    diff <(as_json wanted.yaml) <(as_json "$out")
    does_not_say CM301
    does_not_say removed
}
test_a_renamed_counter_replaces_the_old_one() {
    first
    sed -i 's/missing-status=failed/& ignore.method=HEAD/' deploy/canary.yaml
    refit 0 renamed
    as_json "$out" | grep 'series": "http_responses_total .*ignore.method=HEAD'
    grep 'series: >-  # ' "$out"
    first --queries --metrics-server http://prometheus:9090
    refit 0 renamed
    grep 'web-success-rate query: .*http_requests_total.* → .*http_responses_total' "$err"
    equals "$(grep http_requests_total "$out")" ''
}
series_after_refit() { # WORDS: refit a success rate with these series, and print the new ones
    first
    sed -i '/warm-up/d; /judge.request-[dm4]/d; /series:/,/^spec/{/^spec/!d}; /name: request-duration/,$d' deploy/canary.yaml
    sed -i "/^  annotations:/a\    coalmine.dev/series: $1" deploy/canary.yaml
    refit 0 own
    as_json "$out" | jq -r '.metadata.annotations["coalmine.dev/series"]'
}
test_the_status_that_a_team_has_named_stays() {
    for words in 'orders_total status=result good=paid' 'jobs_total good=ok,skipped' 'calls_total status=rc' 'calls_total status=answer codes=grpc'; do
        series_after_refit "$words" | grep "^$words missing-status=failed"
        does_not_say looser
    done
}
test_a_counter_stays_after_a_quiet_hour() {
    series_after_refit 'invoices_total good=ok' | grep '^invoices_total '
}
test_a_status_that_no_longer_fits_is_replaced() {
    series_after_refit 'calls_total status=gone good=paid' | grep '^calls_total status=code missing'
    series_after_refit 'calls_total status=code good=paid' | grep '^calls_total status=code missing'
}
test_the_option_queries_converts_the_metrics() {
    first --queries
    mv deploy/canary.yaml wanted.yaml
    first
    refit 0 first --queries
    essence() { kubectl patch --local -f "$1" --type merge -p '{}' -o json | jq -S 'del(.spec.analysis.metrics[].interval)'; }
    diff <(essence wanted.yaml) <(essence "$out")
}
test_a_metric_without_series_stays_with_a_warning() {
    for options in '' '--queries --metrics-server=http://prometheus:9090'; do
        # shellcheck disable=SC2086 # they are several words
        first $options
        refit 1 unscraped
        diff deploy/canary.yaml "$out"
        says 'warning: found no series for'
        does_not_say 'has no metric'
    done
    first
    refit 1 untimed
    says 'found no series for request-duration, request-mean-duration, so'
    says 'min: 99 → 93'
    grep -F '{max: 80}' "$out"
    grep -F duration=http_request_duration_seconds "$out"
    exits 0 coalmine init deploy
    diff deploy/canary.yaml "$out"
}
test_saving_the_series_prints_the_canary_and_keeps_its_exit_codes() {
    first
    refit 0 same --save-series series.yaml
    diff deploy/canary.yaml "$out"
    rm series.yaml
    refit 0 untimed --save-series series.yaml
    says 'warning: found no series'
    rm -f series.yaml
    refit 3 unscraped --save-series series.yaml
}
test_an_emptied_file_is_not_fitted_to_the_primary() {
    first
    : >deploy/canary.yaml
    refit 1 same
    says 'init has read no Canary'
    says 'metrics: []'
    refit 1 same --save-series series.yaml
    says 'metrics: []'
    [ ! -e series.yaml ]
    refit 0 unscraped
}
test_a_gateway_is_asked_about_the_primary() {
    mkdir deploy && sed 's/, namespace: [a-z]*//' "$root/tests/golden/init/contour.yaml" >deploy/app.yaml
    exits 0 coalmine init deploy -n routed
    sed '/name: request-duration/,+2d; /warm-up/d' "$out" >deploy/canary.yaml
    refit 0 routed -n routed
    says 'coalmine.dev/series: contour'
}
test_a_gateway_is_still_asked_once_its_route_has_left_the_files() {
    mkdir deploy
    echo '{apiVersion: apps/v1, kind: Deployment, metadata: {name: web}, spec: {selector: {matchLabels: {app: web}},
      template: {metadata: {labels: {app: web}}, spec: {containers: [{name: app, image: "app:1", ports: [{containerPort: 80}]}]}}}}' >deploy/app.yaml
    echo '{apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: web, annotations: {coalmine.dev/series: contour}}, spec: {provider: "gatewayapi:v1",
      targetRef: {apiVersion: apps/v1, kind: Deployment, name: web}, service: {port: 80, gatewayRefs: [{name: public}]},
      analysis: {interval: 1m, threshold: 3, stepWeights: [50], metrics: [{name: request-success-rate, thresholdRange: {min: 90}}]}}}' >deploy/canary.yaml
    refit 0 routed -n routed
    says 'min: 90 → 99'
}
test_json_and_aliases_keep_their_meaning() {
    first
    sed -i 's/{min: 99}/\&slo {min: 99}/; $a\      - {name: uptime, query: "avg(uptime_percent)", thresholdRange: *slo}' deploy/canary.yaml
    for _ in yaml json; do
        refit 0 worse
        equals "$(as_json "$out" | jq -c '[.spec.analysis.metrics[].thresholdRange.min | values]')" '[93,99]'
        as_json deploy/canary.yaml >json && mv json deploy/canary.yaml
    done
}
test_a_document_that_was_appended_to_a_saved_render_stays() {
    first
    edit_by_hand
    sed -i '1i # Source: web/templates/canary.yaml' deploy/canary.yaml
    refit 0 worse
    equals "$(grep -c 'query: max(queue_length' "$out")" 1
}
test_a_chart_gets_its_template_back() {
    helm create web >/dev/null
    echo '{httpRoute: {enabled: true, rules: [{matches: [{path: {type: PathPrefix, value: /}, headers: [{name: x-user, value: "{{ id }} {{{"}]}]}]}}' >values.yaml
    render() { helm template web ./web -f values.yaml -n "$1" >rendered.yaml; }
    render first
    exits 0 coalmine init rendered.yaml -n first --prometheus "http://$address" --queries --metrics-server http://prometheus:9090 --load-tester http://tester.ci/
    cp "$out" web/templates/canary.yaml
    render same
    grep -F "exact: '{{ id }} {{{'" rendered.yaml
    exits 0 coalmine init rendered.yaml -n same --prometheus "http://$address"
    diff web/templates/canary.yaml "$out"
    says 'If you have edited web/templates/canary.yaml by hand, merge'
}
test_in_a_chart_the_scripts_and_references_of_a_person_stay() {
    helm create web >/dev/null
    helm template web ./web -n first >rendered.yaml
    exits 0 coalmine init rendered.yaml -n first --prometheus "http://$address"
    { printf '# A licence.\n---\n' && sed "s/^    name: .*/& # the team's name/" "$out" && cat; } >web/templates/canary.yaml <<'END'
      - name: queue
        templateRef:
          name: web-queue # orders mustn't pile up
        thresholdRange: {max: 9}
    webhooks:
      - name: smoke-test
        url: http://web-tester.first/
        metadata:
          cmd: |
            curl http://web-canary.first/ | grep -x "    name: web-migrate"
END
    helm template web ./web -n first >rendered.yaml
    exits 0 coalmine init rendered.yaml -n first
    diff web/templates/canary.yaml "$out"
}
test_the_summary_of_a_chart_fits_on_one_screen() {
    local values mode
    helm create web >/dev/null
    for values in replicaCount=2 autoscaling.enabled=true httpRoute.enabled=true,autoscaling.enabled=true; do
        helm template web ./web -n first --set "$values,livenessProbe.httpGet.path=/healthz,readinessProbe.httpGet.path=/healthz" >rendered.yaml
        for mode in '' --in-place; do
            TERM=xterm SHELL=/bin/sh script -qec "stty cols 80; coalmine init rendered.yaml -n first $mode --prometheus http://$address >canary.yaml" /dev/null </dev/null | tee screen
            grep -q 'Where environments differ' screen
            # The terminal erases a line of progress, and the prompt needs a line.
            [ "$(sed 's/.*\x1b\[K//' screen | tr -d '\r' | fold -w 80 | wc -l)" -lt 24 ]
        done
    done
}
test_the_guide_replaces_the_file_only_after_exit_0() {
    first
    page_commands "$root/docs/guides/refit.md" '1. Run `init` again' | sed "s/localhost:9090/$address/" >commands
    move_to untimed
    exits 1 bash commands
    grep -F '{min: 99}' deploy/canary.yaml
    move_to worse
    exits 0 bash commands
    grep -F '{min: 93}' deploy/canary.yaml
}

[ -z "${HELM-}" ] || CASE=${CASE-chart} # the other cases do not call Helm
run_cases
