#!/usr/bin/env bash
# scripts/deps.sh where it can install nothing: what is there is enough, whoever brought it; what is missing is named.
# apt-get, sudo and id are stand-ins, and the compiler finds all headers or none.
set -u
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
failed=0
mkdir "$work/bin"
for tool in sh cat mktemp rm printf env; do ln -s "$(command -v $tool)" "$work/bin/$tool"; done
program() { printf '#!/bin/sh\n%s\n' "$2" >"$work/bin/$1"; chmod 755 "$work/bin/$1"; }
try() { # EXIT TEXT GROUP [VARIABLE=VALUE]
    got=$(env -i PATH="$work/bin" "${@:4}" sh scripts/deps.sh "$3" 2>&1)
    rc=$?
    [ $rc -eq "$1" ] && [[ $got == *"$2"* ]] && return
    echo "exit $rc, wanted $1 and '$2': $got"
    failed=1
}
program id 'echo 1000'
program sleep 'exit 0'
program flock 'shift; exec "$@"'
program cc 'exit 0'
try 0 '' build # no dpkg, no apt-get: a machine that is no Debian, with everything
program cc 'exit 1'
try 1 'not found: stdio.h:c cjson/cJSON.h:cjson' build
try 1 'please install what your system calls gnuplot-nox' report
program apt-get "echo \"\$*\" >>'$work/asked'"
try 1 'ask an administrator to run:
    apt-get install --no-install-recommends gnuplot-nox' report
program sudo 'exit 1' # this user may not
try 1 'ask an administrator to run:' report
[ ! -e "$work/asked" ] || { echo "installed without the rights to: $(cat "$work/asked")"; failed=1; }
program sudo 'exec "$@"'
try 1 'please install what your system calls gnuplot-nox' report NO_APT=1
[ ! -e "$work/asked" ] || { echo "installed despite NO_APT: $(cat "$work/asked")"; failed=1; }
try 0 'installing gnuplot-nox' report
grep -q 'install -y --no-install-recommends gnuplot-nox' "$work/asked" || { echo "asked apt-get for: $(cat "$work/asked")"; failed=1; }
try 2 "no group 'nosuch'" nosuch

unset MAKEFLAGS MAKELEVEL
got=$(make BUILD="$work/build" CC=false NO_APT=1 "$work/build/.deps-build" 2>&1) && [[ $got == *libyaml-dev* ]] && [ ! -e "$work/build/.deps-build" ] ||
    { echo "with NO_APT, make must name what is missing, go on, and write no stamp: $got"; failed=1; }
printf '#!/bin/sh\nexec cc -U__GNUC__ -U__clang_major__ "$@"\n' >"$work/old-cc" && chmod +x "$work/old-cc"
! got=$(make BUILD="$work/build" CC="$work/old-cc" NO_APT=1 "$work/build/obj/engine/num.o" 2>&1) && [[ $got == *'too old; install GCC 16 or clang 22'* ]] ||
    { echo "make must refuse an old compiler: $got"; failed=1; }
! got=$(make -n BUILD="$work/build" SYSTEM=Darwin check 2>&1) && [[ $got == *'needs Linux'*'coalmine test scenarios'* ]] ||
    { echo "make check on another system: $got"; failed=1; }
[ "$(grep -cE '`(dnf install|apk add|brew install) [^`]*gnuplot' docs/reference/install.md)" = 3 ] ||
    { echo "a line of install.md lacks gnuplot, which make demo needs"; failed=1; }
exit $failed
