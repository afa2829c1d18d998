# shellcheck shell=bash
# shellcheck disable=SC2034,SC2154 # variables for the lives, and of drive.sh
# What the lives of the example chart share. The first word of a life's name is the tool that deploys it.
app=web tool=${ns%%-*} pods=4 first_step=1
[ "$tool" != helm3 ] || PATH=$(HELM=3 "$cluster/tools"):$PATH
# shellcheck source=story.sh
. "$cluster/deploy/story.sh"
shows() { :; } # green|waiting|red: what a GitOps tool says of the application
if [[ $tool != helm* ]]; then
    # shellcheck source=by_git.sh
    . "$cluster/deploy/by_git.sh"
elif [ "$tool" = helm4 ] && { has hpa || has unprepared; }; then
    helm() { if [[ $1 =~ upgrade|rollback ]]; then command helm "$@" --force-conflicts; else command helm "$@"; fi; }
fi
upgrade() { helm upgrade --install web ./web -n "$ns" -f prod.yaml "$@" >"$dir/helm.log" 2>&1 || fail "helm upgrade $*: $(tail -n 1 "$dir/helm.log")"; }
roll_back() {
    helm rollback web -n "$ns" >"$dir/helm.log" 2>&1 || fail "helm rollback: $(tail -n 1 "$dir/helm.log")"
    await 180 "nothing is pending" is True in_sync
}
is_at_a_step() {
    if has_route; then
        [ "$(get httproute web '{.spec.rules[0].backendRefs[?(@.name=="web-canary")].weight}')" -gt 0 ]
    else
        [ "$(endpoints | cut -d' ' -f2)" -gt 0 ]
    fi
}
# An autoscaler gets no metrics here, which Argo CD would call Degraded.
ignore_hpa_health() { sed -i '/^metadata:/a\  annotations: {argocd.argoproj.io/ignore-healthcheck: "true"}' web/templates/hpa.yaml; }
write_canary() { # HEADING in the guide. In place, init's Canary replaces the chart's own.
    local edit=
    ! has inplace || edit='s/coalmine init/& --in-place/; s|canary.yaml$|web/templates/&|'
    follow "$1" "$edit"
    shorten_intervals web/templates/canary.yaml
    [[ $tool != @(argocd|flux) ]] || has plain || sed -i "/^  annotations:/r "<(grep '^    coalmine.dev/version:' "$root/docs/reference/hand-over.md") web/templates/canary.yaml
}
# The commands of remove.md, as it tells this tool's users to change them
removal() { # HEADING [SED SCRIPT]
    local edit=
    has_route || edit='/if you have a route/d;'
    [ "$tool" != helm3 ] || edit+='s/--force-conflicts//;'
    follow "$1" "$edit${2-}"
}
left() {
    kn get deployments,services,hpa,canaries -o name
    ! has_route || kn get httproutes -o name
}
uninstall() {
    helm uninstall web -n "$ns" >"$dir/helm.log" 2>&1 || fail "helm uninstall: $(tail -n 1 "$dir/helm.log")"
    await 180 "nothing is left" is '' left
}
