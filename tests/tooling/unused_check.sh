#!/usr/bin/env bash
# scripts/unused names the functions that nothing calls, and only those.
set -eu
dir=$(mktemp -d)
trap 'rm -rf "$dir"' EXIT
mkdir "$dir"/{engine,tests,scripts}
{
    echo 'int dead(void); /* dead() is in a comment, and "dead()" in a string */'
    printf 'int %s(void)\n{\n}\n' dead called tested excused pasted_name pasted_other declared_name
    echo '#define CALL(id) (pasted_##id())'
    echo '#define DECLARE(id) int declared_##id(void);'
    printf 'int main(void)\n{\n    return called() + CALL(name);\n}\n'
} >"$dir/engine/a.c"
echo 'int x = tested() + excused();' >"$dir/tests/t.c"
printf 'excused why\ncalled why\n' >"$dir/scripts/for-tests.txt"
! scripts/unused "$dir" >"$dir/said" || { echo 'it exits with 0'; exit 1; }
diff - "$dir/said" <<'END'
engine/a.c:2: error: nothing calls dead; remove it
engine/a.c:20: error: nothing calls declared_name; remove it
engine/a.c:17: error: nothing calls pasted_other; remove it
engine/a.c:8: error: only tests call tested; remove it with them, or give its reason in scripts/for-tests.txt
scripts/for-tests.txt:2: error: called is gone, or the program calls it; remove the line
END
