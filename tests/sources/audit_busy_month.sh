#!/usr/bin/env bash
# A month with many deploys in a real Prometheus: every eventful one is replayed, and a bad version's own fault is no false rollback.
# shellcheck source=tests/support/cases.sh
. "$(dirname "$0")/../support/cases.sh"
# shellcheck source=tests/support/serve_past.sh
. "$root/tests/support/serve_past.sh"
end=43200 # minutes
begin=$((($(date +%s) / 86400 - 31) * 86400))
at() { date -u -d "@$((begin + 60 * $1))" +%FT%TZ; } # MINUTE

# service NAME EVERY ERRORS [SLOW [REVERTED]]: version `v` is deployed at minute v * EVERY, and gets 20 requests a second.
# The others are expressions of awk in `v` and the minute `m`: two shares, and whether the last version returns after half of that time.
service() {
    awk -v name="$1" -v every="$2" -v begin="$begin" -v end="$end" '
        function letters(n, width,    text) {
            while (width-- > 0) { text = substr("456789bcdf", n % 10 + 1, 1) text; n = int(n / 10) }
            return text
        }
        function pod(v, from, to,    who, m, all, failed, slow, t) {
            who = "namespace=\"shop\",pod=\"" name "-7d9f8" letters(v, 4) "-x" letters(pods++, 4) "\""
            for (m = from; m <= to; m++) {
                t = begin + 60 * m
                printf "http_requests_total{%s,status=\"200\"} %d %d\n", who, all - int(failed), t
                printf "http_requests_total{%s,status=\"500\"} %d %d\n", who, failed, t
                printf "took_seconds_bucket{%s,le=\"0.5\"} %d %d\n", who, all - int(slow), t
                printf "took_seconds_bucket{%s,le=\"1\"} %d %d\ntook_seconds_bucket{%s,le=\"+Inf\"} %d %d\n", who, all, t, who, all, t
                all += 1200; failed += 1200 * ('"$3"'); slow += 1200 * ('"${4:-0}"')
            }
        }
        BEGIN {
            for (v = 0; v * every < end; v++) {
                half = ('"${5:-0}"') ? every / 2 : 0
                pod(v, v * every, (v + 1) * every - half)
                if (half) pod(v - 1, (v + 1) * every - half, (v + 1) * every)
            }
        }'
}
{
    # 40 deploys a day. One in 40 is bad: it has errors and is reverted, has errors until the next, or is slow. One healthy deploy is reverted.
    service busy 36 'v % 120 == 10 || v % 120 == 50 ? 0.08 : 0.0005' 'v % 120 == 90 ? 0.05 : 0' 'v % 120 == 10 || v == 25'
    # 12 deploys a day. Four versions fail, and two of them are reverted. The other service has outages of 16 hours instead.
    service failing 120 'v == 100 || v == 200 || v == 340 || v == 350 ? 0.08 : 1 / 1200' 0 'v == 100 || v == 340'
    service outages 120 'm % 14400 >= 7830 && m % 14400 < 8790 ? 0.08 : 0.0005'
    echo '# EOF'
} >"$work/history"
serve_past "$work/history"

fetch() { # NAME: its Canary is then in canary.yaml, its audit in `json`, and its history in audit.db
    cat >canary.yaml <<END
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
  analysis:
    interval: 2m
    threshold: 3
    stepWeights: [20, 30, 40, 50]
    metrics:
    - {name: request-success-rate, interval: 2m, thresholdRange: {min: 99}}
    - {name: request-duration, interval: 2m, thresholdRange: {max: 500}}
END
    exits 0 "$coalmine" audit canary.yaml --prometheus "http://$address" --since 30d --until "$(at $end)" --runs 1000 --db audit.db -o json
    jq '.canaries[0]' "$out" >json
}
has() { jq -e "$1" json >/dev/null || fail "not $1 in: $(jq -c 'del(.deploys.list)' json)"; }
false_rollbacks() { # CONDITION: it holds for the shares of audit, sweep, tune and both sides of diff
    local options=(--history audit.db --runs 1000 -o json)
    sed 's/threshold: 3/threshold: 2/' canary.yaml >new.yaml
    {
        jq .falseRollbacks.p json
        "$coalmine" sweep canary.yaml --errors 0 "${options[@]}" | jq '.cells[0].rollback.p'
        "$coalmine" tune canary.yaml "${options[@]}" | jq .today.falseRollbacks
        "$coalmine" diff canary.yaml new.yaml "${options[@]}" | jq '(.a, .b).sweep.cells[0].rollback.p'
    } >shares
    jq -se "length == 5 and all(type == \"number\" and $1)" shares >/dev/null || fail "not all $1: $(xargs <shares)"
}
dots() { sqlite3 audit.db 'SELECT count(*) FROM audit_hours WHERE rolled_back > 0'; } # of the report

test_every_eventful_deploy_is_replayed_with_under_a_thousand_queries() {
    local before queries
    before=$(wc -l <"$work/queries")
    fetch busy
    queries=$(($(wc -l <"$work/queries") - before))
    echo "$queries queries"
    ((queries > 60 && queries < 1000))
    has '.deploys.summary == "You reverted 11 of 1,199 deploys; this policy stops 10 of them, and 20 others."'
    has '[.deploys.list | to_entries[] | select(.value.stopped) | .key + 1] == [range(30) | 10 + 40 * .]'
    has '.deploys.list[24] | .reverted and .stopped == false'
    has '.deploys.replayed == 30 + 29 + 1 and .deploys.unknown == 0' # one of the newest 30 is bad
    has "[.deploys.list[].at | fromdate] == [range(1; 1200) | $begin + 36 * 60 * .]"
    has '.falseRollbacks.p == 0'
    exits 0 "$coalmine" audit canary.yaml --history audit.db --runs 1000 -o json
    equals "$(jq -c '.canaries[0].deploys' "$out" | cksum)" "$(jq -c .deploys json | cksum)"
}

test_a_bad_versions_own_fault_is_no_false_rollback() {
    fetch failing
    false_rollbacks '. == 0'
    equals "$(dots)" 0
    has '.modelled | any(endswith("came and went with 4 versions"))'
    # The service is still described as it was: six hours have 96 errors a minute, and 714 have one.
    has '.history.failed / (60 * (6 * 96 + 714)) - 1 | fabs < 0.02'
    equals "$(sqlite3 audit.db 'SELECT count(*) FROM audit_hours WHERE error_rate > 0.07')" 6
}

test_outages_count_although_versions_come_and_go_in_them() { # they cover 6.7% of the month
    fetch outages
    false_rollbacks '. > 0.04 and . < 0.1'
    [ "$(dots)" -gt 0 ]
}

run_cases
