# shellcheck shell=bash
# shellcheck disable=SC2034,SC2154,SC2317 # variables of `play`, which also calls the functions
# The steps of a service with little traffic, which is judged by the Canary that `init` writes for it.

manifests() { if [ -n "$by_helm" ]; then helm template "$name" "$out/chart" -n "$ns"; else cat "$out/app.yaml"; fi; }
step_init() {
    sleep 180
    manifests | "$BUILD/coalmine" init - -n "$ns" --prometheus "$PROMETHEUS" ${by_helm:+--in-place} >"$out/written.yaml"
    [ $? -le 1 ] || return # 1 is a warning
    mv "$out/written.yaml" "$out/canary.yaml"
    grep -q 'coalmine.dev/series:' "$out/canary.yaml" || { wrong="the Canary does not name its series"; return 1; }
}
step_rare-errors() {
    push tenth 10 && ends Failed && rests "$at_rest" "$serving" || return
    "$BUILD/coalmine" why "$ns/$name" | tee "$out/why"
    grep -qE 'success-rate was (between )?[0-9]' "$out/why" || { wrong="why does not name a success rate"; return 1; }
}
step_refusing() {
    push refusing && ends Failed && rests "$at_rest" "$serving" || return
    "$BUILD/coalmine" why "$ns/$name" | tee "$out/why"
    grep -q 'request-4xx-rate was 100%' "$out/why" || { wrong="why does not name the share of 4xx"; return 1; }
}
