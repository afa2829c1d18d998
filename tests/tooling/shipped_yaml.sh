#!/usr/bin/env bash
# No YAML or JSON that we ship has a key twice. Helm and kubectl take the last one in silence, but Prometheus does not start.
# shellcheck source=tests/support/cases.sh
. "$(dirname "$0")/../support/cases.sh"

# The text comes through a pipe, because `check` leaves out the files of a chart.
has_duplicate() { "$coalmine" check - 2>&1 | grep 'is given twice \[CM0\(01\|25\)\]'; }

test_a_duplicate_key_is_found() {
    sed /fallback_scrape_protocol/p "$root/charts/kustomize/prometheus/prometheus.yml" | has_duplicate
    sed /runs-on/p "$root/docs/ci/github-chart.yml" | has_duplicate
    sed /^replicas/p "$root/charts/coalmine/values.yaml" | has_duplicate
}

test_no_file_has_one() {
    local file
    find "$root"/{action.yml,charts,crds,docs,scenarios,tools} -name templates -prune -o -type f \( -name '*.y*ml' -o -name '*.json' \) -print >files
    grep -q prometheus.yml files
    while read -r file; do
        ! has_duplicate <"$file" || fail "in $file"
    done <files
}

if tools=$("$root/tests/cluster/tools"); then
    test_no_rendered_chart_has_one() {
        local chart values
        while read -r chart values; do
            PATH=$tools:$PATH helm template web "$root/$chart" ${values:+--set "$values"} >rendered
            ! has_duplicate <rendered || fail "in $chart"
        done <<END
charts/coalmine
charts/coalmine prometheus.install=true,inPlace.enabled=true,record.enabled=true,rbac.userRoles=true
charts/demo
charts/loadtester
docs/guides/helm canary.enabled=true
END
    }
else
    echo 'left out: the rendered charts, which need helm'
fi

run_cases
