#!/bin/sh
# The playground, and so the cluster, the operator, the page and `status`, on the event loop of macOS.
program=${BUILD:-build}/poll/coalmine
[ -x "$program" ] || { echo "it has not been built: make $program"; exit 77; }
BUILD=${program%/*} exec "$(dirname "$0")/playground.sh"
