canary:
  analysis:
    threshold: 2
    iterations: 2
    match: [{headers: {x-canary: {exact: insider}}}]
    metrics: [{name: request-success-rate, interval: 1m, thresholdRange: {min: 99}}]
world: {deployment: {strategy: Recreate}}
