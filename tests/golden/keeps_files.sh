#!/usr/bin/env bash
# No verb destroys what it did not write, or replaces a whole file by a part of one.
. "$(dirname "$0")/../support/cases.sh"
. "$root/tests/support/until.sh"
command -v sqlite3 gnuplot >/dev/null || skip 'needs sqlite3 and gnuplot'
canary=$root/docs/whatif/gloo.yaml

start_and_stop_a_cluster() {
    : >url
    "$coalmine" cluster --port 0 --write-kubeconfig config >url &
    until_true test -s url
    kill $!
    wait $!
    grep -qF "$(cat url)" config
}

test_a_kubeconfig_with_other_clusters_stays() {
    start_and_stop_a_cluster
    sed 's/^clusters: \[\(.*\)\]/clusters: [\1, {name: production}]/' config >both
    sed 's/^users: \[\(.*\)\]/users: [\1, {name: ann}]/' config >users
    echo 'clusters: [{name: production}]' >other
    echo '{ no YAML' >notes
    for file in both users other notes; do
        cp "$file" before
        exits 4 timeout 60 "$coalmine" cluster --port 0 --write-kubeconfig "$file"
        says "$file holds something other than the simulated cluster"
        cmp "$file" before
    done
}

test_an_empty_file_and_our_own_kubeconfig_are_replaced() {
    touch config
    start_and_stop_a_cluster
    sed -i 's/user: admin}/user: admin, namespace: shop}/' config
    start_and_stop_a_cluster
}

test_simulate_replaces_only_the_runs() {
    exits 0 "$coalmine" simulate "$canary" --db fresh.db
    exits 0 "$coalmine" sweep "$canary" --runs 20 --db a.db
    sqlite3 a.db "CREATE TABLE mine (run); INSERT INTO mine VALUES (7)"
    others() { sqlite3 a.db '.dump sweep% histor% audit% mine' | grep ^INSERT; }
    others >before
    exits 0 "$coalmine" simulate "$canary" --errors 50% --db a.db
    exits 0 "$coalmine" simulate "$canary" --db a.db
    others | cmp - before
    equals "$(sqlite3 a.db .dump | grep ^INSERT | grep -vxFf before | sort)" "$(sqlite3 fresh.db .dump | grep ^INSERT | sort)"
}

test_a_picture_that_was_cut_short_replaces_none() {
    exits 0 "$coalmine" simulate "$canary" --db a.db
    mkdir bin
    printf '#!/bin/sh\n%s "$@" && truncate -s -20 picture.[ps][ndv][gf]\n' "$(command -v gnuplot)" >bin/gnuplot
    chmod +x bin/gnuplot
    for picture in a.png a.svg a.pdf; do
        exits 0 "$coalmine" report a.db -o "$picture"
        cp "$picture" before
        PATH=$PWD/bin:$PATH exits 4 "$coalmine" report a.db -o "$picture"
        says 'only a part of the picture'
        cmp "$picture" before
    done
}

test_init_saves_series_only_over_series() {
    local series='{apiVersion: coalmine.dev/v1alpha1, kind: MetricSeries, metadata: {name: web}}'
    cp "$canary" canary.yaml
    { echo "$series"; echo ---; cat "$canary"; } >both.yaml
    sed 's/^/# /' "$canary" >comments.yaml
    printf '%s\n---\n{ no YAML' "$series" >broken.yaml
    ln -s canary.yaml link.yaml
    for file in *.yaml; do
        cp "$file" before
        exits 4 "$coalmine" init "$root/docs/guides/shop/app.yaml" --save-series "$file"
        says "$file holds something other than a MetricSeries"
        cmp "$file" before
    done
    printf -- '---\n%s\n---\n' "$series" >series
    touch empty
    for file in series empty new /dev/null; do
        exits 2 "$coalmine" init "$root/docs/guides/shop/app.yaml" --save-series "$file"
        says 'needs a Prometheus'
    done
}

test_prove_replaces_no_scenario_that_it_has_read() {
    local example=stories/gloo.test.max-weight.yaml
    exits 1 "$coalmine" prove "$canary" --mishaps 0 --max-weight 1
    echo '# my note' >>$example
    exits 1 "$coalmine" prove ./stories/ --mishaps 0 --max-weight 1
    says gloo.test.max-weight.2.yaml
    grep -q 'my note' $example
    exits 1 "$coalmine" prove "$canary" --mishaps 0 --max-weight 1
    equals "$(grep -c 'my note' $example)" 0
}

test_update_replaces_no_scenario_that_is_named_like_a_trace() {
    cp "$root/scenarios/deviations/alert-once.yaml" mine.trace
    exits 0 "$coalmine" test --update mine.trace
    cmp mine.trace "$root/scenarios/deviations/alert-once.yaml"
}

run_cases
