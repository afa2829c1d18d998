#!/usr/bin/env bash
# Every command says how long a healthy release takes with the team's own pods. The operator in a simulated cluster is the judge.
# shellcheck source=tests/support/cases.sh
. "$(dirname "$0")/../support/cases.sh"

interval_s=60
one_by_one='strategy: {rollingUpdate: {maxSurge: 1, maxUnavailable: 0}}'
slow_pods='replicas: 20, minReadySeconds: 30, strategy: {rollingUpdate: {maxSurge: 10%, maxUnavailable: 0}}'

# ---- the files ----

deployment() { # FIELDS PROBE'S_DELAY
    cat <<END
apiVersion: apps/v1
kind: Deployment
metadata: {name: web, namespace: test}
spec: {$1, selector: {matchLabels: {app: web}}, template: {metadata: {labels: {app: web}}, spec: {containers: [
  {name: web, image: "web:v1", ports: [{name: http, containerPort: 8080}], resources: {requests: {cpu: 100m}},
   lifecycle: {preStop: {exec: {command: [sleep, "10"]}}}, readinessProbe: {httpGet: {path: /ready, port: http}, initialDelaySeconds: $2}}]}}}
---
apiVersion: v1
kind: Service
metadata: {name: web, namespace: test}
spec: {selector: {app: web}, ports: [{name: http, port: 80, targetPort: http}]}
END
}
autoscaler() { # MINIMUM
    cat <<END
apiVersion: autoscaling/v2
kind: HorizontalPodAutoscaler
metadata: {name: web, namespace: test}
spec: {scaleTargetRef: {apiVersion: apps/v1, kind: Deployment, name: web}, minReplicas: $1, maxReplicas: 40,
  metrics: [{type: Resource, resource: {name: cpu, target: {type: Utilization, averageUtilization: 70}}}]}
END
}
canary() { # MODE [FIELD [ANNOTATION]]
    local provider=kubernetes notes='coalmine.dev/series: http_requests_total status=code'
    case $1 in
    router) provider=istio notes='' ;;
    pods) notes+=', coalmine.dev/weight-by: pods' ;;
    in-place) notes+=', coalmine.dev/in-place: "true"' ;;
    esac
    cat <<END
apiVersion: flagger.app/v1beta1
kind: Canary
metadata: {name: web, namespace: test, annotations: {${3:+$3, }$notes}}
spec: {${2:+$2, }provider: $provider, targetRef: {apiVersion: apps/v1, kind: Deployment, name: web}, service: {port: 80, targetPort: http},
  analysis: {interval: ${interval_s}s, threshold: 2, stepWeights: [10, 25, 50], metrics: [{name: request-success-rate, interval: 1m, thresholdRange: {min: 99}}]}}
END
}
write_folder() { # FOLDER MODE FIELDS PROBE'S_DELAY [AUTOSCALER'S_MINIMUM]
    mkdir -p "$1"
    deployment "$3" "$4" >"$1/deployment.yaml"
    [ -z "${5-}" ] || autoscaler "$5" >"$1/hpa.yaml"
    canary "$2" "${5:+autoscalerRef: {apiVersion: autoscaling/v2, kind: HorizontalPodAutoscaler, name: web\}}" >"$1/canary.yaml"
}
edit_canary() { # FOLDER NEW_FOLDER SED_SCRIPT
    rm -rf "$2" && cp -r "$1" "$2" && sed -i "$3" "$2/canary.yaml"
}

# ---- the answers for the folder `app`, in seconds ----

seconds() { # DURATION
    [[ $1 =~ ^([0-9]+[hms])+$ ]] || fail "no duration: '$1' in"$'\n'"$(cat "$out")"
    echo $(($(sed 's/h/*3600+/; s/m/*60+/; s/s/+/' <<<"$1")0))
}
prose() { sed 's/^# *//' "$out" | tr '\n' ' '; }
time_after() { prose | sed -nE "s/.*$1 ([0-9hms]+).*/\1/p"; } # WORDS
reads() { [[ $(prose) == *"$1"* ]] || fail "expected '$1' in:"$'\n'"$(cat "$out")"; } # TEXT, which may be wrapped

