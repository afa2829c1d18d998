#!/usr/bin/env bash
# coalmine audit plays a mean latency as a real Prometheus has recorded it.
for program in promtool prometheus; do
    command -v $program >/dev/null || { echo "no $program"; exit 77; }
done
# shellcheck source=tests/sources/common.sh
. "$(dirname "$0")/common.sh"
coalmine=$(realpath "$coalmine")
cd "$dir" || exit 1
end=$(($(date +%s) / 3600 * 3600 - 7200))
past=(--since 10h --until "$(date -u -d "@$end" +%FT%TZ)")

# Ten hours, scraped every 30 s.
#   busy   6,000 requests a minute of 110 ms; for an hour they take 240 ms. Both times fall into one bucket.
#   rare   100 a minute: 99 of 40 ms and one of 7 s, which makes a mean of 110 ms
#   plain  as busy, but it has no buckets
awk -v end=$end 'function serve(ingress, n, has_buckets,   labels, at, k, all, slow, sum, name) {
    labels = "namespace=\"shop\",ingress=\"" ingress "\",status=\"200\""
    name = "nginx_ingress_controller_response_duration_seconds"
    for (at = end - 36600 + 7; at < end + 600; at += 30) {
        all += n
        slow += ingress == "rare" && ++k % 2
        sum += ingress == "rare" ? n * 0.04 + k % 2 * 6.96 : n * (end - at > 18000 && end - at < 21600 ? 0.24 : 0.11)
        printf "nginx_ingress_controller_requests{%s} %d %d\n", labels, all, at
        printf "%s_count{%s} %d %d\n%s_sum{%s} %.2f %d\n", name, labels, all, at, name, labels, sum, at
        for (b = 1; has_buckets && b <= 7; b++)
            printf "%s_bucket{%s,le=\"%s\"} %d %d\n", name, labels, le[b],
                (b >= 6 ? all : b >= (ingress == "rare" ? 2 : 4) ? all - slow : 0), at
    }
}
BEGIN {
    split("0.025 0.05 0.1 0.25 5 10 +Inf", le, " ")
    serve("busy", 3000, 1); serve("rare", 50, 1); serve("plain", 3000, 0)
    print "# EOF"
}' >samples
promtool tsdb create-blocks-from openmetrics --max-block-duration 24h samples data >server.log 2>&1
echo 'global: {}' >prometheus.yaml
prometheus --config.file=prometheus.yaml --storage.tsdb.path=data --web.listen-address="127.0.0.1:$port" >server.log 2>&1 &
server=$!
until_true curl -fs "$address/-/ready"

canary() { # NAME MAX: one check, at a weight of 20 %
    cat >canary.yaml <<Y
apiVersion: flagger.app/v1beta1
kind: Canary
metadata: {name: $1, namespace: shop}
spec:
  provider: nginx
  targetRef: {apiVersion: apps/v1, kind: Deployment, name: $1}
  ingressRef: {apiVersion: networking.k8s.io/v1, kind: Ingress, name: $1}
  service: {port: 80}
  analysis:
    interval: 2m
    threshold: 1
    stepWeights: [20]
    metrics:
    - {name: request-success-rate, interval: 2m, thresholdRange: {min: 99}}
    - {name: request-duration, interval: 2m, thresholdRange: {max: $2}}
Y
}
holds() { # NAME JQ OPTION...
    if "$coalmine" audit canary.yaml -o json --runs 1000 "${@:3}" >out 2>err && jq -e ".canaries[0] | $2" out >/dev/null; then
        echo "ok $1"
    else
        echo "FAILED $1: $(cat err out)"
        failed=1
    fi
}
fetch=(--prometheus "$address" "${past[@]}")

for name in busy plain; do
    canary $name 100
    holds "$name: a bound below the mean stops all" '.falseRollbacks | .p == 1 and .byCause.usualLatency > 850' "${fetch[@]}"
    canary $name 125
    holds "$name: a bound above it stops the slow hour" '.falseRollbacks | (.p - 0.1 | fabs) < 0.01 and .byCause.slowMinutes > 85' "${fetch[@]}"
    canary $name 270
    holds "$name: a bound above that stops none" '.falseRollbacks.p == 0' "${fetch[@]}"
done
# With rate(), a check sees 90 s, so 30 requests. One of 7 s among them breaks the bound, and 1.5 such requests each come with a chance of 20 %.
canary rare 200
holds 'one slow request among few' '.falseRollbacks.p | . > 0.22 and . < 0.32' "${fetch[@]}" --comply counted-requests
# Counts see 40 requests with two slow ones, which makes 36 %. The wait for 100 requests then fails only if two more are slow.
holds 'the last wait adds few chances' '.falseRollbacks.p | . > 0.3 and . < 0.5' "${fetch[@]}"

# A history has one histogram, and this quantile selects other series than the mean. So the mean is left out, and audit says so.
canary busy 100
cat >>canary.yaml <<'END'
    - {name: p99, interval: 2m, thresholdRange: {max: 1}, templateRef: {name: p99}}
---
apiVersion: flagger.app/v1beta1
kind: MetricTemplate
metadata: {name: p99, namespace: shop}
spec:
  provider: {type: prometheus, address: "http://prometheus"}
  query: histogram_quantile(0.99, sum by (le) (rate(nginx_ingress_controller_response_duration_seconds_bucket{ingress="busy",canary!=""}[2m])))
END
holds 'a mean beside a quantile' '.notModelled[0] | .what == "metric request-duration" and (.why | contains("that of metric p99"))' "${fetch[@]}"
"$coalmine" audit canary.yaml --runs 100 "${fetch[@]}" >out 2>err
tr '\n' ' ' <out | grep -q 'only in part' || { echo "FAILED the table hides it: $(cat out)"; failed=1; }

# With the same series, the mean is the recorded one, although the buckets cannot tell 110 ms from 240 ms.
sed -i 's/{ingress="busy",/{namespace="shop",ingress="busy",/; s/{max: 100}/{max: 125}/' canary.yaml
holds 'a mean beside its own quantile' '.notModelled == null and (.falseRollbacks | (.p - 0.1 | fabs) < 0.01 and .byCause.slowMinutes > 85)' "${fetch[@]}"

# This is also what versions before 0.7.1 have kept for the whole Canary.
canary busy 100
sed -i '/request-duration/d' canary.yaml
holds 'without a latency' '.falseRollbacks.p == 0' "${fetch[@]}" --history old.db
canary busy 100
holds 'a history without means still opens' '.falseRollbacks.p == 0 and (tostring | contains("the history lacks its series"))' --history old.db
holds 'and is fetched again' '.falseRollbacks.p == 1' "${fetch[@]}" --history old.db
exit $failed
