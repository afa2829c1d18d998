# shellcheck shell=bash
# A real metric server beside `coalmine metric`, for one script each in this folder. To be sourced.
set -u
cd "$(dirname "$0")/../.." || exit 1
# shellcheck disable=SC2034 # the scripts use it
coalmine=${BUILD:-build}/coalmine
dir=$(mktemp -d)
server=''
finish() {
    [ -z "$server" ] || kill "$server" 2>/dev/null
    wait
    rm -rf "$dir"
}
trap finish EXIT
trap 'exit 1' INT TERM
# Nothing of this machine's user, and no address but those the script sets: no cloud, no proxy, no home.
unset http_proxy https_proxy HTTP_PROXY HTTPS_PROXY
for name in $(compgen -e | grep -E '^(AWS|AZURE|GOOGLE|GCE|CLOUDSDK)_'); do unset "$name"; done
export HOME=$dir
port=$(tests/cluster/free_port)
address=http://127.0.0.1:$port

# until_true COMMAND...: for a minute at most
until_true() {
    for _ in $(seq 600); do
        "$@" >"$dir/try" 2>&1 && return
        kill -0 "$server" 2>/dev/null || break
        sleep 0.1
    done
    cat "$dir/try"
    tail -n 5 "$dir/server.log"
    exit 1
}

has_native_histograms() { # since Prometheus 2.40
    ! prometheus --version 2>&1 | grep -qE ', version 2\.[1-3]?[0-9]\.'
}
remote_write() { # the request is on standard input
    curl -fsS -H 'Content-Type: application/x-protobuf' -H 'Content-Encoding: snappy' --data-binary @- "$address/api/v1/write"
}

# template PROVIDER QUERY [SECRET_PAIRS]: template.yaml and canary.yaml, whose metric wants 50 at least; without pairs the Secret is missing
template() {
    cat >"$dir/template.yaml" <<Y
apiVersion: flagger.app/v1beta1
kind: MetricTemplate
metadata: {name: errors, namespace: shop}
spec:
  provider: {$1, address: "$address"${3+, secretRef: {name: source\}}}
  query: |
    $2
Y
    [ -z "${3-}" ] || printf -- '---\napiVersion: v1\nkind: Secret\nmetadata: {name: source, namespace: shop}\nstringData: {%s}\n' "$3" >>"$dir/template.yaml"
    cat >"$dir/canary.yaml" <<'Y'
apiVersion: flagger.app/v1beta1
kind: Canary
metadata: {name: shop, namespace: shop}
spec:
  provider: istio
  targetRef: {apiVersion: apps/v1, kind: Deployment, name: shop}
  service: {port: 80}
  analysis:
    interval: 1m
    threshold: 5
    maxWeight: 50
    stepWeight: 10
    metrics: [{name: errors, templateRef: {name: errors}, thresholdRange: {min: 50}, interval: 1m}]
Y
}

failed=0
# expect NAME EXIT VALUE-OR-TEXT [OPTION]...: asks the template
expect() {
    local name=$1 want=$2 text=$3 got rc
    shift 3
    got=$("$coalmine" metric "$dir/template.yaml" --canary "$dir/canary.yaml" -o json "$@" 2>&1)
    rc=$?
    got=$(jq -r 'if .value == null then .text else .value end' <<<"$got" 2>/dev/null || echo "$got")
    if [ "$rc" != "$want" ] || [[ $got != *"$text"* ]]; then
        echo "FAILED $name: exit $rc, '$got'; expected $want, '$text'"
        # shellcheck disable=SC2034 # the script exits with it
        failed=1
    else
        echo "ok $name"
    fi
}