ask_operator() { # PROBE'S_DELAY: a pod is ready a second later, but after 10s at the earliest, as the commands assume
    local file
    {
        printf '%s\n' 'life: v1' "world: {startup: $(($1 < 9 ? 10 : $1 + 1))s}" 'timeline: [{at: 1780s, deploy: v2}]' 'until: 2h'
        for file in app/*.yaml; do echo --- && cat "$file"; done
    } >life.yaml
    exits 0 "$coalmine" simulate life.yaml
    echo $(($(seconds "$(time_after 'Succeeded at')") - $(seconds "$(awk '/New revision/ {print $1; exit}' "$out")")))
}
ask_simulate() {
    exits 0 "$coalmine" simulate app -o json
    jq '.[0].canaries[0].settledMs / 1000 | round' "$out"
}
ask_diff() {
    edit_canary app before 's/threshold: 2/threshold: 3/'
    exits 0 "$coalmine" diff before app --runs 50 --rps 1000
    seconds "$(time_after 'healthy release [a-z ]*takes')"
}
ask_explain() {
    exits 0 "$coalmine" explain app
    seconds "$(sed -nE 's/^A healthy release takes (at least )?([0-9hms]+).*/\2/p' "$out")"
}
total_or() { # FILTER COMMAND...: the total that the text names, or else the schedule in the JSON
    exits 0 "${@:2}"
    if [ -n "$(time_after 'a release takes')" ]; then
        seconds "$(time_after 'a release takes')"
    else
        exits 0 "${@:2}" -o json
        jq -e "$1 | round" "$out"
    fi
}
ask_sweep() { total_or '.cells[0].durationSeconds.median' "$coalmine" sweep app --runs 50 --rps 1000; }
ask_tune() { total_or '.settings[0].promotedSeconds' "$coalmine" tune app --runs 500 --rps 1000 --set analysis.threshold=2; }
ask_dashboard() { # leaves the answer in $out
    local url key server
    : >url
    "$coalmine" ui --port 0 app >url 2>"$err" &
    server=$!
    while [ ! -s url ] && kill -0 "$server"; do sleep 0.05; done
    url=$(sed 's|/#key=.*||' url) key=$(sed 's|.*#key=||' url)
    ask() { curl -fsS --noproxy '*' -H "Coalmine-Key: $key" -H 'Content-Type: application/json' "$@"; }
    ask "$url/api/v1/about" | jq '.files[0] | {yaml, file: .name, requests: 1000}' | ask --data-binary @- "$url/api/v1/play" >"$out" || true
    kill "$server"
    wait "$server" || true
    jq -e '.run.canaries[0].settledMs / 1000 | round' "$out"
}
ask_chances() { jq -e '.chances.falseRollback.medianSeconds + (.pods.addedMs // 0) / 1000 | round' "$out"; } # after ask_dashboard

compare() { # MODE FIELDS PROBE'S_DELAY [AUTOSCALER'S_MINIMUM]: print a line for each command that differs
    local real said command
    rm -rf app && write_folder app "$@"
    real=$(ask_operator "$3")
    for command in simulate diff explain sweep tune dashboard chances; do
        said=$("ask_$command")
        ((said - real <= interval_s && real - said <= interval_s)) || echo "$*: $command says ${said}s, but the operator takes ${real}s"
    done
}

test_all_commands_agree_with_the_operator() {
    local mode
    shopt -s inherit_errexit
    for mode in router pods in-place; do
        compare "$mode" 'replicas: 4' 5
        compare "$mode" "$slow_pods" 30
        compare "$mode" "replicas: 6, $one_by_one" 60
        compare "$mode" "replicas: 30, $one_by_one" 0
        compare "$mode" 'replicas: 10, minReadySeconds: 90' 15
        compare "$mode" 'revisionHistoryLimit: 5' 70 8
    done >differences
    [ ! -s differences ] || fail "$(cat differences)"
}

# ---- the words ----

# Behind a router, these pods need 61s each: two ticks for the canary, and eleven for the primary's ten waves, instead of one each.
test_a_headline_gives_the_schedule_and_the_pods() {
    write_folder app router "$slow_pods" 30
    equals "$(ask_operator 30)" $((17 * 60))
    edit_canary app longer 's/10, 25, 50/5, 10, 25, 50/'
    exits 0 "$coalmine" diff app longer --runs 50 --rps 1000
    says 'a healthy release takes 18m instead of 17m. That is 7m, and about 11m for its 20 pods.'
    says '| Of that, for the pods | 11m | 11m |'
    exits 0 "$coalmine" explain app
    says 'A healthy release takes 17m if nothing delays it: 6m, and about 11m for its 20 pods.'
    says 'minimum duration: 6m'
    exits 0 "$coalmine" audit app --runs 100
    reads 'Times leave out about 11m for the pods: with 20, a release takes 17m.'
    exits 0 "$coalmine" audit app/canary.yaml --runs 100
    does_not_say 'for the pods'
}
test_audit_names_the_pods_of_a_deployment_without_a_canary() {
    deployment "$slow_pods" 30 | sed 's|metadata: {labels: {app: web|&, sidecar.istio.io/inject: "true"|' >app.yaml
    exits 0 "$coalmine" audit app.yaml --mesh-provider istio --runs 100
    says 'today → Canary'
    says 'Times leave out about 11m for the pods: with 20, a release takes 17m.'
}
test_sweep_and_tune_add_the_pods_to_their_own_figure() {
    local schedule
    write_folder app router "$slow_pods" 30
    canary router '' 'coalmine.dev/judge.request-success-rate: threshold gather=2000 max-wait=30m' >app/canary.yaml
    exits 0 "$coalmine" sweep app --runs 50 --rps 20 -o json
    schedule=$(jq '.cells[0].durationSeconds.median' "$out")
    ((schedule > 10 * 60)) || fail "no wait for requests in ${schedule}s"
    exits 0 "$coalmine" sweep app --runs 50 --rps 20
    equals "$(seconds "$(time_after 'a release takes')")" $((schedule + 11 * 60))
    reads ', or 17m at best.'
    exits 0 "$coalmine" tune app --runs 500 --rps 20 --set analysis.threshold=2 -o json
    schedule=$(jq '.settings[0].promotedSeconds' "$out")
    exits 0 "$coalmine" tune app --runs 500 --rps 20 --set analysis.threshold=2
    equals "$(seconds "$(time_after 'a release takes')")" $((schedule + 11 * 60))
}
# With an interval of 2m, the schedule is 12m, and the primary's 610s take six ticks instead of one.
test_sweep_simulates_the_pods_with_its_best_setting() {
    write_folder app router "$slow_pods" 30
    exits 0 "$coalmine" sweep app --runs 50 --rps 1000 --set analysis.interval=2m
    reads 'about 10m for the pods: with 20, a release takes 22m.'
}
test_tune_keeps_its_exit_code_if_the_pods_exceed_the_limit() {
    write_folder app router "$slow_pods" 30
    exits 0 "$coalmine" tune app --runs 500 --rps 1000 --max-duration 10m
    reads 'With its pods, a release exceeds --max-duration.'
    exits 0 "$coalmine" tune app --runs 500 --rps 1000 --max-duration 17m
    does_not_say exceeds
}
test_the_pods_wait_for_no_window_or_approval() {
    write_folder app router "$slow_pods" 30
    canary router '' 'coalmine.dev/window: Mon-Fri 9-17, coalmine.dev/step-lengths: 25=manual' >app/canary.yaml
    exits 0 "$coalmine" explain app
    says 'A healthy release takes 17m if nothing delays it:'
}
test_a_bound_that_the_assumed_service_breaks_does_not_hide_the_pods() {
    write_folder app router "$slow_pods" 30
    sed -i 's/min: 99/min: 99.999/' app/canary.yaml
    exits 0 "$coalmine" explain app
    says 'A healthy release takes 17m if nothing delays it:'
}
test_a_deployment_that_joins_the_files_makes_nothing_slower() {
    write_folder app in-place "$slow_pods" 30
    edit_canary app before 's/threshold: 2/threshold: 3/'
    rm before/deployment.yaml
    exits 0 "$coalmine" diff before app --runs 50 --rps 1000
    says 'A healthy release still takes'
}
test_an_autoscalers_minimum_is_named() {
    write_folder app router "$one_by_one" 60 4
    exits 0 "$coalmine" explain app
    says 'for its 4 pods before autoscaling.'
    exits 0 "$coalmine" sweep app --runs 50
    reads 'The autoscaler can add pods.'
    exits 0 "$coalmine" prove app --mishaps 0 --no-stories
    says "more for 40 pods (the probes' delay)"
    rm app/canary.yaml
    exits 0 "$coalmine" init app --in-place
    grep -qE 'worst case [0-9hms]+ with 4 pods' "$err" || fail "$(cat "$err")"
    grep -qE 'waits for the Deployment to [0-9hms]+ with 4 pods' "$err" || fail "$(cat "$err")"
}
test_the_canary_of_init_takes_as_long_as_init_says() {
    local mode said real
    for mode in '' --in-place; do
        rm -rf app && mkdir app && deployment "$slow_pods" 30 >app/deployment.yaml
        exits 0 "$coalmine" init app $mode
        cp "$out" app/canary.yaml
        says 'for its 20 pods'
        said=$(seconds "$(sed -nE 's/.*usually takes ([0-9hms]+):.*/\1/p' "$err")")
        real=$(ask_operator 30)
        ((said - real <= interval_s && real - said <= interval_s)) || fail "init $mode says ${said}s, but the operator takes ${real}s"
    done
}

test_both_tables_of_diff_have_one_time_to_rollback() {
    write_folder app router 'replicas: 4' 5
    edit_canary app patient 's/threshold: 2/threshold: 20/'
    exits 0 "$coalmine" diff app patient --runs 500 --rps 10 --comply counted-requests --errors 0.1%,2.5%
    grep -qE '^\| First traffic to rollback \| [0-9ms]+ \| \*\*mostly promoted' "$out" || fail "$(cat "$out")"
    grep -qE '^\| 10 \| 2.5% \| bad .* → \*\*mostly promoted' "$out" || fail "$(cat "$out")"
}

# ---- pods that miss the deadline ----

write_tight_folder() { # the folders app and tight
    write_folder app router 'replicas: 2' 90
    edit_canary app tight 's/^spec: {/&progressDeadlineSeconds: 60, /; s/threshold: 2/threshold: 1/'
}
test_diff_refuses_a_deadline_that_only_the_new_side_misses() {
    write_tight_folder
    exits 1 "$coalmine" diff app tight --exit-code --runs 50 --rps 1000
    says '✗ **Worse:** the pods of a healthy release miss the progress deadline.'
    says '| **misses the deadline** |'
    exits 0 "$coalmine" diff tight app --runs 50 --rps 1000
    does_not_say 'pods of a healthy release miss'
    says '| Duration of a healthy release | misses the deadline |'
}
test_diff_doubts_an_edit_if_both_sides_miss_the_deadline() {
    write_tight_folder
    edit_canary tight stricter 's/min: 99/min: 99.5/'
    exits 0 "$coalmine" diff tight stricter --exit-code --runs 50 --rps 1000
    says '? Healthy releases fail, because their pods miss the progress deadline.'
}
test_no_command_promises_a_release_whose_pods_miss_the_deadline() {
    write_tight_folder
    rm -r app && mv tight app
    exits 0 "$coalmine" explain app
    says 'A healthy release fails, because its pods miss the progress deadline.'
    exits 0 "$coalmine" sweep app --runs 50
    reads 'miss the progress deadline'
    exits 1 "$coalmine" tune app --runs 500 --rps 1000 --set analysis.threshold=1,2
    reads 'miss the progress deadline'
    ask_dashboard
    equals "$(jq -c '[.run.canaries[0].phase, .odds, .chances]' "$out")" '["Failed",null,null]'
}

run_cases
