#!/usr/bin/env bash
# What restarts, retries and missing old pods do after a rollback. Each case runs the operator in every mode.
. "$(dirname "$0")/../support/cases.sh"

template() { echo "apply: {apiVersion: apps/v1, kind: Deployment, metadata: {name: podinfo}, spec: {template: $1}}"; }
annotate() { template "{metadata: {annotations: {$1}}}"; }
container() { template "{spec: {containers: [{name: podinfo, envFrom: [{configMapRef: {name: settings}}], $1}]}}"; }
configure() { echo "apply: {apiVersion: v1, kind: ConfigMap, metadata: {name: settings}, data: {flag: $1}}"; }
restart() { annotate "kubectl.kubernetes.io/restartedAt: $1"; }

write_life() { # MODE EXPECTATION ENTRY...
    local provider=kubernetes annotation=
    case $1 in
    router) provider=istio ;;
    pods) annotation='coalmine.dev/weight-by: pods' ;;
    in-place) annotation="coalmine.dev/in-place: 'true'" ;;
    esac
    cat <<END
life: v1
title: after a rollback, $1
rules: ${rules:-all}
canary: {provider: $provider, progressDeadlineSeconds: 300, analysis: {interval: 1m, threshold: 3, stepWeights: [10, 25, 50],
  alerts: [{name: chat, severity: warn, providerRef: {name: chat}}]}}
world: {replicas: 8, startup: 20s}
timeline:
$(printf -- '- {at: %s}\n' "${@:3}")
until: 35m
expect: {$2}
--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo, annotations: {$annotation}}}
--- {apiVersion: flagger.app/v1beta1, kind: AlertProvider, metadata: {name: chat}, spec: {type: slack, channel: c, address: 'http://chat/'}}
--- {apiVersion: v1, kind: ConfigMap, metadata: {name: settings}, data: {flag: first}}
--- $(container "image: 'podinfo:v1'" | cut -d' ' -f2-)
END
    [ "$1" = router ] || echo '--- {apiVersion: v1, kind: Service, metadata: {name: podinfo}, spec: {selector: {app: podinfo}, ports: [{port: 80}]}}'
}

