#!/usr/bin/env bash
# init's advice on Traefik's coarse buckets is followed as printed, with a real Prometheus.
# shellcheck source=tests/support/cases.sh
. "$(dirname "$0")/../support/cases.sh"
# shellcheck source=tests/support/serve_past.sh
. "$root/tests/support/serve_past.sh"
app=$root/tests/golden/init/traefik.yaml
finer=$("$coalmine" init "$app" 2>&1 | sed -n 's/.*--metrics.prometheus.buckets=//p')

# Two hours of 20 requests a second. Each takes between 0 and 80 ms.
histogram() { # NAMESPACE EDGES
    awk -v now="$(date +%s)" -v edges="$2,+Inf" -v labels="service=\"$1-web-80@kubernetescrd\",code=\"200\"" '
        function series(name, per_scrape,    n) {
            for (n = 0; n <= 500; n++) printf "traefik_service_request_duration_seconds_%s %.9g %d\n", name, n * per_scrape, now + 15 * (n - 480)
        }
        BEGIN {
            for (i = 1; i <= split(edges, le, ","); i++) series("bucket{" labels ",le=\"" le[i] "\"}", le[i] != "+Inf" && le[i] < 0.08 ? 300 * le[i] / 0.08 : 300)
            series("count{" labels "}", 300)
            series("sum{" labels "}", 300 * 0.04)
        }'
}
{ LC_ALL=C histogram coarse 0.1,0.3,1.2,5 && LC_ALL=C histogram finer "$finer" && echo '# EOF'; } >"$work/samples"
serve_past "$work/samples"

init() { # NAMESPACE
    exits 0 "$coalmine" init "$app" -n "$1" --prometheus "http://$address" --save-series series.yaml
    cp "$out" canary.yaml
}

test_measured_default_buckets_get_the_advice() {
    init coarse
    says "Traefik's default buckets are"
    says "--metrics.prometheus.buckets=$finer"
    exits 0 "$coalmine" simulate canary.yaml series.yaml --latency 40ms,80ms
    says "read in Traefik's default buckets"
}

test_finer_buckets_end_the_advice_and_the_saved_series_show_them() {
    init finer
    does_not_say "Traefik's default buckets"
    exits 0 "$coalmine" simulate canary.yaml series.yaml --latency 40ms,80ms
    does_not_say "Traefik's default buckets"
    exits 0 "$coalmine" simulate canary.yaml --latency 40ms,80ms
    says "read in Traefik's default buckets"
}

run_cases
