#!/usr/bin/env bash
# Plain `audit` lists the deploys that a real Prometheus has recorded, each with its verdict.
# shellcheck source=tests/support/cases.sh
. "$(dirname "$0")/../support/cases.sh"
# shellcheck source=tests/support/serve_past.sh
. "$root/tests/support/serve_past.sh"
now=$(($(date +%s) / 60 * 60))
end=2880 # minutes from the beginning until now
at() { date -u -d "@$((now + 60 * ($1 - end)))" "+${2:-%FT%TZ}"; } # MINUTE [FORMAT]

# version NAME NUMBER FROM TO [ERRORS [SLOW]]: a pod of ReplicaSet NUMBER serves random requests between these minutes.
# ERRORS and SLOW are shares, as expressions of awk in `m`, the minutes since FROM. A slow request takes 0.5 to 1 s, and others under 0.1 s.
# It gets $rpm (600) requests a minute, and with rpm=0 it is only scraped. A series of the counter begins with its first request.
# Scrapes come every 30 s, but not while $gap is true. $pod names the pod within its ReplicaSet, and $of its Deployment.
version() {
    awk -v name="$1" -v set="$(hash "$2")" -v from="$3" -v to="$4" -v now="$now" -v end="$end" -v rpm="${rpm:-600}" \
        -v of="${of:-$1}" -v pod="${pod:-x$(hash "$3" | tail -c 4)}" -v timed="${timed:-1}" -v seed=$((7919 * $3 + 104729 * $2 + 1)) '
        function random() { return (seed = seed * 48271 % 2147483647) / 2147483647 }
        function count(mean,    n, limit, p) { # a Poisson number
            if (mean > 30) return int(mean + (random() + random() + random() - 1.5) * 2 * sqrt(mean))
            limit = exp(-mean)
            for (p = random(); p > limit; p *= random()) n++
            return n + 0
        }
        BEGIN {
            who = "namespace=\"shop\",pod=\"" of "-" set "-" pod "\""
            for (s = 60 * from + 7; s < 60 * to; s += 30) {
                m = s / 60 - from; t = now - 60 * end + s
                errors = '"${5:-0.001}"'; slowness = '"${6:-0}"'
                if (m > 0.5) {
                    bad = count(rpm / 2 * errors); slow = count(rpm / 2 * slowness); n = count(rpm / 2 * (1 - errors - slowness))
                    failed += bad; good += slow + n; fast += bad + n; all += bad + slow + n
                }
                if ('"${gap:-0}"') continue
                printf "up{%s} %d %d\n", who, (rpm > 0), t
                if (good) printf "http_requests_total{%s,status=\"200\"} %d %d\n", who, good, t
                if (failed) printf "http_requests_total{%s,status=\"500\"} %d %d\n", who, failed, t
                if (!timed || !rpm) continue
                printf "took_seconds_bucket{%s,le=\"0.1\"} %d %d\ntook_seconds_bucket{%s,le=\"0.5\"} %d %d\n", who, fast, t, who, fast, t
                printf "took_seconds_bucket{%s,le=\"1\"} %d %d\ntook_seconds_bucket{%s,le=\"+Inf\"} %d %d\n", who, all, t, who, all, t
            }
        }'
}
cut_names() { LC_ALL=C sed -E 's/(pod="[^"]{58})[^"]*([^"]{5}")/\1\2/'; } # as Kubernetes does
long=payments-reconciliation-for-european-merchants-and-banks
hash() { printf '7d9f8%04d' "$1" | tr 0-9 456789bcdf; } # NUMBER
last=$((end + 30))
{
    # Eight deploys: healthy, with errors, slow, healthy, during an outage, with a late fault, before an outage, and healthy.
    version web 1 0 301
    version web 2 300 600 && version web 2 630 900 && version web 2 945 1201
    version web 3 599 631 0.08
    version web 4 899 946 0.001 0.5
    version web 5 1200 1501 'm > 290 ? 0.5 : 0.001'
    pod=scale version web 5 1300 1400
    version web 6 1500 1801 'm < 15 ? 0.5 : 0.001'
    version web 7 1800 2000 'm > 90 ? 0.2 : 0.001' && version web 6 1999 2301
    version web 8 2300 2601 'm > 3 && m < 20 ? 0.5 : 0.001'
    version web 9 2600 $last

    version crash 1 0 1801 && rpm=0 gap='m % 8 > 3' version crash 2 1500 1560 && version crash 3 1800 $last
    # An outage ends with the revert, or goes on after it.
    version blamed 1 0 1501 && version blamed 2 1500 1530 'm > 3 ? 0.5 : 0.001' && version blamed 1 1529 2001
    version blamed 3 2000 2030 'm > 3 ? 0.5 : 0.001' && version blamed 1 2029 $last 'm < 20 ? 0.5 : 0.001'
    version outage 1 0 601 '(m > 100 && m < 120) ? 0.4 : 0.001' && version outage 2 600 2471 '(m > 900 && m < 920) ? 0.4 : 0.001'
    version outage 3 2470 $last 'm < 30 ? 0.4 : 0.001'
    version cold 1 0 1501 && version cold 2 1500 $last 0.001 'm < 2 ? 0.5 : 0'
    version quick 1 0 1501 && version quick 2 1500 1505 0.3 && version quick 1 1504 $last
    # A rollout is stuck and undone, and another is stuck and replaced.
    version stuck 1 0 2105 && version stuck 2 1500 1540 0.3 && version stuck 3 2000 2100 0.3 && version stuck 4 2101 $last
    # The same version is deployed again after its revert, and Prometheus is down for an hour while two versions run.
    version again 1 0 1501 && version again 2 1500 1540 && gap='m > 561 && m < 621' version again 1 1539 2300
    gap='m > 100 && m < 160' version again 2 2000 $last
    for number in {1..9}; do
        rpm=30 version quiet "$number" $((300 * number - 300)) $((number < 9 ? 300 * number + 1 : last)) "$number == 6 && m > 90 ? 0.2 : 0.004"
    done
    timed=0 version untimed 1 0 1501 && timed=0 version untimed 2 1500 1540 && timed=0 version untimed 1 1539 $last
    # A Canary is installed after one deploy. It rejects a release, and promotes another.
    version guarded 1 0 301 && version guarded 2 300 603 && of=guarded-primary version guarded 3 600 2011
    version guarded 4 1500 1506 0.3
    version guarded 5 2000 2012 && of=guarded-primary version guarded 6 2010 $last
    version fresh 1 0 $((end - 5)) && version fresh 2 $((end - 6)) $last
    version steady 1 0 1501 && version steady 1 1500 $last
    for number in {1..36}; do
        timed=0 version busy "$number" $((80 * number - 80)) $((number < 36 ? 80 * number + 1 : last))
    done
    # Kubernetes leaves these pods two characters of their hash, and the primary's pods none.
    { version "${long:0:55}" 1 0 1501 && version "${long:0:55}" 2 1500 $last 0.3; } | cut_names
    { version "${long:0:49}" 1 0 603 && version "${long:0:49}" 2 1000 1006 && version "${long:0:49}-primary" 3 600 $last; } | cut_names
    # The pods of a DaemonSet and of a CronJob begin with the target's name.
    version near 1 0 1501 && version near 2 1500 1540 0.3 && version near 1 1539 $last
    version near 3 1520 $last | sed "s/$(hash 3)/cache/" && version near 4 900 905 | sed "s/$(hash 4)/29001234/"
    version gateway 1 0 $last | sed -n 's/^http_requests_total{namespace="shop",pod="[^"]*",status/istio_requests_total{reporter="destination",destination_workload_namespace="shop",destination_workload="gateway-primary",response_code/p'
    echo '# EOF'
} >"$work/history"
serve_past "$work/history"
fetch=(--prometheus "http://$address" --since 2d --until "$(at $((end - 2)))")

