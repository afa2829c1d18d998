# shellcheck shell=bash
# Many Canaries in a simulated cluster, with an operator, for bench/scale and bench/pages. To be sourced.
root=$(cd "$(dirname "$0")/.." && pwd)
build=$(cd "${BUILD:-$root/build}" && pwd)
[ -x "$build/cluster/world" ] || { echo "${0##*/}: $build/cluster/world is not built: make $build/cluster/world" >&2; exit 2; }
dir=$(mktemp -d)
cluster='' operator='' world=''
stop() {
    for p in $operator $cluster $world; do kill "$p" 2>/dev/null || true; done
    wait 2>/dev/null || true
    operator='' cluster='' world=''
}
trap 'stop; rm -rf "$dir"' EXIT

say() { # say NAME VALUE UNIT [WANTED]: short when the value is above it
    awk -v n="$1" -v v="$2" -v u="$3" -v l="${4:--}" 'BEGIN { printf "%s\t%s\t%s\t-\t%s\t%s\n", n, v, u, l, (l == "-" || v <= l ? "ok" : "short") }'
}
memory() { # memory FIELD: prints that field of the operator's /proc/PID/status, in MiB
    awk -v field="$1:" '$1 == field { printf "%.1f", $2 / 1024 }' /proc/"$operator"/status
}
cpu_ms() { awk -v hz="$(getconf CLK_TCK)" '{ print ($14 + $15) * 1000 / hz }' /proc/"$operator"/stat; }
manifests() { # manifests COUNT INTERVAL
    awk -v n="$1" -v s="$2" 'BEGIN {
        print "{\"apiVersion\": \"v1\", \"kind\": \"Namespace\", \"metadata\": {\"name\": \"fig\"}}"
        for (i = 1; i <= n; i++) {
            printf "---\n{\"apiVersion\": \"apps/v1\", \"kind\": \"Deployment\", \"metadata\": {\"name\": \"app-%d\", \"namespace\": \"fig\"}, \"spec\": {\"replicas\": 1, \"selector\": {\"matchLabels\": {\"app\": \"app-%d\"}}, \"template\": {\"metadata\": {\"labels\": {\"app\": \"app-%d\"}}, \"spec\": {\"containers\": [{\"name\": \"app\", \"image\": \"example/app:1\", \"ports\": [{\"containerPort\": 9898}]}]}}}}\n", i, i, i
            printf "---\n{\"apiVersion\": \"flagger.app/v1beta1\", \"kind\": \"Canary\", \"metadata\": {\"name\": \"app-%d\", \"namespace\": \"fig\"}, \"spec\": {\"provider\": \"kubernetes\", \"targetRef\": {\"apiVersion\": \"apps/v1\", \"kind\": \"Deployment\", \"name\": \"app-%d\"}, \"service\": {\"port\": 80, \"targetPort\": 9898}, \"analysis\": {\"interval\": \"%ds\", \"threshold\": 2, \"iterations\": 10, \"metrics\": [{\"name\": \"request-success-rate\", \"thresholdRange\": {\"min\": 99}, \"interval\": \"1m\"}, {\"name\": \"request-duration\", \"thresholdRange\": {\"max\": 500000}, \"interval\": \"1m\"}]}}}\n", i, i, s
        }
    }'
}
start() { # start COUNT INTERVAL [FLAG]...: a cluster, a metric server and an operator; waits until every Canary is initialized
    manifests "$1" "$2" >"$dir/all.yaml"
    "$build/coalmine" cluster --port 0 --apply "$root/crds/canary.yaml" --apply "$root/crds/metrictemplate.yaml" \
        --apply "$root/crds/alertprovider.yaml" --apply "$dir/all.yaml" --write-kubeconfig "$dir/config" >"$dir/cluster.log" 2>&1 & cluster=$!
    "$build/cluster/world" /dev/null "$hook_port" "$metric_port" & world=$!
    until grep -q '^http' "$dir/cluster.log"; do kill -0 "$cluster" || { cat "$dir/cluster.log"; exit 4; }; sleep 0.2; done
    api=$(grep -m1 '^http' "$dir/cluster.log")
    : >"$dir/operator.log" # it is read before the operator may have started
    "$build/coalmine" operator --kubeconfig "$dir/config" --mesh-provider kubernetes --metrics-server "http://127.0.0.1:$metric_port" \
        --kube-api-qps 20000 --kube-api-burst 20000 --port "$own_port" "${@:3}" 2>"$dir/operator.log" & operator=$!
    until [ "$(grep -c 'Initialization done' "$dir/operator.log")" -ge "$1" ]; do
        kill -0 "$operator" 2>/dev/null || { tail -n 1 "$dir/operator.log" >&2; exit 4; }
        sleep 1
    done
}
release() { # release COUNT: a new version of so many applications
    for i in $(seq "$1"); do
        echo "url = $api/apis/apps/v1/namespaces/fig/deployments/app-$i"
        echo 'request = PATCH'
        echo 'header = "Content-Type: application/merge-patch+json"'
        echo 'data = "{\"spec\":{\"template\":{\"metadata\":{\"annotations\":{\"release\":\"2\"}}}}}"'
        echo 'output = /dev/null'
        echo next
    done | sed '$d' >"$dir/release"
    curl -sf -K "$dir/release"
}
scrape() { curl -sf "http://127.0.0.1:$own_port/metrics" >"$dir/$1"; }
sum() { awk -v p="^$2" '$1 ~ p { t += $2 } END { printf "%d", t }' "$dir/$1"; }
rise() { echo $(($(sum after "$1") - $(sum before "$1"))); }
hook_port=$("$root/tests/cluster/free_port") metric_port=$("$root/tests/cluster/free_port") own_port=$("$root/tests/cluster/free_port")