lives() { # EXPECTATION ENTRY...
    local mode
    rm -f ./*.trace
    for mode in ${modes:-router pods in-place}; do
        write_life "$mode" "$@" >"$mode.yaml"
        exits 0 "$coalmine" swarm --trace "$mode.yaml"
        cp "$out" "$mode.trace"
    done
}

# A trace prints consecutive equal messages once, so some lives restart the operator between them.
reports() { # COUNT TEXT: in each of the last lives
    local trace
    for trace in *.trace; do
        equals "$trace $(grep -c "$2" "$trace" || :)" "$trace $1"
    done
}

aborted=('310s, deploy: v2' '490s, command: abort')
held='phase: Failed, inSync: Rejected, promoted: v1, canaryPods: 0, serving: 8'
released='phase: Succeeded, promoted: v2, serving: 8'
# Most invariants know a version by its image and configs, and so cannot follow a release of anything else.
few_rules='[no users on pods that do not exist]'

test_no_known_stamp_releases_an_aborted_version() {
    lives "$held" "${aborted[@]}" "15m, $(restart first)" '16m, restart: true' \
        "17m, $(annotate 'vso.secrets.hashicorp.com/restartedAt: now')" '18m, restart: true' \
        "19m, $(annotate 'reloader.stakater.com/last-reloaded-from: settings')" '20m, restart: true' \
        "23m, $(configure rotated)" "23m, $(container "image: 'podinfo:v2', env: [{name: STAKATER_SETTINGS_CONFIGMAP, value: 5c1f}]")"
    reports 4 'Nothing was restarted.*revert the deploy'
    reports 1 'New revision detected'
}

test_a_deploy_tool_sees_the_rejection_at_once() {
    lives "$held, states: [{at: 912s, inSync: Rejected}]" "${aborted[@]}" "910s, $(configure rotated)" "910s, $(restart now)"
    modes=in-place lives "$held, rollout: failed, states: [{at: 902s, rollout: failed}]" "${aborted[@]}" "15m, $(restart now)"
}

test_a_stamped_version_stays_off_if_it_is_restarted_during_its_rollback() {
    lives "$held" "310s, $(restart first)" "${aborted[@]}" "492s, $(restart second)"
    reports 1 'Nothing was restarted'
}

test_a_restart_without_an_operator_releases_nothing() {
    lives "$held" "310s, $(restart first)" "${aborted[@]}" '14m, away: 2m' "15m, $(restart second)"
}

test_the_image_of_an_init_container_counts() {
    rules=$few_rules lives "$held" "310s, $(template "{spec: {initContainers: [{name: migrate, image: 'migrate:2'}]}}")" '490s, command: abort' "15m, $(restart now)"
}

test_promote_still_needs_a_retry() {
    lives "$held, event: run coalmine retry" "${aborted[@]}" "15m, $(restart now)" '904s, command: promote'
}

test_retry_releases_the_restarted_version_in_one_analysis() {
    lives "$released" "${aborted[@]}" "15m, $(restart now)" '17m, command: retry'
    reports 2 'New revision detected'
}

test_a_revert_and_a_restart_bring_a_rotated_config_to_the_old_version() {
    rules=$few_rules lives 'phase: Succeeded, promoted: v1, serving: 8, config: {flag: rotated}, states: [{at: 1025s, serving: {above: 7}}]' "${aborted[@]}" \
        "15m, $(configure rotated)" "15m, $(restart first)" '17m, deploy: v1' "17m, $(restart second)"
}

test_a_checksum_is_a_deploy() {
    rules=$few_rules lives "$released, config: {flag: fixed}" "310s, $(configure bad)" "310s, $(annotate 'checksum/config: b')" "${aborted[@]}" \
        "15m, $(configure fixed)" "15m, $(annotate 'checksum/config: c')"
}

test_the_aborted_version_can_be_deployed_again_after_a_revert() {
    lives "$released" "${aborted[@]}" '12m, deploy: v1' '15m, deploy: v2' "15m, $(restart now)"
}

test_a_restart_with_the_serving_image_is_a_deploy() {
    rules=$few_rules lives 'phase: Succeeded' "310s, $(restart first)" '490s, command: abort' "15m, $(restart second)"
}

test_a_restart_after_failed_checks_is_a_deploy() {
    rules=$few_rules lives "$released, states: [{at: 19m, phase: Failed}]" '310s, deploy: v2' '430s, pods: {canary: down}' '19m, pods: {canary: up}' "20m, $(restart now)"
}

test_retry_is_refused_after_a_revert() {
    lives 'phase: Failed, inSync: Reverted, promoted: v1' "${aborted[@]}" '910s, deploy: v1' '910s, command: retry' '20m, command: retry'
    reports 2 'Did not retry.*no longer has the failed version'
    reports 1 'New revision detected'
}

test_the_simulator_refuses_the_same_retries() {
    local annotation
    for annotation in '' 'coalmine.dev/weight-by: pods' "coalmine.dev/in-place: 'true'"; do
        cat >scenario.yaml <<END
title: retry after a revert
canary: {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: web, annotations: {$annotation}}, spec: {provider: kubernetes, service: {port: 80},
  targetRef: {apiVersion: apps/v1, kind: Deployment, name: web}, analysis: {interval: 1m, threshold: 3, stepWeights: [10, 25, 50]}}}
timeline:
$(printf -- '- {at: %s}\n' "${aborted[@]}" '910s, deploy: v1' '910s, command: retry' '20m, command: retry')
until: 35m
END
        exits 0 "$coalmine" simulate scenario.yaml
        equals "$(grep -c 'Did not retry' "$out")" 2
        does_not_say Retrying
    done
}

test_a_failed_config_is_retried_until_it_is_reverted() {
    modes='router pods' lives 'phase: Failed, inSync: Reverted' "310s, $(configure bad)" '490s, command: abort' \
        '12m, command: retry' '14m, command: abort' "1210s, $(configure first)" '1211s, command: retry'
    reports 1 'Retrying the failed revision'
    reports 1 'Did not retry'
}

test_a_retry_that_is_refused_for_a_newer_version_ends_no_pause() {
    lives 'phase: Failed, promoted: v1, event: no longer has the failed version' "${aborted[@]}" \
        '12m, command: pause' '13m, deploy: v3' '14m, command: retry'
}

test_old_pods_that_do_not_return_are_reported_once_at_the_deadline() {
    lives 'phase: Failed, alerts: 2, alert: only 4 of 8 pods ready, states: [{at: 13m, alerts: 1}, {at: 17m, alerts: 2}]' \
        '310s, deploy: v2' '500s, pods: {primary: 4}' '501s, command: abort' '12m, restart: true' '13m, deploy: v1' '20m, restart: true'
    reports 1 'The old version .* only 4 of 8 pods ready'
}

test_old_pods_that_return_in_time_are_not_reported_even_if_they_fail_later() {
    lives 'phase: Failed, alerts: 1' '310s, deploy: v2' '500s, pods: {primary: 4}' '501s, command: abort' \
        '11m, pods: {primary: up}' '20m, pods: {primary: 4}'
}

test_an_abort_in_place_names_the_pods_that_served() {
    modes=in-place lives 'event: four of eight' '310s, deploy: v2' '500s, command: abort'
}

run_cases
