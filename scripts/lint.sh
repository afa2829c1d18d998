#!/usr/bin/env bash
# What the style guide bans, as `file:line: X is banned, use Y`. Exit 1 when there is any.
#   scripts/lint.sh [DIR]      DIR: another tree to look at, for the test of this script
# A line that must use a banned thing says why in a comment that holds the words "lint: ok".
set -u
cd "${1:-.}" || exit 2

find engine sim adapters tools testbed -name '*.[ch]' 2>/dev/null | LC_ALL=C sort | LC_ALL=C xargs awk '
function ban(folders, words, instead,    i, k, f, w, nf, nw) {
    nf = split(folders, f, " "); nw = split(words, w, " ")
    for (i = 1; i <= nf; i++)
        for (k = 1; k <= nw; k++)
            banned[f[i], w[k]] = instead
}
function allow(file, words,    i, w, n) {
    allowed[file, words] = 1 # a pattern may have a blank in it
    n = split(words, w, " ")
    for (i = 1; i <= n; i++)
        allowed[file, w[i]] = 1
}
function allow_in(folder, files, words,    i, f, n) {
    n = split(files, f, " ")
    for (i = 1; i <= n; i++)
        allow(folder f[i], words)
}
function report(what, instead) {
    if ((FILENAME, what) in allowed)
        return
    printf "%s:%d: %s is banned, use %s\n", FILENAME, FNR, what, instead
    found = 1
}
BEGIN {
    all = "engine sim adapters tools testbed"; pure = "engine sim"
    ban(pure, "time clock_gettime gettimeofday clock nanosleep sleep usleep", "the time of the event")
    ban("adapters tools testbed", "time clock_gettime gettimeofday nanosleep sleep usleep", "struct clock")
    ban(all, "rand srand random srandom drand48 rand_r arc4random getrandom", "sim/rng.h or struct clock")
    ban(all, "strtod strtof strtold atof", "num_parse")
    ban("engine", "atoi atol atoll sscanf strtol strtoul strtoll strtoull", "num_parse_int")
    ban(all, "setlocale toupper tolower isalpha isdigit isspace isalnum isupper islower", "comparisons that know no locale")
    ban(pure, "strcasecmp strncasecmp", "comparisons that know no locale")
    ban(all, "localtime localtime_r ctime ctime_r asctime mktime strftime", "adapters/base/time.h, which is in UTC")
    ban(all, "gets strcpy strcat sprintf vsprintf strtok alloca", "arena_printf, strbuf or struct text")
    ban("engine", "malloc calloc realloc free", "memory of the caller")
    ban(pure, "exp exp2 log log2 log10 pow sin cos tan sqrt cbrt lgamma tgamma erf", "tables and integers")
    ban("engine", "snprintf vsnprintf", "struct text")
    ban(pure, "printf fprintf vfprintf puts fputs putchar fopen fwrite", "a result, and let the caller print it")
    ban(all, "cJSON_Parse cJSON_ParseWithOpts cJSON_ParseWithLength cJSON_ParseWithLengthOpts cJSON_Print cJSON_PrintUnformatted cJSON_GetObjectItem cJSON_HasObjectItem", "adapters/base/json.h")
    ban(all, "cJSON_SetValuestring", "json_node_set_text")
    ban(all, "readdir", "scandir with an order of its own")
    ban(all, "signal system popen", "sigaction, or no shell at all")
    # the one door to what everybody else must not touch
    allow("adapters/base/clock.c", "clock_gettime nanosleep getrandom")
    # Shared code stands once. The files below are its home, or have a need that it does not serve.
    ban("sim adapters tools testbed", "realloc", "RESERVE of sim/array.h")
    allow("sim/array.c", "realloc")
    # adapters/base may not call sim/
    allow_in("adapters/base/", "diag.c losses.c object_plan.c pattern.c secrets.c strbuf.c", "realloc")
    # these keep no spare room, have a limit in bytes, or grow several arrays to one capacity
    allow_in("adapters/", "flight/release.c http/poller_poll.c http/server.c yaml/node.c", "realloc")
    allow_in("adapters/operator/", "base/foreign_changes.c base/reads.c tell/gauges.c", "realloc")
    allow_in("sim/", "models/case.c models/history.c models/policy.c run.c", "realloc")
    allow_in("testbed/", "simkube/select.c story/watch.c", "realloc")
    allow_in("tools/check/", "cross/names.c findings/finding.c run/check.c", "realloc")
    allow_in("tools/", "status/open_gates.c suite/test_coverage.c ui/demo.c whatif/source.c", "realloc")
    ban(all, "utf8proc_iterate", "adapters/base/utf8.h")
    allow("adapters/base/utf8.c", "utf8proc_iterate")
    tail_mask = "& 0xc0"; scheme_mark = "\"://\""
    allow_in("adapters/base/", "chars.h utf8.h", tail_mask)
    allow("adapters/http/http.c", tail_mask) # the bits of an IPv6 address
    allow("adapters/base/url.c", scheme_mark)
    # these look for addresses in free text
    allow_in("", "adapters/base/secrets.c adapters/http/url_text.c tools/loadtest/called_hosts.c tools/ui/play_patch.c", scheme_mark)
    name = "[A-Za-z_][A-Za-z0-9_]*"
}
FNR == 1 { in_comment = 0; folder = FILENAME; sub(/\/.*/, "", folder) }
{
    line = $0; code = ""; ok = index(line, "lint: ok"); has_scheme_mark = 0
    while (length(line)) { # the line without comments and strings
        if (in_comment) {
            end = index(line, "*/")
            if (!end)
                break
            line = substr(line, end + 2); in_comment = 0
        } else if (match(line, /\/\*|\/\/|"|\047/)) {
            code = code substr(line, 1, RSTART - 1) " "
            what = substr(line, RSTART, RLENGTH)
            line = substr(line, RSTART + RLENGTH)
            has_scheme_mark += index(what line, scheme_mark) == 1
            if (what == "/*")
                in_comment = 1
            else if (what == "//")
                break
            else
                while (length(line)) {
                    c = substr(line, 1, 1)
                    line = substr(line, c == "\\" ? 3 : 2)
                    if (c == what)
                        break
                }
        } else {
            code = code line
            break
        }
    }
    if (ok)
        next
    if (code ~ /& *0[xX][cC]0[uU]?([^0-9A-Za-z]|$)/)
        report(tail_mask, "adapters/base/utf8.h")
    if (has_scheme_mark)
        report(scheme_mark, "url_parse or url_after_scheme")
    while (match(code, name "[ \t]*\\(")) { # every call; not members and not longer names
        before = RSTART > 1 ? substr(code, RSTART - 1, 1) : " "
        word = substr(code, RSTART, RLENGTH); sub(/[ \t]*\($/, "", word)
        code = substr(code, RSTART + RLENGTH)
        if (before !~ /[.>]/ && (folder, word) in banned)
            report(word, banned[folder, word])
    }
}
END { exit found }'
