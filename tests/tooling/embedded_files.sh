#!/usr/bin/env bash
# `make` forgets a rule's page or a help file that is gone, as after a switch to an older branch.
# shellcheck source=tests/support/cases.sh
. "$(dirname "$0")/../support/cases.sh"

generate() { env -u MAKEFLAGS -u MAKELEVEL make -s BUILD=out out/gen/{pages.h,embedded_pages.c,embedded_help.c}; }

test_a_removed_file_leaves_the_generated_tables() {
    cp -R "$root"/{Makefile,scripts} .
    mkdir -p docs/checks tools/cli/help
    ln -s "$root/tests" .
    touch docs/checks/CM00{1,2}.md tools/cli/help/{kept,gone}.txt
    generate
    equals "$(grep -lE 'CM002|gone' out/gen/* | wc -l)" 3
    # Fixed times keep the result independent of the file system's resolution.
    find docs tools scripts -exec touch -t 200001010000 {} +
    touch -t 200101010000 out/gen/*
    rm docs/checks/CM002.md tools/cli/help/gone.txt
    generate
    equals "$(grep -o 'PAGE_[A-Za-z0-9]*' out/gen/pages.h | xargs)" 'PAGE_CM001 PAGE_COUNT'
    equals "$(grep -oh '{"[^"]*"' out/gen/*.c | tr -d '{"' | xargs)" 'kept CM001'
}

run_cases
