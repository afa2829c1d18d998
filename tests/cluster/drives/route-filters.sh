#!/usr/bin/env bash
# Applications with a login on their HTTPRoute get a Canary, behind the real Traefik. Somebody without a password asks all the time, from
# before the installation until after the Canary's deletion, and never gets 200.
# shellcheck source=tests/cluster/drive.sh
. "$(dirname "$0")/../drive.sh"
# shellcheck source=tests/cluster/proxies.sh
. "$cluster/proxies.sh"
rights route-filters --set 'providers={gatewayapi}'
operator operator

login=traefik.io/Middleware/login
application() { # NAME ROUTE
    deployment "$1" app:1
    cat <<A
---
apiVersion: v1
kind: Service
metadata: {name: $1}
spec: {selector: {app: $1}, ports: [{name: http, port: 80, targetPort: 9898}]}
---
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata: {name: $2}
spec:
  parentRefs: [{name: public}]
  hostnames: [$1.example.com]
  rules: [{filters: [{type: ExtensionRef, extensionRef: {group: traefik.io, kind: Middleware, name: login}}], backendRefs: [{name: $1, port: 80}]}]
A
}
{
    cat <<G
apiVersion: gateway.networking.k8s.io/v1
kind: Gateway
metadata: {name: public}
spec: {gatewayClassName: traefik, listeners: [{name: web, protocol: HTTP, port: $port}]}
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
    application beside beside-route # the Canary's route stands beside this one
    application own own             # and replaces this one
    application open open           # shows that a lost login would be seen
} | apply
start_traefik "$ns"

code() { curl -s --noproxy '*' -m 5 -H "Host: $1.example.com" "${@:2}" -o /dev/null -w '%{http_code}\n' "http://$for_traefik/"; }
protected() { is 401 code "$1" && is 200 code "$1" -u alice:secret; }
for name in beside own open; do await 120 "$name asks for its password" protected "$name"; done
for name in beside own; do
    while sleep 0.1; do code "$name" -H 'X-User: insider'; done >"$dir/$name.strangers" &
    pids+=($!)
done

# ---- without the annotation, nothing is written
with_route() { SERVICE="hosts: [$1.example.com], gatewayRefs: [{name: public}]" canary "$1" gatewayapi:v1 "$2" 'revertOnDeletion: true'; }
{
    with_route beside 'stepWeights: [30, 60]'
    with_route own 'iterations: 100, match: [{headers: {x-user: {exact: insider}}}]'
    with_route open 'stepWeights: [50]'
} | apply
says() { "$build/coalmine" status --kubeconfig "$config" -n "$ns" "$1" | tr -s ' \n' ' ' | grep -F "coalmine.dev/route-filters: $login"; }
for name in beside own; do
    await 60 "the status of $name names the annotation" says "$name"
    want "the phase of $name" Initializing phase "$name"
done
want "what was made" "" kn get --ignore-not-found -o name httproute/beside deployment/beside-primary deployment/own-primary
ok "a Canary that would lose the login stops, whatever the route is called"

# ---- with it, the login is in every rule
kn annotate canary beside own open "coalmine.dev/route-filters=$login" >/dev/null
kn annotate canary beside coalmine.dev/step-lengths=30=manual >/dev/null
for name in beside own open; do phase_of 300 "$name" Initialized; done
kn delete httproute beside-route >/dev/null
for name in beside own; do
    await 30 "$name serves those who have the password" protected "$name"
    push "$name" app:2
done
kn annotate --overwrite canary open coalmine.dev/route-filters=none >/dev/null
await 60 "\`none\` removes the login" is 200 code open
await 120 "own gives its insiders the new version" is 100 get httproute own '{.spec.rules[0].backendRefs[1].weight}'
await 120 "beside is at its first step" is 30 get canary beside '{.status.canaryWeight}'
kn annotate canary beside coalmine.dev/route-filters- >/dev/null
kn annotate --overwrite canary own coalmine.dev/route-filters=login >/dev/null
"$build/coalmine" abort --kubeconfig "$config" -n "$ns" own >/dev/null || fail "no abort"
phase_of 120 own Failed
await 60 "beside takes an approval" "$build/coalmine" approve --kubeconfig "$config" -n "$ns" beside
phase_of 300 beside Succeeded
for name in beside own; do await 30 "$name still has its login" protected "$name"; done
ok "the login stays through a promotion without the annotation, and through a rollback with a wrong one"

kn delete canary beside own --timeout=180s >/dev/null || fail "the Canaries were not deleted"
await 30 "own has its route back" protected own
await 60 "the route of beside leads to its Service" is beside get httproute beside '{.spec.rules[*].backendRefs[*].name}'
await 30 "that route keeps its login" protected beside
for name in beside own; do
    ! grep -qx 200 "$dir/$name.strangers" || fail "strangers at $name got $(sort "$dir/$name.strangers" | uniq -c | tr -s ' \n' ' ')"
done
ok "no request without a password got 200: $(sort "$dir"/*.strangers | uniq -c | awk '{ printf "%s%d got %d", (NR > 1 ? ", " : ""), $1, $2 }')"

# ---- a host that came after the takeover outlives the Canary
kn patch canary open --type merge -p '{"spec": {"service": {"hosts": ["moved.example.com"]}}}' >/dev/null
await 60 "the new host is served" is 200 code moved
while sleep 0.1; do code moved; done >"$dir/moved" &
pids+=($!)
kn delete canary open --timeout=180s >/dev/null || fail "the Canary was not deleted"
await 60 "the primary's Service goes" is "" kn get --ignore-not-found -o name service/open-primary
want "the route's backends" open get httproute open '{.spec.rules[*].backendRefs[*].name}'
want "the old host" 404 code open
want "the answers at the new host" 200 sort -u "$dir/moved"
ok "the edited route served all $(wc -l <"$dir/moved") requests during the deletion"
