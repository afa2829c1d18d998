/* The `coalmine simulate` command that shows the release of a failed test. */
#include "adapters/base/quote.h"
#include "adapters/base/shell_word.h"
#include "adapters/base/words.h"
#include "tools/suite/search.h"

/*
 * Does the path of a scenario begin with the first `len` bytes of `path`? The scenarios are the
 * inputs that x->others lacks, and both lists have the same order.
 */
static bool has_scenario_below(const struct search *x, const char *path, size_t len)
{
    for (size_t i = 0, other = 0; i < x->in.count; i++) {
        if (other < x->other_count && x->others[other] == x->in.items[i])
            other++;
        else if (strncmp(x->in.items[i], path, len) == 0)
            return true;
    }
    return false;
}

/*
 * Find the outermost folder of the path `file` that holds no scenario and is within a path from the
 * command line. Returns the length of that prefix with its slash, or else the length of `file`.
 */
static size_t widest_folder(const struct search *x, const char *file)
{
    const struct args *a = x->suite->args;

    for (const char *end = strchr(file, '/'); end; end = strchr(end + 1, '/')) {
        const size_t len = (size_t)(end + 1 - file);

        for (size_t i = 0; i < a->value_count; i++)
            if (strlen(a->values[i]) <= len && starts_with(file, a->values[i]) &&
                !has_scenario_below(x, file, len))
                return len;
    }
    return strlen(file);
}

static void add_manifests(struct strbuf *out, const struct search *x)
{
    struct strbuf path = STRBUF_INIT;

    for (size_t i = 0; i < x->other_count; i++) {
        const size_t len = widest_folder(x, x->others[i]);

        if (part_is(x->others[i], len, strbuf_str(&path)))
            continue;
        strbuf_clear(&path);
        strbuf_add(&path, x->others[i], len);
        strbuf_addf(out, " %s", shell_word(strbuf_str(&path)).text);
    }
    strbuf_release(&path);
}

static void add_options(struct strbuf *out, const struct args *a, const char *const *names)
{
    for (; *names; names++)
        for (size_t i = 0; args_nth(a, *names, i); i++)
            strbuf_addf(out, " --%s %s", *names, shell_word(args_nth(a, *names, i)).text);
}

void search_offer_simulate(const struct search *x, struct test_case *c)
{
    static const char *const of_all[] = {"namespace", "profile", "deviate", "comply", "seed", NULL};
    static const char *const of_canary[] = {"rps", "scrape-interval", NULL};
    struct strbuf line = STRBUF_INIT;

    if (args_has(x->suite->args, "provider"))
        return; /* simulate lacks this option, and would show another release */
    if (!c->canary && args_has(x->suite->args, "scrape-interval"))
        return; /* simulate refuses this option for a scenario */
    strbuf_adds(&line, "  timeline: coalmine simulate");
    add_manifests(&line, x);
    if (c->canary)
        add_options(&line, x->suite->args, of_canary);
    else
        strbuf_addf(&line, " %s", shell_word(c->path).text);
    if (manifests_canary(&x->suite->files, NULL, 1))
        strbuf_addf(&line, " --name %s", shell_word(strbuf_str(&c->simulated)).text);
    add_options(&line, x->suite->args, of_all);
    strbuf_adds(&line, strbuf_str(&c->simulate_options));
    quote_line(&c->report, strbuf_str(&line));
    strbuf_addc(&c->report, '\n');
    strbuf_release(&line);
}
