# Values for docs/design/playground.md: quick steps, and a quick rollback.
canary:
  provider: istio
  analysis: {interval: 10s, threshold: 2, stepWeight: 25}
