#!/usr/bin/env bash
# docs/ci/wait.sh with real kubectl: it is not taken in by the release before, and ends with the verdict on this one. The statuses are what an
# operator writes; nobody else is at work on `coalmine cluster` here.
set -u
build=$(realpath "${BUILD:-build}")
dir=$(mktemp -d)
pid=
trap '[ -z "$pid" ] || kill "$pid" 2>/dev/null; rm -rf "$dir"' EXIT
tools=$(tests/cluster/tools) || { echo "$tools"; exit 77; }
export PATH=$tools:$PATH KUBECONFIG=$dir/kubeconfig KUBECACHEDIR=$dir/cache
fail() { echo "FAILED - $*"; cat "$dir/log"; exit 1; }
canary='{"apiVersion": "flagger.app/v1beta1", "kind": "Canary", "metadata": {"name": "web", "namespace": "default"}, "spec": {"targetRef":
    {"apiVersion": "apps/v1", "kind": "Deployment", "name": "web"}, "service": {"port": 80}, "analysis": {"interval": "10s", "threshold": 1, "iterations": 1}}}'
echo "$canary" >"$dir/canary.json"
"$build/coalmine" cluster --port 0 --apply crds/canary.yaml --apply "$dir/canary.json" --write-kubeconfig "$KUBECONFIG" >"$dir/url" 2>"$dir/log" &
pid=$!
for _ in $(seq 600); do [ -s "$dir/url" ] && break; kill -0 $pid || fail "no cluster"; sleep 0.1; done
[ -s "$KUBECONFIG" ] || fail "no kubeconfig"
status() { # PHASE CONDITION MESSAGE
    kubectl patch canary web --subresource=status --type=merge -p "{\"status\": {\"phase\": \"$1\", \"canaryWeight\": 0, \"failedChecks\": 0,
        \"iterations\": 0, \"conditions\": [{\"type\": \"Promoted\", \"status\": \"$2\", \"reason\": \"$1\", \"message\": \"$3\",
        \"lastUpdateTime\": \"2026-01-01T00:00:00Z\", \"lastTransitionTime\": \"2026-01-01T00:00:00Z\"}]}}" >/dev/null || fail "no status"
}

status Succeeded True before
SEEN=1s docs/ci/wait.sh default web >"$dir/log" 2>&1
[ $? = 0 ] && grep -q 'nothing changed' "$dir/log" || fail "a release that has ended, or none, is not exit 0"
status Failed False "rolled back before"
SEEN=1s docs/ci/wait.sh default web >"$dir/log" 2>&1
[ $? = 1 ] && grep -q 'rolled back before' "$dir/log" || fail "a rollback that it missed is not exit 1"
echo "ok - a release that it missed has its verdict"
release() { # PHASE CONDITION: exit status of wait.sh, where a release ends like that
    : >"$dir/log"
    docs/ci/wait.sh default web >"$dir/log" 2>&1 &
    local waiting=$!
    status Progressing Unknown "New revision"
    until grep -q '^no verdict yet: Progressing, weight 0, failed checks 0$' "$dir/log"; do kill -0 $waiting || fail "it ended before the release"; done
    status "$1" "$2" "as it ended"
    wait $waiting
}
release Succeeded True || fail "a promoted release: exit $?"
echo "ok - exit 0 when the release is promoted"
release Failed False
[ $? = 1 ] || fail "a release that was rolled back is not exit 1"
grep -q 'as it ended' "$dir/log" || fail "it does not say what happened"
! grep -q 'condition met' "$dir/log" || fail "it sounds like a success before a rollback"
echo "ok - exit 1 when it is rolled back"
status Failed False "reverted since"
kubectl patch canary web --subresource=status --type=json -p '[{"op": "add", "path": "/status/conditions/-", "value": {"type": "InSync",
    "status": "True", "reason": "Reverted", "message": "back"}}]' >/dev/null || fail "no InSync"
SEEN=1s docs/ci/wait.sh default web >"$dir/log" 2>&1 || fail "the revert after a rollback is not exit 0"
echo "ok - exit 0 when the target is back at production's version"
for side in web=web:2 web-primary=web:1; do kubectl create deployment "${side%=*}" --image "${side#*=}" >/dev/null || fail "no Deployment"; done
SEEN=1s docs/ci/wait.sh default web >"$dir/log" 2>&1
[ $? = 1 ] && grep -q 'no release of web:2 has begun' "$dir/log" || fail "a deploy that no operator has seen is not exit 1"
echo "ok - exit 1 when no operator has seen the deploy"
