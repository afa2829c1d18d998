# shellcheck shell=bash disable=SC2154
# What a page takes for granted: a checkout, the reader's own files, and a cluster with the Canary prod/podinfo. `follow` sources this.
own=$ROOT/tests/docs/reader

mentions() { grep -qE "$1" "$commands"; }
make_checkout() {
    ln -s "$ROOT"/{*.md,Makefile,adapters,bench,charts,crds,docs,engine,reports,scenarios,scripts,sim,testbed,tools,ui} .
    mkdir build tests
    ln -s "$ROOT"/tests/{*.mk,conformance,fuzz} tests
    cp -R "$ROOT/tests/swarm" tests # `swarm --keep` writes there
    ln -s "$BUILD"/{coalmine,conformance} "$BUILD"/.deps-* build
}
make_files() {
    mkdir deploy
    for name in canary.yaml deploy/podinfo.yaml; do cp "$own/podinfo.yaml" $name; done
    cp "$own"/{error-rate,ingress,slack}.yaml "$ROOT/docs/ci/wait.sh" .
    echo secret >token
    ! mentions flight.db || "$BUILD/tests/test_flight" --write flight.db
    ! mentions run.db || coalmine simulate canary.yaml --db run.db
    ! mentions sweep.db || coalmine sweep canary.yaml --runs 10 --db sweep.db
    ! mentions shard- || coalmine sweep canary.yaml --runs 10 --output json --shard 0/1 >shard-0.json
    ! mentions tls.crt || openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=test -keyout tls.key -out tls.crt
}
make_cluster() { # OPTION...
    rm -f "$KUBECONFIG"
    start cluster http:// coalmine cluster --port 0 "$@" --write-kubeconfig "$KUBECONFIG"
    api=$(grep -om 1 'http://[0-9.:]*' .cluster)
    until [ -s "$KUBECONFIG" ]; do sleep 0.1; done
}
patch_canary() { # PATH JSON
    command curl -sf -o /dev/null -X PATCH -H 'Content-Type: application/merge-patch+json' -d "$2" \
        "$api/apis/flagger.app/v1beta1/namespaces/prod/canaries/$1"
}
set_phase() { # NAME PHASE [STATUS]: as an operator would, which also takes the last command away
    patch_canary "$1" '{"metadata": {"annotations": {"coalmine.dev/command": null}}}'
    patch_canary "$1/status" \
        "{\"status\": {\"phase\": \"$2\", \"conditions\": [{\"type\": \"Promoted\", \"status\": \"${3:-Unknown}\", \"reason\": \"$2\"}]}}"
}
hold_at_manual_step() { # NAME
    set_phase "$1" Progressing
    patch_canary "$1" '{"metadata": {"annotations": {"coalmine.dev/step-lengths": "10=manual"}}}'
    patch_canary "$1/status" '{"status": {"canaryWeight": 10}}'
}
another() { sed "s/podinfo/$1/g; s/namespace: prod/namespace: ${2:-prod}/" canary.yaml | kubectl apply -f -; }
run_operator() { start operator 'listening on port' coalmine operator --port 0 --mesh-provider kubernetes; }

if mentions '\b(kubectl|helm) ' && [ -z "$TOOLS" ]; then
    echo "no kubectl and helm (tests/cluster/tools)"
    exit 77
fi
make_checkout
make_files
make_cluster --apply crds/ --apply "$own/cluster.yaml" --apply canary.yaml

case $page in
docs/checks/README.md)
    mkdir -p overlays/prod app/templates
    cp canary.yaml overlays/prod
    echo 'resources: [canary.yaml]' >overlays/prod/kustomization.yaml
    cat canary.yaml ingress.yaml | sed 's/^  service:/  ingressRef: {apiVersion: networking.k8s.io\/v1, kind: Ingress, name: podinfo}\n&/' >app/templates/all.yaml
    echo '{apiVersion: v2, name: app, version: 1.0.0}' >app/Chart.yaml
    ;;
docs/ci/README.md) # this page is for the reader's own repository
    rm -r tests
    mkdir -p overlays/prod app/templates tests
    echo '{canary: "-", expect: {phase: Succeeded}}' >tests/healthy.yaml
    tee overlays/prod/canary.yaml app/templates/canary.yaml <"$ROOT/docs/checks/base.yaml" >/dev/null
    echo 'resources: [canary.yaml]' >overlays/prod/kustomization.yaml
    echo '{apiVersion: v2, name: app, version: 1.0.0}' >app/Chart.yaml
    ;;
docs/operations/verdict.md)
    another web
    set_phase web Progressing
    sh() { # the release ends once wait.sh has seen it begin
        start wait 'no verdict yet' sh "$@"
        set_phase web Succeeded True
        wait $!
    }
    ;;
docs/guides/many-services.md)
    rm -rf deploy
    mkdir deploy policy
    cp "$ROOT/docs/guides/shop/app.yaml" deploy/web.yaml
    sed 's/\bweb\b/cart/g' deploy/web.yaml >deploy/cart.yaml
    sed '1,/^<!-- file: /d; /^```yaml$/d; /^```$/,$d' "$ROOT/$page" >policy/kustomization.yaml
    ;;
docs/operations/notifications.md) another shop ;;
docs/start/install.md) # each way to install gets an empty cluster
    make_cluster
    kubectl() {
        [[ " $* " != *" -k "* ]] || make_cluster
        command kubectl "$@"
    }
    ;;
docs/migrate/leave-ingress-nginx.md | docs/guides/remove.md | docs/operations/upgrade.md)
    helm install coalmine charts/coalmine -n coalmine-system --create-namespace
    ;;
docs/reference/load-tester.md)
    echo 'syntax = "proto3";' >health.proto
    start loadtester 'listening on port' coalmine loadtester --port 0 --address 127.0.0.1
    port=$(grep -om 1 'listening on port [0-9]*' .loadtester)
    kubectl() { # this shell stands for the load tester's pod
        [ "${3-}" = exec ] || { command kubectl "$@"; return; }
        "${6:?}" --fail --noproxy '*' --connect-to "localhost:8080:127.0.0.1:${port##* }" "${@:7}"
    }
    ;;
docs/operations/ui.md) another podinfo default ;;
esac
