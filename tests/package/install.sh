#!/usr/bin/env bash
# make install and make uninstall: every file that the installed program and its manual name is there, an ordinary
# user is told what to do, and nothing stays behind.
set -u
build=${BUILD:-build}
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
failed=0
fail() { echo "$*"; failed=1; }
unset MAKEFLAGS MAKELEVEL MFLAGS DESTDIR
prefix=$work/prefix

# Other tests are using the program, so it must not be linked again with a page.
make -s BUILD="$build" page_wanted= PREFIX="$prefix" install >"$work/log" 2>&1 || { cat "$work/log"; exit 1; }
coalmine=$prefix/bin/coalmine
"$coalmine" --help >"$work/texts"
for verb in $("$coalmine" --help | sed -n 's/^  \([a-z][a-z]*\)  .*/\1/p'); do
    "$coalmine" "$verb" --help
done >>"$work/texts"
"$coalmine" simulate --comply=zzzzzzzzzzzz x.yaml 2>>"$work/texts"
sed 's/\\-/-/g' "$prefix/share/man/man1/coalmine.1" >>"$work/texts"

plugin=("$prefix/bin/kubectl-coalmine")
! command -v kubectl >/dev/null || plugin=(env "PATH=$prefix/bin:$PATH" kubectl coalmine)
[ "$("${plugin[@]}" --version)" = "$("$coalmine" --version)" ] || fail "kubectl coalmine does not run the program"

# The examples of --help run as printed, also outside a checkout.
for verb in init explain render simulate prove ui cluster; do
    example=$("$coalmine" "$verb" --help | sed -n '/^Example:/ { n; s/^  coalmine //p; }')
    # shellcheck disable=SC2086 # a server has found its files once it prints its address
    case $verb in
    ui | cluster)
        (cd "$work" && exec "$coalmine" $example --port 0) >"$work/$verb.out" 2>&1 &
        while kill -0 $! 2>/dev/null && ! grep -qs http:// "$work/$verb.out"; do sleep 0.1; done
        kill $!
        ;;
    *) (cd "$work" && "$coalmine" $example) >"$work/$verb.out" 2>&1 ;;
    esac || fail "the example of $verb: $(tail -n 2 "$work/$verb.out")"
done

grep -nE '(^|[^A-Za-z0-9./_-])(docs|scenarios|crds|reports)/' "$work/texts" && fail "a text names a file that is not installed"
grep -oE "$prefix/share/[A-Za-z0-9./_-]*[A-Za-z0-9/_-]" "$work/texts" | sort -u >"$work/paths"
[ "$(wc -l <"$work/paths")" -ge 10 ] || fail "the texts name only $(wc -l <"$work/paths") files"
while read -r path; do
    [ -e "$path" ] || fail "named and not there: $path"
done <"$work/paths"

if [ -f ui/dist/index.html ]; then # the program has the page, and so parts of other people
    while read -r name; do
        grep -q "^$name [0-9.]* (" "$prefix/share/doc/coalmine/page-licences.txt" || fail "the licence of $name is not installed"
        grep -q "^$name [0-9.]* (" ui/dist/index.html || fail "the page lacks the licence of $name"
    done < <(jq -r '.dependencies | keys[] | select(. != "esbuild")' ui/package.json)
fi

# Debian 12 and 13 name the shared utf8proc differently, so one package for both must contain it, and pass its licence on.
if [ -f /usr/share/doc/libutf8proc-dev/copyright ]; then
    readelf -d "$coalmine" | grep utf8proc && fail "the program needs the shared utf8proc"
    grep -q 'Public Software Group' "$prefix/share/doc/coalmine/utf8proc-licence.txt" || fail "the licence of utf8proc is not installed"
fi

sed 's,^metadata:,&\n  annotations: {coalmine.dev/window: Mon-Thu 9-16 Europe/Berlin},' docs/checks/base.yaml >"$work/window.yaml"
TZDIR=$work/none "$coalmine" check "$work/window.yaml" 2>&1 | grep -q 'no time-zone database' || fail "a missing tzdata is not named"

links=0
while IFS=: read -r page link; do
    link=${link#](}
    [ "$link" != https ] || continue
    links=$((links + 1))
    [ -e "$(dirname "$page")/${link%%#*}" ] || fail "$page: the link to $link leads nowhere"
done < <(find -L "$prefix/share/doc/coalmine" -name '*.md' -exec grep -oHE '\]\([^):# ]+' {} +)
[ $links -gt 100 ] || fail "only $links links in the installed pages"

# what is installed names the prefix, not the folder it was staged in
make -s BUILD="$build" page_wanted= DESTDIR="$work/stage" PREFIX=/usr install >"$work/log" 2>&1 || { cat "$work/log"; fail "DESTDIR"; }
grep -rl "$work" "$work/stage" && fail "a staged file names the stage"
grep -q /usr/share/doc/coalmine/docs/ "$work/stage/usr/share/man/man1/coalmine.1" || fail "the man page does not name /usr"

make -s PREFIX="$prefix" uninstall >/dev/null || fail "uninstall: exit $?"
find "$prefix" ! -type d | grep . && fail "these files stay after make uninstall"

if [ "$(id -u)" -eq 0 ] && command -v setpriv >/dev/null; then
    mkdir -m 755 "$work/locked"
    chmod 755 "$work"
    setpriv --reuid=65534 --regid=65534 --clear-groups scripts/package/install x x "$work/locked/usr" /usr >"$work/log" 2>&1 &&
        fail "an ordinary user may write to a folder of root"
    grep -q 'make install PREFIX=~/.local' "$work/log" || fail "an ordinary user is told: $(cat "$work/log")"
fi
exit "$failed"
