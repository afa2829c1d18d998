# shellcheck shell=bash
# shellcheck disable=SC2034,SC2154,SC2317 # variables of `play`, which also calls the functions
# The ways and steps of releases in place. Helm deploys the application, and must end with each verdict.

# The query is that of the guide, with the names of this application's series and of the chart's Prometheus.
way_in-place() {
    if [ -n "$queue" ]; then way_worker; else way_pods; fi
    annotations='coalmine.dev/in-place: "true"' steps="stepWeights: [${WEIGHTS:-25, 50}]"
    metric="name: answered, templateRef: {name: $name}"
    cat <<END
apiVersion: flagger.app/v1beta1
kind: MetricTemplate
metadata: {name: $name}
spec:
  provider: {type: prometheus, address: "$PROMETHEUS"}
  query: |
END
    sed -n '/http_requests_total/ { s//http_request_duration_seconds_count/; s/{namespace=/{kubernetes_namespace=/; s/pod=~/kubernetes_pod_name=~/; s/^/    /p }' \
        docs/guides/in-place.md
}
way_in-place-worker() { way_in-place; }

# ---- Helm
helm_upgrade() { helm upgrade --install "$name" "$out/chart" -n "$ns" --wait --timeout "${PATIENCE}s" "$@"; }
helm_install() {
    mkdir -p "$out/chart/templates"
    printf 'apiVersion: v2\nname: shop\nversion: 1.0.0\n' >"$out/chart/Chart.yaml"
    echo '{version: first, errors: 0, crash: 0, broken: "no"}' >"$out/chart/values.yaml"
    sed -e 's/value: first}/value: "{{ .Values.version }}"}, {name: ERRORS, value: "{{ .Values.errors }}"}, {name: CRASH, value: "{{ .Values.crash }}"}/' \
        -e 's/BROKEN: "no"/BROKEN: "{{ .Values.broken }}"/' "$out/app.yaml" >"$out/chart/templates/app.yaml"
    helm_upgrade
}
helm_push() { # VALUES
    states_before=$(wc -l <"$out/states")
    rm -f "$out/helm-succeeded"
    { helm_upgrade --set "$1" && : >"$out/helm-succeeded"; } >"$out/helm" 2>&1 &
    helm=$!
    until_seen "the release to begin" has_begun
}
helm_agrees() { # PHASE
    wait "$helm" 2>/dev/null # bash forgets the status of a child whose pid is used again
    if [ -e "$out/helm-succeeded" ]; then [ "$1" = Succeeded ]; else [ "$1" = Failed ] && grep -qi 'progress deadline exceeded\|status: Failed' "$out/helm"; fi ||
        { wrong="the release ended as $1, and Helm said: $(tail -n 2 "$out/helm" | xargs -d '\n')"; return 1; }
}

