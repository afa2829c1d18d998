#!/usr/bin/env bash
# lint.sh finds what is banned, and only that; `make lint` asks the linters about new files, and a file that is not there is an error.
set -eu
dir=$(mktemp -d)
trap 'rm -rf "$dir"' EXIT
mkdir -p "$dir/engine" "$dir/sim" "$dir/adapters/base"
cat >"$dir/engine/a.c" <<'C'
/* malloc( in a comment
   and strtod( on its second line */
double f(const char *s) { return strtod(s, 0); }
const char *g = "malloc(1)"; int h = '"'; // free(x)
int i(struct clock *c) { return c->time(c) + x.time(1) + my_time(2); }
void *j(void) { return malloc (1); }
double k(const char *s) { return strtod(s, 0); } /* lint: ok, an example */
C
printf 'int t(void) { return (int)time(0); }\nvoid *m(void) { return malloc(1); }\n' >"$dir/sim/b.c"
printf 'void c(void) { clock_gettime(0, 0); }\n' >"$dir/adapters/base/clock.c"
printf 'void c(void) { clock_gettime(0, 0); }\n' >"$dir/adapters/base/other.c"
cat >"$dir/adapters/base/copies.c" <<'C'
void *a(void *p) { return realloc(p, 8); }
int b(char c) { return (c & 0xC0) == 0x80; }
char *c(char *s) { return strstr(s, "://"); }
int d(int x) { return x & 0xc000; } /* not "://", nor & 0xc0 */
const char *e = "http://example.org";
C
sed -n 1p "$dir/adapters/base/copies.c" >"$dir/sim/array.c"
sed -n 2p "$dir/adapters/base/copies.c" >"$dir/adapters/base/utf8.h"
sed -n 3p "$dir/adapters/base/copies.c" >"$dir/adapters/base/url.c"
want='adapters/base/copies.c:1: realloc is banned, use RESERVE of sim/array.h
adapters/base/copies.c:2: & 0xc0 is banned, use adapters/base/utf8.h
adapters/base/copies.c:3: "://" is banned, use url_parse or url_after_scheme
adapters/base/other.c:1: clock_gettime is banned, use struct clock
engine/a.c:3: strtod is banned, use num_parse
engine/a.c:6: malloc is banned, use memory of the caller
sim/b.c:1: time is banned, use the time of the event'
if got=$(scripts/lint.sh "$dir"); then
    echo "lint.sh found nothing wrong"
    exit 1
fi
if [ "$got" != "$want" ]; then
    diff <(echo "$want") <(echo "$got")
    exit 1
fi
# make has a variable LINT of its own, which once took the place of the changed files
asked=$(MAKEFLAGS='' make -n lint 2>/dev/null | grep 'scripts/tidy' | sed 's/.*tidy *//')
if [ -n "$asked" ]; then
    echo "make lint looks at '$asked', not at the new files"
    exit 1
fi
if scripts/tidy no-such-file.c >"$dir/out" 2>&1 || ! grep -q 'no file no-such-file.c' "$dir/out"; then
    echo "tidy does not miss a file: $(cat "$dir/out")"
    exit 1
fi

# New is every source file that the list of old ones lacks. No history is needed, and what a build leaves does not count.
new_files=$PWD/scripts/new-files
mkdir -p "$dir"/tree/{scripts,build/gen,build-opt,ui/node_modules}
cd "$dir/tree"
printf '# a comment\nold.c\ngone.c\n' >scripts/old-files.txt
touch old.c bold.c notes.md build/gen/page.h build-opt/page.h ui/node_modules/a.ts ui/page.tsx
echo '#!/bin/sh' >ui/build
got=$("$new_files" | xargs)
if [ "$got" != 'bold.c ui/build ui/page.tsx' ]; then
    echo "the new files are: $got"
    exit 1
fi
