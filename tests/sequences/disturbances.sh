#!/usr/bin/env bash
# The table of disturbances gives the rows of disturbances.tsv, and none has a fault. It takes --update like check.sh.
exec tests/sequences/check.sh --disturbances "$@"
