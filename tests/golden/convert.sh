#!/usr/bin/env bash
# coalmine convert: each tests/golden/convert/NAME.yaml is converted with the arguments of NAME.args, and compared with NAME.out, which holds
# the Canary and then what was said. `tests/golden/convert.sh --update` rewrites them: read the difference before you commit it.
# What becomes of it has to be sound to `coalmine check`, and `coalmine explain` has to show the same ladder.
set -u
coalmine=$(realpath "${BUILD:-build}")/coalmine
cd "$(dirname "$0")/convert" || exit 1
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
failed=0
fail() { echo "$*"; failed=1; }
# The first line names the provider, which is another one afterwards, and so are the series and the objects.
ladder() { "$coalmine" explain "$1" 2>&1 | sed -e 's/ on [a-z0-9:]*,/,/' -e '/ own series /d' -e '/^it would write different objects/d' -e '/^its objects were not compared/d' -e '/ does not detect hung requests; /d'; }

for args in *.args; do
    name=${args%.args}
    # shellcheck disable=SC2046
    "$coalmine" convert $(cat "$args") >"$work/$name.yaml" 2>"$work/said"
    rc=$?
    { cat "$work/$name.yaml" && sed 's/^/# /' "$work/said" && echo "# exit $rc"; } >"$work/out"
    [ "${1:-}" != --update ] || cp "$work/out" "$name.out"
    diff -u "$name.out" "$work/out" || fail "$name: differs"
    "$coalmine" check --fail-on error "$work/$name.yaml" >"$work/checked" || fail "$name: $(head -n 3 "$work/checked")"
    diff -u <(ladder "$name.yaml") <(ladder "$work/$name.yaml") || fail "$name: the ladder is another one"
done

expect() { # EXIT STDERR-LINE WORDS...
    want=$1 line=$2
    shift 2
    got=$("$coalmine" convert "$@" 2>&1 >/dev/null)
    rc=$?
    [ "$rc" -eq "$want" ] || fail "convert $*: exit $rc, want $want"
    [ "$(printf %s "$got" | head -n 1)" = "$line" ] || fail "convert $*: said: $got"
}
expect 2 "coalmine convert: --provider=P is missing: the new provider" nginx.yaml
expect 3 "coalmine convert: no Canary in the files" --provider gatewayapi:v1 ingress.yaml

