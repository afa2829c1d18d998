#!/usr/bin/env bash
# The image runs as the chart runs it: as user 65534, with a root that nobody can write to, with no file of this machine.
# The files of a release are the same bytes when they are made again.
set -u
build=${BUILD:-build}
work=$(mktemp -d)
failed=0
fail() { echo "$*"; failed=1; }
children=()
# shellcheck disable=SC2317
finish() {
    [ ${#children[@]} -eq 0 ] || kill "${children[@]}" 2>/dev/null
    wait
    mountpoint -q "$work/root" && umount "$work/root"
    rm -rf "$work"
}
trap finish EXIT
unset MAKEFLAGS MAKELEVEL MFLAGS REGISTRY
[ "$(id -u)" -eq 0 ] || { echo "a root of its own can be entered by root only"; exit 77; }

for folder in one two; do
    make -s BUILD="$build" RELEASE="$work/$folder" image >"$work/log" 2>&1 || { tail "$work/log"; exit 1; }
done
diff -r "$work/one" "$work/two" || fail "two images of one source differ"
image=$(echo "$work"/one/coalmine-image-*.tar)
size=$(stat -c %s "$image")
[ "$size" -lt 60000000 ] || fail "the image has $size bytes, over 20 MB for each architecture"

named=$(tar -xOf "$image" --wildcards '*index.json' | jq -r '.manifests[0].annotations["io.containerd.image.name"]')
wanted=$(sed -n 's/^  repository: //p' charts/coalmine/values.yaml):$(sed -n 's/^appVersion: //p' charts/coalmine/Chart.yaml)
[ "$named" = "$wanted" ] || fail "containerd imports it as $named, and the chart asks for $wanted"

arch=$(dpkg --print-architecture)
tests/package/unpack "$image" "$arch" "$work/root" >"$work/config" || fail "the image cannot be unpacked"
[ "$(jq -r .config.User "$work/config")" = 65534:65534 ] || fail "it runs as $(jq -r .config.User "$work/config")"
chmod 755 "$work"
mount --bind "$work/root" "$work/root" || { echo "no right to mount"; exit 77; }
mount -o remount,ro,bind "$work/root" || fail "the root stays writable"
inside() { # the last command of a subshell becomes its process, which finish() can then end
    exec env -i PATH=/usr/bin:/bin "$(command -v chroot)" --userspec=65534:65534 "$work/root" "$@"
}

(inside coalmine --version) >"$work/said" || fail "coalmine --version: exit $?"
grep -q 'name="coalmine-nonce"' "$work/root/usr/bin/coalmine" || fail "it has no page for coalmine ui"
(inside coalmine test /usr/share/coalmine/scenarios) | tail -n 1 | grep ' 0 failed, 0 unreadable' || fail "scenarios"
# A cluster and an operator in it: both libraries that are loaded at need, and a port each
inside coalmine cluster --port 0 --apply /usr/share/coalmine/crds/canary.yaml >"$work/cluster" 2>&1 &
children+=($!)
for _ in $(seq 600); do grep -q 'http://127[^ ]*' "$work/cluster" && break; sleep 0.1; done
url=$(grep -o 'http://127[0-9.:]*' "$work/cluster" | head -n 1)
[ -n "$url" ] || { cat "$work/cluster"; fail "the simulated cluster does not start"; }
inside coalmine operator --master "$url" --metrics-server "$url" --port 0 >"$work/operator" 2>&1 &
children+=($!)
for _ in $(seq 600); do
    port=$(sed -n 's/^listening on port //p' "$work/operator")
    [ -n "$port" ] && curl -fs "http://127.0.0.1:$port/readyz" >/dev/null && break
    port=
    sleep 0.1
done
[ -n "$port" ] || { cat "$work/operator"; fail "the operator is not ready"; }

# the other architectures, where this machine can play them
for pair in amd64:x86_64 arm64:aarch64 arm:arm; do
    other=${pair%:*} qemu=qemu-${pair#*:}
    [ "$other" != "$arch" ] || continue
    qemu=$(command -v "$qemu" || command -v "$qemu-static") || { echo "$other was not played: no QEMU"; continue; }
    tests/package/unpack "$image" "$other" "$work/$other" >/dev/null || fail "$other cannot be unpacked"
    "$qemu" -L "$work/$other" "$work/$other/usr/bin/coalmine" test "$work/$other/usr/share/coalmine/scenarios" | tail -n 1 |
        grep ' 0 failed, 0 unreadable' || fail "scenarios on $other"
done
exit "$failed"
