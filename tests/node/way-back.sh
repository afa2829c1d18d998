# shellcheck shell=bash
# shellcheck disable=SC2034,SC2154,SC2317 # variables of `play`, which also calls the functions
# The steps of somebody whose production is broken. Their times go to the file `measured`.

deploy() { # VERSION: it does not wait for the operator
    states_before=$(wc -l <"$out/states") deployed_ms=$(date +%s%3N)
    k set env "deploy/$name" VERSION="$1"
}
has_reached() { tail -n "+$((states_before + 1))" "$out/states" | grep -q "^$1"; } # PHASE
ends_with() { # VERSION
    local by_helm='' # kubectl has deployed it, so no Helm waits for the verdict
    until_seen "the promotion" has_reached Promoting && ends Succeeded && serving=$1 && rests "$at_rest" "$1"
}
was_not_analysed() {
    ! tail -n "+$((states_before + 1))" "$out/states" | grep -q '^Progressing [0-9]* [1-9]' || { wrong="it took a step"; return 1; }
}
has_succeeded_once() {
    [ "$(tail -n "+$((states_before + 1))" "$out/states" | cut -d' ' -f1 | uniq | grep -c Succeeded)" = 1 ] ||
        { wrong="the version that had to go has succeeded first"; return 1; }
}
tell_time() { # STEP VERSION: when the last user got the version that had to go
    awk -v from="$deployed_ms" -v gone="$2" -v what="$ns $play $1" '$3 == "shop" && $4 == gone && $1 > last { last = $1 }
        END { printf "    %s: nobody gets %s after %.0f s\n", what, gone, (last > from ? last - from : 0) / 1000 }' "$out/requests" >>"$out/measured"
}

step_promote() {
    deploy urgent && "$BUILD/coalmine" promote "$ns/$name" --reason test && ends_with urgent && was_not_analysed && tell_time promote first
}
step_revert() { deploy first && ends_with first && was_not_analysed && tell_time revert urgent; }
# The promotion is reverted while the primary starts its first new pods. That version must never succeed.
step_turn-back() {
    deploy regretted && until_seen "the promotion" has_reached Promoting && sleep 3 && deploy "$serving" &&
        until_seen "the turn" has_begun && ends_with "$serving" && tell_time turn-back regretted && has_succeeded_once
}
# A promoted fix has not helped, and the next one comes during its promotion. The first must never succeed.
step_second-fix() {
    deploy useless && "$BUILD/coalmine" promote "$ns/$name" --reason test && until_seen "the promotion" has_reached Promoting &&
        deploy helpful && "$BUILD/coalmine" promote "$ns/$name" --reason test && until_seen "its release" has_begun &&
        ends_with helpful && tell_time second-fix useless && has_succeeded_once
}