# Before and after. Each case is a stream of objects, and what must be said about it, without places, hints and notes.
canary() { # PROVIDER SERVICE [METRIC]
    echo "--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: shop, namespace: prod}, spec: {provider: $1,"
    [ "$1" != nginx ] || echo "  ingressRef: {apiVersion: networking.k8s.io/v1, kind: Ingress, name: public},"
    echo "  targetRef: {apiVersion: apps/v1, kind: Deployment, name: shop}, service: {port: 80${2:+, $2}},"
    echo "  analysis: {interval: 1m, threshold: 3, stepWeight: 10, maxWeight: 30, metrics: [${3:+{name: m, interval: 1m, threshold: 1, $3\}}]}}}"
}
ingress() { # NAMESPACE/NAME 'HOST PATH TYPE SERVICE PORT'...
    echo "--- {apiVersion: networking.k8s.io/v1, kind: Ingress, metadata: {name: ${1#*/}, namespace: ${1%/*}}, spec: {rules: ["
    for rule in "${@:2}"; do
        read -r host path type service port <<<"$rule"
        echo "  {host: $host, http: {paths: [{path: '$path', pathType: $type, backend: {service: {name: $service, port: {$port}}}}]}},"
    done
    echo "  ]}}"
}
template() { echo "--- {apiVersion: flagger.app/v1beta1, kind: MetricTemplate, metadata: {name: t, namespace: $1}, spec: {query: '$2'}}"; }
compares() { # 'OPTIONS' PART-OF-THE-RESULT LINE... <OBJECTS
    cat >"$work/in.yaml"
    # shellcheck disable=SC2086
    "$coalmine" convert $1 "$work/in.yaml" >"$work/result" 2>"$work/said"
    rc=$?
    [ "$rc" -eq $(($# > 2)) ] || fail "line ${BASH_LINENO[0]}: exit $rc"
    grep -qF -- "$2" "$work/result" || fail "line ${BASH_LINENO[0]}: the result lacks $2: $(grep service: "$work/result")"
    diff -u <([ $# -eq 2 ] || printf '%s\n' "${@:3}") <(sed -E '/^hint:/d; /: note: /d; s/^[^ ]+ ([a-z]+:) [^ ]+/\1/' "$work/said") ||
        fail "line ${BASH_LINENO[0]}: it says something else"
}
web='--provider gatewayapi:v1 --gateway infra/web'
own='Prefix shop number: 80'
all=$(ingress prod/public "a.test / $own")
compares "$web" 'hosts: [a.test]' < <(ingress staging/public "b.test / $own" && canary nginx && echo "$all")
compares "$web" 'hosts: [a.test, b.test]' < <(canary nginx && ingress prod/public "a.test /x $own" "b.test /x Prefix shop name: http")
compares "$web" 'match: [{uri: {prefix: "/api"}}]' 'lost: admin.test/admin led to shop:80, and has no route now' \
    < <(canary nginx && ingress prod/public "a.test /api $own" "admin.test /admin $own")
compares "$web" 'hosts: [a.test]' 'lost: b.test/ led to shop:80, and has no route now' \
    < <(canary nginx && echo "$all" && ingress prod/internal "b.test / $own" && ingress prod/blog "c.test / Prefix blog number: 80")
compares "$web" 'hosts: [a.test]' 'changed: a.test/static led to cdn:80, and now leads to shop:80' \
    'changed: a.test/metrics led to shop:9090, and now leads to shop:80' \
    < <(canary nginx && ingress prod/public "a.test / $own" "a.test /static Prefix cdn number: 80" "a.test /metrics Exact shop number: 9090")
compares "$web" 'regex:' 'changed: the expression /v[0-9]+ is now /v[0-9]+.*' \
    < <(canary nginx && ingress prod/public "a.test /v[0-9]+ ImplementationSpecific shop number: 80")
compares "$web" 'prefix: "/api"' 'lost: a.test/api-x led to shop:80, and has no route now' \
    < <(canary nginx && ingress prod/public "a.test /api ImplementationSpecific shop number: 80")
compares "$web" 'hosts: [old.test]' 'lost: a.test/ led to shop:80, and has no route now' \
    'changed: old.test/ led nowhere, and now leads to shop:80' < <(canary nginx 'hosts: [old.test]' && echo "$all")
compares "$web" 'kind: Service' < <(canary istio 'gateways: [public, mesh], hosts: [a.test]')
compares "$web" 'name: web' 'changed: / of any host led nowhere, and now leads to shop:80' < <(canary linkerd)
compares "$web" 'name: web' 'missing: its hosts and paths are not known' < <(canary traefik)
compares '--provider istio' 'provider: istio' 'lost: a.test/ led to shop:80, and has no route now' \
    < <(canary gatewayapi:v1 'gatewayRefs: [{name: web}], hosts: [a.test]')
compares '--provider istio --gateway infra/web' 'gateways: [infra/web]' < <(canary gatewayapi:v1 'gatewayRefs: [{name: web}], hosts: [a.test]')
compares '--provider kuma' 'provider: kuma' < <(canary linkerd)
compares "$web" 'name: web' 'lost: m still reads nginx_ingress_controller_requests, which comes from nginx' \
    < <(canary nginx '' 'templateRef: {name: t}' && echo "$all" && template staging 'sum(errors)' &&
        template prod 'sum(nginx_ingress_controller_requests) or vector(0)')
compares "$web" 'name: web' < <(canary nginx '' 'templateRef: {name: t}' && echo "$all" && template prod 'sum(errors)')
compares "$web" 'name: web' 'changed: in the query of m, {{ ingress }} or {{ route }} now means shop' \
    < <(canary nginx '' 'templateRef: {name: t}' && echo "$all" && template prod 'sum(errors{via="{{ ingress }}"})')
compares "$web" 'name: web' 'missing: the query of m is not known, and may read series of nginx' \
    < <(canary nginx '' 'templateRef: {name: t}' && echo "$all")

# Provider kubernetes ignores weights, unless the steps are replica-based.
compares '--provider linkerd' 'iterations: 10' < <(canary kubernetes)
compares '--provider linkerd' 'analysis: {interval: 1m, threshold: 3, stepWeight: 10, maxWeight: 30,' 'lost: provider linkerd splits requests, not pods' \
    < <(canary kubernetes | sed 's|namespace: prod|&, annotations: {coalmine.dev/weight-by: pods}|')

# A lone CR and U+2028 end a line too.
compares '--provider kuma' 'provider: kuma' < <(printf '# a\r# b\xe2\x80\xa8# c\n' && canary linkerd)

# Gateways with objects of their own. Their prefixes end anywhere in a word, as Istio's do.
object() { echo "--- {apiVersion: $1, kind: $2, metadata: {name: ${3#*/}, namespace: ${3%/*}}, spec: {$4}}"; }
proxy() { object projectcontour.io/v1 HTTPProxy "$@"; }
traefik() { object traefik.io/v1alpha1 IngressRoute "$1" "routes: [$2]"; }
gloo() { object gateway.solo.io/v1 VirtualService infra/web "virtualHost: {domains: [a.test], routes: [$1]}"; }
apisix() { object apisix.apache.org/v2 ApisixRoute prod/shop "http: [$1]"; }
istio='--provider istio --gateway infra/web'
root='virtualhost: {fqdn: a.test}'
compares "$web" 'hosts: [a.test]' < <(canary contour && proxy infra/root "$root, includes: [{name: shop, namespace: prod}]")
compares "$web" 'name: web' 'missing: its hosts and paths are not known' < <(canary contour && proxy infra/root "$root, includes: [{name: shop}]")
compares "$istio" 'prefix: "/shop/api"' < <(canary contour 'match: [{uri: {prefix: /api}}]' &&
    proxy prod/root "$root, includes: [{name: team, conditions: [{prefix: /shop/}]}]" && proxy prod/team 'includes: [{name: shop}]')
compares "$web" 'hosts: [a.test]' 'lost: only contour reads it' 'lost: only contour reads it' \
    'changed: a.test/blog led to HTTPProxy blog, and now leads to shop:80' < <(canary contour && proxy prod/shop \
    'virtualhost: {fqdn: a.test, tls: {}}, includes: [{name: blog, conditions: [{prefix: /blog}]}], routes: [{ipAllowPolicy: [{}]}]')
compares "$web" 'name: web' 'missing: its hosts and paths are not known' < <(canary contour && proxy prod/root "$root, includes: [{name: root}]")
split='services: [{name: shop, kind: TraefikService}]'
# shellcheck disable=SC2016 # Traefik quotes with backticks
{
    compares "$istio" 'match: [{uri: {prefix: "/api"}}, {uri: {exact: "/up"}}]' \
        < <(canary traefik && traefik prod/web "{match: '"'(Host(`a.test`) || Host(`b.test`)) && (PathPrefix(`/api`) || Path(`/up`))'"', $split}")
    compares "$web" 'hosts: [a.test]' 'lost: only traefik reads it' 'lost: b.test/ led to shop:80, and has no route now' \
        < <(canary traefik && traefik prod/web "{match: 'Host(\"a.test\")', middlewares: [{name: login}], $split}" &&
            traefik prod/private "{match: 'Host(\"b.test\")', $split}")
    compares "$istio" 'match: [{uri: {prefix: "/api"}}]' 'lost: a.test/admin, under its conditions, led to shop:80, and has no route now' \
        < <(canary traefik && traefik prod/web "{match: '"'Host(`a.test`) && PathPrefix(`/admin`) && ClientIP(`10.0.0.0/8`)'"', $split},
            {match: '"'Host(`a.test`) && PathPrefix(`/api`)'"', $split}")
    compares "$web" 'hosts: [a.test]' 'changed: a.test/ was served only under conditions, and now leads to shop:80' \
        < <(canary traefik && traefik prod/web "{match: '"'Host(`a.test`) && !PathPrefix(`/admin`)'"', $split}")
    compares '--provider contour' 'provider: contour' 'lost: a.test/ led to shop:80, and has no route now' \
        'changed: b.test/ led nowhere, and now leads to shop:80' < <(canary traefik && traefik prod/web "{match: 'Host(\"a.test\")', $split}" &&
            proxy prod/root 'virtualhost: {fqdn: b.test}, includes: [{name: shop}]')
}
table='delegateAction: {ref: {name: shop, namespace: prod}}'
compares "$web" 'hosts: [a.test]' < <(canary gloo && gloo "{matchers: [{prefix: /}], $table}, {matchers: [{prefix: /never}], redirectAction: {}}")
compares "$web" 'hosts: [a.test]' 'lost: only gloo reads it' 'changed: a.test/cdn led to cdn.infra:80, and now leads to shop:80' \
    < <(canary gloo 'apex: {labels: {team: a}}' && gloo "{matchers: [{prefix: /cdn}], routeAction: {single: {kube: {ref: {name: cdn}, port: 80}}}},
        {options: {extauth: {}}, delegateAction: {selector: {namespaces: ['*'], labels: {team: a}}}}")
backend='backends: [{serviceName: shop, servicePort: 80}]'
compares "$web" 'hosts: [a.test]' < <(canary apisix && apisix "{match: {hosts: [a.test], paths: ['/*']}, $backend, plugins: [{name: prometheus}]}")
compares "$istio" 'exact: "/up"' 'lost: only apisix reads it' 'changed: a.test/up was served only under conditions, and now leads to shop:80' \
    < <(canary apisix && apisix "{match: {hosts: [a.test], paths: [/up], methods: [GET]}, $backend, plugins: [{name: key-auth}]}")

# DNS moves a whole host, with the Ingresses of every namespace.
api=$(canary nginx && ingress prod/public "a.test /api $own")
front='Prefix front number: 80'
compares "$web" 'hosts: [a.test]' <<<"$api"
grep -q 'note: .*cannot see Ingresses outside these files' "$work/said" || fail 'no note on the other Ingresses'
compares "$web" 'hosts: [a.test]' 'lost: a.test/ led to front:80, and has no route now' < <(echo "$api" && ingress prod/front "a.test / $front")
compares "$web" 'hosts: [a.test]' 'lost: A.test/ led to shop.web:80, and has no route now' < <(echo "$api" && ingress web/public "A.test / $own" "b.test / $own")
compares "$web" 'hosts: [a.test]' 'changed: a.test/api/pay led to front.web:80, and now leads to shop:80' \
    < <(echo "$api" && ingress web/front "a.test /api/pay $front")
compares "$web" 'hosts: [a.test]' 'changed: a.test/api may have led to front, and now leads to shop' < <(echo "$api" && ingress prod/front "a.test /api $front")
compares "$web" 'hosts: [a.test]' < <(echo "$api" && for i in $(seq 300); do ingress "team$i/web" "$i.test /a $front" "$i.test /b $front"; done)
# Two Canaries that share a host move together.
compares "$web" 'name: front' < <(echo "$api" && canary nginx | sed 's/shop/front/; s/public/front/' && ingress prod/front "a.test / $front")
compares "$web" 'hosts: [a.test]' 'lost: a.test/ led to front:80, and has no route now' \
    < <(canary istio 'gateways: [web], hosts: [a.test], match: [{uri: {exact: /api}}]' &&
        object networking.istio.io/v1 VirtualService prod/front 'hosts: [a.test], gateways: [web], http: [{route: [{destination: {host: front, port: {number: 80}}}]}]')

# Every annotation of an ingress controller is reported, in each Ingress of the Service or its host.
annotated() { sed "s|metadata: {|&annotations: {$1: x}, |"; }
setting='lost: this setting of an ingress controller is not carried over'
for key in zalando.org/skipper-filter ingress.kubernetes.io/whitelist-source-range konghq.com/plugins haproxy.org/path-rewrite \
    traefik.ingress.kubernetes.io/router.middlewares kubernetes.io/ingress.allow-http edge.example.com/auth-url; do
    compares "$web" 'hosts: [a.test]' "$setting" < <(canary nginx && annotated "$key" <<<"$all")
done
for key in cert-manager.io/cluster-issuer acme.cert-manager.io/http01-ingress-class external-dns.alpha.kubernetes.io/hostname \
    meta.helm.sh/release-name kubectl.kubernetes.io/last-applied-configuration kubernetes.io/ingress.class example.com/owner; do
    compares "$web" 'hosts: [a.test]' < <(canary nginx && annotated "$key" <<<"$all")
done
auth=nginx.ingress.kubernetes.io/auth-url
compares "$web" 'hosts: [a.test]' 'lost: only ingress-nginx reads it' < <(canary nginx && echo "$all" && ingress prod/admin "a.test /admin $own" | annotated $auth)
compares "$web" 'hosts: [a.test]' < <(canary nginx && echo "$all" && ingress prod/blog "b.test / $front" | annotated $auth &&
    ingress prod/public-canary "a.test / Prefix shop-canary number: 80" | annotated nginx.ingress.kubernetes.io/canary)
compares '--provider skipper' 'provider: skipper' 'lost: only ingress-nginx reads it' < <(canary nginx && annotated $auth <<<"$all")

# A field that only one of the two providers reads is reported.
by_istio() { canary istio "gateways: [web], hosts: [a.test], $1"; }
by_gateway() { canary gatewayapi:v1 "gatewayRefs: [{name: web}], hosts: [a.test], $1"; }
for condition in 'gateways: [mesh]' 'port: 8443' 'authority: {exact: a}' 'scheme: {exact: https}' 'withoutHeaders: {a: {exact: b}}' \
    'sourceLabels: {a: b}' 'sourceNamespace: a' 'ignoreUriCase: true'; do
    compares "$web" 'name: web' "lost: provider gatewayapi:v1 cannot use this ${condition%%:*}" < <(by_istio "match: [{uri: {prefix: /admin/}, $condition}]")
done
compares "$web" 'name: web' < <(by_istio 'match: [{name: a, method: {exact: GET}, headers: {a: {regex: b}}, ignoreUriCase: false}], timeout: 5s')
compares "$web" 'name: web' 'changed: provider nginx ignored timeout, and now it applies' < <(canary nginx 'timeout: 5s' && echo "$all")
compares "$istio" 'provider: istio' 'changed: provider gatewayapi:v1 ignored port, and now it applies' < <(by_gateway 'match: [{port: 8443}]')
compares "$web" 'name: web' 'lost: convert does not know this field' < <(by_istio 'fault: {abort: 500}')
compares "$web" 'name: web' 'lost: the route had several gateways, and only one is replaced' < <(canary istio 'gateways: [web, vpn], hosts: [a.test]')
compares "$web" 'name: web' 'changed: Istio passed connections on, and an HTTPRoute carries only HTTP' < <(by_istio 'appProtocol: tcp')
compares "$web" 'name: web' 'lost: provider gatewayapi:v1 cannot use this uri' \
    < <(by_istio 'timeout: 5s' | sed 's#stepWeight: 10, maxWeight: 30#iterations: 3, match: [{uri: {prefix: /beta/}, headers: {a: {exact: b}}}]#')

# Istio rewrites the prefix that matched.
under() { echo "match: [{uri: {$1}}], rewrite: {$2}"; }
compares "$web" 'rewrite: {type: ReplacePrefixMatch, uri: /}' < <(by_istio "$(under 'prefix: /api/' 'uri: /')")
grep -q 'note: .*the prefix /api/ now takes /api too' "$work/said" || fail 'no note on /api'
compares "$web" 'rewrite: {type: ReplacePrefixMatch, uri: /v2/}' < <(by_istio 'rewrite: {uri: /v2/}')
compares "$web" 'rewrite: {uri: /}' < <(by_istio "$(under 'exact: /api' 'uri: /')")
compares "$web" ReplacePrefixMatch 'changed: the rewrite of /api/ to /v2 now joins the rest of the path differently' < <(by_istio "$(under 'prefix: /api/' 'uri: /v2')")
compares "$web" ReplacePrefixMatch < <(by_istio 'match: [{uri: {exact: /up}}, {uri: {prefix: /a/}}, {uri: {prefix: /b/}}], rewrite: {uri: /}')
compares "$web" ReplacePrefixMatch 'lost: no release can start: HTTPRoute shop.prod: rewrite.type ReplacePrefixMatch needs matches by prefix, and spec.service.match has one by regex' \
    < <(by_istio 'match: [{uri: {prefix: /a/}}, {uri: {regex: /b.*}}], rewrite: {uri: /}')
compares "$istio" 'rewrite: {uri: /v2/}' < <(by_gateway 'rewrite: {type: ReplacePrefixMatch, uri: /v2/}')
compares "$istio" 'rewrite: {uri: /v2}' 'changed: the rewrite replaced the whole path, and now only /' < <(by_gateway 'rewrite: {uri: /v2}')
compares "$istio" 'provider: istio' 'lost: a.test/api led to shop:80, and has no route now' < <(by_gateway 'match: [{uri: {prefix: /api/}}]')

# ingress-nginx takes a header or a cookie, and searches a header for a pattern.
ab() { canary nginx | sed "s#stepWeight: 10, maxWeight: 30#iterations: 3, match: [$1]#" && echo "$all"; }
compares "$web" '[{headers: {a: {exact: b}}}, {headers: {cookie: {regex: "^(.*;\\s*)?c\\.d=always(;.*)?$"}}}]' < <(ab '{headers: {a: {exact: b}, cookie: {exact: c.d}}}')
compares "$web" 'regex: ".*Firefox.*"' < <(ab '{headers: {a: {regex: Firefox}}}')
compares "$web" 'regex: ".*(?:^a|b).*"' < <(ab '{headers: {a: {regex: "^a|b"}}}')
compares "$web" 'regex: "^a$"' < <(ab '{headers: {a: {regex: "^a$"}}}')
compares "$web" 'match: [{headers: {b: {exact: two}}}]' 'lost: ingress-nginx ignored a, so it is left out' < <(ab '{headers: {b: {exact: two}, a: {exact: one}}}')
exit $failed
