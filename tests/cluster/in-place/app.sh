# shellcheck shell=bash
# shellcheck disable=SC2154,SC2317,SC2119,SC2120 # await calls what it is given; the situations pass the optional arguments, and set $guides
# What the situations share: Coalmine's chart, the example chart as application `web`, and a count of its pods at all times.
# The pods run nothing, so a webhook judges them: it fails while the file `bad` exists.
# shellcheck source=../drive.sh
. "$(dirname "${BASH_SOURCE[0]}")/../drive.sh"
export KUBECONFIG=$config KUBECACHEDIR=${config%/*}/cache HELM_CACHE_HOME=$dir/helm PATH=$build:$PATH
cd "$dir" || exit 1
ln -s "$root/charts" charts
cp -R "$root/docs/guides/helm" web
sed -i 's/3\.11-slim/v1/; s/{cpu: 100m}/{cpu: 100m, memory: 100Mi}/' web/values.yaml web/templates/deployment.yaml

must() { "$@" >said.log 2>&1 || fail "$*"; }
refused() { # WORDS COMMAND...
    ! "${@:2}" >said.log 2>&1 || fail "not refused: ${*:2}"
    await 5 "'$1' from ${*:2}" grep -q "$1" said.log
}
# Runs the commands under a heading of the guide.
follow() { # HEADING [VERSION]
    local commands
    commands=$(awk -v heading="$1" '/^#/ { here = substr($0, index($0, " ") + 1) == heading } /^```/ { inside = $0 == "```sh"; next } here && inside' \
        "${guides[@]/#/$root/}" | sed "s/shop\|coalmine-system/$ns/g; s/3\.12-slim/${2:-}/")
    [ -n "$commands" ] || fail "the guide has no commands under '$1'"
    timeout 600 bash -e -o pipefail -c "$commands"
}

# ---- Coalmine. The operator runs outside, with the chart's account.
chart() { helm upgrade --install coalmine charts/coalmine -n "$ns" --skip-crds --set "namespace=$ns,replicas=0,providers={none},inPlace.enabled=true" "$@"; }
start_operator() { operator operator --mesh-provider kubernetes --slack-url "${CHAT:?}" --slack-channel releases "$@"; }
probe() { kn annotate deployment/coalmine coalmine.dev/stable=probe --dry-run=server -o 'jsonpath={.metadata.name}{.metadata.annotations.coalmine\.dev/stable}'; }
install_coalmine() { # [HELM OPTION]...
    must chart "$@"
    [[ $* = *inPlace.enabled=false* ]] || await 300 "the API server applies the policies" is coalmine probe
    identity coalmine
    loadtester
    start_operator
}
events() { kn get events --field-selector involvedObject.kind=Canary -o 'jsonpath={range .items[*]}{.involvedObject.name} {.reason} {.message}{"\n"}{end}'; }
has_event() { events | grep -q "$1" || { sleep 2; false; }; }
tells() { await 120 "an Event '$1'" has_event "$1"; }
says() { coalmine "$1" "$ns/web" >"$1.log" 2>&1; tr -s ' \n' ' ' <"$1.log" | grep -q "$2"; } # VERB WORDS
alerts() { await 120 "an alert '$1'" grep -q "$1" "${ALERTS:?}"; }

# ---- The application
hook() { echo "{name: $1, type: $2, url: '$hooks/', timeout: 30s, metadata: {type: bash, cmd: 'test ! -e $dir/$1'}}"; } # FILE-THAT-FAILS-IT TYPE
weights='20, 50' annotations='coalmine.dev/step-lengths: 50=manual' more_hooks='' threshold=1
analysis() { echo "  analysis: {interval: 10s, threshold: $threshold, stepWeights: [$weights], webhooks: [$(hook bad rollout), $more_hooks]}"; }
in_place() { # [NAME]
    cat <<END
---
apiVersion: flagger.app/v1beta1
kind: Canary
metadata: {name: ${1:-web}, annotations: {coalmine.dev/in-place: "true", $annotations}}
spec:
  provider: kubernetes
  targetRef: {apiVersion: apps/v1, kind: Deployment, name: ${1:-web}}
  service: {port: 80, targetPort: http}
$(analysis)
END
}
install_web() { # REPLICAS
    sed -i "s/^replicaCount: .*/replicaCount: $1/" web/values.yaml
    watch_web
    must helm install web ./web -n "$ns"
    serve "v1=$1"
    count_anew
}
add_canary() { in_place | apply; reaches Initialized; }
set_up() { install_coalmine; install_web "$1"; add_canary; } # REPLICAS
push() { must kn set image deployment/web "web=python:$1"; }
scale() { must kn scale deployment/web --replicas "$1"; }
edit() { must kn patch deployment/web --type merge -p "spec: {$1}"; }
approve() { reaches Progressing "${1:-50}"; must coalmine approve "$ns/web"; }
reject() { touch bad; reaches Failed; rm bad; }

