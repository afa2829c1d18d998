#!/usr/bin/env bash
# The latency bounds of `init` hold for a quiet service that is slower for some hours of each day.
# shellcheck source=tests/support/cases.sh
. "$(dirname "$0")/../support/cases.sh"
# shellcheck source=tests/support/serve_past.sh
. "$root/tests/support/serve_past.sh"
now=$(($(date +%s) / 60 * 60))

# service NAME DAYS SLOWDOWN: one pod with 0.5 requests a second. Their latency is log-normal, with a median of 40 ms times SLOWDOWN.
# That is an expression of awk in `ago` (hours). So is $one, the spelling of the bound of one second.
service() {
    awk -v name="$1" -v first=$((now - $2 * 86400)) -v now="$now" '
        function random() { return (seed = seed * 48271 % 2147483647) / 2147483647 }
        function sample(part, label, value) {
            printf "http_request_duration_seconds_%s{namespace=\"shop\",pod=\"%s-5d4f8b7c9-x2k4p\",path=\"/items\",code=\"200\"%s} %.4f %d\n", part, name, label, value, t + 7
        }
        BEGIN {
            seed = 20260101; bounds = split("0.025 0.05 0.1 0.25 0.5 1 2.5 5", le)
            for (t = first; t < now + 1800; t += 60) {
                ago = (now - t) / 3600
                for (i = 0; i < 30; i++) {
                    took = 0.04 * ('"$3"') * exp(0.6 * sqrt(-2 * log(random())) * cos(6.283185 * random()))
                    count++; sum += took
                    for (b = 1; b <= bounds; b++) within[b] += took <= le[b]
                }
                for (b = 1; b <= bounds; b++) sample("bucket", ",le=\"" (b == 6 ? '"${one:-1}"' : le[b]) "\"", within[b])
                sample("bucket", ",le=\"+Inf\"", count); sample("count", "", count); sample("sum", "", sum)
            }
        }'
}
daily='ago % 24 > 9 && ago % 24 < 11'
{
    service steady 3 1
    service once 3 'ago > 33 && ago < 36 ? 3 : 1'
    service thrice 3 "$daily ? 3 : 1"
    service sixfold 3 "$daily ? 6 : 1"
    service crawling 3 "$daily ? 16 : 1"
    one='(ago < 6 ? "1.0" : 1)' service respelt 3 "$daily ? 16 : 1"
    # The oldest day is a Sunday, and the others have long office hours.
    service office 4 'ago < 72 && ago % 24 > 6 && ago % 24 < 16 ? 3.6 : 1'
    service outage 4 'ago < 30 ? 5 : 1'
    echo '# EOF'
} >"$work/history"
serve_past "$work/history"
fetch=(--prometheus "http://$address")

init() { # NAME
    cat >app.yaml <<END
{apiVersion: apps/v1, kind: Deployment, metadata: {name: $1, namespace: shop}, spec: {replicas: 4, selector: {matchLabels: {app: $1}},
  template: {metadata: {labels: {app: $1}}, spec: {containers: [{name: app, image: app, ports: [{name: http, containerPort: 8080}]}]}}}}
END
    exits 0 "$coalmine" init app.yaml "${fetch[@]}"
    cp "$out" canary.yaml
}
bounds() { sed -n 's/.*{max: \([0-9]*\)}  # m.*/\1/p' canary.yaml | xargs; } # of the percentile and of the mean

test_a_service_without_a_daily_peak_keeps_tight_bounds() {
    # The 99th percentile is 162 ms, and the mean 48 ms.
    for name in steady once; do
        init $name
        equals "$(bounds)" '250 100'
    done
}
test_a_daily_peak_rolls_back_few_healthy_releases() {
    for name in thrice sixfold; do
        init $name
        "$coalmine" audit app.yaml canary.yaml "${fetch[@]}" --since 3d --until "$(date -u -d "@$now" +%FT%TZ)" --runs 1000 -o json >result || true
        jq -e '.canaries[0].falseRollbacks.p | debug | . <= 0.007' result
    done
}
test_two_spellings_of_a_bound_are_one_bucket() {
    local expected
    init crawling
    expected=$(bounds)
    init respelt
    equals "$(bounds)" "$expected"
}
test_a_peak_on_weekdays_is_no_outage() {
    init office
    # This bound fits each slot of five minutes by itself.
    sed -Ei '/request-mean-duration$/,/max:/ s/max: [0-9]+/max: 180/' canary.yaml
    exits 0 "$coalmine" init app.yaml canary.yaml "${fetch[@]}"
    says 'request-mean-duration max: 180 →'
    says '(looser)'
}
test_a_lasting_slowdown_is_still_an_outage() {
    init steady
    sed -i s/steady/outage/g app.yaml canary.yaml
    exits 1 "$coalmine" init app.yaml canary.yaml "${fetch[@]}"
    says 'may fit the bounds to an outage'
}

run_cases
