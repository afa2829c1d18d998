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
want='adapters/base/other.c:1: clock_gettime is banned, use struct clock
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

# New is what was added since a commit, however long ago. A move keeps a file's age, also when it is rewritten afterwards.
new_files=$PWD/scripts/new-files
mkdir "$dir/history"
cd "$dir/history"
export GIT_{AUTHOR,COMMITTER}_{NAME=test,EMAIL=test@example.com,DATE=2001-01-01T00:00:00Z}
commit() { git add --all && git commit -q --no-gpg-sign -m "$1"; }
git init -q .
seq 100 200 >old.c; seq 300 400 >other.c; seq 500 600 >edited.c
commit 'before the checks'
since=$(git rev-parse HEAD)
seq 700 800 >new.c; seq 900 999 >gone.c; echo more >>edited.c
commit 'add files'
mv old.c old_moved.c; mv new.c new_moved.c; rm gone.c
commit 'move files'
echo rewritten >old_moved.c
commit 'rewrite one'
mv other.c other_moved.c; echo 'echo' >untracked.sh
got=$("$new_files" "$since" | xargs)
if [ "$got" != 'new_moved.c untracked.sh' ] || ! git diff --cached --quiet; then
    echo "the new files are: $got"
    exit 1
fi
if "$new_files" >"$dir/out" 2>&1 || ! grep -q 'history does not reach back' "$dir/out"; then
    echo "new-files does without the history: $(cat "$dir/out")"
    exit 1
fi
