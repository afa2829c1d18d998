#!/bin/sh
# The reference pages of the three kinds say what their schemas say, and every field has a description.
for kind in canary metrictemplate alertprovider; do
    scripts/fields $kind | diff -u docs/reference/$kind.md - && continue
    echo "docs/reference/$kind.md is out of date: scripts/fields $kind >docs/reference/$kind.md"
    exit 1
done
