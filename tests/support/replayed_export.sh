# shellcheck shell=bash
# A Canary in a file of its own, and a scenario that replays an export against it.
canary() { # writes c.yaml
    cat >c.yaml <<END
apiVersion: flagger.app/v1beta1
kind: Canary
metadata: {name: shop, namespace: prod}
spec:
  provider: istio
  targetRef: {apiVersion: apps/v1, kind: Deployment, name: shop}
  service: {port: 80}
  analysis:
    interval: 1m
    threshold: 5
    maxWeight: 50
    stepWeight: 10
    metrics:
      - {name: request-success-rate, thresholdRange: {min: 99}, interval: 1m}
      - {name: request-duration, thresholdRange: {max: 500}, interval: 1m}
END
}
scenario() { # METRICS LINE...: writes s.yaml and c.yaml
    canary
    printf '%s\n' 'canary: c.yaml' "metrics: {$1}" "${@:2}" >s.yaml
}
panel() { # NAMES CELLS: writes panel.csv, with the same cells from 14:00 to 14:19
    echo "\"Time\",$1" >panel.csv
    seq -f "2026-03-13 14:%02g:00,$2" 0 19 >>panel.csv
}
