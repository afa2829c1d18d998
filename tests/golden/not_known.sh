#!/usr/bin/env bash
# A promotion that rests on no data is not known in every output, and no output shows an invented value.
# shellcheck source=tests/support/cases.sh
. "$(dirname "$0")/../support/cases.sh"

rate='{name: request-success-rate, interval: 1m, thresholdRange: {min: 99}}'
queue='{name: queue, interval: 1m, thresholdRange: {max: 100}, query: "sum(mail_queue_length)"}'
canary() { # NAME METRICS [ANNOTATIONS]: the checks come at 2m, 3m, … 6m
    cat <<END
---
apiVersion: flagger.app/v1beta1
kind: Canary
metadata: {name: $1, namespace: shop, annotations: {${3-}}}
spec:
  provider: istio
  targetRef: {apiVersion: apps/v1, kind: Deployment, name: $1}
  service: {port: 80}
  analysis: {interval: 1m, threshold: 3, maxWeight: 50, stepWeight: 10, metrics: [$2]}
END
}
scenario() { # METRICS LINE...
    canary web "$1" >web.yaml
    printf '%s\n' 'canary: web.yaml' "${@:2}" >s.yaml
}
rows() { printf '%s\n' time,value "$@" >e.csv; } # SECONDS,VALUE...
json() { "$coalmine" simulate -o json "${@:2}" 2>/dev/null | jq -c ".[0] | $1"; } # FILTER ARGUMENT...
sql() { sqlite3 run.db "$1" | paste -sd ' '; }

test_a_metric_that_is_not_evaluated_has_no_values() {
    canary web "$rate, $queue" >web.yaml
    exits 0 "$coalmine" simulate web.yaml --db run.db
    says '? shop/web: Succeeded at 8m (promoted)'
    says '? shop/web: not known: a cluster may roll it back, because metric queue was not evaluated'
    equals "$(json '[.rows[] | select(.metric == "queue") | [.verdict, .value, .assumed]] | [length, unique]' web.yaml)" '[5,[["pass",null,true]]]'
    equals "$(sql 'SELECT metric, verdict, count(*), count(value) FROM checks GROUP BY 1, 2')" 'queue|pass|5|0 request-success-rate|pass|5|5'
    equals "$(sql 'SELECT result, not_known FROM summary')" 'succeeded|a cluster may roll it back, because metric queue was not evaluated'
    exits 0 "$coalmine" report run.db -o run.html
    grep -q '<h1 class="doubtful">Not known' run.html || fail 'the report is certain'
    exits 0 "$coalmine" test --require-expect web.yaml
}

test_the_picture_says_that_the_promotion_is_not_known() {
    canary web "$queue" >web.yaml
    exits 0 "$coalmine" simulate web.yaml --db run.db
    exits 0 "$coalmine" report run.db -o run.svg
    grep -q 'not known: promoted after 8m' run.svg || fail 'the picture is certain'
}

test_a_rollback_by_another_metric_is_known() {
    canary web "$queue, $rate" >web.yaml
    exits 0 "$coalmine" simulate web.yaml --errors 50% --db run.db
    does_not_say 'not known'
    equals "$(sql 'SELECT result, not_known IS NULL FROM summary')" 'failed|1'
}

test_a_metric_that_only_observes_leaves_the_promotion_known() {
    canary web "$rate, $queue" 'coalmine.dev/observe-only: queue' >web.yaml
    exits 0 "$coalmine" simulate web.yaml
    says '✓ shop/web: Succeeded'
}

test_the_canary_beside_it_keeps_its_verdict() {
    { canary web "$rate" && canary mailer "$queue"; } >two.yaml
    exits 0 "$coalmine" simulate two.yaml --db run.db
    says '✓ shop/web: Succeeded'
    equals "$(grep -c 'not known' "$out")" 1
    equals "$(json '[.canaries[] | has("notKnown")]' two.yaml)" '[false,true]'
    exits 0 "$coalmine" report run.db --canary web -o run.html
    grep -q '<h1 class="good">' run.html || fail 'the report doubts the other Canary'
    ! grep -q 'was not evaluated' run.html || fail "the report has the other Canary's reason"
}

test_a_member_of_its_group_shares_the_doubt() {
    { canary web "$rate" 'coalmine.dev/group: front' && canary mailer "$queue" 'coalmine.dev/group: front'; } >two.yaml
    exits 0 "$coalmine" simulate two.yaml
    says '? shop/web: not known: a cluster may roll it back together with mailer'
}

