#!/usr/bin/env bash
# What a first `init` or `audit` meets in a real store: many buckets, a busy server, failing scrapes and young series.
# shellcheck source=tests/support/cases.sh
. "$(dirname "$0")/../support/cases.sh"
# shellcheck source=tests/support/serve_past.sh
. "$root/tests/support/serve_past.sh"
now=$(($(date +%s) / 60 * 60))

series() { # APP NAME LABELS AGE-IN-SECONDS VALUE: a sample every 30s; VALUE is an expression of awk in `age`
    awk -v series="$2{namespace=\"shop\",pod=\"$1-5d4f8b7c9-x2k4p\",$3}" -v first=$(($(date +%s) - $4)) -v last=$((now + 900)) \
        'BEGIN { for (age = 0; first + age < last; age += 30) printf "%s %d %d\n", series, '"$5"', first + age }'
}
# Micrometer's 69 buckets. The durations are exponential with a mean of 50 ms, and of 500 ms for 20 minutes that began an hour ago.
spring() {
    awk -v now="$now" 'BEGIN {
        le[n = 1] = 0.001
        for (power = 10; power < 18; power++)
            for (i = 0; i < 9; i++)
                if ((ns = 4 ^ power + i * int(4 ^ power / 3)) < 30e9) le[++n] = sprintf("%.9f", ns / 1e9)
        le[++n] = 30
        line = "http_server_requests_seconds_%s{namespace=\"shop\",pod=\"spring-5d4f8b7c9-x2k4p\",uri=\"/items\",status=\"200\"%s} %d %d\n"
        for (t = now - 3 * 3600; t < now + 900; t += 30) {
            mean = t > now - 3600 && t <= now - 2400 ? 0.5 : 0.05
            for (i = 1; i <= n; i++) printf line, "bucket", ",le=\"" le[i] "\"", within[i] += int(900.5 - 900 * exp(-le[i] / mean)), t
            printf line, "bucket", ",le=\"+Inf\"", count += 900, t
            printf line line, "count", "", count, t, "sum", "", sum += 900 * mean, t
        }
    }'
}
{
    spring
    series down up 'job="pods"' 600 0 && series down up 'job="sidecars"' 600 1
    series installed-primary up 'job="pods"' 600 0
    series mute up 'job="pods",port="http"' 600 1 && series mute up 'job="pods",port="admin"' 600 0
    series recent http_requests_total 'code="200",path="/items"' 200 '10 * age'
    series young http_requests_total 'code="200",path="/items"' 31 '10 * age'
    echo '# EOF'
} >"$work/history"
born=$(($(date +%s) - 31))
serve_past "$work/history"
address=http://$address
proxy=http://127.0.0.1:$("$root/tests/cluster/free_port")
perl "$root/tests/sources/busy.pl" "${proxy##*:}" "$address" &
trap 'kill $(jobs -p); wait; rm -rf "$work"' EXIT
exits 0 curl -fs --noproxy '*' --retry 60 --retry-delay 1 --retry-all-errors "$proxy/busy/nothing/-/ready"

init() { # CODE NAME [OPTION]...
    cat >app.yaml <<END
{apiVersion: apps/v1, kind: Deployment, metadata: {name: $2, namespace: shop}, spec: {replicas: 4, selector: {matchLabels: {app: $2}},
  template: {metadata: {labels: {app: $2}}, spec: {containers: [{name: app, image: app, ports: [{name: http, containerPort: 8080}]}]}}}}
END
    exits "$1" "$coalmine" init app.yaml --prometheus "$address" "${@:3}"
    cp "$out" canary.yaml
}

test_a_young_series_is_named() {
    init 0 young
    # The series ages while the test runs, so audit drafts the Canary as of a minute with two to four samples.
    exits 3 "$coalmine" audit app.yaml --prometheus "$address" --since 1h --until "$(date -u -d "@$((born + 90))" +%FT%TZ)"
    says 'too young'
    says 'a minute'
}
test_the_first_minutes_of_a_series_do_not_lower_its_traffic() {
    init 0 recent
    grep -qE 'Based on .*: 10(\.00)? req/s' "$err"
    says 'interval: 1m'
}
test_a_failing_scrape_is_named() {
    init 0 down
    says 'every scrape of its pods by the job "pods" fails'
    init 0 down --in-place
    says 'the job "pods" fails'
    init 1 installed # only its primary is known
    init 0 installed canary.yaml
    says 'the job "pods" fails'
}
test_a_job_that_reaches_one_port_does_not_fail() {
    init 0 mute
    says 'export such a counter'
}
test_all_buckets_of_spring_boot_are_saved() {
    init 0 spring --save-series series.yaml
    equals "$(awk -F, '/ le: / { print NF }' series.yaml)" 69
    exits 0 "$coalmine" test canary.yaml app.yaml series.yaml
}
test_a_series_file_that_is_edited_meanwhile_stays() {
    init 0 spring --save-series series.yaml
    chmod 600 series.yaml
    init 0 spring --save-series series.yaml
    equals "$(stat -c %a series.yaml)" 600
    mkfifo piped.yaml # init opens it after it has read the series file
    { echo '# an edit' >>series.yaml && cat app.yaml; } >piped.yaml &
    exits 4 "$coalmine" init piped.yaml --prometheus "$address" --save-series series.yaml
    says 'it has changed since it was read'
    grep -q 'an edit' series.yaml
}
test_all_buckets_of_spring_boot_are_replayed() {
    init 0 spring
    exits 3 "$coalmine" audit app.yaml --prometheus "$address" --incident $((now - 3600)) --runs 100 -o json
    # The 99th percentile of an exponential distribution is 4.6 times its mean.
    jq -e '.canaries[0] | debug | .rollback.metric == "request-duration" and (.incident.before.latencyMs - 230 | fabs) < 10' "$out"
    exits 3 "$coalmine" tune canary.yaml app.yaml --prometheus "$address" --since 3h --runs 100
    says 'In 3 hours of history'
    sed -i -E 's/\{max: [0-9]{3}\}/{min: 50, max: 1500}/' canary.yaml # a second bound needs buckets far from the first
    grep 'min: 50,' canary.yaml
    exits 3 "$coalmine" audit canary.yaml app.yaml --history history.db --incident $((now - 3600)) --runs 100
    says 'is rolled back in 100% of 100 replays'
}
test_a_busy_store_gives_the_same_canary() {
    init 0 spring
    mv canary.yaml expected.yaml
    address=$proxy/busy/histogram_quantile init 0 spring
    diff expected.yaml canary.yaml
}
test_a_partial_answer_gives_no_canary() {
    for text in query increase; do
        address=$proxy/partial/$text init 4 spring
        says 'could not reach all of its storage'
        equals "$(cat canary.yaml)" ''
    done
}

run_cases