# ---- What is counted. A line of pods.log has: the time in ms, ready pods, all pods, pods started so far, and the ready ones by version.
watch_web() {
    kubectl -n "$ns" get pods -l app=web --watch --output-watch-events -o json > >(jq --unbuffered -rn '
        foreach inputs as {$type, object: $pod} ({};
            .[$pod.metadata.uid] = if $type == "DELETED" or $pod.metadata.deletionTimestamp then null else
                {version: ($pod.spec.containers[0].image / ":")[1], ready: any($pod.status.conditions[]?; .type == "Ready" and .status == "True")} end;
            map(select(.ready).version) as $ready
            | [(now * 1000 | floor), ($ready | length), (map(values) | length), length, ($ready | group_by(.)[] | "\(.[0])=\(length)")] | join(" "))' >pods.log) &
    pids+=($!)
    kubectl -n "$ns" get canaries --field-selector metadata.name=web --watch -o 'jsonpath={.status.phase} {.status.canaryWeight}{"\n"}' >phases.log &
    pids+=($!)
}
is_in() { [[ $(tail -n 1 phases.log) =~ ^$1\ ${2:-.*}$ ]]; }
reaches() { await 300 "the Canary is $*" is_in "$@"; } # PHASE [WEIGHT]
# These pods are ready, and there is no other.
serving() { tail -n 1 pods.log | { read -r _ ready all _ versions && [ "$ready" = "$all" ] && [[ $versions =~ ^($1)$ ]]; }; }
serve() { await 300 "the pods are '$1'" serving "$1"; }
stay() { # SECONDS PODS: no pod starts or stops
    local before
    serve "$2"
    before=$(tail -n 1 pods.log | cut -d' ' -f2-)
    sleep "$1"
    [ "$before" = "$(tail -n 1 pods.log | cut -d' ' -f2-)" ] || fail "the pods did not stay '$2'"
}
count_anew() { counted=$(wc -l <pods.log); }
counts() { tail -n "+$counted" pods.log; }
fewest() { counts | cut -d' ' -f2 | sort -n | head -n 1; }
peak() { counts | cut -d' ' -f3 | sort -n | tail -n 1; }
starts() { counts | awk 'NR == 1 { first = $4 } END { print $4 - first }'; }
never() { ! counts | grep -q " $1=" || fail "$1 had a ready pod"; }
# Ends a count.
kept() { # FEWEST-READY STARTS|- WHAT
    [ "$(fewest)" -ge "$1" ] || fail "$3: only $(fewest) pods were ready; wanted $1"
    [ "$2" = - ] || want "$3: pod starts" "$2" starts
    ok "$3 (fewest ready $(fewest), peak $(peak), starts $(starts))"
    count_anew
}

# ---- A deploy tool in the background
begin() {
    "$@" >tool.log 2>&1 &
    tool=$!
    pids+=("$tool")
}
has_ended() { ! kill -0 "$tool" 2>/dev/null; }
still_waits() { ! has_ended || fail "the tool did not wait for the verdict"; }
succeeds() {
    await 300 "the tool ends" has_ended
    wait "$tool" || fail "the tool failed"
}
fails_with() { # WORDS
    await 300 "the tool ends" has_ended
    ! wait "$tool" || fail "the tool succeeded"
    await 5 "the tool says '$1'" grep -qi "$1" tool.log
}
rollout_status() { kn rollout status deployment/web --timeout 5m; }
