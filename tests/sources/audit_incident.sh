#!/usr/bin/env bash
# `audit --incident` replays what a real Prometheus has recorded.
# shellcheck source=tests/support/cases.sh
. "$(dirname "$0")/../support/cases.sh"
# shellcheck source=tests/support/serve_past.sh
. "$root/tests/support/serve_past.sh"
now=$(date +%s)
begin=$((now / 60 * 60 - 5 * 3600)) # of all incidents

at() { # MINUTES [FORMAT]: so long after the beginning
    date -u -d "@$((begin + 60 * $1))" "+${2:-%FT%TZ}"
}

# service NAME RPM ERRORS SLOW [POD]: RPM, ERRORS and SLOW are expressions of awk in `m`, the minutes since the beginning.
# It is scraped every 30 s from $hours (3) before the beginning, unless RPM is negative. Requests take at most 100 ms, and the share SLOW takes 1 to 2.5 s.
# Services named app... count their own requests and have no primary. Istio counts those of the others: of NAME-primary, or of NAME itself if POD does not begin with primary.
service() {
    awk -v name="$1" -v pod="${5-}" -v hours="${hours:-3}" -v begin="$begin" -v now="$now" 'BEGIN {
        split("- - 0.05 0.1 0.25 0.5 1 2.5 +Inf", le)
        is_app = name ~ /^app/
        who = is_app ? "namespace=\"shop\",pod=\"" name "-" pod "\"" : \
            "reporter=\"destination\",destination_workload_namespace=\"shop\",destination_workload=\"" name \
            (pod ~ /^primary/ || !pod ? "-primary" : "") (pod ? "\",pod=\"" name "-" pod : "") "\""
        for (i = 1; i <= (is_app ? 11 : 9); i++) {
            if (i <= 2)
                series = (is_app ? "http_requests_total{" who ",code" : "istio_requests_total{" who ",response_code") "=\"" (i == 1 ? 200 : 503) "\"}"
            else if (i >= 10)
                series = "http_request_duration_seconds_" (i == 10 ? "count" : "sum") "{" who "}"
            else if (is_app)
                series = "http_request_duration_seconds_bucket{" who ",le=\"" le[i] "\"}"
            else
                series = "istio_request_duration_milliseconds_bucket{" who ",le=\"" (i == 9 ? le[i] : 1000 * le[i]) "\"}"
            n = 0
            for (t = begin - hours * 3600 + 1; t < now + 1800; t += 30) {
                m = (t - 15 - begin) / 60; rpm = '"$2"'; errors = '"$3"'; slow = '"$4"'
                if (rpm < 0) continue
                n += rpm / 2 * (i == 1 ? 1 - errors : i == 2 ? errors : i == 3 ? (1 - slow) / 2 : i <= 7 ? 1 - slow : i == 11 ? 0.05 + 1.7 * slow : 1)
                printf "%s %d %d\n", series, n + 0.001, t
            }
        }
    }'
}
during='m > 0 && m < 20'
old=5d4f8b7c9 new=7f9c5b6d4 fix=86c4d5f7b last=9b7d6c5f4
{
    service broken 6000 "$during ? 0.3 : 0.001" 0
    service app 'm < 0 ? 6000 : -1' 0.001 0 $old-aaaaa
    service app 'm > 0 ? 6000 : m > -1 ? 0 : -1' "$during ? 0.3 : 0.001" 0 $new-aaaaa
    # An outage: without a deploy, with one in its middle, with a worse one in its middle, and four minutes after one.
    service outage 6000 "$during ? 0.3 : 0.001" 0 $old-aaaaa
    for name in amid:5:0.3 worse:5:0.9 unlucky:-4:0.3; do
        IFS=: read -r name deployed share <<<"$name"
        service "$name" "m < $deployed + 1 ? 6000 : -1" "$during ? 0.3 : 0.001" 0 $old-aaaaa
        service "$name" "m > $deployed ? 6000 : -1" "$during ? $share : 0.001" 0 $new-aaaaa
    done
    # A revert brings back a version that now fails.
    service back 'm < -100 || m > 0 ? 6000 : -1' "$during ? 0.3 : 0.001" 0 $old-aaaaa
    service back 'm > -101 && m < 1 ? 6000 : -1' 0.001 0 $new-aaaaa
    service mild 6000 "$during ? 0.005 : 0.001" 0
    service borderline 600 "$during ? 0.012 : 0" 0
    hours=21 service uncertain 600 "$during ? 0.015 : 0.003" 0
    service brief 6000 'm > 0 && m < 2 ? 0.3 : 0.001' 0
    service slow 6000 0.001 "$during ? 0.5 : 0"
    service flaky 6000 "$during ? 0.3 : 0.03" 0
    service crashed "$during ? -1 : 6000" 0.001 0
    service deserted 'm > 10 && m < 20 ? 0 : 6000' "$during ? 0.3 : 0.001" 0
    service stormed "$during ? 60000 : 6000" "$during ? 0.3 : 0.001" 0
    service unending 6000 'm > 0 ? 0.3 : 0.001' 0
    service late 6000 'm > 10 && m < 50 ? 0.08 : 0.001' 0
    service creeping 6000 'm > 12 && m < 40 ? 0.3 : 0.001' 'm > 0 && m < 0.5 ? 0.5 : 0' # a cold start, and then a leak
    # A Canary has rolled one release back, and promoted its fix.
    service caught 6000 0.001 0
    service caught 'm > 0 && m < 6 ? 600 : -1' 0.3 0 $new-aaaaa
    service caught 'm > 30 && m < 36 ? 600 : -1' 0 0 $fix-aaaaa
    service promoted 6000 'm > 8 && m < 30 ? 0.05 : 0.001' 0
    service promoted 'm > 0 && m < 8 ? 600 : -1' 0.05 0 $new-aaaaa
    # A rolling update is stuck at one pod. An autoscaler and a revert add old pods.
    for name in stuck appstuck; do
        service $name 3000 0.001 0 $old-aaaaa
        service $name 'm > 1 ? 3000 : -1' 0.001 0 $old-bbbbb
        service $name 'm > 15 ? 3000 : -1' 0.001 0 $old-ccccc
        service $name "$during ? 600 : -1" 0.05 0 $new-aaaaa
    done
    # The old pods begin to fail, and a new version ends that.
    service fixed 'm < 20 ? 6000 : -1' 'm > 0 ? 0.3 : 0.001' 0 $old-aaaaa
    service fixed 'm > 19 ? 6000 : -1' 0.001 0 $fix-aaaaa
    # Versions that pass their analysis. They fail after 40 minutes, after three hours, or once they have all traffic.
    for name in leak:40 lateleak:180 load:6; do
        fault="m > ${name#*:} && m < ${name#*:} + 30 ? 0.2 : 0.001" name=${name%:*}
        service "$name" 'm < 6 ? 6000 : -1' 0.001 0 primary-$old-aaaaa
        service "$name" 'm > 0 && m < 8 ? 600 : -1' "$fault" 0 $new-aaaaa
        service "$name" 'm > 5 ? 6000 : -1' "$fault" 0 primary-$fix-aaaaa
    done
    service podless 6000 'm > 40 && m < 70 ? 0.2 : 0.001' 0
    service podless 'm > 0 && m < 8 ? 600 : -1' 0.001 0 $new-aaaaa
    service appleak 'm < 6 ? 6000 : -1' 0.001 0 $old-aaaaa
    service appleak 'm > 0 ? 6000 : -1' 'm > 12 && m < 13 || m > 90 && m < 120 ? 0.2 : 0.001' 0 $new-aaaaa
    # A release is rolled back, and the old version has an incident of its own later.
    service unrelated 6000 'm > 40 && m < 70 ? 0.2 : 0.001' 0
    service unrelated 'm > 0 && m < 6 ? 600 : -1' 0.3 0 $new-aaaaa
    # A bad version follows a promoted one at once.
    service hurried 'm < 6 ? 6000 : -1' 0.001 0 primary-$old-aaaaa
    service hurried 'm > 0 && m < 9 ? 600 : -1' 0.001 0 $new-aaaaa
    service hurried 'm > 9 && m < 15 ? 600 : -1' 0.3 0 $last-aaaaa
    service hurried 'm > 5 ? 6000 : -1' 0.001 0 primary-$fix-aaaaa
    # The same, but the series of the target name no ReplicaSet.
    service merged 6000 0.001 0
    service merged 'm > 0 && m < 15 ? 600 : -1' 'm > 9 ? 0.3 : 0.001' 0 any
    # A slow version, a failing one and a good one follow each other within a minute: beside a primary, and in a rolling update.
    service queued 6000 0.001 0
    service rolling 6000 0.001 0 $old-aaaaa
    for name in queued rolling; do
        service $name 'm > 0 && m < 6 ? 600 : -1' 0.001 0.5 $new-aaaaa
        service $name 'm > 7 && m < 13 ? 600 : -1' 0.1 0 $last-aaaaa
        service $name 'm > 14 && m < 24 ? 600 : -1' 0.001 0 $fix-aaaaa
    done
    service cold 6000 0.001 0
    service cold 'm > 0 && m < 9 ? 600 : -1' 0.001 'm < 1.5 ? 0.5 : 0' $new-aaaaa
    # This release is still going on.
    service recent 6000 0.001 0
    service recent 'm > 295 ? 600 : -1' 0.001 0 $new-aaaaa
    echo '# EOF'
} >"$work/history"
serve_past "$work/history"
fetch=(--prometheus "http://$address")
until=(--until "$(at 298)")

