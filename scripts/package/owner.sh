# shellcheck shell=sh
# Who publishes, for the scripts beside this one. REPOSITORY is OWNER/NAME on GitHub, or its address. REGISTRY follows it unless it is set.

# The names that stand in the source. `stamp` replaces them, also in this file.
export SOURCE_REPOSITORY=coalmine-dev/coalmine SOURCE_REGISTRY=ghcr.io/coalmine-dev SOURCE_CONTACT=coalmine-dev@users.noreply.github.com

REPOSITORY=${REPOSITORY:-$SOURCE_REPOSITORY}
REPOSITORY=${REPOSITORY#https://github.com/}
if ! echo "$REPOSITORY" | grep -qxE '[A-Za-z0-9_-]+/[A-Za-z0-9._-]+'; then
    echo "REPOSITORY is '$REPOSITORY'; expected OWNER/NAME of a repository on GitHub" >&2
    exit 2
fi
REGISTRY=${REGISTRY:-ghcr.io/$(echo "${REPOSITORY%/*}" | tr '[:upper:]' '[:lower:]')}
export REPOSITORY REGISTRY HOMEPAGE="https://github.com/$REPOSITORY" CONTACT="${REPOSITORY%/*}@users.noreply.github.com"
