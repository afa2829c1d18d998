# shellcheck shell=bash
# shellcheck disable=SC2034,SC2154 # variables of `play`
# Lets a gateway's own series judge the release: prints the MetricTemplates of the manual, and names both.
judge_by_templates() { # GATEWAY
    metric="name: fast, templateRef: {name: $name-duration}, thresholdRange: {min: 1, max: 5000}, interval: 30s},
    {name: answered, templateRef: {name: $name-success-rate}"
    echo ---
    sed -e "s,http://prometheus.monitoring:9090,$PROMETHEUS," -e "s/{name: $1-/{name: $name-/" "docs/guides/gateway-metrics/$1.yaml"
}
