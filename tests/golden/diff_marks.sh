#!/usr/bin/env bash
# `diff` gives ✗ for a weaker check, a workload that lost its Canary, or a release that goes worse. `prove --against` gives no ✓ to what it cannot see.
# shellcheck source=tests/support/cases.sh
. "$(dirname "$0")/../support/cases.sh"

edit() { # SED-SCRIPT [SED-SCRIPT OF BOTH SIDES]: writes old.yaml, new.yaml and series.yaml
    sed "${2-}" >old.yaml <<'END'
apiVersion: flagger.app/v1beta1
kind: Canary
metadata:
  name: cart
  namespace: shop
  annotations:
    coalmine.dev/rollback: at-once
spec:
  provider: istio
  targetRef: {apiVersion: apps/v1, kind: Deployment, name: cart}
  progressDeadlineSeconds: 300
  service: {port: 80}
  analysis:
    interval: 1m
    threshold: 2
    stepWeights: [5, 50]
    metrics:
      - {name: request-success-rate, thresholdRange: {min: 99}, interval: 1m}
      - {name: request-duration, thresholdRange: {max: 500}, interval: 1m}
    webhooks:
      - {name: notice, type: event, url: "http://hooks.test/"}
---
{apiVersion: apps/v1, kind: Deployment, metadata: {name: cart, namespace: shop}, spec: {replicas: 20,
  selector: {matchLabels: {app: cart}}, template: {metadata: {labels: {app: cart}}, spec: {containers: [{name: app, image: app}]}}}}
---
{apiVersion: flagger.app/v1beta1, kind: MetricTemplate, metadata: {name: errors, namespace: shop}, spec: {provider: {type: prometheus, address: "http://prometheus.test"},
  query: '100 - 100 * sum(rate(http_requests_total{namespace="{{ namespace }}", app="{{ target }}", status!~"5.."}[1m])) / sum(rate(http_requests_total{namespace="{{ namespace }}", app="{{ target }}"}[1m]))'}}
END
    sed "$1" old.yaml >new.yaml
    cat >series.yaml <<'END'
apiVersion: coalmine.dev/v1alpha1
kind: MetricSeries
metadata: {name: cart, namespace: shop}
spec: {requests: 400, errors: 0.01%, latency: {p50: 40ms, p99: 150ms}, series: [{name: http_requests_total, labels: {status: [], namespace: [], app: [], pod: []}}]}
END
}
marks() { # MARK EXIT-CODE [TEXT]
    exits "$2" "$coalmine" diff --exit-code --runs 100 old.yaml new.yaml series.yaml
    [[ $(grep -m 1 '^✗\|^✓\|^?' "$out") == "$1"*"${3-}"* ]] || fail "expected '$1 ${3-}' in:"$'\n'"$(cat "$out")"
}
proves() { exits "$1" "$coalmine" prove new.yaml --against old.yaml --no-stories --mishaps 0; }
annotate() { printf 's|^  annotations:|&\\n    coalmine.dev/%s|' "$1"; }
hook() { printf 's|^    webhooks:|&\\n      - {name: extra, url: "http://hooks.test/", type: %s}|' "$1"; }
add_second_service() { sed s/cart/till/g old.yaml | sed '1i ---' | head -n -3 >till && cat till >>old.yaml && cat till >>new.yaml; }
load=$(hook 'rollout, metadata: {cmd: "hey -z 1m -q 10 -c 2 http://cart-canary.shop/"}')
disaster=$(annotate 'judge.request-success-rate: threshold disaster=50')
gather=$(annotate 'judge.request-success-rate: threshold gather=100 max-wait=2m')
own='s/name: request-success-rate, .*}, /name: own, templateRef: {name: errors}, thresholdRange: {max: 1}, /'
by_pods="s|^  annotations:|&\n    coalmine.dev/weight-by: pods\n    coalmine.dev/series: http_requests_total|; s/istio/kubernetes/; /request-duration/d"

test_a_longer_worst_case_wait_is_no_weaker_check() {
    local change
    for change in "$(hook 'pre-rollout, timeout: 3m')" "$(hook rollback)" "$load" 's/Seconds: 300/Seconds: 1800/'; do
        edit "$change" "$disaster"
        marks ✓ 0 'no check is weaker'
    done
    proves 1
}

