# shellcheck shell=bash
# shellcheck disable=SC2154 # variables of drive.sh
# Starts the real controllers of Argo CD and Flux, set up as their guides say. Argo CD listens on all addresses, so this needs `netns`.
serve() { # NAME COMMAND...
    "${@:2}" >"$dir/$1.log" 2>&1 &
    pids+=($!)
}
listens() { await 300 "a server on port $1" bash -c ": </dev/tcp/127.0.0.1/$1"; }
install_crds() { # FILE OR FOLDER...
    local path
    for path; do k apply --server-side -f "$path" >/dev/null || fail "$path was refused"; done
    k wait --for=condition=Established crd --all --timeout=300s >/dev/null
}

start_argocd() {
    local port home=$dir/argo
    port=$("$cluster/free_port" 5)
    # shellcheck disable=SC2086 # a list of paths
    install_crds ${ARGOCD_CRDS:?}
    k create namespace argocd >/dev/null
    k -n argocd apply -f - >/dev/null <<END || fail "Argo CD's settings were refused"
{apiVersion: v1, kind: ConfigMap, metadata: {name: argocd-cm, labels: {app.kubernetes.io/part-of: argocd}},
  data: {resource.exclusions: '[{apiGroups: ["", discovery.k8s.io], kinds: [Endpoints, EndpointSlice]}]',
    resource.customizations.health.gateway.networking.k8s.io_HTTPRoute: 'return {status = "Healthy", message = "No gateway runs here."}'}}
---
{apiVersion: v1, kind: Secret, metadata: {name: argocd-secret, labels: {app.kubernetes.io/part-of: argocd}}, stringData: {server.secretkey: test}}
---
{apiVersion: argoproj.io/v1alpha1, kind: AppProject, metadata: {name: default}, spec: {sourceRepos: ["*"], destinations: [{server: "*", namespace: "*"}]}}
END
    k -n argocd patch configmap argocd-cm --patch-file "$root/docs/operations/gitops/argocd-cm.yaml" >/dev/null || fail "the health checks were refused"
    mkdir "$home"
    local argocd=(env PATH="$(dirname "$ARGOCD"):$PATH" KUBECONFIG="$config" ARGOCD_FAKE_IN_CLUSTER=true ARGOCD_GPG_ENABLED=false TMPDIR="$home"
        ARGOCD_ASK_PASS_SOCK="$home/ask" ARGOCD_{PLUGINSOCKFILEPATH,SSH_DATA_PATH,TLS_DATA_PATH,APP_CONF_PATH}"=$home")
    serve redis redis-server --bind 127.0.0.1 --port "$port" --save ''
    listens "$port"
    serve repo-server "${argocd[@]}" ARGOCD_BINARY_NAME=argocd-repo-server "$ARGOCD" --redis "127.0.0.1:$port" --disable-tls --client-ca-path '' \
        --address 127.0.0.1 --port $((port + 1)) --metrics-address 127.0.0.1 --metrics-port $((port + 2))
    listens $((port + 1))
    serve argocd "${argocd[@]}" ARGOCD_BINARY_NAME=argocd-application-controller "$ARGOCD" --kubeconfig "$config" -n argocd --redis "127.0.0.1:$port" \
        --repo-server 127.0.0.1:$((port + 1)) --repo-server-plaintext --commit-server 127.0.0.1:$((port + 3)) --metrics-port $((port + 4)) \
        --persist-resource-health
    listens $((port + 4))
}

# Flux's source-controller does not run. by_git.sh packs each commit, and a plain web server hands it out.
start_flux() {
    local port
    port=$("$cluster/free_port" 2)
    # shellcheck disable=SC2086 # a list of paths
    install_crds ${FLUX_CRDS:?}
    mkdir "$ARTIFACTS"
    export ARTIFACTS_URL=http://127.0.0.1:$port
    serve artifacts python3 -m http.server --bind 127.0.0.1 --directory "$ARTIFACTS" "$port"
    serve flux env KUBECONFIG="$config" NO_PROXY=127.0.0.1 "$KUSTOMIZE_CONTROLLER" --metrics-addr 0 --health-addr 127.0.0.1:$((port + 1)) \
        --feature-gates CancelHealthCheckOnNewRevision=true
    listens "$port"
    listens $((port + 1))
}
