#!/bin/sh
# actionlint accepts our workflows, and those that users copy.
programs=$(tests/cluster/conda actionlint) || { echo "$programs"; exit 77; }
exec "$programs/actionlint" -config-file .github/actionlint.yaml .github/workflows/*.yml docs/ci/github-*.yml
