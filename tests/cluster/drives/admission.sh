#!/usr/bin/env bash
# The admission webhook as the chart sets it up. Nothing listens in pods here, so the program runs beside the API server with the chart's
# arguments, and the configuration points to it.
. "$(dirname "$0")/../drive.sh"
k create namespace "$ns" >/dev/null 2>&1
helm template door "$root/charts/coalmine" -n "$ns" -s templates/admission.yaml --set "namespace=$ns" \
    --set admission.enabled=true --set admission.maxWeight=30 >"$dir/chart.yaml" || fail "helm template"
k apply --dry-run=server --validate=strict -f "$dir/chart.yaml" >/dev/null || fail "the API server refuses what the chart renders"
policy() { canary "$1" istio "stepWeight: 10, maxWeight: $2, metrics: [{name: request-success-rate, interval: 1m, thresholdRange: {min: 99}}]"; }
refused() { ! kn "${@:2}" --dry-run=server >"$dir/kubectl.log" 2>&1 && grep -qF "$1" "$dir/kubectl.log"; } # refused TEXT ARGUMENT...
policy older 50 | apply
policy harmful 50 >"$dir/harmful.yaml"

openssl req -x509 -newkey rsa:2048 -nodes -subj /CN=admission -addext subjectAltName=IP:127.0.0.1 -keyout "$dir/tls.key" -out "$dir/tls.crt" 2>/dev/null
sed -n "s|=/tls/|=$dir/|; s|^ *- --|--|p" "$dir/chart.yaml" | mapfile -t args
"$build/coalmine" admission "${args[@]}" --address 127.0.0.1 --port 0 >"$dir/admission.log" 2>&1 &
pids+=($!)
await 60 "it listens" grep -q listening "$dir/admission.log"
{
    sed -n '/^apiVersion: admissionregistration/,/clientConfig:/p' "$dir/chart.yaml"
    echo "    url: https://127.0.0.1:$(awk '{ print $NF }' "$dir/admission.log")/validate"
    echo "    caBundle: $(base64 -w0 "$dir/tls.crt")"
} | apply

await 60 "a Canary over the budget is refused" refused 'a check fails at 40%' apply -f "$dir/harmful.yaml"
policy mild 30 | apply
await 60 "an edit with an error is refused" refused '[CM' patch canary mild --type merge -p '{"spec": {"analysis": {"stepWeight": 0}}}'
await 60 "an annotation over the budget is refused" refused '[max-weight]' annotate canary mild coalmine.dev/watch=5m
ok "errors and harm are refused, with the finding or the story"

kn annotate canary older coalmine.dev/command=abort >/dev/null || fail "an abort"
kn patch canary older --type merge -p '{"spec": {"suspend": true}}' >/dev/null || fail "suspend"
kn delete canary older >/dev/null || fail "a deletion"
k get --raw /metrics >"$dir/metrics"
grep -q '^apiserver_admission_match_condition_exclusions_total.*canaries.coalmine.dev' "$dir/metrics" || fail "the abort was sent to the webhook"
! grep -q '^apiserver_admission_match_condition_evaluation_errors_total' "$dir/metrics" || fail "the condition of the webhook has an error"
ok "a Canary from before the budget can be aborted, suspended and deleted"

stop "${pids[0]}"
apply <"$dir/harmful.yaml"
ok "nothing is blocked while the webhook is down"
kn delete canaries --all >/dev/null
k delete validatingwebhookconfiguration "door-admission.$ns" >/dev/null
