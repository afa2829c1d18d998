#!/usr/bin/env bash
# The operator's first start: it names what is missing, and --dry-run --once names the analyses of Flagger that would begin again.
set -u
coalmine=${BUILD:-build}/coalmine
dir=$(mktemp -d)
pids=()
trap 'kill "${pids[@]}"; wait; rm -rf "$dir"' EXIT
. tests/support/until.sh
fail() { echo "FAILED - $*"; cat "$dir/out"; exit 1; }
cluster() {
    rm -f "$dir/url"
    "$coalmine" cluster --port 0 --write-kubeconfig "$dir/kubeconfig" "$@" >"$dir/url" 2>"$dir/out" &
    pids+=($!)
    until_true test -s "$dir/url" || fail "no cluster"
    api=$(cat "$dir/url")
}
once() { # EXIT [OPTION]...
    "$coalmine" operator --kubeconfig "$dir/kubeconfig" --port 0 --dry-run --once "${@:2}" >"$dir/out" 2>&1
    [ $? = "$1" ] || fail "the exit code is not $1"
}
says() { grep -qE "$1" "$dir/out" || fail "it does not say: $1"; }
omits() { ! grep -qE "$1" "$dir/out" || fail "it says: $1"; }

cluster --apply crds/metrictemplate.yaml
once 4
says 'Canary CRD is not registered: install it with'

cluster --apply crds/canary.yaml
once 0 --log-level info --metrics-server "http://ann:s3cr3t-word@${api#http://}" # which is no Prometheus
says 'Connected to Kubernetes API v1\.'
says 'MetricTemplate CRD is not registered'
says 'AlertProvider CRD is not registered'
says 'Metrics server .* unreachable'
omits s3cr3t

# The cluster has this port on 127.0.0.1, so the operator gets it only on another address.
once 0 --port "${api##*:}" --address 127.0.0.2
once 4 --port "${api##*:}" --address 127.0.0.1
says "cannot listen on port ${api##*:} of 127.0.0.1"

cluster --apply crds --apply docs/start/playground.yaml
while read -r phase hash code; do
    curl -sf -X PATCH -H 'Content-Type: application/merge-patch+json' -d "{\"status\": {\"phase\": \"$phase\", \"lastAppliedSpec\": \"$hash\"}}" \
        "$api/apis/flagger.app/v1beta1/namespaces/default/canaries/shop/status" >"$dir/out" || fail "$phase was refused"
    once "$code"
    omits 'not registered|"info"|canceled'
    if [ "$code" = 1 ]; then says '✗ default/shop would begin its analysis again'; else omits '✗'; fi
done <<END
Progressing 747dd46f8 1
WaitingPromotion 747dd46f8 1
Waiting 747dd46f8 0
Promoting 747dd46f8 0
Progressing cn0123456789abcd 0
END
echo "ok - what is missing and what would begin again is named"
