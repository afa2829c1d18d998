# The server puts the answer to a command off, so no regular tick runs for a minute.
life: v1
title: users follow the pods while a command waits for its Events
timeline:
- {at: 54289ms, fail: create Event, status: 429, retryAfter: 60s, for: 20m}
- {at: 56695ms, command: promote}
- {at: 79340ms, pods: {primary: down}}
- {at: 80390ms, scale: {canary: 5}}
