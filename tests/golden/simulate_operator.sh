#!/usr/bin/env bash
# coalmine simulate shows what the whole operator does in a life.
set -u
cd "$(dirname "$0")/../.." || exit 1
coalmine=${BUILD:-build}/coalmine
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
failed=0
shows() { # shows CODE PATTERN ARGUMENT...
    "$coalmine" simulate "${@:3}" >"$work/out" 2>&1
    { [ $? = "$1" ] && grep -q -- "$2" "$work/out"; } || { echo "FAILED - simulate ${*:3}: no $2"; cat "$work/out"; failed=1; }
}

shows 0 '1m20s  ████░░░░░░  40%   Advance shop.test canary weight 40' tests/swarm/routes/one-ingress.yaml
shows 0 'test/pay: Initialized at 10s; max canary traffic: 0%' tests/swarm/routes/one-ingress.yaml
shows 0 '1m25s  *▶ restart {"mesh-provider":"kubernetes"}' tests/swarm/edits/another-mesh-provider.yaml
shows 0 'test/podinfo: Initialized at 1m15s' tests/swarm/edits/another-target.yaml
# Flagger releases when its options change. The timeline shows that, and does not judge it.
shows 0 'test/podinfo: Failed at 1m35s' - <tests/swarm/configs/config-tracking-switched-on.yaml
shows 0 'test/podinfo: Succeeded at 1.m' --profile flagger-1.44 tests/swarm/configs/config-tracking-switched-on.yaml
shows 0 '⚠ some requests meet no ready pod' tests/swarm/pod-failures/canary-crashes.yaml
shows 2 'a run of the whole operator prints only a timeline; leave out --db' tests/swarm/capacity/peak.yaml --db "$work/run.db"
shows 2 'leave out --output' tests/swarm/capacity/peak.yaml -o json
printf 'life: v1\ntimeline: [{at: 1m, deplyo: v2}]\n' >"$work/typo.yaml"
shows 3 'typo.yaml:2:21: error' "$work/typo.yaml"
printf 'life: v1\ntimeline: [{at: 1m, delete: Secret/none}]\n' >"$work/refused.yaml"
shows 3 'refused.yaml:2: the API server refuses this' "$work/refused.yaml"
# Until the takeover, the user's own Service sends all traffic to the target, which is no canary yet.
cat >"$work/takeover.yaml" <<END
life: v1
timeline: [{at: 10m, deploy: v2}]
until: 20m
--- {apiVersion: apps/v1, kind: Deployment, metadata: {name: web}, spec: {selector: {matchLabels: {app: web}},
    template: {metadata: {labels: {app: web}}, spec: {containers: [{name: app, image: "web:1"}]}}}}
--- {apiVersion: v1, kind: Service, metadata: {name: web}, spec: {selector: {app: web}, ports: [{name: http, port: 80}]}}
--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: web}, spec: {provider: istio, service: {port: 80},
    targetRef: {apiVersion: apps/v1, kind: Deployment, name: web}, analysis: {interval: 1m, threshold: 2, stepWeights: [10, 30]}}}
END
shows 0 'Succeeded at .*; max canary traffic: 30%' "$work/takeover.yaml"
exit $failed