test_a_slow_webhook_of_each_check_is_a_doubt() {
    edit "$(hook 'rollback, timeout: 61s')"
    marks '?' 0 'New warning CM504'
    says 'longer than the interval'
    edit s/60s/1h/ "$(hook 'rollout, timeout: 60s')"
    marks '?' 0 'New warning'
    says 'webhook "extra" may take 1h'
    edit 's/max: 500/max: 400/' "$(hook 'rollout, timeout: 1h')"
    marks ✓ 0
}

test_a_long_deadline_is_a_doubt_and_a_day_is_worse() {
    edit 's/Seconds: 300/Seconds: 1860/'
    marks '?' 0 'after 31m instead of 5m'
    edit 's/Seconds: 300/Seconds: 86400/' "$own; s/100 - 100 .*'/sum(queue)'/"
    marks ✗ 1
    edit "$(annotate 'metric-error-budget: "60"')"
    marks '?' 0 'after 1h instead of 5m'
}

test_a_suspension_is_a_doubt_and_hides_no_other_edit() {
    local suspend='s/^spec:/&\n  suspend: true/'
    edit "$suspend"
    marks '?' 0 suspended
    edit 's/100 - 100 \*/1 -/' "$own; $suspend"
    marks ✗ 1 'no longer stopped'
}

test_a_longer_max_wait_is_worse() {
    edit s/max-wait=2m/max-wait=12h/ "$gather"
    marks ✗ 1
}

test_a_removed_bake_time_is_worse_and_a_shorter_one_a_doubt() {
    edit /watch/d "$(annotate 'watch: 30m'); s/5, 50/5, 10, 20, 30, 35, 40, 45, 50/"
    marks ✗ 1 'the bake time is removed'
    edit s/30m/25m/ "$(annotate 'watch: 30m')"
    marks '?' 0 '25m instead of 30m'
}

test_no_other_edit_hides_a_looser_bound() {
    local change
    for change in 's/1m}/2m}/' 's/name: own/name: failures/' 's/100 \*/100.0 */' 's/100 - 100 \*/1 -/; s/1\.1}/0.011}/' \
        's/name: own, .*}, /name: request-success-rate, thresholdRange: {min: 98.9}, /'; do
        edit "s/max: 1}/max: 1.1}/; $change" "$own"
        marks ✗ 1 'metric own allows more than before'
    done
}

test_three_stricter_bounds_of_the_canary_of_init_are_decided() {
    cp "$root/bench/from-init-by-pods.yaml" old.yaml
    sed 's/min: 99/min: 99.5/; s/max: 250/max: 200/; s/max: 100/max: 80/' old.yaml >new.yaml
    exits 0 "$coalmine" diff --runs 100 old.yaml new.yaml
    says 'no check is weaker'
}

test_new_names_hide_no_weaker_metric() {
    local queue="s/100 - 100 .*'/sum(queue)'/"
    local latency="s/100 - 100 .*'/histogram_quantile(0.99, sum by (le) (rate(http_request_duration_seconds_bucket{app=\"{{ target }}\"}[1m])))'/"
    edit 's/name: own/name: depth/; s/name: errors/name: depth/; s/max: 1}/max: 2}/' "$own; $queue"
    marks ✗ 1 'metric own allows more than before'
    edit 's/name: own/name: depth/; /4xx/d' "$own; $queue; s/request-duration.*/4xx, query: sum(refused), thresholdRange: {max: 5}}/"
    marks ✗ 1 'fails only 4xx'
    edit 's/request-duration, .*}, /slow, templateRef: {name: errors}, thresholdRange: {max: 0.51}, /' "$latency"
    sed -i 's/series: \[/&{name: http_request_duration_seconds_bucket, labels: {app: [], le: ["0.1", "0.5", "1", "+Inf"]}}, /' series.yaml
    marks ✗ 1 'metric request-duration allows more than before'
}

test_the_same_bound_in_other_units_is_not_looser() {
    edit "s/'1 -/'100 - 100 */; s/0\.01}/1}/" "$own; s/100 - 100 \*/1 -/; s/max: 1}/max: 0.01}/"
    marks '?' 0
}

