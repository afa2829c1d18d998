#!/usr/bin/env bash
# The page of `coalmine ui` as people use it (ui/test/), and its types and form.
set -u
cd "$(dirname "$0")/../.." || exit 1
skip() { echo "$*"; exit 77; }
command -v npm >/dev/null || skip "no npm: scripts/deps.sh ui"
why=$(ui/check-node) || skip "$why"
command -v chromium >/dev/null || command -v chromium-browser >/dev/null || skip "no Chromium: scripts/deps.sh web"
[ -f ui/dist/index.html ] || skip "the page has not been built: make ui"
[ -d ui/node_modules/playwright-core ] || ui/build >&2 || skip "npm cannot bring what tests the page"
BUILD=$(realpath "${BUILD:-build}")
export BUILD
cd ui && npm run --silent check || exit 1
# This reporter ends with the tests that failed, and why.
for name in people choices editor replay reports many obstacles; do node --test --test-reporter=spec "test/$name.test.js" || exit 1; done
# These mostly wait for the operator's intervals, each in a cluster of its own.
node --test --test-reporter=spec --test-concurrency=3 test/{approvals,waits,quiet}.test.js
