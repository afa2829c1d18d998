#!/usr/bin/env bash
# Provider nginx behind the real Traefik, which takes a canary Ingress for a second route. Between releases there is none, so a password
# that the team adds to its own Ingress protects every request, even while the Canary is suspended.
# shellcheck source=tests/cluster/drive.sh
. "$(dirname "$0")/../drive.sh"
# shellcheck source=tests/cluster/proxies.sh
. "$cluster/proxies.sh"
rights idle-ingress --set 'providers={nginx}'
operator operator

middlewares=traefik.ingress.kubernetes.io/router.middlewares
ingress() { # NAME SERVICE [MORE METADATA]
    cat <<I
---
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata: {name: $1${3:+, $3}}
spec:
  ingressClassName: traefik
  rules: [{host: web.example.com, http: {paths: [{path: /, pathType: Prefix, backend: {service: {name: $2, port: {number: 80}}}}]}}]
I
}
{
    cat <<G
apiVersion: networking.k8s.io/v1
kind: IngressClass
metadata: {name: traefik}
spec: {controller: traefik.io/ingress-controller}
---
apiVersion: v1
kind: Secret
metadata: {name: users}
stringData: {users: "alice:{SHA}$(printf secret | openssl sha1 -binary | base64)"}
---
apiVersion: traefik.io/v1alpha1
kind: Middleware
metadata: {name: login}
spec: {basicAuth: {secret: users}}
G
    deployment web app:1
    ingress web web
    canary web nginx 'stepWeights: [30]' 'ingressRef: {apiVersion: networking.k8s.io/v1, kind: Ingress, name: web}'
} | apply
kn annotate canary web coalmine.dev/step-lengths=30=manual >/dev/null
phase_of 300 web Initialized
start_traefik "$ns" --providers.kubernetesingress --providers.kubernetesingress.namespaces="$ns"

codes() { curl -s --noproxy '*' -m 5 -H 'Host: web.example.com' "${@:2}" -o /dev/null -w '%{http_code}\n' "http://$for_traefik/?[1-$1]" | sort -u; }
protected() { is 401 codes 50 && is 200 codes 50 -u alice:secret; }
canary_ingress() { kn get --ignore-not-found -o name ingress/web-canary; }
suspend() { kn patch canary web --type merge -p "{\"spec\": {\"suspend\": $1}}" >/dev/null; }
steer() { "$build/coalmine" "$1" --kubeconfig "$config" -n "$ns" web; }

await 120 "the application answers" is 200 codes 50
want "the canary Ingress after the installation" "" canary_ingress
suspend true
kn annotate ingress web "$middlewares=$ns-login@kubernetescrd" >/dev/null
await 60 "every request needs the password" protected
ok "a password that is added while the Canary is suspended protects every request"

# ---- Older operators left an idle canary Ingress. Traefik picks one of two equal routes by chance, so this one gets a priority.
stop "$operator"
ingress web-canary web-primary "ownerReferences: [{apiVersion: flagger.app/v1beta1, kind: Canary, name: web, controller: true,
    uid: $(get canary web '{.metadata.uid}')}], annotations: {traefik.ingress.kubernetes.io/router.priority: '1000',
    nginx.ingress.kubernetes.io/canary: 'true', nginx.ingress.kubernetes.io/canary-weight: '0'}" | apply
await 60 "the idle Ingress serves without a password" is 200 codes 50
operator upgraded
await 60 "the new operator has seen the suspended Canary" grep -qi suspend "$dir/upgraded.log"
want "the canary Ingress of a suspended Canary" ingress.networking.k8s.io/web-canary canary_ingress
suspend false
await 60 "the idle Ingress goes" is "" canary_ingress
await 60 "every request needs the password again" protected
ok "an upgrade closes a bypass when the Canary is resumed"

# ---- releases
while sleep 0.1; do codes 1; done >"$dir/strangers" &
pids+=($!)
while sleep 0.1; do codes 1 -u alice:secret; done >"$dir/members" &
pids+=($!)
release() { # IMAGE COMMAND PHASE
    push web "$1"
    await 120 "$1 is at its step" is 30 get canary web '{.status.canaryWeight}'
    want "the canary Ingress's backend" web-canary get ingress web-canary '{.spec.rules[0].http.paths[0].backend.service.name}'
    await 60 "$2 is accepted" steer "$2"
    phase_of 180 web "$3"
    await 60 "the canary Ingress goes after $2" is "" canary_ingress
}
release app:2 abort Failed
release app:3 approve Succeeded
protected || fail "the password was lost"
want "the answers without a password" 401 sort -u "$dir/strangers"
want "the answers with the password" 200 sort -u "$dir/members"
ok "through an abort and a promotion, $(wc -l <"$dir/strangers") requests without the password got 401, and $(wc -l <"$dir/members") with it got 200"

kn delete ingress web >/dev/null
await 60 "no route is left" is 404 codes 50
ok "nothing is served once the team has deleted its Ingress"