errors='{name: request-success-rate, interval: 1m, thresholdRange: {min: 99}}'
latency='{name: request-duration, interval: 1m, thresholdRange: {max: 500}}'
canary() { # NAME [METRICS [STEPS]]
    cat >canary.yaml <<END
apiVersion: flagger.app/v1beta1
kind: Canary
metadata: {name: $1, namespace: shop}
spec:
  provider: istio
  targetRef: {apiVersion: apps/v1, kind: Deployment, name: $1}
  service: {port: 80}
  analysis: {interval: 1m, threshold: 3, ${3:-maxWeight: 50, stepWeight: 10}, metrics: [${2-$errors, $latency}]}
END
}
replay() { # EXIT [OPTION]...: the text, with its lines joined, is then in $out, and the JSON of the first Canary in `json`
    local command=("$coalmine" audit ./*.yaml --runs 400 --incident "$(at 0)" "${@:2}")
    exits "$1" "${command[@]}" -o json
    jq '.canaries[0]' "$out" >json
    exits "$1" "${command[@]}"
    cat "$out"
    tr -s ' \n' ' ' <"$out" >joined
    mv joined "$out"
}
has() { # CONDITION
    jq -e "$1" json >/dev/null || fail "not $1 in:"$'\n'"$(cat json)"
}

test_a_release_that_fails_requests_is_rolled_back() {
    canary broken
    replay 0 "${fetch[@]}"
    [[ $(<"$out") == 'Yes, if a release caused this: shop/broken would have rolled it back.'* ]]
    says 'rolled back in 100% of 400 replays, typically 3m after its first traffic and at a weight of 10%, because the metric request-success-rate fails'
    says 'errors 0.10% 28.'
    says "from $(at 0 '%F %R')"
    says 'when it recovered'
    has '.stopped and .rollback.p == 1 and .rollback.medianSeconds == 180 and .rollback.weight == 10 and .healthyPromoted == 1'
    # The rollback comes with the third failed check. In each of these three minutes, 30% of 600 requests fail.
    # Only half as many do in the first, because of the scrapes.
    has '.rollback.failedRequests - 450 | fabs < 15'
    has '.incident.during.failed - 36000 | fabs < 200'
    has ".incident | .end == \"recovery\" and .to >= \"$(at 20)\" and .to <= \"$(at 21)\" and .before.rps == 100 and .before.errors == 0.001"
    has '.incident | .before.latencyMs == 99 and .allowed == {errors: 0.01, latencyMs: 500}'
}

test_an_outage_without_a_deploy_is_no_release() {
    canary outage
    replay 3 "${fetch[@]}" --save tests/outage.yaml
    says 'No release: in the four hours before the incident, the pods of shop/outage'
    says 'Suppose that a new version behaved like this'
    does_not_say 'In the real incident'
    has '.stopped == null and .whyNotCode == "noRelease" and .rollback.p == 1 and .rollback.failedRequests == null'
    exits 0 "$coalmine" test tests
    replay 3 --history history.db
    # An older history does not say whether the series name pods.
    sqlite3 history.db "UPDATE history_notes SET json = json_remove(json, '\$.namesPods')"
    replay 0 --history history.db
    says 'Yes, if a release caused this'
}

test_a_deploy_during_an_outage_is_its_cause_only_if_it_fails_more() {
    canary amid
    for minutes in 5 10; do
        replay 3 "${fetch[@]}" --incident "$(at $minutes)"
        says 'Not this release: the old version of shop/amid was already failing as much'
        has '.stopped == null and .whyNotCode == "olderFault" and .rollback.failedRequests == null'
    done
    canary worse
    replay 0 "${fetch[@]}" --incident "$(at 5)"
    says 'Yes: shop/worse would have rolled this release back.'
}

test_a_fault_that_ends_without_a_revert_is_pointed_out() {
    canary unlucky "$errors" 'maxWeight: 50, stepWeight: 5'
    replay 0 "${fetch[@]}"
    says 'while this version kept serving'
}

test_a_revert_may_be_the_cause() {
    canary back
    replay 0 "${fetch[@]}" --incident "$(at 5)"
    says 'Yes, if a release caused this'
}

test_a_service_without_a_release_does_not_count_for_the_exit_code() {
    canary outage "${errors/99/50}"
    mv canary.yaml other.yaml
    canary stuck
    replay 0 "${fetch[@]}"
    says 'The exit code leaves out 1 of the 2 Canaries'
}

test_errors_within_the_bound_are_promoted() {
    canary mild
    replay 1 "${fetch[@]}"
    says 'No: shop/mild would have promoted this release.'
    has '.stopped == false and .promotion.p > 0.95 and .promotion.failedRequests > 0 and (.incident.during.failed - 600 | fabs) < 20'
}

test_the_required_chance_is_that_of_catch() {
    canary borderline
    replay 1 "${fetch[@]}"
    says 'Not reliably:'
    has '.rollback.p > 0.5 and .rollback.p < 0.95'
    replay 0 "${fetch[@]}" --catch 5%@50%
    replay 0 "${fetch[@]}" --catch 50%
    replay 1 "${fetch[@]}" --catch 5%
    says 'the required chance stays 95%'
}

test_tune_keeps_an_incident_that_is_not_always_stopped() {
    local fetch=("${fetch[@]}" --comply counted-requests) # with plain bounds, every higher threshold loses the incident
    canary uncertain "${errors/1m/2m}" 'stepWeights: [10, 25, 50]'
    sed -i 's/threshold: 3/threshold: 2/' canary.yaml
    exits 0 "$coalmine" tune canary.yaml "${fetch[@]}" --since 25h "${until[@]}" --runs 400
    says 'threshold: 2 →'
    replay 1 "${fetch[@]}"
    has '.rollback.p > 0.6 and .rollback.p < 0.9'
    exits 1 "$coalmine" tune canary.yaml "${fetch[@]}" --since 25h "${until[@]}" --runs 400
    sed -n 's/^# //p' "$out" | tr '\n' ' ' | grep "no longer stop the incident of $(at 0 '%F %R')"
    # It stays protected when the Canary reads other series, and is named when an edit lets it through.
    sed -i "s/metrics: \\[/&$latency, /" canary.yaml
    exits 1 "$coalmine" tune canary.yaml "${fetch[@]}" --since 25h "${until[@]}" --runs 400 --refresh --set analysis.threshold=2,3
    sed -n 's/^# //p' "$out" | tr '\n' ' ' | grep "no longer stop the incident of $(at 0 '%F %R')"
    sed -i 's/min: 99/min: 97/' canary.yaml
    exits 0 "$coalmine" tune canary.yaml --history history.db --runs 400 --comply counted-requests
    sed -n 's/^# //p' "$out" | tr '\n' ' ' | grep "the incident of $(at 0 '%F %R') .* advice does not protect it"
}

test_a_brief_incident_repeats() {
    canary brief
    replay 0 "${fetch[@]}" --incident "$(at 0)..2m"
    says 'Those minutes repeat'
    has ".rollback.medianSeconds == 180 and .incident.end == \"given\" and .incident.to == \"$(at 2)\""
}

test_the_request_rate_is_that_of_the_hour_before() {
    canary stormed
    replay 0 "${fetch[@]}"
    has '.rollback.failedRequests < 730 and .incident.during.rps > 900'
}

test_a_slowdown_needs_a_metric_of_latency() {
    canary slow
    replay 0 "${fetch[@]}"
    says 'the metric request-duration fails'
    has '.incident.during.latencyMs | . > 2400 and . < 2500'
    canary slow "$errors"
    replay 1 "${fetch[@]}"
    says 'latency unknown unknown'
    says 'nothing clearly worse'
    says 'the latency (no metric of the Canary asks for it'
    has '.incident.during.latencyMs == null and .incident.end == "assumed" and .notModelled[0].what == "the latency"'
}

test_a_canary_without_a_metric_of_errors_stops_none() {
    canary broken "$latency"
    replay 1 "${fetch[@]}" --save tests/blind.yaml
    says 'add a metric that sees the incident'
    says 'errors unknown unknown'
    does_not_say 'In the real incident'
    canary broken ''
    replay 1 "${fetch[@]}" --save tests/empty.yaml
    says 'nothing is saved'
    says 'would have promoted'
    says 'the error rate (no metric of the Canary asks for it'
}

test_a_canary_that_stops_everything_proves_nothing() {
    canary flaky
    replay 1 "${fetch[@]}"
    says 'but it also stops 100% of the healthy ones'
    has '.rollback.p == 1 and .healthyPromoted == 0 and .stopped == false'
}

test_a_load_test_meets_the_incident_in_blue_green() {
    canary broken "$errors" 'iterations: 5, webhooks: [{name: load, url: "http://tester/", metadata: {cmd: "hey -z 1m -q 10 -c 2 http://broken-canary.shop/"}}]'
    replay 0 "${fetch[@]}"
    says 'before it serves live traffic'
    has '.rollback.weight == 0 and .rollback.failedRequests == 0 and .rollback.medianSeconds <= 300'
}

test_requests_that_vanish_give_no_answer() {
    canary crashed
    replay 3 "${fetch[@]}"
    says 'cannot tell a crash from missing data'
    has '.stopped == null and .whyNotCode == "requestsVanish" and .rollback == null'
    canary deserted
    replay 3 "${fetch[@]}"
    says 'To replay the time before that'
    replay 0 "${fetch[@]}" --incident "$(at 0)..$(jq -r .incident.requestsVanish json)"
}

test_an_incident_without_an_end_says_so() {
    canary unending
    replay 0 "${fetch[@]}"
    says 'In the real incident, at least'
    says 'where the data that was read ends'
    has '.incident.end == "endOfData"'
}

test_a_time_that_is_off_is_pointed_out() {
    canary broken
    replay 1 "${fetch[@]}" --incident "$(at -30)"
    says "only became worse at $(at 0 '%F %R') UTC"
    replay 1 "${fetch[@]}" --incident "$(at -90 '%F %R')"
    says 'the time or its zone is wrong'
    says "only became worse at $(at 0 '%F %R') UTC"
    replay 0 "${fetch[@]}" --incident "$(at 10)"
    says "had already become worse at $(at 0 '%F %R') UTC"
    replay 0 "${fetch[@]}" --incident "$(at 120 '%F %R') +02:00"
    says "from $(at 120 '%F %R')"
    replay 3 "${fetch[@]}" --incident "$(at -178)"
    says 'too little data of the hour before'
}

test_a_doubt_stands_directly_under_the_answer() {
    canary broken
    replay 1 "${fetch[@]}" --incident "$(at -10)"
    says 'would have promoted this release. The service only became worse'
}

test_a_time_after_the_incident_gives_no_answer() {
    canary broken
    for minutes in 30 60 70; do
        replay 3 "${fetch[@]}" --incident "$(at $minutes)"
        says "the service became worse at $(at 0 '%F %R') UTC"
        has '.stopped == null and .whyNotCode == "worseBefore" and .rollback == null'
    done
}

test_a_load_test_sees_no_errors_before_they_began() {
    local load='webhooks: [{name: load, url: "http://tester/", metadata: {cmd: "hey -z 1m -q 10 -c 2 http://late-canary.shop/"}}]'
    canary late "$errors" "maxWeight: 50, stepWeight: 10, $load"
    replay 1 "${fetch[@]}"
    has '.promotion.p == 1'
    canary late "$errors" "maxWeight: 50, stepWeight: 2, $load"
    replay 0 "${fetch[@]}"
    has '.rollback.medianSeconds > 720'
}

test_a_release_that_was_rolled_back_is_read_from_the_target() {
    canary caught
    replay 0 "${fetch[@]}"
    says "behaves as the target did from $(at 1 '%F %R')" # a rate needs two scrapes
    has ".incident | .source == \"target\" and .end == \"versionGone\" and .to <= \"$(at 7)\" and (.during.errors - 0.3 | fabs) < 0.005"
    cp json fetched
    replay 0 --history history.db
    cmp json fetched
    replay 0 --history history.db --incident "$(at -10)..50m"
    says "only got its first request at $(at 1 '%F %R')"
    has '.incident.during.errors > 0.29'
    replay 1 --history history.db --incident "$(at 30)"
    has '.incident | .source == "target" and .during.errors == 0'
    replay 1 --history history.db --incident "$(at 60)"
    says "An earlier release of the target got its first request at $(at 31 '%F %R')"
}

test_a_promoted_version_is_followed_to_the_primary() {
    canary promoted
    replay 0 "${fetch[@]}"
    says 'behaves as the target and then the primary did'
    has ".rollback.weight == 10 and .incident.to >= \"$(at 30)\" and .incident.to <= \"$(at 31)\""
}

fails_late() { # NAME MINUTES TIME...: its fault begins after so many minutes, whichever time is given
    local minutes
    for minutes in "${@:3}"; do
        replay 1 "${fetch[@]}" --incident "$(at "$minutes")"
        says "No: shop/$1 would have promoted this release."
        says "The fault began at $(at "$2" '%F %R') UTC"
        says 'a bake time (coalmine.dev/watch) or an alert'
        has ".incident | .from <= \"$(at 1)\" and .during.errors > 0.18"
    done
}

test_a_version_that_fails_after_its_analysis_is_promoted() {
    canary leak
    fails_late leak 40 0 40 55
    canary lateleak
    fails_late lateleak 180 0 182
    canary load "$errors" 'stepWeights: [10, 25, 50]'
    fails_late load 6 0 6 7 12
    canary podless
    fails_late podless 40 0 42
    deployment appleak
    for options in '' --in-place; do
        # shellcheck disable=SC2086 # none, or one word
        exits 0 "$coalmine" init app.yaml "${fetch[@]}" $options
        cp "$out" canary.yaml
        fails_late appleak 90 92
    done
}

test_a_bake_time_catches_a_late_fault() {
    canary leak
    sed -i 's|namespace: shop|&, annotations: {coalmine.dev/watch: 1h}|' canary.yaml
    replay 0 "${fetch[@]}" --incident "$(at 42)" --save tests/leak.yaml
    does_not_say 'bake time ('
    has '.rollback.medianSeconds >= 2400'
    after_edit 1 's/watch: 1h/watch: 20m/'
}

test_a_rejected_release_does_not_explain_a_later_incident() {
    canary unrelated
    replay 0 "${fetch[@]}" --incident "$(at 40)"
    says 'The series show no deploy that explains the incident'
    has '.incident.source == "service"'
}

test_a_deploy_right_after_a_promotion_is_replayed_alone() {
    canary hurried
    replay 0 "${fetch[@]}" --incident "$(at 9)"
    has '.incident | .source == "target" and .during.errors > 0.25'
}

test_each_of_several_queued_deploys_gets_its_own_answer() {
    for name in queued rolling; do
        canary $name
        replay 0 "${fetch[@]}"
        has ".incident.replicaSet == \"$name-$new\" and .rollback.metric == \"request-duration\""
        for minutes in 6 7 9; do
            replay 0 --history history.db --incident "$(at $minutes)"
            has ".incident | .replicaSet == \"$name-$last\" and (.during.errors - 0.1 | fabs) < 0.005"
        done
        replay 1 --history history.db --incident "$(at 13)"
        has ".incident.replicaSet == \"$name-$fix\" and .promotion.p == 1"
    done
}

saves_nothing() { # CODE OPTION...
    replay 3 "${fetch[@]}" --save tests/incident.yaml "${@:2}"
    says 'Cannot tell'
    has ".stopped == null and .whyNotCode == \"$1\""
    [ ! -e tests ]
}

test_versions_that_cannot_be_told_apart_give_no_answer() {
    canary merged
    saves_nothing severalVersions --incident "$(at 9)"
    canary fixed
    saves_nothing severalVersions --incident "$(at 18)"
    says "--incident $(at 0 '%F %R') UTC for the earlier one, or $(at 20 '%F %R') UTC for the later one"
    replay 1 "${fetch[@]}" --incident "$(at 20)"
    has ".incident.replicaSet == \"fixed-$fix\""
}

test_a_release_that_is_too_recent_gives_no_answer() {
    canary recent "$errors" 'maxWeight: 50, stepWeight: 1'
    saves_nothing tooRecent --incident "$(at 295)"
    says 'fetch it again after'
    saves_nothing tooRecent --incident '1m ago'
}

test_a_cold_start_does_not_repeat() {
    canary cold
    replay 1 "${fetch[@]}"
    has '.promotion.p == 1'
}

test_a_kept_incident_survives_other_series_and_a_refresh() {
    canary caught
    replay 0 "${fetch[@]}"
    canary caught "$errors"
    exits 0 "$coalmine" audit canary.yaml --runs 100 "${fetch[@]}" --since 8h "${until[@]}" --refresh
    replay 0 --history history.db
    has '.incident | .source == "target" and .during.errors > 0.29'
    says 'the incident was kept before that edit'
}

test_a_kept_incident_survives_a_server_that_has_dropped_it() {
    canary caught
    replay 0 "${fetch[@]}"
    for table in histories history_notes; do
        sqlite3 history.db "UPDATE $table SET canary = replace(canary, 'caught', 'gone'), queries = replace(queries, 'caught', 'gone')"
    done
    sqlite3 history.db "UPDATE history_notes SET json = replace(json, 'caught', 'gone')"
    canary gone
    replay 0 "${fetch[@]}" --refresh
    says 'the kept history is used'
    replay 0 --history history.db
    has '.incident.source == "target"'
}

test_a_rolling_update_is_read_from_the_new_pods_alone() {
    canary stuck
    replay 0 "${fetch[@]}"
    says "behaves as the pods of ReplicaSet stuck-$new did"
    has '.incident | .source == "replicaSet" and (.during.errors - 0.05 | fabs) < 0.002'
    rm canary.yaml
    deployment appstuck
    for options in '' --queries --in-place; do
        # shellcheck disable=SC2086 # none, or one word
        exits 0 "$coalmine" init app.yaml "${fetch[@]}" $options
        cp "$out" canary.yaml
        replay 0 "${fetch[@]}"
        has ".incident | .replicaSet == \"appstuck-$new\" and (.during.errors - 0.05 | fabs) < 0.002"
    done
}

test_the_fix_is_not_taken_for_the_new_version() {
    canary fixed
    replay 3 "${fetch[@]}"
    says 'No release'
    says 'behaves as the whole service did'
    has '.incident.source == "service"'
}

test_a_history_without_versions_needs_no_new_fetch() {
    canary promoted
    replay 0 "${fetch[@]}"
    sqlite3 history.db "DELETE FROM histories WHERE queries LIKE 'new version%'; UPDATE history_notes SET json = json_remove(json, '\$.versions')"
    replay 1 --history history.db
    says 'behaves as the whole service did'
    says 'with --refresh looks for them'
    replay 0 "${fetch[@]}" --refresh
}

test_only_the_time_around_the_incident_is_fetched() {
    canary broken
    local before
    before=$(wc -l <"$work/queries")
    replay 0 "${fetch[@]}"
    tail -n "+$((before + 1))" "$work/queries" | jq -s 'map(.params)' >json
    has "length > 3 and all(.start >= \"$(at -300)\" and .end <= \"$(at 241)\")"
}

test_the_kept_history_is_a_regression_test() {
    canary broken
    exits 0 "$coalmine" audit canary.yaml --runs 100 "${fetch[@]}" --since 2h "${until[@]}" --history kept.db -o json
    cp "$out" recent
    replay 0 "${fetch[@]}" --history kept.db
    cp json fetched
    # Neither another period nor another incident replaces it, and it replaces neither.
    exits 0 "$coalmine" audit canary.yaml --runs 100 --history kept.db -o json
    cmp "$out" recent
    exits 0 "$coalmine" audit canary.yaml --runs 100 "${fetch[@]}" --since 3h "${until[@]}" --history kept.db
    replay 1 "${fetch[@]}" --history kept.db --incident "$(at 200)"
    replay 0 --history kept.db
    cmp json fetched
    sed -i 's/min: 99/min: 60/' canary.yaml
    replay 1 --history kept.db
    replay 3 --history kept.db --incident "$(at -600)"
    says 'kept.db has no history of that time; its newest is from'
}

test_the_history_of_an_ordinary_audit_answers_too() {
    canary broken
    exits 0 "$coalmine" audit canary.yaml --runs 100 "${fetch[@]}" --since 8h "${until[@]}" --db audit.db
    replay 0 --history audit.db
    has '.rollback.medianSeconds == 180 and (.incident.during.failed - 36000 | fabs) < 200'
}

deployment() { # [NAME]
    cat >app.yaml <<END
{apiVersion: apps/v1, kind: Deployment, metadata: {name: ${1:-app}, namespace: shop}, spec: {replicas: 4, selector: {matchLabels: {app: app}},
  template: {metadata: {labels: {app: app}}, spec: {containers: [{name: app, image: app, ports: [{name: http, containerPort: 8080}]}]}}}}
END
}

test_the_canaries_of_init_stop_it() {
    deployment
    for options in '' --queries --in-place; do
        # shellcheck disable=SC2086 # none, or one word
        exits 0 "$coalmine" init app.yaml "${fetch[@]}" $options
        cp "$out" canary.yaml
        replay 0 "${fetch[@]}"
        has '.canary == "shop/app" and .rollback.p == 1 and .rollback.failedRequests < 3600 and (.incident.during.failed - 36000 | fabs) < 200'
    done
}

after_edit() { # EXIT SED: of the saved tests
    sed -Ei.before "$2" canary.yaml
    ! cmp -s canary.yaml canary.yaml.before || fail "$2 changes nothing"
    exits "$1" "$coalmine" test --require-expect tests
    mv canary.yaml.before canary.yaml
}

test_a_saved_incident_guards_the_canaries_of_init() {
    deployment
    for options in '' --queries --in-place '--provider istio'; do
        # shellcheck disable=SC2086 # several words
        exits 0 "$coalmine" init app.yaml "${fetch[@]}" $options
        cp "$out" canary.yaml
        rm -rf tests
        replay 0 "${fetch[@]}" --save tests/outage.yaml
        does_not_say warning
        exits 0 "$coalmine" test --require-expect tests
        says '2 passed'
        after_edit 1 's/min: 99/min: 60/'
        after_edit 1 's/threshold: 3/threshold: 30/'
        after_edit 1 's/stepWeights: \[.*\]/stepWeights: [50, 75]/'
        after_edit 0 's/min: 99/min: 99.5/; s/threshold: 3/threshold: 1/'
    done
}

test_a_saved_slowdown_begins_when_the_real_one_did() {
    canary slow
    replay 1 "${fetch[@]}" --incident "$(at -10)" --save tests/slow.yaml
    says 'a failing test'
    # Half of the requests take 1 to 2.5 s, so the 99th percentile is 2.47 s.
    after_edit 0 's/stepWeight: 10/stepWeight: 2/; s/max: 500/max: 2400/'
    after_edit 1 's/stepWeight: 10/stepWeight: 2/; s/max: 500/max: 2500/'
}

test_a_mild_start_does_not_move_a_saved_fault_into_the_analysis() {
    canary creeping
    replay 1 "${fetch[@]}" --save tests/creeping.yaml
    says 'a failing test'
    does_not_say disagrees
    # The fault begins after 12 minutes, and the last check is after 5.
    after_edit 1 's|namespace: shop|&, annotations: {coalmine.dev/watch: 5m}|'
    after_edit 0 's|namespace: shop|&, annotations: {coalmine.dev/watch: 15m}|'
}

test_a_saved_incident_has_the_errors_of_the_new_version() {
    canary caught "$errors" 'iterations: 5, webhooks: [{name: load, url: "http://tester/", metadata: {cmd: "hey -z 1m -q 10 -c 2 http://caught-canary.shop/"}}]'
    replay 0 "${fetch[@]}" --save tests/caught.yaml
    after_edit 0 's/min: 99/min: 71/'
    after_edit 1 's/min: 99/min: 69/'
}

test_a_deployment_needs_no_canary_yet() {
    deployment
    replay 0 "${fetch[@]}"
    says 'It has no Canary yet'
    replay 0 --history history.db
    has '.firstCanary and .stopped'
}

run_cases
