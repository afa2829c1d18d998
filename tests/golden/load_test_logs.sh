#!/usr/bin/env bash
# Logs of load tests lead to the manual's queries, whose results can be replayed.
# shellcheck source=tests/support/cases.sh
. "$(dirname "$0")/../support/cases.sh"
# shellcheck source=tests/support/replayed_export.sh
. "$root/tests/support/replayed_export.sh"

# Write ten minutes of each format. A minute has 120 requests: six fail, three take 1.25 s, and the others 60 ms.
logs() {
    awk 'BEGIN {
        print "metric_name,timestamp,metric_value,expected_response,status" >"k6.csv"
        print "timeStamp,elapsed,label,responseCode,threadName,success" >"jmeter.csv"
        print "response-time,DNS+dialup,DNS,status-code,offset" >"hey.csv"
        print "Timestamp,User Count,Type,Name,Requests/s,Failures/s" >"locust.csv"
        print "Time,200,404,500" >"status.csv"
        for (i = 0; i < 1200; i++) {
            at = 1773410400 + int(i / 2); ms = i % 40 == 3 ? 1250 : 60
            ok = i % 20 == 1 ? "false" : "true"; code = i % 20 == 1 ? 500 : 200
            printf "http_reqs,%d,1,%s,%d\nhttp_req_duration,%d,%d,%s,%d\n", at, ok, code, at, ms, ok, code >"k6.csv"
            printf "%d000,%d,home,%d,users 1-%d,%s\n", at, ms, code, i % 2, ok >"jmeter.csv"
            printf "%s,0.0000,0.0000,%d,%d.%d\n", ms == 60 ? "0.0600" : "1.2500", code, i / 2, 5 - i % 2 >"hey.csv"
            if (i % 2 == 0) printf "%d,5,GET,/,4,1\n%d,5,,Aggregated,20,1\n", at, at >"locust.csv"
            if (i % 120 == 0) printf "%d,18 req/s,1 req/s,1 req/s\n", at >"status.csv"
        }
    }'
}

test_the_queries_of_the_manual_give_tables_that_replay() {
    local tool
    logs
    awk '/^```/ { is_code = /sh$/; next } is_code' "$root/docs/reference/tables.md" >queries.sh
    sh -e queries.sh
    for tool in k6 jmeter hey locust status; do
        scenario "request-success-rate: {csv: $tool-minutes.csv, name: success}"
        exits 0 "$coalmine" simulate s.yaml
        says '10 samples from 95% to 95%'
        says 'rolled back'
        does_not_say 'warning:'
    done
    for tool in k6 jmeter hey; do
        scenario "request-duration: {csv: $tool-minutes.csv, name: p99_ms}"
        exits 0 "$coalmine" simulate s.yaml
        says '10 samples from 1250ms to 1250ms'
    done
}
test_a_refused_log_leads_to_the_queries() {
    local source
    logs
    for source in {k6,jmeter,hey,locust}.csv 'k6.csv, name: metric_value' 'jmeter.csv, name: '{elapsed,success} 'hey.csv, name: response-time' 'locust.csv, name: Failures/s'; do
        scenario "request-duration: {csv: $source}"
        exits 3 "$coalmine" simulate s.yaml
        says 'docs/reference/tables.md#logs-of-load-tests'
        does_not_say 'keep the rows'
    done
    grep -x '## Logs of load tests' "$root/docs/reference/tables.md"
}
test_a_mistake_in_a_panel_gets_its_own_advice() {
    panel latency 230
    scenario 'request-duration: {csv: panel.csv, name: latancy}'
    exits 3 "$coalmine" simulate s.yaml
    says 'did you mean'
    does_not_say 'load test'
    printf '%s\n' time,pod,value 0,a,230 0,b,240 60,a,230 60,b,240 >panel.csv
    scenario 'request-duration: {csv: panel.csv}'
    exits 3 "$coalmine" simulate s.yaml
    says 'give each series its own column'
}
test_a_request_rate_is_no_percentage_or_latency() {
    panel 2xx,5xx '45 req/s,0 req/s'
    scenario 'request-success-rate: {csv: panel.csv, name: 2xx}, request-duration: {csv: panel.csv, name: 5xx}'
    exits 0 "$coalmine" simulate s.yaml
    says 'warning: panel.csv: "45 req/s" is a count per second, but is read as a percentage'
    says '"0 req/s" is a count per second, but is read as a latency'
    scenario 'traffic: {csv: panel.csv, name: 2xx}'
    echo '      - {name: traffic, query: up, thresholdRange: {min: 10}}' >>c.yaml
    exits 0 "$coalmine" simulate s.yaml
    does_not_say 'count per second'
}
test_a_column_that_one_word_rules_out_is_named() {
    panel new,old 900,200
    sed -i 5s/900/timeout/ panel.csv
    scenario 'request-duration: {csv: panel.csv}'
    exits 0 "$coalmine" simulate s.yaml
    says 'the values are read from column "old", because "new" has "timeout" in line 5'
    panel remark,old fine,200
    sed -i 5s/fine/7/ panel.csv
    exits 0 "$coalmine" simulate s.yaml
    does_not_say 'warning:'
}

run_cases
