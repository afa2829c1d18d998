# shellcheck shell=bash
# The objects of an application with several services, in the namespace shop.
# With $template set, they look like the output of `helm template`. $labels are those of the Deployment.
service() { # NAME REPLICAS [PORT [LINE OF THE DEPLOYMENT'S SPEC]]
    cat <<END
---
${template:+# Source: shop/charts/$1/templates/all.yaml}
apiVersion: apps/v1
kind: Deployment
metadata: {name: $1, namespace: shop${labels:+, labels: {$labels\}}}
spec:
  replicas: $2
  ${4-}
  selector: {matchLabels: {app: $1}}
  template:
    metadata: {labels: {app: $1}}
    spec: {containers: [{name: app, image: "example.com/$1:1", ports: [{containerPort: ${3:-8080}}]}]}
---
${template:+# Source: shop/charts/$1/templates/all.yaml}
apiVersion: v1
kind: Service
metadata: {name: $1, namespace: shop}
spec: {selector: {app: $1}, ports: [{port: ${3:-8080}}]}
END
}
# The names of the Canaries' targets in a file.
targets() { awk '/^  targetRef:/ { is_target = 1 } is_target && /name:/ { print $2; is_target = 0 }' "$1" | paste -sd' '; }
