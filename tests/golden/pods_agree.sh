#!/usr/bin/env bash
# A scenario ends as the operator does. Each seed makes a Deployment and a Canary. A healthy, a failing and a never-ready
# version then run as a scenario, and with the operator in the simulated cluster.
# SEEDS='7 8' picks seeds, and KEEP=FOLDER keeps their files.
# shellcheck source=tests/support/cases.sh
. "$(dirname "$0")/../support/cases.sh"

seed_count=140
deploy_s=1800
modes=(router pods in-place)
declare pods is_autoscaled delay min_ready own_deadline deadline interval weights ready_threshold is_worker is_declared # see draw

pick() { # VARIABLE VALUE...: draw one of the values
    state=$(((state * 1103515245 + 12345) % 2147483648))
    local values=("${@:2}")
    printf -v "$1" %s "${values[(state >> 12) % ${#values[@]}]}"
}

draw() { # SEED
    state=$(($1 * 2654435761 % 2147483648))
    mode=${modes[$1 % 3]}
    pick pods 1 2 3 4 6 10 20
    pick is_autoscaled 0 0 0 1
    pick delay 0 0 5 15 30 60 150
    pick min_ready 0 0 5 30
    pick strategy default default 1/0 0/1 10%/0 25%/25% 50%/0 2/1 0/25% 100%/0 Recreate
    pick own_deadline 600 600 600 120 1800
    pick deadline 600 600 600 60 120 1800
    pick interval 60 60 30
    pick weights '10, 30, 50' '20, 40' '5, 25, 50, 75'
    pick ready_threshold 100 100 100 75
    pick is_worker 0 0 0 0 1
    pick is_declared 0 0 1 # the Canary has the number of pods, as after the hand-over
    [ "$mode" = pods ] || is_worker=0
    [ "$mode" != in-place ] && [ "$is_autoscaled" = 0 ] || is_declared=0
    [ "$mode/$strategy" != in-place/Recreate ] || strategy=default
    startup_ms=$(((delay + 7) * 1000 + 300)) # no pod is ready exactly at a tick
}

manifests() {
    local size="replicas: $pods," scaler='' provider=kubernetes note='coalmine.dev/weight-by: pods' update=''
    [ "$is_autoscaled" = 0 ] || size='' scaler='autoscalerRef: {apiVersion: autoscaling/v2, kind: HorizontalPodAutoscaler, name: web},'
    local service='service: {port: 80, targetPort: http},'
    [ "$is_worker" = 0 ] || service=''
    case $mode in
    router) provider=istio note='' ;;
    in-place) note='coalmine.dev/in-place: "true"' ;;
    esac
    local declared=''
    [ "$is_declared" = 0 ] || size='' declared="coalmine.dev/replicas: \"$pods\", "
    case $strategy in
    Recreate) update='strategy: {type: Recreate},' ;;
    */*) update="strategy: {rollingUpdate: {maxSurge: ${strategy%/*}, maxUnavailable: ${strategy#*/}}}," ;;
    esac
    cat <<YAML
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: web, namespace: test}
spec: {$size $update minReadySeconds: $min_ready, progressDeadlineSeconds: $own_deadline, selector: {matchLabels: {app: web}},
  template: {metadata: {labels: {app: web}}, spec: {containers: [{name: web, image: "web:v1", resources: {requests: {cpu: 100m}},
    ports: [{name: http, containerPort: 8080}], readinessProbe: {httpGet: {path: /ready, port: http}, initialDelaySeconds: $delay}}]}}}
---
apiVersion: flagger.app/v1beta1
kind: Canary
metadata: {name: web, namespace: test, annotations: {$declared${note:+$note, coalmine.dev/series: http_requests_total status=code}}}
spec: {provider: $provider, targetRef: {apiVersion: apps/v1, kind: Deployment, name: web}, $scaler progressDeadlineSeconds: $deadline,
  $service analysis: {interval: ${interval}s, threshold: 3, stepWeights: [$weights], canaryReadyThreshold: $ready_threshold,
    primaryReadyThreshold: $ready_threshold, metrics: [{name: request-success-rate, interval: 1m, thresholdRange: {min: 99}}]}}
YAML
    [ "$is_worker" = 1 ] || cat <<YAML
---
apiVersion: v1
kind: Service
metadata: {name: web, namespace: test}
spec: {selector: {app: web}, ports: [{name: http, port: 80, targetPort: http}]}
YAML
    [ "$is_autoscaled" = 0 ] || cat <<YAML
---
apiVersion: autoscaling/v2
kind: HorizontalPodAutoscaler
metadata: {name: web, namespace: test}
spec: {scaleTargetRef: {apiVersion: apps/v1, kind: Deployment, name: web}, minReplicas: $pods, maxReplicas: $((3 * pods)),
  metrics: [{type: Resource, resource: {name: cpu, target: {type: Utilization, averageUtilization: 70}}}]}
YAML
}

