#!/usr/bin/env bash
# What the verbs say about groups, turns and reverts, and `pause --all` against `coalmine cluster`.
set -u
coalmine=$(realpath "${BUILD:-build}")/coalmine
many=$PWD/scenarios/many crd=$PWD/crds/canary.yaml
dir=$(mktemp -d)
pid=
trap '[ -z "$pid" ] || kill "$pid"; rm -rf "$dir"' EXIT
cd "$dir" || exit 1
export KUBECONFIG=$dir/kubeconfig

says() { # EXIT TEXT ARGUMENT...
    "$coalmine" "${@:3}" >out 2>&1
    if [ $? != "$1" ] || [[ $(tr '\n' ' ' <out) != *"$2"* ]]; then
        echo "FAILED - coalmine ${*:3}: expected exit $1 and: $2"
        cat out
        exit 1
    fi
    echo "ok - ${*:3}"
}
canary() { # NAMESPACE ANNOTATIONS [MORE OF THE SPEC]
    echo "--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: web, namespace: $1, annotations: {$2}}, spec: {${3:-}
      targetRef: {apiVersion: apps/v1, kind: Deployment, name: web}, service: {port: 80}, analysis: {interval: 1m, threshold: 1,
      stepWeight: 20, maxWeight: 40, metrics: [{name: request-success-rate, interval: 1m, thresholdRange: {min: 99}}]}}}"
}

canary shop 'coalmine.dev/group: checkout, coalmine.dev/group-namespaces: bank' >member.yaml
says 0 'group checkout in bank, shop: each step waits' explain member.yaml
says 0 '"gitPath":"apps/podinfo"' explain -o json "$many/git-bad.yaml"
says 0 'three such members have' sweep member.yaml --rps 2 --error-rate 0.005 --runs 200
says 2 'no other member of a group' sweep member.yaml --group-error-rate 0.5
# As in the simulator, a member that fails two checks takes the others back at 3m.
says 0 '"release":"bad","runs":50,"rollback":{"count":50,' sweep "$many/group-good.yaml" --rps 20 --error-rate 0 --group-error-rate 0.5 --runs 50 -o json
says 0 '"rollbackSeconds":{"median":180,' sweep "$many/group-good.yaml" --rps 20 --error-rate 0 --group-error-rate 0.5 --runs 50 -o json
says 0 '"durationSeconds":{"median":240,' sweep "$many/group-good.yaml" --rps 20 --error-rate 0 --set analysis.interval=30s --runs 50 -o json
says 0 '"groupPatches":[{"name":"cart","namespace":"test","patch":{"spec":{"analysis":{"threshold":3}}}},{"name":"pay"' \
    tune "$many/group-good.yaml" --rps 20 --set analysis.threshold=3 --runs 1000 -o json
canary shop 'coalmine.dev/window: Mon-Fri' >weekdays.yaml # shut for two days and the five minutes of a release
says 0 '"waitSeconds":{"p":0.28621,"median":0,"p90":112620,"longest":173100}' sweep weekdays.yaml --runs 50 -o json
canary shop 'coalmine.dev/group: checkout' 'skipAnalysis: true,' >skips.yaml
says 1 '✗ a member can be promoted before the others' prove --strict --no-stories skips.yaml
canary shop 'coalmine.dev/group: checkout, coalmine.dev/watch: 1m' >watch.yaml
says 0 '✓ two such members of a group stay within one step' prove --no-stories watch.yaml
sed 's/stepWeight: 20, maxWeight: 40/iterations: 3, match: [{headers: {x: {exact: "y"}}}]/; s/threshold: 1/threshold: 2/' member.yaml >ab.yaml
says 0 '✓ two such members of a group stay within one step' prove --no-stories ab.yaml

canary shop 'coalmine.dev/group: Check Out' >wrong.yaml
says 1 'cannot be the name of a group' check wrong.yaml
canary shop 'coalmine.dev/git-secret: git' >wrong.yaml
says 1 'add the annotation coalmine.dev/git-path' check wrong.yaml
{ canary shop 'coalmine.dev/group: checkout' && canary stage 'coalmine.dev/group: checkout'; } >apart.yaml
says 0 '' check apart.yaml
both='coalmine.dev/group: checkout, coalmine.dev/group-namespaces: "bank, shop"'
{ canary shop "$both, coalmine.dev/window: 9-12" && canary bank "$both, coalmine.dev/window: 9-12 Asia/Tokyo"; } >hours.yaml
says 1 'the windows of the members do not overlap' check hours.yaml
sed -i 's|Asia/Tokyo|Europe/Berlin|' hours.yaml
says 0 '' check hours.yaml
sed 's/threshold: 1/threshold: 2/' hours.yaml >patient.yaml
says 0 '| 0% | bad | 100% |' diff hours.yaml patient.yaml --error-rate 0 --group-error-rate 0.5 --runs 50

says 0 'together with pay.test' simulate "$many/group-bad.yaml" --db run.db
says 0 '' report run.db --picture fleet --keep kept -o run.svg
[ "$(grep -cx '480 0' kept/weights.dat)" = 3 ] || { echo "FAILED - the picture does not show three rollbacks at 8m"; exit 1; }

{ canary default '' && canary kube-system ''; } >two.yaml
"$coalmine" cluster --port 0 --apply "$crd" --apply two.yaml --write-kubeconfig "$KUBECONFIG" >url &
pid=$!
until [ -s url ]; do kill -0 $pid || exit 1; sleep 0.1; done
says 2 'either a name, --selector or --all' pause web --all
says 2 'all' abort --all
says 0 '"sent":["default/web"]' pause --all -n default -o json
says 0 'pause asked for 1 Canary; 1 needed no change' pause --all
says 0 'pause asked for' pause default/web
says 0 'default/web stays paused, because it was paused by name kube-system/web: resume asked for' resume --all
says 1 'resume asked for 0 Canaries' resume --all
