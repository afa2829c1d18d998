# shellcheck shell=bash
# shellcheck disable=SC2154,SC2317 # variables of chart.sh; the functions of a tool are called by its name
# In a life with a GitOps tool, the guide's Helm commands become commits of what Helm builds. Each returns when the tool has applied it.
# shellcheck source=../syncers.sh
. "$cluster/syncers.sh"
repo=$dir/repo git=$dir/git settings=$root/docs/operations/gitops
mkdir -p "$repo" "$git"/{flux,argo}
in_repo() { command git -C "$repo" -c user.name=test -c user.email=test@example.com "$@"; }
in_repo init -q -b main
revision() { in_repo rev-parse HEAD; }

# While the file `layer/kustomization.yaml` exists, a layer patches what Helm builds.
mkdir -p "$dir/layer"
render() {
    command helm template "$@" >"$dir/layer/app.yaml" || return
    if [ -e "$dir/layer/kustomization.yaml" ]; then kubectl kustomize "$dir/layer"; else cat "$dir/layer/app.yaml"; fi
}
patch_replicas_out() {
    { echo 'resources: [app.yaml]' && sed -n '/^patches: # for Flux/,/^```/p' "$root/docs/guides/flux.md" | sed '$d'; } >"$dir/layer/kustomization.yaml"
    grep -q replicas "$dir/layer/kustomization.yaml" || fail "the guide has no patch for Flux"
}
helm() {
    local verb=$1 word words=()
    shift
    for word; do [[ $word =~ ^--(install|wait|create-namespace|take-ownership|force-conflicts)$ ]] || words+=("$word"); done
    case $verb in
    upgrade) render "${words[@]}" >"$repo/app.yaml" && in_repo add . && in_repo commit -q --allow-empty -m upgrade && "${tool}_sync" ;;
    rollback) in_repo revert --no-edit HEAD && "${tool}_sync" ;;
    uninstall) "${tool}_delete" ;;
    *) command helm "$verb" "$@" ;;
    esac
}
shows() { [[ $tool != @(argocd|flux) ]] || await 240 "$tool shows $1" is "$1" "${tool}_colour"; }
# Prints a file of the manual as JSON.
json_of() { kubectl patch --local -f - --type merge --patch-file "$1" -o json <<<'{"apiVersion": "v1", "kind": "List_", "metadata": {}}'; }

# ---- Argo CD. The Application has the manual's settings while this file exists. If it names a kind, only that kind's entry is left.
ignores=$git/argo/web.ignores prunes_last=
has unprepared || has inplace || touch "$ignores"
application() { k -n argocd get application "$ns" -o "jsonpath=$1"; }
argocd_has_synced() {
    local ended='(Succeeded|Failed)'
    ! has hook || ended= # the sync lasts until the verdict
    [[ $(application '{.status.sync.revision} {.status.sync.status} {.status.operationState.phase}') =~ ^$(revision)\ Synced\ $ended ]]
}
argocd_sync() { argocd_notify && await 240 "Argo CD syncs" argocd_has_synced; }
argocd_settings() {
    [ -e "$ignores" ] || { echo '{}' && return; }
    json_of "$settings/application.yaml" | jq --arg kind "$(<"$ignores")" '.spec.ignoreDifferences |= map(select(.kind | test($kind)))'
}
argocd_notify() {
    local prepared
    prepared=$(argocd_settings)
    [ -z "$prunes_last" ] || prepared=$(jq '.spec.syncPolicy.syncOptions += ["PruneLast=true"]' <<<"$prepared")
    ! has hook || prepared=$(jq '.spec.syncPolicy.retry = {limit: 5, refresh: true}' <<<"$prepared")
    jq --arg ns "$ns" --arg repo "file://$repo" '{spec: (.spec // {})} * {apiVersion: "argoproj.io/v1alpha1", kind: "Application",
        metadata: {name: $ns, annotations: {"argocd.argoproj.io/refresh": "normal"}, finalizers: ["resources-finalizer.argocd.argoproj.io"]},
        spec: {project: "default", source: {repoURL: $repo, path: ".", targetRevision: "main"}, syncPolicy: {automated: {prune: true, selfHeal: true}},
          destination: {server: "https://kubernetes.default.svc", namespace: $ns}}}' <<<"$prepared" | k -n argocd apply -f -
}
argocd_prune_last() { prunes_last=1 && argocd_sync >/dev/null; }
argocd_colour() {
    case $(application '{.status.sync.status} {.status.health.status}') in
    'Synced Healthy') echo green ;;
    'Synced Progressing') echo waiting ;;
    'Synced Suspended') echo paused ;;
    'Synced Degraded') echo red ;;
    esac
}
argocd_delete() { k -n argocd delete application "$ns" --timeout=240s; }

