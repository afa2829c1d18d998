#!/usr/bin/env bash
# `scenario` turns a release into a test, although a query of the user's has made it wait for requests.
# stored/flight-own-queries.db comes from the operator in the simulated cluster, at 30 requests a minute:
#   share    a MetricTemplate with the percentage of good requests
#   gathers  the same with gather=50
#   inline   an inline query with the 99th percentile
#   ratio    a MetricTemplate of another namespace with the share of 404s
# shellcheck source=tests/support/cases.sh
. "$(dirname "$0")/../support/cases.sh"

becomes_test() { # CANARY OPTION...
    gzip -dc "$root/tests/golden/stored/flight-own-queries.db.gz" >flight.db
    rm -f s.yaml
    exits 0 "$coalmine" scenario flight.db "test/$1" -o s.yaml "${@:2}"
    grep -q 'is: few' s.yaml
    exits 0 "$coalmine" test --require-expect s.yaml
    says 's.yaml: promoted'
}

test_the_scenario_waits_as_the_release_did() {
    for name in share gathers inline ratio; do
        becomes_test "$name"
        grep -q shop_http s.yaml
    done
}

test_an_anonymous_one_does_so_without_the_query() {
    for name in share gathers inline ratio; do
        becomes_test "$name" --anonymous
        if grep -E 'shop|team-b' s.yaml; then fail "$name keeps a name"; fi
    done
}

test_one_that_refers_to_files_needs_no_template_in_them() {
    becomes_test share
    sed -n '/^canary:/,/^manifests:/s/^  //p' s.yaml >canary.yaml
    { echo ---; sed -n '/^manifests:/,/^world:/s/^[- ] //p' s.yaml; } >template.yaml
    becomes_test share --refer-to canary.yaml
    cat template.yaml >>canary.yaml
    becomes_test share --refer-to canary.yaml
}

run_cases
