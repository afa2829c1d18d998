#!/usr/bin/env bash
# The operator's page behind a real oauth2-proxy, as people use it (ui/test/login.test.js).
set -u
cd "$(dirname "$0")/../.." || exit 1
# shellcheck source=tests/support/browser.sh
. tests/support/browser.sh
programs=$(tests/cluster/conda oauth2-proxy=7.15) || skip "$programs"
export OAUTH2_PROXY=$programs/oauth2-proxy
cd ui && node --test --test-reporter=spec test/login.test.js