# ---- The steps
started() { # COUNT: since this step began
    [ "$(pods_started "$from" "$(date +%s%3N)" | wc -l)" = "$1" ] || { wrong="$1 pods should have started"; return 1; }
}
step_add() {
    canary_text >"$out/chart/templates/canary.yaml"
    helm_upgrade && until_seen "the Canary to be initialized" phase_is Initialized && sleep 5 && started 0
}
step_remove() {
    rm "$out/chart/templates/canary.yaml"
    helm_upgrade --reuse-values && k wait "canary/$name" --for=delete --timeout="${PATIENCE}s" && sleep 5 && rests "$name" "$serving" && started 0
}
# The Canary leaves in the upgrade that brings a version, which then rolls out as it would have without it.
step_remove-and-push() {
    rm "$out/chart/templates/canary.yaml"
    helm_upgrade --set version=unjudged && k wait "canary/$name" --for=delete --timeout="${PATIENCE}s" && serving=unjudged &&
        rests "$name" unjudged && started "$REPLICAS"
}
# After a rejection the Canary leaves. The rejected version must stay off, and Helm must deploy the next one.
step_remove-rejected() {
    rm "$out/chart/templates/canary.yaml"
    helm_upgrade --reuse-values --wait=hookOnly && k wait "canary/$name" --for=delete --timeout="${PATIENCE}s" && sleep 5 && started 0 &&
        helm_upgrade --set version=next && serving=next && rests "$name" next && started_only next
}
pods_of() { # VERSION: the address of each
    k get pods -l "app=$name" -o 'jsonpath={range .items[*]}{.spec.containers[0].env[0].value} {.status.podIP}{"\n"}{end}' | sed -n "s/^$1 //p"
}
tell_pods() { # VERSION PATH
    local address
    for address in $(pods_of "$1"); do
        curl -sfm 10 --noproxy '*' "http://$address:9898/$2" || return
    done
}
# A dependency is away for some seconds. The new pod fails its probe last, and recovers first. It must not grow, or stop the old pods.
# While it is unready, one old pod starts in its place, as for any new pod that is lost. That pod may replace one that is still down.
step_shared-outage() {
    local pods kept
    push blip && until_seen "the first new pod" has_ready_pods 1 blip &&
        until_seen "the first step" has_ready_pods $((REPLICAS - 1)) "$serving" && until_seen "an old pod to stop" only_pods_of "$name" || return
    pods=$(k get pods -l "app=$name" -o name)
    tell_pods "$serving" fall && until_seen "the old pods to fail" ready_pods_are 1 && sleep 5 || return
    [ "$(k get pods -l "app=$name" -o name)" = "$pods" ] || { wrong="pods were stopped or started while the new one served alone"; return 1; }
    tell_pods blip fall && until_seen "the outage" has_no_ready_pod && tell_pods blip rise &&
        until_seen "the new pod to recover" has_ready_pods 1 blip && sleep 3 || return
    until_seen "the old pods to answer" tell_pods "$serving" rise && until_seen "all pods to recover" ready_pods_are "$REPLICAS" || return
    kept=$(k get pods -l "app=$name" -o name | grep -cxF "$pods")
    [ "$kept" -ge $((REPLICAS - 1)) ] || { wrong="only $kept of $REPLICAS pods have survived the outage"; return 1; }
    [ "$(pods_of blip | wc -l)" = 1 ] || { wrong="the new version has grown in the outage"; return 1; }
    ends Succeeded && serving=blip && rests "$name" blip
}
# No old pod is ready any more. The fix must have all pods before its verdict.
step_outage() {
    tell_pods "$serving" fall && until_seen "the outage" has_no_ready_pod && push fix && until_seen "all pods of the fix" has_ready_pods "$REPLICAS" fix || return
    phase_is Progressing || { wrong="the fix got its pods only with the promotion"; return 1; }
    ends Succeeded && serving=fix && rests "$name" fix
}
ready_pods_are() { [ "$(k get "deploy/$name" -o 'jsonpath={.status.readyReplicas}')" = "$1" ]; }
has_no_ready_pod() { ready_pods_are ''; }
# The metric must reject the version for its own share of errors, which is not thinned out by the old pods.
step_tenth() {
    push tenth 10 && ends Failed && rests "$name" "$serving" || return
    "$BUILD/coalmine" why "$ns/$name" | tee "$out/why"
    grep -qE 'answered[^0-9]* (8[6-9]|9[0-3])\b' "$out/why" || { wrong="why does not name a success rate of about 90"; return 1; }
}
step_half() {
    push halfway && until_seen "half of the pods" has_ready_pods $((REPLICAS / 2)) halfway && "$BUILD/coalmine" abort "$ns/$name" --reason test &&
        ends Failed && rests "$name" "$serving"
}
has_ready_pods() { # COUNT VERSION
    k get replicasets -l "app=$name" -o 'jsonpath={range .items[*]}{.status.readyReplicas} {.spec.template.spec.containers[0].env[0].value}{"\n"}{end}' | grep -x "$1 $2"
}
# The push also breaks the ConfigMap. An old pod that started again would fail every request.
step_shared-config() { helm_push version=reconfigured,broken=yes && ends Failed && rests "$name" "$serving" && started_only reconfigured; }
# With two more releases of the chart, so that the operator of the other plays stays. Namespace `test` has no Canary.
step_uninstall() {
    local watched
    for watched in "$ns" test; do
        helm install "for-$name" charts/coalmine -n "$watched" --set "namespace=$watched,replicas=0,inPlace.enabled=true" || return
    done
    helm uninstall "for-$name" -n test || return
    ! helm uninstall "for-$name" -n "$ns" >"$out/helm" 2>&1 || { wrong="the chart was uninstalled"; return 1; }
    cat "$out/helm"
    grep -q "kubectl -n $ns delete canary/$name" "$out/helm" || { wrong="Helm does not name the Canary"; return 1; }
    helm uninstall "for-$name" -n "$ns" --no-hooks && rests "$name" "$serving" && started 0
}
