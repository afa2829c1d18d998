# shellcheck shell=bash
# Skip the script unless the dashboard can be tested in Chromium. Source it at the top of the checkout.
skip() { echo "$*"; exit 77; }
command -v npm >/dev/null || skip "no npm: scripts/deps.sh ui"
why=$(ui/check-node) || skip "$why"
command -v chromium >/dev/null || command -v chromium-browser >/dev/null || skip "no Chromium: scripts/deps.sh web"
[ -f ui/dist/index.html ] || skip "the page has not been built: make ui"
[ -d ui/node_modules/playwright-core ] || ui/build >&2 || skip "npm cannot bring what tests the page"
BUILD=$(realpath "${BUILD:-build}")
export BUILD