test_a_scenario_may_assume_a_metric_or_state_it() {
    scenario "$queue" 'metrics: {queue: assumed}' 'expect: {phase: Succeeded}'
    exits 0 "$coalmine" simulate s.yaml
    says '? queue is assumed to pass'
    says '? shop/web: not known: a cluster may roll it back, because metric queue was not evaluated'
    exits 0 "$coalmine" test s.yaml
    says 'promoted; not known, because a metric was not evaluated'
    equals "$(json .notKnown s.yaml --set analysis.threshold=2)" '"a cluster may roll it back, because metric queue was not evaluated"'
    sed -i s/assumed/good/ s.yaml
    exits 0 "$coalmine" simulate s.yaml
    says '✓ shop/web: Succeeded'
}

test_a_rollback_by_a_query_of_both_versions_is_not_known_in_a_scenario_either() {
    local all='requests_total{namespace="shop"'
    scenario "{name: errors, thresholdRange: {max: 1}, query: '100 * (sum(rate($all, code=~\"5..\"}[1m])) or vector(0)) / sum(rate($all}[1m]))'}" \
        'model: {requests: 100, versions: {v2: {errors: 50%}}}' 'expect: {phase: Failed}'
    exits 0 "$coalmine" simulate s.yaml
    says '? shop/web: not known: a cluster may promote it, because metric errors also matches the primary'
    exits 0 "$coalmine" test s.yaml
}

test_a_metric_that_the_timeline_adds_is_not_evaluated() {
    scenario "$rate" "timeline: [{at: 0s, deploy: v2}, {at: 3m, edit: {analysis: {metrics: [$rate, $queue]}}}]"
    exits 0 "$coalmine" simulate s.yaml
    says 'because metric queue was not evaluated'
}

test_an_export_that_ends_early_proves_no_promotion() {
    rows 0,100 60,100 120,100
    scenario "$rate" 'metrics: {request-success-rate: {csv: e.csv}}' 'expect: {phase: Succeeded}'
    exits 1 "$coalmine" test s.yaml
    says 'e.csv ends before the verdict; export more rows, or set lookback: 24h'
    exits 0 "$coalmine" simulate s.yaml --db run.db
    says '? shop/web: not known: e.csv ends before the verdict'
    equals "$(json '[.rows[] | select(.kind == "check") | .value]' s.yaml)" '[100,null,null,null,null]'
    equals "$(sql 'SELECT verdict, count(*), count(value) FROM checks GROUP BY 1')" 'pass|5|1'
    sed -i 's/e.csv/e.csv, lookback: 24h/' s.yaml
    exits 0 "$coalmine" test s.yaml
}

test_a_row_covers_the_time_until_the_next_was_due() {
    scenario "$rate" 'metrics: {request-success-rate: {csv: e.csv}}' 'expect: {phase: Succeeded}'
    rows {10..310..60},100 # the last check is at 360s
    exits 0 "$coalmine" test s.yaml
    rows {0..300..60},100
    exits 1 "$coalmine" test s.yaml
}

test_neither_a_single_row_nor_a_long_gap_stretches_the_last_row() {
    scenario "$rate" 'metrics: {request-success-rate: {csv: e.csv, start: 2m}}' 'expect: {phase: Succeeded}'
    rows 0,100
    exits 1 "$coalmine" test s.yaml
    says 'ends before the verdict'
    scenario "$rate" 'clock: 2026-03-04 10:00:00' 'metrics: {request-success-rate: {csv: e.csv}}' 'expect: {phase: Succeeded}'
    rows '2026-03-04 '{08:00,10:00,10:01,10:02}:00,100
    exits 1 "$coalmine" test s.yaml
    says 'ends before the verdict'
}

test_an_export_that_ends_early_may_confirm_a_rollback() {
    rows 0,80 60,80 120,80 180,80
    scenario "$rate" 'metrics: {request-success-rate: {csv: e.csv}}' 'expect: {phase: Failed}'
    exits 0 "$coalmine" test s.yaml
    exits 0 "$coalmine" simulate s.yaml --set analysis.threshold=3,4
    says 'e.csv ends before the verdict'
}

test_the_export_of_an_earlier_version_does_not_doubt_the_next() {
    rows {0..300..60},80
    scenario "$rate" 'metrics: {request-success-rate: {versions: {v2: {csv: e.csv}, v3: 100}}}' \
        'timeline: [{at: 0s, deploy: v2}, {at: 10m, deploy: v3}]' 'expect: {phase: Succeeded}'
    exits 0 "$coalmine" test s.yaml
}

