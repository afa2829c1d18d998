# A Canary that equals one of an earlier file is skipped, so this header differs from that of ab.yaml.
canary:
  analysis:
    threshold: 2
    iterations: 2
    match: [{headers: {x-canary: {exact: tester}}}]
    metrics: [{name: request-success-rate, interval: 1m, thresholdRange: {min: 99}}]
world: {deployment: {strategy: Recreate}}
