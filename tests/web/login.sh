#!/usr/bin/env bash
# The operator's page behind a real oauth2-proxy, as people use it (ui/test/login.test.js).
set -u
cd "$(dirname "$0")/../.." || exit 1
skip() { echo "$*"; exit 77; }
programs=$(tests/cluster/conda oauth2-proxy=7.15) || skip "$programs"
command -v npm >/dev/null || skip "no npm: scripts/deps.sh ui"
why=$(ui/check-node) || skip "$why"
command -v chromium >/dev/null || command -v chromium-browser >/dev/null || skip "no Chromium: scripts/deps.sh web"
[ -f ui/dist/index.html ] || skip "the page has not been built: make ui"
[ -d ui/node_modules/playwright-core ] || ui/build >&2 || skip "npm cannot bring what tests the page"
BUILD=$(realpath "${BUILD:-build}")
export BUILD OAUTH2_PROXY=$programs/oauth2-proxy
cd ui && node --test --test-reporter=spec test/login.test.js