test_an_export_in_a_list_answers_only_its_own_check() {
    rows {0..180..60},100
    scenario "$rate" 'metrics: {request-success-rate: [100, {csv: e.csv}, 100]}' 'expect: {phase: Succeeded}'
    exits 0 "$coalmine" test s.yaml
    scenario "$rate" 'metrics: {request-success-rate: [100, {csv: e.csv}]}' 'expect: {phase: Succeeded}'
    exits 1 "$coalmine" test s.yaml
    says 'e.csv ends before the verdict'
}

test_only_the_checks_that_read_an_export_can_outlast_it() {
    local next
    rows 0,100 60,100 {120..240..60},80 300,100 # the real rollback has cured the service
    for next in 100 good '{model: success-rate}'; do
        scenario "$rate" "metrics: {request-success-rate: {versions: {v2: {csv: e.csv}, v3: $next}}}" 'model: {requests: 100}' \
            'timeline: [{at: 0s, deploy: v2}, {at: 10m, deploy: v3}]' 'expect: {phase: Succeeded}'
        exits 0 "$coalmine" test s.yaml
        exits 0 "$coalmine" simulate s.yaml --set analysis.threshold=2,3
        does_not_say 'not known'
    done
    rows 0,100 60,100 120,100
    scenario "$rate" 'metrics: {request-success-rate: {during: [{from: 0s, to: 3m, is: {csv: e.csv}}], otherwise: 100}}' 'expect: {phase: Succeeded}'
    exits 0 "$coalmine" test s.yaml
    equals "$(json '[.rows[] | select(.kind == "check") | .value]' s.yaml)" '[100,100,100,100,100]'
    sed -i 's/to: 3m/to: 5m/' s.yaml
    exits 1 "$coalmine" test s.yaml
    equals "$(json '[.rows[] | select(.kind == "check") | .value]' s.yaml)" '[100,null,null,100,100]'
    scenario "$rate" 'metrics: {request-success-rate: {versions: {v2: {csv: e.csv}, default: 100}}}' 'expect: {phase: Succeeded}'
    exits 1 "$coalmine" test s.yaml
    says 'e.csv ends before the verdict'
}

# ---- files that cannot be read ----

deployment() { # NAME REPLICAS
    printf '%s\n' 'apiVersion: apps/v1' 'kind: Deployment' "metadata: {name: $1, namespace: shop}" 'spec:' "  replicas: $2"
}
broken_folder() {
    mkdir deploy
    canary web "$rate" >deploy/canary.yaml
    deployment web '[4' >deploy/app.yaml
    deployment web-worker @REPLICAS@ >deploy/worker.yaml
}
names_the_file() { # ARGUMENT...
    exits 0 "$coalmine" "$@"
    says 'deploy/app.yaml:5: '
    says 'this file is left out, because it cannot be read'
    does_not_say worker.yaml
}

test_an_unreadable_deployment_is_named_and_fails_nothing() {
    broken_folder
    for command in check test simulate explain render; do names_the_file "$command" deploy; done
    names_the_file check --fail-on info deploy
    does_not_say 'no findings'
    names_the_file diff deploy deploy
    does_not_say unchanged
    names_the_file simulate deploy --db run.db
    exits 0 "$coalmine" report run.db -o run.html
    grep -q 'deploy/app.yaml:5: this file is left out' run.html || fail 'the report does not name the file'
}

test_an_unreadable_file_in_the_folder_of_a_scenario_is_named() {
    broken_folder
    printf '%s\n' 'canary: deploy' 'expect: {phase: Succeeded}' >s.yaml
    for command in check test simulate; do names_the_file "$command" s.yaml; done
    names_the_file check .
    equals "$(grep -c CM001 "$out")" 1
}

test_an_unreadable_file_that_is_excluded_is_not_named() {
    broken_folder
    exits 0 "$coalmine" check --exclude deploy/app.yaml deploy
    does_not_say app.yaml
}

test_check_claims_nothing_after_an_unreadable_path() {
    exits 3 "$coalmine" check "$root/docs/checks/base.yaml" gone.yaml
    says 'not everything was checked'
    does_not_say 'no findings'
    exits 3 "$coalmine" check -o junit gone/
    says '<testsuites tests="1" failures="1">'
    does_not_say 'without findings'
    exits 3 "$coalmine" check -o tap gone/
    says 'not ok 1 - not everything was checked'
    does_not_say 'without findings'
}

run_cases
