#!/usr/bin/env bash
# How `diff` marks edits of the Deployment and its autoscaler. A change of pods is no change of policy.
# shellcheck source=tests/support/cases.sh
. "$(dirname "$0")/../support/cases.sh"
# shellcheck source=tests/support/web_objects.sh
. "$root/tests/support/web_objects.sh"

# Each object has a file of its own, as in most repositories.
side() { # FOLDER DEPLOYMENT CANARY [AUTOSCALER]
    rm -rf "$1" && mkdir "$1"
    echo "$2" >"$1/deployment.yaml"
    echo "$3" >"$1/canary.yaml"
    [ -z "${4-}" ] || echo "$4" >"$1/hpa.yaml"
}
marks() { # EXIT_CODE MARKS: the ✗ and ? of the comment, outside its fold
    cat >series.yaml <<'END'
{apiVersion: coalmine.dev/v1alpha1, kind: MetricSeries, metadata: {name: web, namespace: shop}, spec: {requests: 50, errors: 0.1%,
  latency: {p50: 50ms, p99: 200ms}, series: [{name: http_requests_total, labels: {namespace: [shop], pod: [], code: []}}]}}
END
    exits "$1" "$coalmine" diff --exit-code --runs 300 old new series.yaml
    [ "$(sed '/<details>/,$d' "$out" | grep -o '^✗\|^?' | head -n 1)" = "$2" ] || fail "expected the mark '$2' in:"$'\n'"$(cat "$out")"
}
scale_in_place() { # OLD_REPLICAS NEW_REPLICAS [SED_SCRIPT OF THE NEW CANARY]
    side old "$(web_deployment "$1")" "$(web_canary in-place)"
    side new "$(web_deployment "$2")" "$(web_canary in-place | sed "${3-}")"
}

test_more_replicas_get_no_mark() {
    local pair
    for pair in 2:3 3:4 4:5 4:6 5:7 8:10 10:15 20:30; do
        scale_in_place "${pair%:*}" "${pair#*:}"
        marks 0 ''
        side old "$(web_deployment)" "$(pods=${pair%:*} web_canary pods)"
        side new "$(web_deployment)" "$(pods=${pair#*:} web_canary pods)"
        marks 0 ''
    done
}

test_more_replicas_beside_a_harmless_edit_get_no_mark() {
    local pair
    for pair in 4:5 4:6 10:15; do
        scale_in_place "${pair%:*}" "${pair#*:}" 's/min: 99/min: 99.1/'
        marks 0 ''
        scale_in_place "${pair%:*}" "${pair#*:}" 's/threshold: 3/threshold: 2/'
        marks 0 ''
        scale_in_place "${pair%:*}" "${pair#*:}" 's/analysis: {interval: 1m/analysis: {interval: 55s/'
        marks 0 ''
        says "Both policies are simulated with the new number of pods, ${pair#*:}."
    done
}

test_a_larger_annotation_excuses_no_larger_step() {
    side old "$(web_deployment)" "$(pods=10 web_canary pods)"
    side new "$(web_deployment)" "$(pods=15 web_canary pods | sed 's/10, 25, 50/50/')"
    marks 1 ✗
}

test_fewer_replicas_that_enlarge_a_step_are_a_doubt() {
    scale_in_place 20 18
    marks 0 '?'
    says 'get 11% of the traffic instead of 10%'
    scale_in_place 10 2
    marks 0 '?'
    says 'get 50% of the traffic instead of 10%'
    scale_in_place 10 2 's/threshold: 3/threshold: 2/'
    marks 0 '?'
    scale_in_place 10 8 's/analysis: {interval: 1m/analysis: {interval: 55s/'
    marks 0 '?'
    says 'get 13% of the traffic instead of 10%'
}

# With fewer pods, rate() misses fewer errors, so this strict Canary loses more healthy releases.
test_errors_that_fewer_pods_reveal_do_not_count_against_the_policy() {
    local replicas strict='s/threshold: 3/threshold: 1/'
    side old "$(web_deployment 6)" "$(pods=6 web_canary istio | sed "$strict")"
    side new "$(web_deployment 1)" "$(pods=1 web_canary istio | sed "$strict")"
    exits 0 "$coalmine" diff --exit-code --runs 1000 --rps 5 --errors 0.3%,5% old new
    side old "$(web_deployment 6)" "$(web_canary istio | sed "$strict")"
    for replicas in 1 ''; do
        side new "$(web_deployment "$replicas")" "$(web_canary istio | sed "$strict")"
        exits 0 "$coalmine" diff --exit-code --runs 1000 --rps 5 --errors 0.3%,5% old new -o json
    done
}