write_files() { # FOLDER VERSION
    local rate=100 never='' broken='' early=20 # the deploy falls between two ticks; in place, it begins one
    [ "$2" != failing ] || rate=95
    [ "$2" != never-ready ] || never=', revisions: {v2: {startup: never}}' broken=', broken: v2'
    [ "$mode" != in-place ] || early=0
    printf '%s\n' 'canary: app.yaml' "metrics: {request-success-rate: $rate}" "world: {startup: ${startup_ms}ms$never}" >"$1/$2.yaml"
    printf '%s\n' 'life: v1' "metrics: {request-success-rate: {versions: {v2: $rate, default: 100}}}" "world: {startup: ${startup_ms}ms$broken}" \
        'until: 3h' "timeline: [{at: $((deploy_s - early))s, deploy: v2}]" "$(<"$1/app.yaml")" >"$1/$2-life.yaml"
}

seconds() { # VARIABLE DURATION
    [[ $2 =~ ^(([0-9]+)h)?(([0-9]+)m)?(([0-9]+)(\.[0-9]+)?s)?([0-9]+ms)?$ ]] || fail "no duration: $2"
    printf -v "$1" %d $((${BASH_REMATCH[2]:-0} * 3600 + ${BASH_REMATCH[4]:-0} * 60 + ${BASH_REMATCH[6]:-0}))
}

simulate() { # FILE: sets phase, share, and end in seconds since the release began
    local began
    "$coalmine" simulate "$1" >"$out" 2>&1 || true
    # The first rollout of a life's Deployment also has a bar, so a life's share is read from the lines after the deploy.
    read -r phase began end share < <(awk '
        /New revision/ && !began { began = $1 }
        began && $3 ~ /^[0-9]+%$/ && $3 + 0 > bar { bar = $3 + 0 }
        /max canary traffic/ {
            sub(/;$/, "", $5)
            match($0, /[0-9]+%/)
            print $3, began, $5, is_life ? bar + 0 : substr($0, RSTART, RLENGTH - 1)
        }' is_life="$([[ $1 != *-life.yaml ]] || echo 1)" "$out") || fail "$1 has no verdict:"$'\n'"$(cat "$out")"
    seconds began "$began"
    seconds end "$end"
    end=$((end - began))
}

# Set how many seconds later than the scenario the operator may end.
allow_for() { # VERSION
    later=$interval
    if [ "$mode" != in-place ] && [ "$our_phase" = Failed ]; then
        later=$((later + 5)) # the proxies drain
        [ "$mode/$1/$is_autoscaled" != pods/failing/0 ] || later=$((later + 60)) # the rollback waits for the primary's pods
    fi
    if [ "$mode/$1/$is_autoscaled" = pods/healthy/0 ] && [[ $strategy = 0/* || $((startup_ms + min_ready * 1000)) -gt ${interval}000 ]]; then
        later=$((later + interval)) # the last tick waits for Kubernetes to observe the primary's size
    fi
    # The scenario assumes that the deploy writes `replicas`, which starts the Deployment's deadline. The life's deploy does not.
    if [ "$mode" != in-place ] && [ "$1/$is_autoscaled/$is_declared" = never-ready/0/0 ] && ((deadline > 600 && deadline > own_deadline)); then
        later=$((later + deadline - 600))
    fi
}

compare() { # SEED VERSION: print a line if the two differ
    local folder=${KEEP-.}/$1 our_phase our_share our_end later
    mkdir -p "$folder"
    manifests >"$folder/app.yaml"
    write_files "$folder" "$2"
    simulate "$folder/$2.yaml"
    our_phase=$phase our_share=$share our_end=$end
    simulate "$folder/$2-life.yaml"
    allow_for "$2"
    [ "$phase" = "$our_phase" ] && { [ "$2" = healthy ] || [ "$share" = "$our_share" ]; } &&
        ((end - our_end <= later && our_end - end <= interval)) && return
    echo "seed $1, $2 ($mode, $pods pods, autoscaled $is_autoscaled, declared $is_declared, worker $is_worker, $strategy, start ${startup_ms}ms + ${min_ready}s," \
        "deadlines $deadline/$own_deadline, interval $interval, ready $ready_threshold):" \
        "scenario $our_phase at ${our_end}s, $our_share%; operator $phase at ${end}s, $share%"
}

test_a_scenario_ends_as_the_operator_does() {
    local seed version
    for seed in ${SEEDS-$(seq $((1 + ${SAMPLE_OFFSET:-0} % ${SAMPLE_STEP:-1})) "${SAMPLE_STEP:-1}" $seed_count)}; do
        draw "$seed"
        for version in healthy failing never-ready; do
            compare "$seed" "$version"
        done
    done >differences
    [ ! -s differences ] || fail "$(cat differences)"
}

[ "${SAMPLE_STEP:-1}" = 1 ] || echo "left out: $((SAMPLE_STEP - 1)) of $SAMPLE_STEP seeds"
run_cases
