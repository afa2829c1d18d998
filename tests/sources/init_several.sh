#!/usr/bin/env bash
# coalmine init for several services against a real Prometheus, with one file of saved series.
# shellcheck source=tests/support/cases.sh
. "$(dirname "$0")/../support/cases.sh"
# shellcheck source=tests/support/serve_past.sh
. "$root/tests/support/serve_past.sh"
# shellcheck source=tests/support/shop_services.sh
. "$root/tests/support/shop_services.sh"
now=$(date +%s)

series() { # NAME RPS. The counters have fractions, so no rate depends on the clock.
    awk -v pod="$1-5d4f8b7c9-x2k4p" -v rps="$2" -v from=$((now - 30 * 3600)) -v to=$((now + 3600)) 'BEGIN {
        for (t = from; t < to; t += 30)
            printf "http_requests_total{namespace=\"shop\",pod=\"%s\",path=\"/\",status=\"200\"} %.2f %d\n", pod, (t - from) * rps, t
    }'
}
{ series web 40 && series cart 0.2 && echo '# EOF'; } >"$work/past"
serve_past "$work/past"

init() { "$coalmine" init --in-place --prometheus "http://$address" "$@"; }
saved() { sed -n 's/^  name: //p' series.yaml | paste -sd' '; }

test_each_service_is_fitted_and_saved_and_the_quietest_would_hold_a_group() {
    local template=yes
    { service web 4 && service cart 4 && service mail 2; } >app.yaml
    exits 0 init --save-series series.yaml app.yaml
    says 'Wrote 3 Canaries: in-place mode; the series of 2 services are in series.yaml.'
    equals "$(saved)" 'web cart'
    grep -qE '^  web .* 40 +[0-9]+% errors ' "$err"
    grep -qE '^  cart .* 0\.20 +[0-9]+% errors ' "$err"
    grep -qE '^  mail .* only crashes ' "$err"
    says 'mail: warning: this Canary has no metric'
    says '! mail: its series are not saved'
    says '! web, cart: Latency: not checked'
    says '; cart would then hold the others for '
}
test_the_file_serves_test_and_each_refresh_keeps_the_other_documents() {
    { service web 4 && service cart 4; } >app.yaml
    init --save-series series.yaml app.yaml >canaries.yaml 2>/dev/null
    diff canaries.yaml <(init --name web app.yaml 2>/dev/null && echo --- && init --name cart app.yaml 2>/dev/null)
    exits 0 "$coalmine" test app.yaml canaries.yaml series.yaml
    does_not_say 'assumed that the queries'

    sed -i 's/requests: [0-9.]* /requests: 7 /' series.yaml
    exits 0 init --name web --save-series series.yaml app.yaml canaries.yaml
    equals "$(saved): $(grep -oE 'requests: [0-9.]+' series.yaml | paste -sd' ')" 'web cart: requests: 40 requests: 7'
    # No Canary is written, so `&& mv` must not run.
    exits 1 init --save-series series.yaml app.yaml canaries.yaml
    equals "$(saved): $(grep -oE 'requests: [0-9.]+' series.yaml | paste -sd' ')" 'web cart: requests: 40 requests: 0.20'
}
test_the_file_of_another_application_is_not_changed() {
    { service web 4 && service cart 4; } >app.yaml
    echo '{apiVersion: coalmine.dev/v1alpha1, kind: MetricSeries, metadata: {name: blog}}' | tee before >series.yaml
    exits 4 init --save-series series.yaml app.yaml
    says 'holds the series of blog'
    cmp before series.yaml
}
test_a_failed_prometheus_leaves_no_part_of_the_stream() {
    { service web 4 && service cart 4; } >app.yaml
    exits 4 "$coalmine" init --prometheus "http://$address/wrong" app.yaml
    [ ! -s "$out" ]
}
run_cases
