#!/usr/bin/env bash
# The load tester's image: as the chart runs it, it takes a hook and runs its command, with every program that hooks may call.
set -u
build=${BUILD:-build}
work=$(mktemp -d)
failed=0
fail() { echo "$*"; failed=1; }
server=
# shellcheck disable=SC2317
finish() {
    [ -z "$server" ] || kill "$server" 2>/dev/null
    wait
    umount "$work/root/tmp" "$work/root/proc" "$work/root/dev/null" "$work/root" 2>/dev/null
    rm -rf "$work"
}
trap finish EXIT
unset MAKEFLAGS MAKELEVEL MFLAGS
[ "$(id -u)" -eq 0 ] || { echo "a root of its own can be entered by root only"; exit 77; }
command -v go >/dev/null || { echo "no Go, to build what hooks call"; exit 77; }

arch=$(dpkg --print-architecture)
make -s BUILD="$build" RELEASE="$work" ARCHES="$arch" image-loadtester >"$work/log" 2>&1 || { tail "$work/log"; exit 1; }
tests/package/unpack "$(echo "$work"/coalmine-loadtester-image-*.tar)" "$arch" "$work/root" >"$work/config" || exit 1
mapfile -t environment < <(jq -r '.config.Env[]' "$work/config")
chmod 755 "$work"
mkdir -p "$work/root/dev" "$work/root/proc"
ln -s /proc/self/fd "$work/root/dev/fd"
: >"$work/root/dev/null"
# what a container gets: /dev/null, /dev/fd, /proc, a place for temporary files, and nothing else to write to
mount --bind "$work/root" "$work/root" || { echo "no right to mount"; exit 77; }
mount --bind /dev/null "$work/root/dev/null"
mount -t proc proc "$work/root/proc"
mount -t tmpfs -o mode=1777 none "$work/root/tmp"
mount -o remount,ro,bind "$work/root"
inside() { exec env -i "${environment[@]}" "$(command -v chroot)" --userspec=65534:65534 "$work/root" "$@"; }

inside coalmine loadtester --port 0 --address 127.0.0.1 >"$work/said" 2>&1 &
server=$!
for _ in $(seq 600); do
    port=$(sed -n 's/^listening on port //p' "$work/said")
    [ -n "$port" ] && break
    sleep 0.1
done
[ -n "$port" ] || { cat "$work/said"; fail "the load tester does not start"; exit 1; }
hook() { # COMMAND: sent as the operator sends it; the answer's status
    jq -cn --arg cmd "$1" '{name: "web", namespace: "test", phase: "Progressing", metadata: {type: "bash", cmd: $cmd}}' |
        curl -s -o "$work/answer" -w '%{http_code}' -d @- "http://127.0.0.1:$port/"
}
for command in 'sh -c true' 'curl --version' 'jq -n 1' 'wrk -v | grep wrk' 'hey 2>&1 | grep Usage' 'ghz --version' 'kubectl version --client' \
    'helm version' 'grpc_health_probe -version' 'printf "@test \"t\" { true; }\n" >/tmp/t.bats && bats /tmp/t.bats'; do
    status=$(hook "$command")
    [ "$status" = 200 ] || fail "hook '$command': $status $(cat "$work/answer")"
done
# For a URL without a port, wrk looks `http` up in /etc/services. This network has only loopback, and nothing listens there.
unshare --net chroot --userspec=65534:65534 "$work/root" wrk -d1s -c1 -t1 http://127.0.0.1/ >"$work/answer" 2>&1
grep -q 'unable to connect to 127.0.0.1:http' "$work/answer" || fail "wrk with a URL without a port: $(cat "$work/answer")"
[ "$(hook 'false')" = 200 ] && fail "a hook that fails is answered with 200"
exit "$failed"
