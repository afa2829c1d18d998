#!/usr/bin/env bash
# The package on a Debian that nobody has touched: apt brings what it needs, and it does its job with the source gone. So for
# each release of Debian that is named; the lines of docs/ci/Dockerfile run there, too.
#   fresh.sh [RELEASE]...
set -u
build=${BUILD:-build}
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
failed=0
unset MAKEFLAGS MAKELEVEL MFLAGS
[ $# -gt 0 ] || set -- bookworm trixie
make -s BUILD="$build" RELEASE="$work" deb || exit 1

for release in "$@"; do
    # shellcheck disable=SC2016
    scripts/fresh --release "$release" sh -ec '
        cat >/tmp/coalmine.deb
        cp tests/package/job.sh /tmp
        cd /tmp
        rm -rf "$OLDPWD"
        apt-get -qq update
        DEBIAN_FRONTEND=noninteractive apt-get -qq install -y /tmp/coalmine.deb </dev/null >/tmp/log 2>&1 || { tail /tmp/log; exit 1; }
        command -v gnuplot >/dev/null || { echo "apt did not bring gnuplot"; exit 1; }
        sh /tmp/job.sh /usr
        apt-get -qq purge -y coalmine </dev/null >/dev/null 2>&1
        ! ls -d /usr/share/coalmine /usr/share/doc/coalmine 2>/dev/null' <"$work"/coalmine_*.deb
    case $? in
    0) ;;
    77) exit 77 ;;
    *) echo "the package on $release: failed"; failed=1 ;;
    esac
done

# docs/ci/Dockerfile, played: a stage is a folder, and its second stage is the same system
run_lines() { # STAGE: the commands of its RUN lines
    awk -v stage="$1" '/^FROM/ {n++} n == stage' docs/ci/Dockerfile | sed -e ':a' -e '/\\$/{N;s/\\\n//;ba' -e '}' | sed -n 's/^RUN //p'
}
{
    # shellcheck disable=SC2016
    echo 'set -e; mv "$(pwd)" /src; cd /; apt-get -qq purge -y make git </dev/null >/dev/null 2>&1'
    run_lines 1
    run_lines 2
    echo 'cp -R /out/. /; setpriv --reuid=65534 --regid=65534 --clear-groups coalmine test /usr/share/coalmine/scenarios'
} >"$work/lines"
scripts/fresh sh -c 'cat >/tmp/lines; sh /tmp/lines </dev/null' <"$work/lines" >"$work/log" 2>&1 || { tail "$work/log"; echo "docs/ci/Dockerfile: failed"; failed=1; }
tail -n 1 "$work/log"
exit "$failed"
