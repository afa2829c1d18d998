#include "tools/scenario/load_test.h"

#include <string.h>

#include "engine/num.h"
#include "engine/pace.h"

#define BLANKS " \t\r\n\\\"'"
#define RPS_MAX 1e7

/* The options of a load generator. Each list has names with blanks around them. */
static const struct tool {
    const char *name, *rate, *workers, *length, *total;
    double usual_rate, usual_workers, usual_total; /* 0 = no limit */
    ms_t usual_ms;
} tools[] = {
    /* clang-format off */
    {"hey",        " -q ",            " -c ", " -z ",            " -n ",         0,  50, 200, 0},
    {"ghz",        " -r --rps ",      "",     " -z --duration ", " -n --total ", 0,  1,  200, 0},
    {"oha",        " -q ",            "",     " -z ",            " -n ",         0,  1,  200, 0},
    {"fortio",     " -qps --qps ",    "",     " -t ",            " -n ",         8,  1,  0,   5000},
    {"vegeta",     " -rate --rate ",  "",     " -duration --duration ", "",      50, 1,  0,   0},
    {"wrk2",       " -R --rate ",     "",     " -d --duration ", "",             0,  1,  0,   10000},
    {"wrk",        " -R --rate ",     "",     " -d --duration ", "",             0,  1,  0,   10000},
    {"bombardier", " -r --rate ",     "",     " -d --duration ", " -n ",         0,  1,  0,   10000},
    {"k6",         "", "", "", "", 0, 1, 0, 0},
    {"ab",         "", "", "", "", 0, 1, 0, 0},
    {"siege",      "", "", "", "", 0, 1, 0, 0},
    {"locust",     "", "", "", "", 0, 1, 0, 0},
    /* clang-format on */
};

struct word {
    const char *text;
    size_t len;
};

static struct word word_after(struct word w)
{
    const char *at = w.text + w.len + strspn(w.text + w.len, BLANKS "=");

    return (struct word){at, strcspn(at, BLANKS "=")};
}

static const struct tool *tool_named(struct word w)
{
    for (size_t i = 0; i < sizeof tools / sizeof *tools; i++) {
        size_t len = strlen(tools[i].name);

        if (w.len >= len && memcmp(w.text + w.len - len, tools[i].name, len) == 0 &&
            (w.len == len || (w.text[0] == '/' && w.text[w.len - len - 1] == '/')))
            return &tools[i];
    }
    return NULL;
}

static bool is_listed(const char *names, struct word w)
{
    for (struct word n = word_after((struct word){names, 0}); n.len > 0; n = word_after(n))
        if (n.len == w.len && memcmp(n.text, w.text, w.len) == 0)
            return true;
    return false;
}

/* The value of an option of the command that begins at `w`; its length is 0 if there is none. */
static struct word option(struct word w, const char *names)
{
    for (w = word_after(w); w.len > 0 && !is_listed(" && ; | ", w); w = word_after(w))
        if (is_listed(names, w))
            return word_after(w);
    return (struct word){"", 0};
}

/* "50", or vegeta's "50/s". What cannot be read, such as a variable of the shell, gives 0. */
static double number(struct word w, double otherwise)
{
    size_t digits = strspn(w.text, "0123456789.");
    struct word rest = {w.text + digits, w.len - digits};
    double value;

    if (w.len == 0)
        return otherwise;
    if ((rest.len > 0 && !is_listed(" /s /1s ", rest)) || !num_parse(w.text, digits, &value))
        return 0;
    return value;
}

static ms_t length_of(struct word w, ms_t otherwise)
{
    int64_t ns;

    if (duration_parse(w.text, w.len, &ns, NULL, NULL) == DURATION_OK)
        return ns / NS_PER_MS;
    return num_parse_int(w.text, w.len, &ns) && ns > 0 && ns < 86400 ? ns * 1000 : otherwise;
}

/* Does `s` begin with this whole label of a host name? Then the rest is returned, else NULL. */
static const char *after_label(const char *s, const char *label, const char *suffix)
{
    const size_t len = strlen(label);

    if (strncmp(s, label, len) != 0 || strncmp(s + len, suffix, strlen(suffix)) != 0)
        return NULL;
    s += len + strlen(suffix);
    return strchr(".:/" BLANKS, *s) ? s : NULL;
}

/* With a Host header, any address may be that of a gateway. So may one in another namespace. */
static bool calls_elsewhere(const struct spec *spec, const char *cmd)
{
    const char *host = strstr(cmd, "://"), *ns;

    if (!host || !spec->service_name || !spec->ns || strstr(cmd, "-host") || strstr(cmd, "Host:") ||
        strstr(cmd, "host:"))
        return false;
    host += strlen("://");
    ns = host + strcspn(host, ".:/" BLANKS);
    if (after_label(host, spec->service_name, "-primary"))
        return true;
    return *ns == '.' && after_label(ns + 1, spec->ns, "") &&
           strncmp(host, spec->service_name, strlen(spec->service_name)) != 0 &&
           (ns[1 + strlen(spec->ns)] != '.' || after_label(ns + 1, spec->ns, ".svc"));
}

struct load_test load_test_of(const struct spec *spec, const struct hook_spec *hook)
{
    const char *cmd = hook_metadata(hook, "cmd");
    struct word w = word_after((struct word){cmd, 0});
    struct load_test load = {LOAD_UNKNOWN, 0, 0};
    const struct tool *tool = NULL;
    double total;

    while (w.len > 0 && (tool = tool_named(w)) == NULL)
        w = word_after(w);
    if (hook->type == HOOK_ROLLOUT && *hook_metadata(hook, "script")) /* of k6 */
        return load;
    if (!tool || (hook->type != HOOK_ROLLOUT && hook->type != HOOK_PRE_ROLLOUT))
        return (struct load_test){LOAD_NONE, 0, 0};
    if (calls_elsewhere(spec, cmd))
        return (struct load_test){LOAD_ELSEWHERE, 0, 0};
    load.rps = number(option(w, tool->rate), tool->usual_rate) *
               number(option(w, tool->workers), tool->usual_workers);
    total = number(option(w, tool->total), tool->usual_total);
    load.length_ms = length_of(option(w, tool->length), tool->usual_ms);
    if (load.length_ms <= 0 && total > 0) { /* so many requests for each check */
        load.length_ms = spec->analysis.interval_ms;
        total /= (double)load.length_ms / 1000;
        load.rps = load.rps > 0 && load.rps < total ? load.rps : total;
    }
    if (load.rps <= 0 || load.rps > RPS_MAX ||
        (hook->type == HOOK_PRE_ROLLOUT && load.length_ms < pace_release_ms(spec)))
        return (struct load_test){LOAD_UNKNOWN, 0, 0};
    /* In an A/B test, the header is there to match. */
    load.kind = strstr(cmd, "-canary") || (spec_strategy(spec) == STRATEGY_AB && strstr(cmd, " -H"))
                    ? LOAD_CANARY
                    : LOAD_ROUTED;
    return load;
}
