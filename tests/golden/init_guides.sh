#!/usr/bin/env bash
# Each command of the guides that saves the output of `init` leaves the reader's Canary alone if Prometheus is stopped.
# shellcheck source=tests/support/cases.sh
. "$(dirname "$0")/../support/cases.sh"
tools=$("$root/tests/cluster/tools") || skip "$tools"
export PATH=${coalmine%/*}:$tools:$PATH KUBECONFIG=$work/kubeconfig
command -v helm >/dev/null || skip 'no helm'
guides=$root/docs/guides
stopped=http://127.0.0.1:$("$root/tests/cluster/free_port")

echo '{apiVersion: v1, kind: Namespace, metadata: {name: shop}}' >"$work/namespace.yaml"
"$coalmine" cluster --port 0 --apply "$work/namespace.yaml" --apply "$guides/shop/app.yaml" --write-kubeconfig "$KUBECONFIG" >"$work/url" &
cluster=$!
trap 'kill $cluster; wait; rm -rf "$work"' EXIT
while kill -0 $cluster && [ ! -s "$work/url" ]; do sleep 0.1; done

# Each command on one line. One that names no Prometheus gets the option, as the guides advise.
commands() {
    sed -e ':join' -e '/^[^|].*\(&&\||\|\\\)$/{N; s/\\\?\n//; b join' -e '}' "$root/README.md" "$guides"/*.md | grep '^[^`]*coalmine init[^`]* >' |
        grep -v '^[^>]*>/dev/null$' | # a refresh of the series saves no Canary
        sed "s/^\\$ //; s| --prometheus http://localhost:9090||; s|coalmine init|& --prometheus $stopped|"
}
manifests() { find . -name '*.yaml' -exec cksum {} + | sort; }

test_a_stopped_prometheus_costs_no_canary() {
    local command count=0
    export name=web service=services/shop/web
    mkdir -p deploy tests $service
    cp "$guides/shop/app.yaml" deploy/
    cp -R "$guides/helm" web && cp -R web chart && cp -R web umbrella && cp -R "$guides/kustomize" app
    coalmine init deploy/app.yaml | tee canary.yaml app/canary/canary.yaml $service/canary.yaml >deploy/canary.yaml
    echo '{}' >prod.yaml
    echo 'helm template web ./web -n shop' | tee helm.sh >render && chmod +x helm.sh render
    manifests >before
    while read -r command; do
        echo "$command"
        : >$service/init.txt
        PATH=$PATH:. bash -c "$command" </dev/null >said 2>&1 || true
        grep 'cannot ask Prometheus' said $service/init.txt || fail "$(cat said $service/init.txt)"
        manifests | diff before -
        [[ $command == *'&&'*@(' mv '|' >>')* ]] || fail 'the file is not moved on the condition of exit 0'
        count=$((count + 1))
    done < <(commands)
    [ $count -ge 10 ]
}

run_cases
