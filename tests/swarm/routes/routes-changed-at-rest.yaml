# At night somebody's sync puts a VirtualService back that was recorded in the middle of a release. Nothing is released.
life: v1
title: at rest all users are led to the primary, whoever changes the routes
timeline:
  - {at: 55s, deploy: v2}
  - {at: 20m, routes: {primary: 50, canary: 50}}
until: 1h
expect: {phase: Succeeded, promoted: v2, canaryWeight: 0, outage: {below: 15s}}