test_one_more_step_is_worse_only_before_a_manual_gate() {
    edit 's/5, 50/&, 75/'
    marks ✓ 0
    edit 's/5, 50/&, 75/; s/^    interval: 1m/    interval: 55s/'
    marks ✓ 0
    edit 's/5, 50/&, 75/' "$(hook confirm-promotion)"
    marks ✗ 1 '75% of the traffic instead of 50%'
}

test_a_busy_service_may_drop_its_load_test() {
    edit /extra/d "$load"
    marks ✓ 0
    edit /extra/d "$load; s/stepWeights.*/iterations: 3/"
    marks ✗ 1
}

test_a_test_of_each_check_can_hide_a_disaster() {
    edit "$(hook rollout)" "$disaster"
    marks '?' 0 disaster
    proves 4
    edit "$(hook rollout)"
    marks ✓ 0
    proves 0
}

test_replicas_count_if_they_enlarge_a_step() {
    edit 's/replicas: 20/replicas: 2/' "$by_pods"
    marks '?' 0 '33% of the traffic instead of 5%'
    says 'replicas: 20 → 2'
    proves 4
    edit 's/replicas: 20/replicas: 40/' "$by_pods"
    exits 0 "$coalmine" diff old.yaml new.yaml
    says unchanged
    edit 's/replicas: 20/replicas: 2/'
    exits 0 "$coalmine" diff old.yaml new.yaml
    says unchanged
}

test_a_bound_whose_judge_reads_the_primary_is_not_proved() {
    edit 's/max: 500/max: 250/' "$(annotate 'judge.request-duration: threshold if-primary-fails=pass')"
    proves 4
    marks '?' 0
    edit 's/min: 20/min: 1/' "$(annotate 'judge.request-duration: mann-whitney'); s/max: 500/min: 20, &/"
    proves 4
    edit 's/min: 99/min: 99.5/' "$disaster"
    proves 4
    marks ✓ 0
}

test_without_gather_the_wait_is_another() {
    edit s/gather=/min-samples=/ "$(annotate 'judge.request-success-rate: threshold gather=100'); s/1m}/5m}/; /request-duration/d; /Deadline/d"
    proves 4
    says 'and so the wait'
}

test_a_removal_is_worse_while_the_workload_stays_anywhere() {
    edit '1,/^---/d'
    marks ✗ 1 'no longer protects its workload'
    edit '1,/^---/d; s/shop/retail/'
    marks ✗ 1
    edit '1,/selector/d'
    marks '?' 0
    exits 0 "$coalmine" diff old.yaml new.yaml -o json
    jq -e '.removed == 1' "$out"
}

test_a_canary_that_moves_without_its_workload_is_worse() {
    edit '1,/^---/s/shop/retail/'
    marks ✗ 1 'no longer protects its workload'
    add_second_service
    marks ✗ 1 'no longer protects its workload'
}

test_a_canary_that_only_writes_out_its_namespace_is_unchanged() {
    edit 's/^  name: cart$/&\n  namespace: shop/' '/^  namespace: shop$/d; s/, namespace: shop//'
    exits 0 "$coalmine" diff old.yaml new.yaml
    says 'the release policy is unchanged'
    echo '--- {apiVersion: apps/v1, kind: Deployment, metadata: {name: cart, namespace: shop}, spec: {replicas: 20,
      selector: {matchLabels: {app: cart}}, template: {metadata: {labels: {app: cart}}, spec: {containers: [{name: app, image: app}]}}}}' >>new.yaml
    marks ✗ 1 'no longer protects its workload'
    edit 's/^  name: cart$/&\n  namespace: shop/' '/^  namespace: shop$/d; s/, namespace: shop/, namespace: default/'
    marks ✗ 1 'no longer protects its workload'
}

test_a_moved_canary_is_compared() {
    edit s/shop/retail/
    add_second_service
    exits 0 "$coalmine" diff --exit-code --runs 100 old.yaml new.yaml
    says 'name: shop/cart → retail/cart'
    does_not_say ✗
    edit 's/^  name: cart/  name: basket/; s/max: 500/max: 501/'
    add_second_service
    marks ✗ 1 'allows more'
    edit 's/shop/retail/; s/100 - 100 \*/1 -/' "$own"
    marks ✗ 1
}

run_cases