errors='{name: request-success-rate, interval: 1m, thresholdRange: {min: 99}}'
latency='{name: request-duration, interval: 1m, thresholdRange: {max: 500}}'
canary() { # NAME [METRICS]
    cat >"$1.yaml" <<END
apiVersion: flagger.app/v1beta1
kind: Canary
metadata:
  name: $1
  namespace: shop
  annotations: {coalmine.dev/series: http_requests_total duration=took_seconds}
spec:
  provider: istio
  targetRef: {apiVersion: apps/v1, kind: Deployment, name: $1}
  service: {port: 80}
  analysis: {interval: 1m, threshold: 3, stepWeights: [20, 25, 30, 35, 40, 45, 50], metrics: [${2-$errors, $latency}]}
END
}
deployment() { # NAME
    cat >app.yaml <<END
{apiVersion: apps/v1, kind: Deployment, metadata: {name: $1, namespace: shop}, spec: {replicas: 4, selector: {matchLabels: {app: app}},
  template: {metadata: {labels: {app: app}}, spec: {containers: [{name: app, image: app, ports: [{name: http, containerPort: 8080}]}]}}}}
END
}
audit() { # OPTION...: the text, with its lines joined, is then in $out, and the first Canary's deploys in `json`
    exits 0 "$coalmine" audit ./*.yaml --runs 100 "$@" -o json
    jq '.canaries[0].deploys' "$out" >json
    exits 0 "$coalmine" audit ./*.yaml --runs 100 "$@"
    tee text <"$out"
    tr -s ' \n' ' ' <text >"$out"
}
has() { jq -e "$1" json >/dev/null || fail "not $1 in:"$'\n'"$(cat json)"; }
lists() { # NAME NUMBER:REVERTED:STOPPED...
    local expected=() deploy
    for deploy in "${@:2}"; do
        expected+=("$1-$(hash "${deploy%%:*}"):${deploy#*:}")
    done
    equals "$(jq -r '[.list[] | "\(.replicaSet):\(.reverted):\(.stopped)"] | join(" ")' json)" "${expected[*]}"
}
near() { # FILTER MINUTE: that time is within two minutes
    has "$1 | . >= \"$(at $(($2 - 2)))\" and . <= \"$(at $(($2 + 2)))\""
}

test_each_deploy_has_its_verdict() {
    canary web
    audit "${fetch[@]}"
    equals "$(head -n 1 text)" 'You reverted 3 of 8 deploys; this policy stops 2 of them, and 2 others.'
    lists web 2:false:false 3:true:true 4:true:true 5:false:false 6:false:true 7:true:false 8:false:true 9:false:false
    near '.list[1].at' 599
    has '.list[1] | .rollback.metric == "request-success-rate" and (.fault.errors - 0.08 | fabs) < 0.01 and .fault.end == "withVersion"'
    has '.list[2] | .rollback.metric == "request-duration" and .fault.latencyMs > 900'
    has '.list[4].fault | .beganEarlier and .end == "whileServing"'
    near '.list[5].fault.from' 1890
    has '[.list[0, 3, 7].fault] == [null, null, null] and .limits == []'
    says 'errors until the revert'
    says 'errors, as before, until'
    ! grep -i 'dependency\|outage' text || fail 'it guesses a cause'
}

test_the_history_replays_them_for_an_edited_canary() {
    canary web
    audit "${fetch[@]}"
    cp json fetched
    audit --history history.db
    cmp json fetched
    sed -i 's/min: 99/min: 85/' web.yaml
    audit --history history.db
    has '.list[1].stopped == false and .revertedStopped == 1'
    sed -i 's|annotations: {|&coalmine.dev/watch: 2h, |' web.yaml
    audit --history history.db
    has '.list[5].stopped'
    exits 0 "$coalmine" sweep web.yaml --history history.db --runs 100 -o json # it takes the service's history, and no version's
    jq -e '.cells[0].rps - 10 | fabs < 1' "$out"
}

test_the_report_has_the_list_and_its_marks() {
    canary web
    audit "${fetch[@]}" --db audit.db
    exits 0 "$coalmine" report audit.db --html -o audit.html
    grep -q 'You reverted 3 of 8 deploys' audit.html
    equals "$(grep -c "$(hash 3).*rolled back at" audit.html)" 1
    exits 0 "$coalmine" report audit.db -o month.svg --keep plot
    grep -q 'you reverted it' month.svg
    equals "$(sed -n 's/^lane_name.* = //p' plot/picture.gp | xargs)" 'you reverted it: 3 rolled back: 4 promoted: 4'
    equals "$(cat plot/deploys2.dat)" "$(jq '.list[] | select(.stopped).at | fromdate' json)"
}

test_in_place_mode_and_a_drafted_canary_see_the_same_deploys() {
    deployment web
    audit "${fetch[@]}"
    has '.replayed == 8 and .reverted == 3 and .list[1].stopped'
    canary web
    sed -i 's|annotations: {|&coalmine.dev/in-place: "true", |; s/provider: istio/provider: kubernetes/' web.yaml
    audit "${fetch[@]}"
    has '.replayed == 8 and .revertedStopped == 2 and (.limits | length) == 1'
    says 'its own rollbacks count as reverts'
}

test_a_saved_history_knows_whether_a_release_preceded_an_incident() {
    answers() { # NAME MINUTE EXIT TEXT
        exits "$3" "$coalmine" audit "$1.yaml" --runs 100 --history history.db --incident "$(at "$2")"
        says "$4"
    }
    for name in web outage guarded; do
        canary $name
    done
    audit "${fetch[@]}"
    answers outage 1500 3 'No release'
    does_not_say '--refresh'
    answers outage 2450 1 'The service only became worse at' # a version came then, 20 minutes after FROM
    answers outage 100 0 'Yes, if a release caused this' # the history lacks the four hours before
    answers web 599 0 'Yes, if a release caused this'
    answers guarded 1500 1 'No: ' # the list lacks the release that the Canary rejected then
}

test_an_argo_rollout_is_a_deployment_without_a_canary() {
    local strategy='strategy: {canary: {steps: [{setWeight: 5}, {analysis: {templates: [{templateName: errors}]}}]}}'
    figures() { # of the audit of the files
        exits 0 "$coalmine" audit ./*.yaml --runs 100 "${fetch[@]}" --refresh -o json
        jq -c '.canaries[] | del(.fromRollout, .file, .deploys.limits)' "$out"
    }
    around() { # API_VERSION KIND [LABEL]: a Service and an autoscaler
        cat >around.yaml <<END
{apiVersion: v1, kind: Service, metadata: {name: web, namespace: shop}, spec: {selector: {app: app${3-}}, ports: [{name: http, port: 80, targetPort: http}]}}
---
{apiVersion: autoscaling/v2, kind: HorizontalPodAutoscaler, metadata: {name: web, namespace: shop},
  spec: {scaleTargetRef: {apiVersion: $1, kind: $2, name: web}, minReplicas: 9, maxReplicas: 20}}
END
    }
    deployment web
    around apps/v1 Deployment
    figures >expected
    jq -e '.firstCanary and .deploys.replayed == 8' expected

    around argoproj.io/v1alpha1 Rollout ", rollouts-pod-template-hash: $(hash 9)"
    sed -i "s|apps/v1, kind: Deployment|argoproj.io/v1alpha1, kind: Rollout|; s|replicas: 4,|& $strategy,|" app.yaml
    figures | diff expected -
    audit "${fetch[@]}"
    says 'its steps and AnalysisTemplates are not simulated'
    says 'An update that Argo Rollouts aborted counts as a revert.'
    does_not_say 'these files are for Argo Rollouts'
    says 'For an Argo Rollout: coalmine convert FILES'
    "$coalmine" convert app.yaml around.yaml | grep -x 'kind: Canary'

    deployment pods-of-web
    sed -i 's/replicas: 4/replicas: 0/' app.yaml
    echo "{apiVersion: argoproj.io/v1alpha1, kind: Rollout, metadata: {name: web, namespace: shop},
  spec: {replicas: 4, workloadRef: {apiVersion: apps/v1, kind: Deployment, name: pods-of-web}, $strategy}}" >rollout.yaml
    figures | diff expected -

    canary web # a Rollout that has a Canary gets no second one
    rm app.yaml
    exits 0 "$coalmine" audit ./*.yaml --runs 100 "${fetch[@]}" --deployments -o json
    equals "$(jq -c '[.canaries[].firstCanary]' "$out")" '[null]'
}

test_a_rollout_without_a_readable_spec_spoils_no_other_audit() {
    deployment web
    # shellcheck disable=SC2016 # for envsubst
    echo '{apiVersion: argoproj.io/v1alpha1, kind: Rollout, metadata: {name: other, namespace: shop}, spec: "${SPEC}"}' >rollout.yaml
    audit "${fetch[@]}"
    has '.replayed == 8'
    does_not_say 'For an Argo Rollout'
}

test_a_crash_loop_is_listed_without_a_verdict() {
    canary crash
    audit "${fetch[@]}"
    lists crash 2:true:null 3:false:false
    says 'cannot tell it served no requests'
    says 'For 1, the series cannot tell.'
    audit "${fetch[@]}" --metrics-label namespace=shop
    says 'A version that never served a request is not listed.'
}

test_a_fault_that_ends_with_a_revert_gets_no_cause() {
    canary blamed
    audit "${fetch[@]}"
    lists blamed 2:true:true 3:true:true
    has '[.list[].fault.end] == ["withVersion", "afterVersion"]'
    near '.list[0].fault.from' 1503
    says 'beyond the revert'
}

test_a_cold_start_is_promoted() {
    canary cold
    audit "${fetch[@]}"
    lists cold 2:false:false
    near '.list[0].fault.to' 1502
    says 'ms until '
}

test_chance_is_no_fault_of_a_quiet_service() {
    canary quiet "${errors/99/90}"
    audit "${fetch[@]}"
    has '[.list[].fault != null] == [false, false, false, false, true, false, false, false] and .reverted == 0 and .unknown == 0'
    has ".list[4].fault.from | . >= \"$(at 1587)\" and . <= \"$(at 1594)\""
}

test_a_revert_within_minutes_is_seen() {
    canary quick
    audit "${fetch[@]}"
    lists quick 2:true:true
    says 'You reverted 1 of 1 deploy; this policy stops it.'
}

test_a_stuck_rollout_is_reverted_only_if_no_new_version_follows() {
    canary stuck
    audit "${fetch[@]}"
    lists stuck 2:true:true 3:false:true 4:false:false
}

test_a_second_try_is_a_deploy_and_a_gap_is_none() {
    canary again
    audit "${fetch[@]}"
    lists again 2:true:false 2:false:false
}

test_a_drafted_canary_says_that_it_cannot_see_latency() {
    deployment untimed
    audit "${fetch[@]}"
    lists untimed 2:true:null
    says 'the latency is not known'
}

test_under_a_canary_only_promoted_versions_are_seen() {
    canary guarded
    audit "${fetch[@]}"
    equals "$(jq -r '[.list[].replicaSet] | join(" ")' json)" "guarded-$(hash 2) guarded-primary-$(hash 6)"
    has '.reverted == 0 and .unknown == 0'
    says 'Under an installed Canary, the series show only promoted versions.'
}

test_a_deploy_that_is_too_recent_gets_no_verdict() {
    canary fresh
    audit "${fetch[@]}"
    lists fresh 2:false:null
    says 'too recent'
}

test_replaced_pods_are_no_deploy() {
    canary steady
    audit "${fetch[@]}"
    has '.list == []'
    says 'shop/steady: The pods show no deploy'
}

test_older_uneventful_deploys_are_counted_and_not_replayed() {
    canary busy "$errors"
    audit "${fetch[@]}"
    has '(.list | length) == 35 and .replayed == 30 and [.list[4, 5].stopped] == [null, false]'
    has '[.list[4, 5].replayed] == [false, true] and .unknown == 0'
    says 'You reverted none of 35 deploys; this policy stops none of them.'
    says 'are not replayed: 5.'
}

test_series_without_pods_cannot_show_deploys() {
    canary gateway "$errors"
    sed -i /annotations/d gateway.yaml
    audit "${fetch[@]}"
    has '.list == null and .whyNotCode == "noPods"'
    says 'cannot see deploys'
    does_not_say 'You reverted'
}

test_pod_names_without_their_hash_cannot_show_deploys() {
    for name in "${long:0:49}" "${long:0:55}"; do
        rm -f ./*.yaml
        canary "$name"
        audit "${fetch[@]}"
        has '.list == null and .whyNotCode == "noPods"'
        says 'cannot see deploys, because the series name no pods with the hash'
    done
    exits 0 "$coalmine" audit ./*.yaml --runs 100 --prometheus "http://$address" --incident "$(at 1500)"
    says 'Yes, if a release caused this'
}

test_a_neighbours_pods_are_no_deploy() {
    local selector='http_requests_total{namespace="{{ namespace }}",pod=~"{{ target }}-[0-9a-zA-Z]+(-[0-9a-zA-Z]+)"'
    canary near "${errors/request-success-rate/success, templateRef: {name: success\}}"
    sed -i /annotations/d near.yaml
    cat >template.yaml <<END
{apiVersion: flagger.app/v1beta1, kind: MetricTemplate, metadata: {name: success, namespace: shop}, spec: {provider: {type: prometheus, address: "http://$address"},
  query: '100 * sum(rate($selector,status!~"5.."}[2m])) / sum(rate($selector}[2m]))'}}
END
    audit "${fetch[@]}"
    lists near 2:true:true
}

test_the_guide_shows_the_list_of_web() {
    rows() { sed -nE '/^(You reverted|Deploys of|  deployed)/p; s/^  [0-9-]{10} [0-9:]{5}  [0-9a-z]{9}//p' "$@"; } # without times and hashes
    canary web
    audit "${fetch[@]}"
    diff <(rows "$root/docs/whatif/audit.md") <(rows text)
}

test_audit_lists_the_deploys_that_tune_has_fetched() {
    canary quick
    "$coalmine" tune quick.yaml --runs 100 "${fetch[@]}" >/dev/null || [ $? = 1 ]
    audit "${fetch[@]}"
    grep -q '0 fetched, 1 already there' "$err"
    lists quick 2:true:true
}

test_many_canaries_get_one_sentence_and_short_lists() {
    for name in web cold quick again steady crash; do
        canary $name
    done
    audit "${fetch[@]}"
    says 'You reverted 6 of 14 deploys; these policies stop 3 of them, and 2 others. For 1, the series cannot tell.'
    says 'Promoted, kept and without a fault: 3'
    does_not_say "$(hash 9)"
    exits 0 "$coalmine" audit ./*.yaml --runs 100 --history history.db -o wide
    says "$(hash 9)"
}

test_a_refused_query_loses_only_the_list() {
    local port text
    canary web
    exits 0 "$coalmine" audit web.yaml --runs 100 "${fetch[@]}"
    sqlite3 history.db "UPDATE history_notes SET json = json_remove(json, '\$.deploys')"
    exits 0 "$coalmine" audit web.yaml --runs 100 --history history.db -o json
    jq '.canaries[0] | del(.deploys)' "$out" >whole
    for text in coalmine_pod_prefix "web-$(hash 5)"; do
        port=$("$root/tests/cluster/free_port")
        "$root/tests/support/refusing_store.py" "$port" "$address" 422 "$text" &
        # shellcheck disable=SC2064 # this process
        trap "kill $!" EXIT
        exits 0 curl -fs --noproxy '*' --retry 30 --retry-delay 1 --retry-all-errors "http://127.0.0.1:$port/-/ready"
        audit "${fetch[@]}" --prometheus "http://127.0.0.1:$port"
        has '.list == null and .whyNotCode == "refused"'
        says 'the store refused a query: the server answers 422'
        exits 0 "$coalmine" audit web.yaml --runs 100 --history history.db -o json
        jq '.canaries[0] | del(.deploys)' "$out" | cmp - whole
        kill $!
    done
    trap - EXIT
}

test_a_damaged_list_loses_only_the_list() {
    canary web
    audit "${fetch[@]}"
    sqlite3 history.db "UPDATE histories SET counts = 'x' WHERE canary LIKE '% deploy 3'"
    audit --history history.db
    has '.list == null'
    says 'with --refresh'
}

run_cases
