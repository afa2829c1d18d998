life: v1
title: the third revision in a row that would only wait for requests is promoted, also after a restart
canary: {analysis: {interval: 1m, threshold: 2, stepWeights: [25, 50]}}
world: {traffic: 8}
timeline:
  - {at: 5m, deploy: v2}
  - {at: 15m, deploy: v3}
  - {at: 25m, deploy: v4}
  - {at: 25m40s, restart: true}
  - {at: 35m, deploy: v5} # after a promotion, the whole wait applies again
until: 60m
expect: {promoted: v5, states: [{at: 24m, promoted: v1}, {at: 34m, promoted: v4}, {at: 49m, promoted: v4}]}
