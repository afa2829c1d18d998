# shellcheck shell=bash
# Writes s.yaml, whose first line is TEXT. The variables `annotation` and `steps` change its Canary.
scenario() { # TEXT [WEBHOOKS [MORE_METRICS]]: checks come from 2m to 6m
    cat >s.yaml <<END
$1
canary:
  provider: istio
  annotations: {${annotation-}}
  analysis:
    {interval: 1m, threshold: 2, ${steps-maxWeight: 50, stepWeight: 10}, webhooks: [${2-}],
     metrics: [{name: request-success-rate, interval: 1m, thresholdRange: {min: 99}},
               {name: request-duration, interval: 1m, thresholdRange: {max: 500}}, ${3-}]}
expect: {never: {failedChecks: 99}}
END
}
hook() { # NAME TYPE
    echo "{name: $1, type: $2, url: 'http://hooks.test/$1'},"
}