test_json_has_the_sweep_of_each_sides_own_pods() {
    local pair name
    for pair in 4:15 10:8; do
        scale_in_place "${pair%:*}" "${pair#*:}"
        for name in a:old b:new; do
            exits 0 "$coalmine" sweep --runs 300 --rps 20 --errors 5% "${name#*:}" -o json
            jq -S .cells "$out" >expected.json
            exits 0 "$coalmine" diff --runs 300 --rps 20 --errors 5% old new -o json
            jq -S ".${name%:*}.sweep.cells" "$out" >found.json
            grep -q badRequests found.json && cmp -s expected.json found.json ||
                fail "$pair: diff and sweep differ in ${name#*:}: $(diff expected.json found.json)"
        done
    done
}

test_a_larger_annotation_shows_the_time_of_its_pods() {
    side old "$(web_deployment '' 120)" "$(pods=2 web_canary pods)"
    side new "$(web_deployment '' 120)" "$(pods=20 web_canary pods)"
    marks 0 ''
    says 'Slower:'
}

test_a_change_of_pods_excuses_no_looser_policy() {
    local pair edit
    for pair in 10:20 10:5 10:2; do
        for edit in 's/min: 99/min: 90/' 's/10, 25, 50/50/' 's/threshold: 3/threshold: 10/'; do
            scale_in_place "${pair%:*}" "${pair#*:}" "$edit"
            marks 1 ✗
        done
    done
}

test_in_place_an_autoscalers_minimum_replaces_the_replicas() {
    side old "$(web_deployment 10)" "$(web_canary in-place)"
    side new "$(web_deployment)" "$(web_canary in-place)" "$(web_hpa 2 6)"
    marks 0 '?'
    says 'get 50% of the traffic instead of 10%'
    web_hpa 10 30 >new/hpa.yaml
    marks 0 ''
    side old "$(web_deployment 1)" "$(web_canary in-place)" "$(web_hpa 10 30)" # as CM765 advises
    marks 0 ''
}

test_a_removed_autoscaler_that_the_canary_names_is_a_doubt() {
    side old "$(web_deployment)" "$(scaled=yes web_canary istio)" "$(web_hpa 2 4)"
    side new "$(web_deployment)" "$(scaled=yes web_canary istio)"
    marks 0 '?'
    says 'New warning CM702'
    exits 0 "$coalmine" check --fail-on warning new # it may be in files that were not given
    rm old/hpa.yaml
    marks 0 ''
}

test_another_environments_autoscaler_hides_no_removed_one() {
    local dev folder
    for dev in shop dev; do # its namespace
        rm -rf old new && mkdir old new
        side old/dev "$(ns=$dev web_deployment)" "$(ns=$dev scaled=yes web_canary istio)" "$(ns=$dev web_hpa 1 2)"
        side old/prod "$(web_deployment)" "$(scaled=yes web_canary istio)" "$(web_hpa 2 4)"
        cp -r old/dev old/prod new && rm new/prod/hpa.yaml
        marks 0 '?'
        says 'New warning CM702'
        exits 0 "$coalmine" check --fail-on warning new
        for folder in old/dev old/prod new/dev new/prod; do # the same as two rendered files
            cat "$folder"/* >"$folder.yaml" && rm -r "$folder"
        done
        marks 0 '?'
        says 'New warning CM702'
    done
}

test_new_replicas_that_the_annotation_overrides_are_a_doubt() {
    local replicas
    side new "$(web_deployment 20)" "$(pods=4 web_canary istio)"
    for replicas in '' 4; do
        side old "$(web_deployment "$replicas")" "$(pods=4 web_canary istio)"
        marks 0 '?'
        says 'keeps production at 4'
    done
    exits 0 "$coalmine" check --fail-on warning new
}

test_the_hand_over_and_edits_of_the_annotation_get_no_mark() {
    local pair
    side old "$(web_deployment 4)" "$(pods=4 web_canary istio)"
    for pair in :4 0:4 4:8 8:8 6:8; do # replicas, and the annotation
        side new "$(web_deployment "${pair%:*}")" "$(pods=${pair#*:} web_canary istio)"
        marks 0 ''
    done
}

run_cases
