#!/usr/bin/env bash
# ServiceMonitors: `init` writes the labels that keep the new pods scraped exactly once, and `check` says when they are not.
set -u
coalmine=$(realpath "${BUILD:-build}")/coalmine
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
cd "$work" || exit 1
failed=0
fail() { echo "$*"; failed=1; }

cat >app.yaml <<'END'
{apiVersion: apps/v1, kind: Deployment, metadata: {name: web, namespace: shop}, spec: {replicas: 4, selector: {matchLabels: {app: web}},
  template: {metadata: {labels: {app: web}}, spec: {containers: [{name: a, image: a, ports: [{name: http, containerPort: 8080}]}]}}}}
END
service() { # NAME METADATA [PORT]
    echo "{apiVersion: v1, kind: Service, metadata: {name: $1, namespace: shop, $2}, spec: {selector: {app: web}, ports: [{name: ${3:-http}, port: 80}]}}"
}
monitor() { # SPEC [NAMESPACE] [KIND]
    echo "{apiVersion: monitoring.coreos.com/v1, kind: ${3:-ServiceMonitor}, metadata: {name: web, namespace: ${2:-shop}}, spec: {$1}}" >monitor.yaml
}
init() { # EXIT OPTION...
    "$coalmine" init app.yaml service.yaml monitor.yaml "${@:2}" >canary.yaml 2>said
    [ $? = "$1" ] || fail "line ${BASH_LINENO[0]}: init said: $(cat said)"
}
finds() { # TEXT FILE...: an empty TEXT means no finding about monitors
    local found
    found=$("$coalmine" check -o json app.yaml monitor.yaml "${@:2}" 2>/dev/null | jq -r '.findings[] | select(.id == "CM727" or .id == "CM728") | tostring')
    [[ $found == *"$1"* && ($1 || -z $found) ]] || fail "line ${BASH_LINENO[0]}: check found '$found', not '$1'"
}
labelled() { # NAMES: the Services with the label team in a fresh install
    local got
    got=$("$coalmine" render canary.yaml app.yaml | awk '/^kind:/ { kind = $2 } /^  name:/ { name = $2 } /^    team: a/ { has = 1 }
        /^spec:/ { if (has && kind == "Service") print name; has = 0 }' | sort | xargs)
    [ "$got" = "$1" ] || fail "line ${BASH_LINENO[0]}: the label is on '$got', not on '$1'"
}
bare() { grep -v 'team: a' canary.yaml | sed '/^ *\(apex\|canary\|labels\):$/d' >bare.yaml; }

service web 'labels: {app: web, team: a, chart: v1}' >service.yaml
monitor 'selector: {matchLabels: {team: a}}, endpoints: [{port: http}]'
init 0 --gateway infra/public && labelled 'web web-canary' && bare
! grep chart: canary.yaml || fail 'a label that no monitor selects'
finds '' canary.yaml service.yaml
finds '' canary.yaml
finds 'does not select Service web-canary' bare.yaml service.yaml
finds 'spec.service.canary.labels: {team: \"a\"}' bare.yaml

init 0 && labelled web && bare # by pods, Service web leads to both versions
finds '' canary.yaml
finds '' bare.yaml service.yaml
finds 'Service web as a fresh install creates it' bare.yaml
sed 's/^    apex:/    canary: {labels: {team: a}}\n&/' canary.yaml >twice.yaml
finds 'each request counts twice' twice.yaml
init 0 --in-place && labelled '' && finds '' canary.yaml service.yaml

monitor 'selector: {matchExpressions: [{key: team, operator: Exists}]}, namespaceSelector: {matchNames: [shop]}' monitoring VMServiceScrape
init 0 --gateway infra/public && labelled 'web web-canary' && bare && finds 'VMServiceScrape web does not select' bare.yaml service.yaml
monitor 'selector: {matchLabels: {team: a}}' monitoring # it looks only at its own namespace
init 0 --gateway infra/public && labelled ''
monitor 'selector: {matchExpressions: [{key: team, operator: NotIn, values: [a]}]}'
init 0 --gateway infra/public && labelled ''

# The operator sets `app` by itself, so only the monitor can change.
monitor 'selector: {matchLabels: {app: web}}'
init 1 --gateway infra/public && finds '{key: app, operator: In, values: [web, web-canary]}' canary.yaml service.yaml
monitor 'selector: {matchExpressions: [{key: app, operator: In, values: [web, web-canary]}]}'
init 0 --gateway infra/public
monitor 'selector: {matchLabels: {app: web}}, endpoints: [{port: metrics}]'
init 0 && finds 'finds no port metrics in Service web' canary.yaml
finds "give the container's metrics port that name, and set spec.service.portDiscovery" canary.yaml

# The Service's own label goes with the hand-over, and the operator's has another value.
service eu-web 'labels: {app: web}' >service.yaml
monitor 'selector: {matchLabels: {app: web}}'
init 1 && { grep -q 'eu-web as a fresh install creates it.*CM727' said || fail "no CM727 before the hand-over: $(cat said)"; }
init 0 --in-place
monitor 'selector: {matchExpressions: [{key: app, operator: In, values: [web, eu-web]}]}'
init 0
service web 'labels: {app: web, team: a, chart: v1}' >service.yaml

# A second Service keeps leading to the new pods.
monitor 'selector: {matchLabels: {team: a}}'
service web-metrics 'labels: {team: a}' metrics >second.yaml
"$coalmine" init app.yaml service.yaml second.yaml monitor.yaml --gateway infra/public >canary.yaml 2>said
labelled web && finds '' canary.yaml service.yaml second.yaml

: >monitor.yaml
service web 'annotations: {prometheus.io/scrape: "true", prometheus.io/port: "8080"}' >service.yaml
init 0 --gateway infra/public && finds '' canary.yaml service.yaml
[ "$(grep -c 'prometheus.io/port: "8080"' canary.yaml)" = 2 ] || fail "the annotations: $(cat canary.yaml)"
grep -v prometheus.io canary.yaml | sed '/^    \(apex\|canary\):$/d; /^      annotations:$/d' >bare.yaml
finds 'has prometheus.io/scrape and Service web-canary has not' bare.yaml service.yaml
monitor 'selector: {matchLabels: {app: web}}' shop PodMonitor
finds '' bare.yaml service.yaml
exit $failed
