#!/usr/bin/env bash
# The checks of the documentation fail for each mistake that they are there for.
set -u
root=$PWD work=$(mktemp -d) failed=0
BUILD=$(realpath "${BUILD:-build}")
export BUILD
trap 'rm -rf "$work"' EXIT
cd "$work" && mkdir docs || exit 1
echo '[a page](docs/page.md)' >README.md
fence='```'

finds() { # CHECK MESSAGE LINE...: with these lines as the page
    local check=$1 message=$2 said
    shift 2
    printf '%s\n' "$@" >docs/page.md
    if said=$("$root/$check" docs/page.md 2>&1) || [[ $said != *"$message"* ]]; then
        echo "FAILED: $check does not say '$message': $said"
        failed=1
    fi
}
example() { finds tests/docs/examples.pl "$2" "${fence}sh" "$1" "$fence"; }

finds tests/docs/links.pl 'gone.md leads nowhere' '[x](gone.md)'
finds tests/docs/links.pl 'no such heading' '# One' '[x](#two)'
echo '[b](b.md)' >docs/a.md
echo '[a](a.md)' >docs/b.md
finds tests/docs/links.pl 'docs/a.md: no links lead here' 'Two pages link only to each other.'
finds scripts/doccheck '(exit 3)' "${fence}console" '$ coalmine explain gone.yaml' "$fence"
example 'coalmine simulat canary.yaml' 'no verb simulat'
example 'cat canary.yaml | coalmine check --strictly' 'no option --strictly'
example 'coalmine check -o pdf' 'not pdf'
example 'coalmine test scenarios/gone.yaml' 'there is no scenarios/gone.yaml'
example 'make everything' 'no target everything'
example 'echo "open' 'not valid shell'
example 'sed -i s/a/b/ prod.yaml' 'needs a suffix'
example "for file in *; do sed -e 's|a|b|; s/c/d/' -Ei \$file; done" 'needs a suffix'
finds tests/docs/examples.pl 'needs a suffix' "${fence}console" '$ sed -i s/a/b/ prod.yaml' "$fence"
example "sed -i.bak '/^spec:/a\\  paused: true' prod.yaml" 'needs a new line'
finds tests/docs/examples.pl 'no option --now' "Run \`coalmine abort --now\`."

export TOOLS= # no kubectl is needed
block() { finds tests/docs/shell.sh "$1" '# Page' "$2" "${fence}sh" "${@:3}" "$fence"; } # MESSAGE LINE-ABOVE COMMAND...
block 'gone.yaml: No such file' '' 'coalmine explain canary.yaml' 'coalmine explain gone.yaml' 'true'
block 'no-such-program: command not found' '' 'no-such-program | cat'
block 'exit 1: false' '' 'exit 5 # needs root' 'false'
block 'no test tests/gone.sh' '<!-- run by: tests/gone.sh -->' 'true'
printf '#!/bin/sh\n' >other.sh && chmod +x other.sh
block 'other.sh does not read this page' '<!-- run by: other.sh -->' 'true'
echo 'grep "coalmine check" docs/page.md' >>other.sh
block 'other.sh does not run: coalmine explain' '<!-- run by: other.sh -->' 'coalmine check deploy/' 'coalmine explain canary.yaml'
exit $failed
