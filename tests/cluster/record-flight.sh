#!/usr/bin/env bash
# Write the flight record that ui/test/replay.test.js replays: a release that is promoted, and one with 5% errors that is rolled back.
#   RECORD=$PWD/ui/test/cluster-flight.db.gz tests/cluster/run tests/cluster/meshes -- tests/cluster/record-flight.sh
. "$(dirname "$0")/drive.sh"
: "${RECORD:?name the file to write}"
rights recorder --set 'providers={istio}'
operator operator --record "$dir/flight.db"

{
    deployment shop app:1
    canary shop istio "stepWeight: 25, maxWeight: 50, $success_rate" | sed 's/threshold: 2/threshold: 3/'
} | apply
phase_of 300 shop Initialized
traffic shop
push shop app:2
phase_of 400 shop Succeeded
errors shop 5
push shop app:3
phase_of 400 shop Failed
stop "$operator"
gzip -9n <"$dir/flight.db" >"$RECORD"
ok "two releases are recorded"