# ---- Flux. This also does the work of its source-controller.
flux_has_applied() {
    [[ $(get kustomization web '{.status.conditions[*].message}') =~ (ealth\ checks?\ for\ revision|Applied\ revision:)\ main@sha1:$(revision) ]] ||
        is "main@sha1:$(revision) HealthCheckFailed" get kustomization web '{.status.lastAttemptedRevision} {.status.conditions[?(@.type=="Ready")].reason}'
}
flux_sync() {
    local file digest spec
    file=$(revision).tar.gz
    in_repo archive -o "$ARTIFACTS/$file" HEAD
    digest=$(sha256sum <"$ARTIFACTS/$file")
    kn apply -f - <<<"{apiVersion: source.toolkit.fluxcd.io/v1, kind: GitRepository, metadata: {name: web}, spec: {interval: 1m, url: '$ARTIFACTS_URL'}}"
    kn patch gitrepository web --subresource status --type merge -p "$(date -u +"status: {observedGeneration: 1,
        conditions: [{type: Ready, status: 'True', reason: Succeeded, message: '', lastTransitionTime: '%FT%TZ'}],
        artifact: {url: '$ARTIFACTS_URL/$file', path: '$file', digest: 'sha256:${digest%% *}', revision: 'main@sha1:$(revision)', lastUpdateTime: '%FT%TZ'}}")"
    spec=$(json_of "$settings/flux-health.yaml")
    ! has plain || spec=$(jq 'del(.spec.healthCheckExprs)' <<<"$spec")
    has inplace || spec=$(json_of "$settings/flux-ignore.yaml" | jq --argjson health "$spec" '. * $health')
    jq --arg ns "$ns" '{spec} * {apiVersion: "kustomize.toolkit.fluxcd.io/v1", kind: "Kustomization", metadata: {name: "web"},
        spec: {sourceRef: {kind: "GitRepository", name: "web"}, targetNamespace: $ns, interval: "20s", prune: true}}' <<<"$spec" | kn apply -f - &&
        await 240 "Flux applies" flux_has_applied
}
flux_colour() {
    case $(get kustomization web '{.status.conditions[?(@.type=="Ready")].status}') in
    True) echo green ;;
    Unknown) echo waiting ;;
    False) echo red ;;
    esac
}
flux_delete() { kn delete kustomization web --timeout=240s; }

# ---- Flux's library, and the stand-ins that the same life must prove
# Flux has spec.ignore only in the lives of edits and bounds. The others stand for a Flux before 2.9.
flux_settings() { if has edits || has bounds; then json_of "$settings/flux-ignore.yaml"; else echo '{}'; fi; }
list_sync() { # flux|argo
    "${1/argo/argocd}_settings" | jq '.spec // {}' >"$dir/spec" && flock "$git/$1" mv "$dir/spec" "$git/$1/web.spec" || return
    kn create --dry-run=client --validate=false -f "$repo/app.yaml" -o json | jq -s '{apiVersion: "v1", kind: "List", items: .}' >"$dir/list" &&
        mv "$dir/list" "$git/$1/web.json" && await 240 "$tool syncs" is_synced "$1" web
}
list_delete() { # flux|argo: what is left in Git is a ConfigMap, because the stand-ins cannot apply nothing
    kn create configmap left --dry-run=client -o yaml >"$repo/app.yaml" && list_sync "$1"
}
fluxlib_sync() { list_sync flux; }
fluxlib_delete() { list_delete flux; }
fluxmock_sync() { list_sync flux; }
fluxmock_delete() { list_delete flux; }
argomock_sync() { list_sync argo; }
argomock_delete() { flock "$git/argo" rm "$git"/argo/web.{json,synced} && kn delete --ignore-not-found -f "$repo/app.yaml"; }
if [ "$tool" = fluxlib ]; then
    flux_pass() { # APP WANTED BEFORE
        local before=()
        [ ! -e "$3" ] || before=("$3")
        SPEC=$(spec_of "$2") "${XDG_CACHE_HOME:-$HOME/.cache}/coalmine/cluster/flux-apply" "$1" "$ns" "$2" "${before[@]}"
    }
fi
[[ $tool = @(argocd|flux) ]] || start_syncers
