#!/usr/bin/env bash
# The dashboard's approvals and waits. These tests mostly wait for the operator's intervals, each in a cluster of its own.
set -u
cd "$(dirname "$0")/../.." || exit 1
# shellcheck source=tests/support/browser.sh
. tests/support/browser.sh
cd ui && node --test --test-reporter=spec --test-concurrency=3 test/{approvals,waits,quiet}.test.js
