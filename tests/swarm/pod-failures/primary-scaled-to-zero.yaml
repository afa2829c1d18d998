# Somebody scales the primary to zero, where 80 % of the users are.
life: v1
title: users leave a primary that was scaled to zero
world: {startup: 25s}
timeline:
  - {at: 55s, deploy: v2}
  - {at: 95s, scale: {primary: 0}}
until: 30m
expect: {promoted: v2, outage: {below: 11s}}
