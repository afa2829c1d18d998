#!/usr/bin/env bash
# The page of `coalmine ui` as people use it (ui/test/), and its types and form.
set -u
cd "$(dirname "$0")/../.." || exit 1
# shellcheck source=tests/support/browser.sh
. tests/support/browser.sh
cd ui && npm run --silent check || exit 1
# This reporter ends with the tests that failed, and why.
for name in people choices editor replay reports many obstacles; do node --test --test-reporter=spec "test/$name.test.js" || exit 1; done
