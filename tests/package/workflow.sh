#!/usr/bin/env bash
# The commands of the release workflow's job `build`, in a bare Debian 12 like its container, make every file of a release.
# The job's actions are replaced: scripts/fresh clones, and this machine's Go is copied in.
# For a quick run: ARCHES=amd64 HOOK_TOOLS=hey OPT=-O0 tests/package/workflow.sh
set -u
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
command -v go >/dev/null || { echo "no Go, which the workflow gets from an action"; exit 77; }
version=$(sed -n 's/^VERSION := //p' Makefile)

commands() { # of each `run:`, on one line or as a block
    sed -n '/^  build:/,/^$/p' .github/workflows/release.yml | awk '
        block && /^          / { sub(/^ */, ""); print; next }
        { block = 0 }
        sub(/^ *(- )?run: /, "") { if ($0 == "|") block = 1; else print }'
}
commands | grep -q '^make release' || { echo "the job build of the workflow has no make release"; exit 1; }
{
    cat <<END
export PATH=/opt/$(basename "$(go env GOROOT)")/bin:\$PATH DEBIAN_FRONTEND=noninteractive ${ARCHES:+ARCHES="'$ARCHES'"} ${HOOK_TOOLS:+HOOK_TOOLS="'$HOOK_TOOLS'"}
${OPT:+export MAKEFLAGS="'CFLAGS=$OPT PACK_CFLAGS=$OPT'"}
export GITHUB_WORKSPACE=\$PWD REPOSITORY=Example/canaries TAG=v$version
END
    commands
    cat <<END
cd build/release
sha256sum --check SHA256SUMS
ls install.yaml coalmine_${version}_linux_*.tar.gz coalmine_${version}_linux_sources.tar coalmine-$version.tar.xz coalmine_${version}_*.deb coalmine-$version.tgz loadtester-$version.tgz coalmine-manifests-$version.tar \\
    coalmine-image-$version.tar coalmine-image-$version.spdx.json coalmine-loadtester-image-$version.tar
tar -xOf coalmine-$version.tgz coalmine/values.yaml | grep -F 'repository: ghcr.io/example/coalmine'
tar -xOf coalmine-image-$version.tar --wildcards '*index.json' | grep -F '"ghcr.io/example/coalmine:$version"'
END
} >"$work/job"
tar -ch -C "$work" job -C "$(dirname "$(go env GOROOT)")" "$(basename "$(go env GOROOT)")" |
    scripts/fresh sh -ec 'tar -x -C /opt; sh -ex /opt/job </dev/null' >"$work/log" 2>&1
status=$?
if [ $status = 0 ]; then echo "the workflow's commands make a release"; else tail -n 20 "$work/log"; fi
exit $status
