#!/usr/bin/env bash
# What `init` says beside the objects of EKS, GKE, AKS and OpenShift.
# shellcheck source=tests/support/cases.sh
. "$(dirname "$0")/../support/cases.sh"

object() { printf -- '---\n{apiVersion: %s, kind: %s, metadata: {name: %s, annotations: {%s}}, spec: {%s}}\n' "$@" >>app.yaml; }
application() { # [ANNOTATIONS OF THE SERVICE [MORE OF ITS SPEC]]
    : >app.yaml
    object apps/v1 Deployment web '' 'replicas: 4, selector: {matchLabels: {app: web}}, template: {metadata: {labels: {app: web}},
      spec: {containers: [{name: web, image: "web:1", ports: [{containerPort: 80}], lifecycle: {preStop: {sleep: {seconds: 10}}}}]}}'
    object v1 Service web "${1:-}" "${2:+$2, }selector: {app: web}, ports: [{name: http, port: 80}]"
}
ingress() { # CLASS [ANNOTATIONS]
    object networking.k8s.io/v1 Ingress web "${2:-}" "${1:+ingressClassName: $1, }rules: [{http: {paths: [{backend: {service: {name: web, port: {number: 80}}}}]}}]"
}
gateway() { # CLASS
    object gateway.networking.k8s.io/v1 Gateway public '' "gatewayClassName: $1"
    object gateway.networking.k8s.io/v1 HTTPRoute web '' 'parentRefs: [{name: public}], rules: [{backendRefs: [{name: web, port: 80}]}]'
}
warns_of() { # CLOUD: and the way out that it offers has no warning
    exits 1 "$coalmine" init app.yaml
    says "warning: $1's load balancer routes to pods"
    says 'run init with --in-place'
    exits 0 "$coalmine" init app.yaml --in-place
}
is_calm() {
    exits 0 "$coalmine" init app.yaml
    does_not_say 'load balancer routes'
}
neg="cloud.google.com/neg: '{\"ingress\": true}'"

test_googles_load_balancers() {
    application && ingress '' 'kubernetes.io/ingress.class: gce' && warns_of Google
    application "$neg" && ingress '' && warns_of Google
    application "cloud.google.com/neg: '{\"exposed_ports\": {\"80\": {}}}'" && warns_of Google
    application && gateway gke-l7-global-external-managed && warns_of Google
    application "$neg" && ingress traefik && is_calm
    application "${neg/true/false}" 'type: NodePort' && ingress gce && is_calm
}

test_amazons_load_balancers() {
    application && ingress alb && warns_of AWS
    application '' 'type: NodePort' && ingress alb && is_calm
    object networking.k8s.io/v1 IngressClass alb '' 'controller: eks.amazonaws.com/alb' && warns_of AWS
    application '' 'type: NodePort' && ingress alb 'alb.ingress.kubernetes.io/target-type: ip' && warns_of AWS
    application '' 'type: LoadBalancer, loadBalancerClass: eks.amazonaws.com/nlb' && warns_of AWS
    application 'service.beta.kubernetes.io/aws-load-balancer-nlb-target-type: instance' 'type: LoadBalancer' && is_calm
    application && object elbv2.k8s.aws/v1beta1 TargetGroupBinding web '' 'serviceRef: {name: web, port: 80}' && warns_of AWS
    application && object gateway.k8s.aws/v1 TargetGroupConfiguration web '' 'targetReference: {name: web}' && warns_of AWS
}

test_azures_load_balancers() {
    application && ingress azure-application-gateway && warns_of Azure
    application && gateway azure-alb-external && warns_of Azure
    application && gateway traefik && is_calm
}

test_a_listener_set_leads_to_its_gateway() {
    behind_set() { # CLASS
        application && gateway "$1"
        sed -i 's/parentRefs: \[{name: public/parentRefs: [{kind: ListenerSet, name: shop/' app.yaml
        object gateway.networking.k8s.io/v1 ListenerSet shop '' 'parentRef: {name: public}'
    }
    behind_set azure-alb-external && warns_of Azure
    behind_set traefik && is_calm
    says 'kind: ListenerSet' && says traefik-gateway
}

test_a_route_of_openshift_leads_to_steps_by_pods() {
    application
    object route.openshift.io/v1 Route shop '' 'host: shop.example.com, to: {kind: Service, name: web}, port: {targetPort: http}'
    exits 0 "$coalmine" init app.yaml
    says 'behind Route shop'
    says 'coalmine.dev/weight-by: pods'
}

run_cases
