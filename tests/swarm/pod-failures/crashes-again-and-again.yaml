# The pods of the new version crash every minute, and are up again half a minute later. What is asked in between is fine.
life: v1
title: a version that crashes again and again is not promoted
canary: {analysis: {maxWeight: 50, stepWeight: 5}}
timeline:
  - {at: 55s, deploy: v2}
  - {at: 85s, pods: {canary: down}}
  - {at: 115s, pods: {canary: up}}
  - {at: 145s, pods: {canary: down}}
  - {at: 175s, pods: {canary: up}}
  - {at: 205s, pods: {canary: down}}
  - {at: 235s, pods: {canary: up}}
  - {at: 265s, pods: {canary: down}}
  - {at: 295s, pods: {canary: up}}
until: 1h
expect: {phase: Failed, promoted: v1}
