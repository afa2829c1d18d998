#!/usr/bin/env bash
# shellcheck disable=SC2016 # the backticks are in init's text
# coalmine init without --name, for the Deployments of a whole chart or folder.
# shellcheck source=tests/support/cases.sh
. "$(dirname "$0")/../support/cases.sh"
# shellcheck source=tests/support/page.sh
. "$root/tests/support/page.sh"
# shellcheck source=tests/support/shop_services.sh
. "$root/tests/support/shop_services.sh"
# shellcheck source=tests/support/until.sh
. "$root/tests/support/until.sh"

three() { service web 4 && service cart 2 && service pay 10; }
times_said() { grep -cF -- "$1" "$err"; }

test_each_canary_is_the_one_that_its_name_gives() {
    local template mode name
    for template in '' yes; do
        three >app.yaml
        for mode in '' --in-place; do
            for name in web cart pay; do
                [ $name = web ] || echo ---
                "$coalmine" init $mode --name $name app.yaml 2>/dev/null
            done >expected
            exits 0 "$coalmine" init $mode app.yaml
            diff expected "$out"
        done
    done
}
test_the_summary_has_a_row_for_each_service_and_each_note_once() {
    { service web 4 && service cart 2 && service pay 10 | sed 's/pay:1/pay:latest/'; } >app.yaml
    exits 0 "$coalmine" init --in-place app.yaml
    says 'Wrote 3 Canaries: in-place mode.'
    equals "$(grep -E '^  (web|cart|pay) ' "$err" | cut -c-29 | tr -s ' ' | paste -sd'|')" \
        ' web 25% and 50% | cart 50% | pay 10%, 30% and 50% '
    equals "$(times_said '  ! add `lifecycle') $(times_said 'has no metric') $(times_said 'Raise the timeout')" '1 1 1'
    says '  ! pay: give each build its own tag'
    does_not_say coalmine.dev/group
}
test_a_note_about_each_image_or_service_stands_once() {
    three | sed 's/:1"/:latest"/; s/^spec: {selector: {app/spec: {type: NodePort, selector: {app/' >app.yaml
    exits 0 "$coalmine" init --in-place app.yaml
    equals "$(times_said 'its own tag') $(times_said CM764)" '1 1'
    exits 0 "$coalmine" init app.yaml
    equals "$(times_said 'Keep Service')" 1
}
test_the_timeout_is_that_of_the_longest_release() {
    timeout_of() { "$coalmine" init --in-place "$@" app.yaml 2>&1 | sed -n 's/.*Raise the timeout.* to //p'; }
    { service web 4 && service cart 4 '' 'minReadySeconds: 300' && service pay 4; } >app.yaml
    [ "$(timeout_of --name cart)" != "$(timeout_of --name web)" ]
    equals "$(timeout_of)" "$(timeout_of --name cart)"
}
test_one_set_of_steps_hands_all_services_over() {
    three >app.yaml
    exits 0 "$coalmine" init app.yaml
    equals "$(times_said 'Next, in this order') $(times_said '`replicas` of Deployment') $(times_said '       Service ')" '1 3 3'
    says 'kubectl -n shop wait canary/web canary/cart canary/pay --for'
}
test_namesakes_are_told_apart_and_awaited_in_their_namespaces() {
    { service web 4 && service web 4 | sed 's/namespace: shop/namespace: blog/'; } >app.yaml
    exits 0 "$coalmine" init app.yaml
    equals "$(times_said '  shop/web  ') $(times_said '  blog/web  ')" '1 1'
    says 'kubectl -n shop wait canary/web --for'
    says 'kubectl -n blog wait canary/web --for'
    exits 2 "$coalmine" init --name web app.yaml
    says 'name one of: shop/web, blog/web'
}
test_each_deploy_tool_gets_its_own_steps() {
    { service web 4 && labels='argocd.argoproj.io/instance: shop' service cart 2; } >app.yaml
    exits 0 "$coalmine" init app.yaml
    equals "$(grep -A1 '^For ' "$err" | cut -c-18 | grep -v '^--' | paste -sd'|')" 'For web:|Next, in this orde|For cart:|Argo CD deploys it'
    does_not_say 'Service cart'
}
test_databases_are_left_out_and_named() {
    local mode
    { service web 4 && service cache 1 6379 && service db 1 '' 'strategy: {type: Recreate}'; } >app.yaml
    for mode in '' --in-place; do
        exits 0 "$coalmine" init $mode app.yaml
        equals "$(targets "$out")" web
        says '! cache: its port is not for HTTP or gRPC'
        says '! db: its strategy is Recreate'
    done
    exits 0 "$coalmine" init --name cache app.yaml
}
test_a_broker_with_a_console_is_left_out() {
    with_ports() { service "$1" 2 | sed "s/ports: \[{port: 8080}/ports: [{name: http, port: 8080}, $2/"; }
    { with_ports web '{name: metrics, port: 9092}' && with_ports queue '{name: amqp, port: 5672}'; } >app.yaml
    exits 0 "$coalmine" init --in-place app.yaml
    equals "$(targets "$out")" web
    says '! queue: its port is not for HTTP or gRPC'
}
test_a_canary_with_a_warning_stays_out_of_the_stream() {
    { service web 4 && service cart 2 '' 'paused: true'; } >app.yaml
    exits 0 "$coalmine" init app.yaml
    equals "$(targets "$out")" web
    says '! cart: warning: remove `paused`'
    { service web 4 '' 'paused: true' && service cart 2 '' 'paused: true'; } >app.yaml
    exits 1 "$coalmine" init app.yaml
    says '! web, cart: warning: remove `paused`'
    [ ! -s "$out" ]
}
test_a_second_run_writes_only_the_missing_canaries() {
    mkdir deploy
    three >deploy/app.yaml
    "$coalmine" init deploy >canaries.yaml 2>/dev/null
    mv canaries.yaml deploy
    exits 3 "$coalmine" init deploy
    says '! web, cart, pay: it has a Canary'
    service mail 2 >deploy/mail.yaml
    exits 1 "$coalmine" init deploy
    equals "$(targets "$out")" mail
    says 'The output lacks the Canaries that you have'
}
test_the_refit_of_the_manual_loses_no_canary_after_a_deployment_is_added() {
    from_folder() { "$coalmine" init deploy/ >canary.new && mv canary.new "$file"; }
    from_pipe() { awk 'FNR == 1 { print "---" } 1' deploy/* | "$coalmine" init - >canary.new && mv canary.new "$file"; }
    for file in deploy/canary.yaml deploy/web-canary.yaml deploy/canaries.yaml; do
        for refit in from_folder from_pipe; do
            rm -rf deploy && mkdir deploy
            service web 4 >deploy/web.yaml
            exits 0 $refit
            service cart 2 >deploy/cart.yaml
            exits 1 $refit
            says 'does not replace their file'
            equals "$(targets "$file"), $(targets canary.new)" 'web, cart'
        done
    done
}
test_the_guide_for_kustomize_keeps_its_canaries_after_a_deployment_is_added() {
    page_commands "$root/docs/guides/many-services.md" 'With Kustomize' | sed '/^cat /,$d' >step
    follow() { PATH=$(dirname "$coalmine"):$PATH bash step; }
    mkdir deploy
    { service web 4 && service cart 2; } >deploy/app.yaml
    exits 0 follow
    service pay 2 >deploy/pay.yaml
    exits 0 follow
    equals "$(targets deploy/canaries.yaml)" 'web cart pay'
}
test_a_name_refits_one_canary_of_the_file_and_keeps_the_others() {
    three >app.yaml
    "$coalmine" init app.yaml >canaries.yaml 2>/dev/null
    exits 0 "$coalmine" init --name cart app.yaml canaries.yaml
    diff canaries.yaml "$out"
}
test_a_chart_labels_its_canaries_and_says_how_to_get_one_verdict() {
    local template=yes labels='app.kubernetes.io/instance: shop' label="app.kubernetes.io/instance: '{{ .Release.Name }}'"
    { service web 4 && service cart 4 '' 'minReadySeconds: 300'; } >rendered.yaml
    exits 0 "$coalmine" init --in-place rendered.yaml
    equals "$(grep -cF "    $label" "$out") $(grep -c coalmine.dev/group "$out")" '2 0'
    says 'Add the Canaries to templates/canaries.yaml'
    says "\`coalmine.dev/group: '{{ .Release.Name }}'\`; cart would then hold the others for "
    # A refit reads the rendered label, and must not freeze it.
    "$coalmine" init --in-place --name web rendered.yaml 2>/dev/null | sed "s/'{{ .Release.Name\(space\)\?.}}'/shop/" >canary.yaml
    exits 0 "$coalmine" init --name web rendered.yaml canary.yaml
    says "$label"
}
test_a_namespace_of_a_cluster_gets_its_canaries() {
    { echo '{apiVersion: v1, kind: Namespace, metadata: {name: shop}}' && three; } >app.yaml
    "$coalmine" cluster --port 0 --write-kubeconfig kube.yaml --apply "$root/crds" --apply app.yaml >url 2>&1 &
    cluster=$!
    trap 'kill $cluster' EXIT
    until_true grep -q http:// url && until_true test -s kube.yaml
    exits 0 "$coalmine" init --kubeconfig kube.yaml -n shop
    equals "$(targets "$out")" 'cart pay web'
}
run_cases
