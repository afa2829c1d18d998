# shellcheck shell=bash
# shellcheck disable=SC2034,SC2154,SC2317 # variables of `play`, which also calls the functions
# The ways and steps of releases without a mesh or gateway. Figures go to the file `measured`.

# ---- The ways. kube-proxy routes connections, so each request gets a new one.
way_pods() {
    provider=kubernetes url=http://$(k get service "$name" -o 'jsonpath={.spec.clusterIP}')/ fresh=fresh
    annotations='coalmine.dev/weight-by: pods' weights='5 25 50' steps='stepWeights: [5, 25, 50]'
}
way_manual() {
    way_pods
    annotations+=', coalmine.dev/step-lengths: 25=manual' steps='stepWeights: [25, 50]'
}
way_warm-up() {
    way_pods
    annotations+=', coalmine.dev/warm-up: "30s, request-success-rate"' steps='stepWeights: [25, 50]'
}
step_cold() {
    push cold && ends Succeeded && serving=cold && rests "$at_rest" cold || return
    k get events --field-selector "involvedObject.name=$name" | grep -q 'warming up' || { wrong="no check was excused"; return 1; }
}
way_switch() {
    way_service
    annotations='coalmine.dev/weight-by: pods, coalmine.dev/watch: 1m'
}
way_worker() { provider=kubernetes annotations='coalmine.dev/weight-by: pods' weights='25 50' steps='stepWeights: [25, 50]'; }
# The Canary that `init` writes with a smoke test, as in docs/guides/webhooks.md.
way_init() {
    way_pods
    "$BUILD/coalmine" init "$out/app.yaml" --load-tester http://loadtester.test/ 2>"$out/log" >"$out/canary.yaml"
    grep -q pre-rollout "$out/canary.yaml" && "$BUILD/coalmine" check "$out/canary.yaml" "$out/app.yaml" >"$out/log" 2>&1
}

# ---- Shares
weight_is() { [ "$(tail -n 1 "$out/states" | cut -d' ' -f1,3)" = "Progressing $1" ]; }
# From when to when the status had this weight, in ms.
time_at() { # WEIGHT
    tail -n "+$((states_before + 1))" "$out/states" |
        awk -v weight="$1" '{ at = $1 == "Progressing" && $3 == weight } at && !from { from = $NF } from && !at { print from, $NF; exit }'
}
# Prints the percentage of requests that this version answered, and how many requests there were.
share_of() { # VERSION FILE FROM TO
    awk -v version="$1" -v from="$3" -v to="$4" '$1 >= from && $1 < to { all++; its += $4 == version }
        END { printf "%.1f %d\n", all ? 100 * its / all : 0, all }' "$2"
}
# The tolerance is four standard deviations of a fair draw. The first ten and the last five seconds of a step do not count, because
# the pods and the status do not change in the same moment.
has_its_share() { # VERSION WEIGHT
    local from to share count tolerance file
    read -r from to < <(time_at "$2") || { wrong="the status never had weight $2"; return 1; }
    read -r share count < <(share_of "$1" "$out/requests" $((from + 10000)) $((to - 5000)))
    [ "$count" -ge 400 ] || { wrong="only $count requests came at weight $2"; return 1; }
    tolerance=$(awk -v w="$2" -v n="$count" 'BEGIN { printf "%.1f", 4 * sqrt(w * (100 - w) / n) }')
    {
        printf '    weight %s: %s %% of %s, where %s ± %s is right' "$2" "$share" "$count" "$2" "$tolerance"
        for file in "$out"/kept-*; do
            [ ! -e "$file" ] || printf '; connections %s: %s %%' "${file##*/}" "$(share_of "$1" "$file" $((from + 10000)) $((to - 5000)) | cut -d' ' -f1)"
        done
        echo
    } >>"$out/measured"
    awk -v off="$share" -v w="$2" -v most="$tolerance" 'BEGIN { exit (off - w) ^ 2 > most ^ 2 }' || { wrong="weight $2 got $share %"; return 1; }
}
# A good release, beside 400 clients that renew their connection every minute and 400 that never do.
step_shares() {
    local clients=() weight status=0
    if [ -n "$url" ]; then
        shop clients "$url" 400 1m >"$out/kept-for-1m" &
        clients+=($!)
        shop clients "$url" 400 0 >"$out/kept-open" &
        clients+=($!)
    fi
    step_good || status=1
    [ -z "$url" ] || kill "${clients[@]}"
    [ $status = 0 ] || return
    for weight in $weights; do has_its_share good "$weight" || status=1; done
    return $status
}

# ---- The switch
primary_pods() { k get pods -l "app=$name-primary" -o 'jsonpath={range .items[*]}{.metadata.name}{.metadata.deletionTimestamp} {end}'; }
# All users change sides within a second of the first one: there is one move to this version, and with `back` one from it.
moved_at_once() { # VERSION [back]
    local mixed
    mixed=$(awk '$3 == "shop"' "$out/requests" | sort -n | awk -v version="$1" -v wanted="${2:+1}" '
        { new = $4 == version }
        new != was { if ($1 - began > 1000) { moves++; began = $1 } was = new }
        END { if (moves != 1 + wanted) print moves + 0 }')
    [ -z "$mixed" ] || { wrong="users changed sides $mixed times"; return 1; }
}
step_switch() {
    local old
    old=$(primary_pods)
    push switched && until_seen "the switch" all_get switched || return
    [ "$(primary_pods)" = "$old" ] || { wrong="the old pods did not stand at the switch"; return 1; }
    ends Succeeded && serving=switched && rests "$name-primary" switched && moved_at_once switched
}
# This version passes the load test, and fails half of its users.
step_relapse() {
    local old
    old=$(primary_pods)
    push relapsing 50 0 -canary && ends Failed && rests "$name-primary" "$serving" && moved_at_once relapsing back || return
    [ "$(primary_pods)" = "$old" ] || { wrong="users did not return to the old pods"; return 1; }
}

# ---- People and tests
step_manual() {
    push approved && until_seen "the manual step" weight_is 25 || return
    sleep 25
    "$BUILD/coalmine" pause "$ns/$name" && "$BUILD/coalmine" resume "$ns/$name" || return
    sleep 25
    "$BUILD/coalmine" status "$ns/$name"
    weight_is 25 || { wrong="it did not wait for the approval"; return 1; }
    "$BUILD/coalmine" approve "$ns/$name" && ends Succeeded && serving=approved && rests "$name-primary" approved
}
step_smoke() {
    step_bad && "$BUILD/coalmine" why "$ns/$name" | tee "$out/why" || return
    grep -q smoke-test "$out/why" || { wrong="why does not name the test"; return 1; }
    ! grep -q ' shop bad$' "$out/requests" || { wrong="users reached the version that fails its test"; return 1; }
}
