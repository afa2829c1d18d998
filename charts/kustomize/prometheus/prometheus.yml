# Scrapes every pod with the annotation prometheus.io/scrape: "true", the Envoys of App Mesh and Contour, and the kubelets' figures
# about containers. The checks that Canaries have by default find their series under these labels.
global:
  keep_dropped_targets: 1 # or /api/v1/targets shows the annotations of all other pods; Prometheus 2.42 rejects this line
  scrape_interval: 5s
scrape_configs:
- job_name: kubernetes-pods
  fallback_scrape_protocol: PrometheusText0.0.4 # for a wrong or missing Content-Type; Prometheus 2 rejects this line
  kubernetes_sd_configs: [{role: pod}]
  relabel_configs:
  - {action: keep, source_labels: [__meta_kubernetes_pod_annotation_prometheus_io_scrape], regex: "true"}
  # Envoy's own port belongs to the next job.
  - {action: drop, source_labels: [__address__], regex: ".*:9901"}
  - {action: replace, source_labels: [__meta_kubernetes_pod_annotation_prometheus_io_path], regex: "(.+)", target_label: __metrics_path__}
  - action: replace
    source_labels: [__address__, __meta_kubernetes_pod_annotation_prometheus_io_port]
    regex: '(\[.+\]|[^:]+)(?::[0-9]+)?;([0-9]+)'
    replacement: "$1:$2"
    target_label: __address__
  - {action: labelmap, regex: __meta_kubernetes_pod_label_(.+)}
  # The operator labels pods that already run. That would begin new series, whose whole past would count as new requests.
  - {action: labeldrop, regex: coalmine_dev_.+}
  - {action: replace, source_labels: [__meta_kubernetes_namespace], target_label: kubernetes_namespace}
  - {action: replace, source_labels: [__meta_kubernetes_pod_name], target_label: kubernetes_pod_name}
  # Only series that lack `namespace` and `pod` get them. Target labels would rename those of ingress-nginx and of the operator.
  metric_relabel_configs:
  - {action: replace, source_labels: [namespace, kubernetes_namespace], regex: ";(.+)", target_label: namespace}
  - {action: replace, source_labels: [pod, kubernetes_pod_name], regex: ";(.+)", target_label: pod}

- job_name: envoy
  metrics_path: /stats/prometheus
  kubernetes_sd_configs: [{role: pod}]
  relabel_configs:
  - {action: keep, source_labels: [__meta_kubernetes_pod_container_name], regex: envoy}
  - {action: replace, source_labels: [__address__], regex: '(\[.+\]|[^:]+)(?::[0-9]+)?', replacement: "$1:9901", target_label: __address__}
  # Since 1.30, Contour's Envoy has no annotations. It serves its series on the port `metrics`.
  - action: replace
    source_labels: [__meta_kubernetes_pod_annotation_prometheus_io_scrape, __meta_kubernetes_pod_container_port_name, __address__, __meta_kubernetes_pod_container_port_number]
    regex: ";metrics;(.+):9901;(.+)"
    replacement: "$1:$2"
    target_label: __address__
  - {action: labelmap, regex: __meta_kubernetes_pod_label_(.+)}
  - {action: labeldrop, regex: coalmine_dev_.+}
  - {action: replace, source_labels: [__meta_kubernetes_namespace], target_label: kubernetes_namespace}
  - {action: replace, source_labels: [__meta_kubernetes_pod_name], target_label: kubernetes_pod_name}
  metric_relabel_configs:
  # Only what is counted for each cluster is asked for; the rest of Envoy's series are many.
  - {action: keep, source_labels: [__name__], regex: "envoy_cluster_(upstream_rq|upstream_cx|membership).*"}
  - {action: replace, source_labels: [namespace, kubernetes_namespace], regex: ";(.+)", target_label: namespace}
  - {action: replace, source_labels: [pod, kubernetes_pod_name], regex: ";(.+)", target_label: pod}

- job_name: kubernetes-cadvisor
  scheme: https
  tls_config: {ca_file: /var/run/secrets/kubernetes.io/serviceaccount/ca.crt}
  bearer_token_file: /var/run/secrets/kubernetes.io/serviceaccount/token
  kubernetes_sd_configs: [{role: node}]
  relabel_configs:
  - {action: labelmap, regex: __meta_kubernetes_node_label_(.+)}
  - {action: replace, replacement: "kubernetes.default.svc:443", target_label: __address__}
  - {action: replace, source_labels: [__meta_kubernetes_node_name], regex: "(.+)", replacement: "/api/v1/nodes/$1/proxy/metrics/cadvisor", target_label: __metrics_path__}
  metric_relabel_configs:
  - {action: keep, source_labels: [__name__], regex: "(container|machine)_(cpu|memory|network|fs)_.+"}
