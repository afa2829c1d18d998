# shellcheck shell=bash
# shellcheck disable=SC2154 # variables of drive.sh, and $app of the life
# What the lives of an application share: an operator, its running containers, the commands of a guide, and a count of the ready endpoints at all times.
# shellcheck source=../../support/page.sh
. "$root/tests/support/page.sh"
export KUBECONFIG=$config KUBECACHEDIR=$dir/kube-cache HELM_CACHE_HOME=$dir/helm PATH=$build:$PATH
ln -s "$root/docs" "$dir/docs"
cd "$dir" || exit 2
has() { [[ $ns- = *-$1-* ]]; } # WORD of the life's name
has_route() { [[ $ns = @(helm4|overlay|flux*|argo*) && $ns != *-* ]] || has environments || has staging || has shared; }
start_operator() {
    local options=()
    ! has_route || options=(--set 'providers={gatewayapi}')
    ! has keda || options=(--set keda=true)
    ! has inplace || options=(--set "inPlace.enabled=true,namespace=$ns" -s templates/in-place.yaml -a admissionregistration.k8s.io/v1beta1/MutatingAdmissionPolicy)
    rights "$ns" --set 'providers={}' "${options[@]}"
    operator operator
}
start_operator
# While the file `hold` exists, the pods get so few requests that a release waits at its step.
if ! has balancer && ! has bounds; then # their pods run nothing
    "$cluster/deploy/containers.py" "$ns" "${TARGETS:?}/$ns.json" "$dir/hold" 2>"$dir/containers.log" &
    pids+=($!)
fi

# ---- The guide
# Runs the commands under a heading, in this life's namespace.
follow() { # HEADING [SED SCRIPT]
    page_commands <(cat "$root"/docs/guides/{helm,kustomize,flux,remove,many-services}.md) "$1" >"$dir/commands" || fail "the page has no commands for '$1'"
    sed -i "s/-n shop/-n $ns/; s/ shop\([ /]\)/ $ns\1/g; s|http://localhost:9090|$PROMETHEUS|; ${2-}" "$dir/commands"
    (
        set -eo pipefail
        # shellcheck source=/dev/null
        . "$dir/commands"
    ) >"$dir/follow.log" 2>&1
    # shellcheck disable=SC2181 # as a condition, the subshell would ignore set -e
    [ $? = 0 ] || fail "'$1': $(tail -n 3 "$dir/follow.log")"
}
shorten_intervals() { sed -i -E 's/^( +interval:) [0-9]+m/\1 10s/; /step-lengths/s/=([0-9]+)m/=\10s/g' "$1"; } # FILE of the Canary

# ---- The endpoints. Each change of the Service's EndpointSlices adds a line: the ready pods in all, and those of the target.
# In place, the second number counts the pods outside the largest ReplicaSet.
on_trial="map(select(startswith(\"$app-primary-\") | not)) | length"
! has inplace || on_trial='length - (group_by(split("-")[-2]) | map(length) | max // 0)'
watch_endpoints() {
    kubectl get --raw "/apis/discovery.k8s.io/v1/namespaces/$ns/endpointslices?watch=1&timeoutSeconds=3000&labelSelector=kubernetes.io/service-name=$app" > >(
        jq -nr --unbuffered 'foreach inputs as $e ({};
            .[$e.object.metadata.name] = [$e | select(.type != "DELETED").object.endpoints[]? | select(.conditions.ready).targetRef.name];
            add | unique | "\(length) \('"$on_trial"')")' >"$dir/endpoints"
    ) &
    pids+=($!)
    echo 1 >"$dir/counted"
}
watch_endpoints
endpoints() { tail -n 1 "$dir/endpoints"; }
counts() { tail -n "+$(cat "$dir/counted")" "$dir/endpoints"; }
serve() { await 180 "$1 pods serve, $2 of them the target's" is "$1 $2" endpoints; } # ALL TARGET
start_counting() { wc -l <"$dir/endpoints" >"$dir/counted"; }
fewest() { counts | cut -d' ' -f1 | sort -n | head -n 1; }
kept() { # FEWEST WHAT: since the last count
    local had
    had=$(fewest)
    [ "$had" -ge "$1" ] || fail "$2: only $had ready endpoints, where $1 are needed: $(counts | uniq | paste -sd,)"
    ok "$2: at least $had ready endpoints"
    start_counting
}
# A rolling update may lack a quarter of the pods, and so may a release.
kept_in_release() { kept $(($1 - $1 / 4)) "$2"; } # PODS WHAT
target_had_at_most() { # PODS
    local had
    had=$(counts | cut -d' ' -f2 | sort -n | tail -n 1)
    [ "$had" -le "$1" ] || fail "the bad version had $had endpoints, but its first step has $1"
}
stopped_by_the_success_rate() { # as the guide's `why` has said
    want "the phase" Failed phase "$app"
    tr -s ' \n' ' ' <"$dir/follow.log" | grep -qE 'request-success-rate was (between )?[89][0-9]' || fail "the success rate did not stop it: $(cat "$dir/follow.log")"
}
address() {
    get service "$app" '{.metadata.uid} {.spec.clusterIP}'
    ! has_route || get httproute "$app" ' {.metadata.uid}'
}
hosts() { get httproute "$app" '{.spec.hostnames[*]}'; }
backends() { get httproute "$app" '{.spec.rules[*].backendRefs[*].name}'; }
in_sync() { get canary "$app" '{.status.conditions[?(@.type=="InSync")].status}'; }
