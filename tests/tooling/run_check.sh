#!/usr/bin/env bash
# tests/run counts what passed, failed and was skipped, names the slowest, and gives a test that waits none of the places.
set -u
run=$PWD/tests/run
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
cd "$work" || exit 2
failed=0
program() { printf '#!/bin/sh\n%s\n' "$2" >"$1" && chmod +x "$1"; }
says() { # says EXIT PATTERN ARGUMENT...
    JOBS=1 SLOWEST=10 timeout 100 "$run" "${@:3}" >out 2>&1
    { [ $? = "$1" ] && grep -qE -- "$2" out; } || { echo "FAILED - tests/run ${*:3}: no $2"; cat out; failed=1; }
}

program good 'echo >>runs'
program bad 'echo the reason; exit 3'
program absent 'echo no server; exit 77'
says 0 '^1 passed, 0 failed, 1 skipped$' ./good ./absent ./good --waiting ./good
[ "$(wc -l <runs)" -eq 1 ] || { echo 'FAILED - a test that is named thrice ran more than once'; failed=1; }
says 1 '^    the reason$' ./good ./bad
program wordy 'echo "not ok 1 - the first test"; seq 200; exit 1'
says 1 '^    not ok 1 - the first test$' ./wordy
says 1 '^1 passed, 1 failed, 0 skipped$' ./good --waiting ./bad
says 1 '^0 passed, 0 failed, 1 skipped$' ./absent
program sampled 'echo "left out: most seeds"; echo done'
says 0 '^in part  ./sampled: left out most seeds$' ./sampled ./absent
says 0 '^skipped  ./absent: no server$' ./sampled ./absent
says 0 'make check-all' ./sampled
TOO_LONG='./x ./y' says 0 '^long     ./y: ' ./good
LEFT_OUT=list TOO_LONG='./x ./y' says 0 '^2 long tests did not run, 1 were skipped, and 1 ran only some of their cases; list lists them$' ./sampled ./absent
{ grep -q 'no server' list && ! grep -q 'no server' out; } || { echo 'FAILED - the list did not go to its file'; failed=1; }
says 0 '^ +[0-9]+ s +[0-9]+ s of CPU  ./good$' ./good ./absent
says 1 '^ok       2/3  ./good$' ./bad ./good ./wordy
AGAIN='make check' says 1 '^to repeat them: make check TESTS="./bad ./wordy"$' ./bad ./good ./wordy

# The child holds a lock for as long as it lives.
program hanging 'flock lock sleep 1000 & wait'
LIMIT=1 says 1 '^FAILED .* ./hanging \(ended after its limit of 1 s\)$' ./hanging
flock -w 60 lock true || { echo 'FAILED - the child of a hanging test lives on'; failed=1; }

# A process that outlives its test does not hold the caller's lock.
program stray 'sleep 1000 & echo $! >stray.pid'
{ flock 9 && says 0 '^1 passed' ./stray; } 9>held
flock -n held true || { echo 'FAILED - a test inherited a file of the caller'; failed=1; }
kill "$(cat stray.pid)"

# shellcheck disable=SC2016 # the test fills these in
program settings 'echo "$LC_ALL $TZ $KUBECONFIG ${COLUMNS-none} ${http_proxy-none} $(eval "$RESTORE_PROXY"; printenv http_proxy)"; exit 1'
LC_ALL=POSIX TZ=Pacific/Auckland KUBECONFIG=production COLUMNS=40 http_proxy="http://ann:it's@127.0.0.1:9" \
    says 1 "^    C.UTF-8 UTC /dev/null none none http://ann:it's@127.0.0.1:9\$" ./settings

# None of these ends before all three have begun, and there is one place.
for name in a b c; do
    program $name "touch $name.began; until [ -e a.began ] && [ -e b.began ] && [ -e c.began ]; do sleep 0.1; done"
done
says 0 '^3 passed' ./a --waiting ./b ./c

mkdir -p checkout/tests checkout/build
cp "$run" checkout/tests/run
run=$PWD/checkout/tests/run
program tidy 'touch checkout/build/output'
says 0 '^1 passed, 0 failed' ./tidy
program untidy 'touch checkout/history.db'
says 1 '^\./history.db$' ./untidy
exit $failed
